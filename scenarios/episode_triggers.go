package scenarios

import (
	"fmt"
	"time"
)

// Trigger is the second fault of an [Episode].
type Trigger string

// The triggers.
const (
	// LeaderCutOff isolates the leader.
	LeaderCutOff Trigger = "leader-cut-off"
	// LeaderKilled kills the leader's process, and restarts it when the episode ends.
	LeaderKilled Trigger = "leader-killed"
	// MajorityRestarted kills the processes of a majority, and restarts them a second later.
	MajorityRestarted Trigger = "majority-restarted"
	// AllRestarted does the same to all members.
	AllRestarted Trigger = "all-restarted"
	// PowerFailure cuts the power of all members just after a client has seen a write acknowledged.
	PowerFailure Trigger = "power-failure"
)

// Triggers returns all triggers.
func Triggers() []Trigger {
	return []Trigger{LeaderCutOff, LeaderKilled, MajorityRestarted, AllRestarted, PowerFailure}
}

func (e Episode) trigger() act {
	held := func(fault, remedy Fault) act { return act{steps: Plan{At(0, fault)}, undo: []Fault{remedy}} }
	restarted := func(stop Step) act {
		return act{steps: Plan{stop, At(stop.Within+time.Second, Restart(Victims))}, restarts: true}
	}
	switch e.Trigger {
	case LeaderCutOff:
		return held(Isolate(Leader), Heal())
	case LeaderKilled:
		return held(Kill(Leader), Restart(Victims))
	case MajorityRestarted:
		return restarted(At(0, Kill(e.majority()...)))
	case AllRestarted:
		return restarted(At(0, Kill(All)))
	case PowerFailure:
		return restarted(AfterWrite(0, 2*time.Second, Crash(All)))
	}
	panic(fmt.Sprintf("scenarios: unknown trigger %q", e.Trigger))
}
