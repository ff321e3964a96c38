package scenarios

import (
	"fmt"
	"time"

	"muster/model/run"
)

// SetUp is the first fault of an [Episode].
type SetUp string

// The set-ups. Those of a clock affect the leader.
const (
	// ClockBack sets a clock back by an hour, and again just before the trigger. A deadline in wall time then does
	// not come.
	ClockBack SetUp = "clock-back"
	// ClockForward sets a clock forward by an hour, so that every deadline in wall time has passed.
	ClockForward SetUp = "clock-forward"
	// ClockFrozen stops a wall clock.
	ClockFrozen SetUp = "clock-frozen"
	// ClockDrifting makes a clock run 10 % slow.
	ClockDrifting SetUp = "clock-drifting"
	// LaggingNode cuts off one member until the trigger. It takes part in the next election with an old log.
	LaggingNode SetUp = "lagging-node"
	// AbsentNode cuts off one member until the end. It returns with an old log and an old term.
	AbsentNode SetUp = "absent-node"
	// FailingDisks makes a tenth of the disk calls of a majority fail for 3 s.
	FailingDisks SetUp = "failing-disks"
	// EarlierFailover cuts off the leader until it is replaced.
	EarlierFailover SetUp = "earlier-failover"
	// Preempted delays goroutines of all members, also while they start.
	Preempted SetUp = "preempted"
)

// SetUps returns all set-ups.
func SetUps() []SetUp {
	return []SetUp{
		ClockBack, ClockForward, ClockFrozen, ClockDrifting, LaggingNode, AbsentNode, FailingDisks, EarlierFailover,
		Preempted,
	}
}

func (e Episode) setUp() act {
	wrongClock := func(fault Fault) act { return act{steps: Plan{At(0, fault)}, undo: []Fault{ClockReset(Victims)}} }
	switch e.SetUp {
	case "":
		return act{}
	case ClockBack:
		// A lease that the leader renews in between is spoilt only by a jump within that lease.
		jump := ClockJump(Leader, -time.Hour)
		back := wrongClock(jump)
		back.atTrigger = []Fault{jump}
		return back
	case ClockForward:
		return wrongClock(ClockJump(Leader, time.Hour))
	case ClockFrozen:
		return wrongClock(ClockFreeze(Leader))
	case ClockDrifting:
		return wrongClock(ClockDrift(Leader, -100_000))
	case LaggingNode:
		// After resets, it connects again at once. Dropped packets would keep it out of the election.
		return act{steps: Plan{At(0, Rejecting(Isolate(e.lastMember())))}, atTrigger: []Fault{Heal()}}
	case AbsentNode:
		return act{steps: Plan{At(0, Isolate(e.lastMember()))}, undo: []Fault{Heal()}}
	case FailingDisks:
		failing := Fault{Kind: run.KindDiskErrors, On: e.majority(), Parameters: Parameters{Share: 0.1}}
		return act{
			// Nodes may have exited, so the cluster needs time to elect a leader that a trigger can hit.
			steps:   Plan{At(0, failing), At(3*time.Second, DiskRepair(Victims)), At(3*time.Second, Restart(Victims))},
			settles: 4 * time.Second,
		}
	case EarlierFailover:
		return act{steps: Plan{At(0, Isolate(Leader)), At(5*time.Second, Heal())}}
	case Preempted:
		return act{steps: Plan{At(0, Preempt(All))}, undo: []Fault{PreemptOff(Victims)}}
	}
	panic(fmt.Sprintf("scenarios: unknown set-up %q", e.SetUp))
}
