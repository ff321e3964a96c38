package scenarios

import (
	"fmt"
	"slices"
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
	// RepeatedRestarts is like AllRestarted, three times and 10 s apart.
	RepeatedRestarts Trigger = "repeated-restarts"
	// LeaderRejected is like LeaderCutOff, but the cut answers with resets, so that each dial fails at once.
	LeaderRejected Trigger = "leader-rejected"
	// LeaderPaused suspends the leader.
	LeaderPaused Trigger = "leader-paused"
	// EachUnlisted takes each member in turn out of the member list while it runs, and puts it back. The turns share
	// [Episode.Lasts], and a member is out for the first quarter of its turn.
	EachUnlisted Trigger = "each-unlisted"
)

// The triggers that affect the first of [Episode.Members], whether it leads or not.
const (
	// NodeCutOff isolates it.
	NodeCutOff Trigger = "node-cut-off"
	// NodeRejected isolates it with a cut that answers with resets.
	NodeRejected Trigger = "node-rejected"
	// NodePaused suspends it.
	NodePaused Trigger = "node-paused"
	// NodeKilled kills its process, and restarts it when the episode ends.
	NodeKilled Trigger = "node-killed"
	// NodeCrashed cuts its power until the episode ends.
	NodeCrashed Trigger = "node-crashed"
	// LinkCut cuts its link to the second member.
	LinkCut Trigger = "link-cut"
	// OneWayCut blocks its packets to the other nodes.
	OneWayCut Trigger = "one-way-cut"
	// NodeReplaced is like NodeRejected, so that the node cannot hand over its work. Five seconds later a spare takes
	// its place. The spare's number follows the highest of the members.
	NodeReplaced Trigger = "node-replaced"
)

// Triggers returns all triggers.
func Triggers() []Trigger {
	return []Trigger{
		LeaderCutOff, LeaderKilled, MajorityRestarted, AllRestarted, PowerFailure, RepeatedRestarts, LeaderRejected,
		LeaderPaused, EachUnlisted, NodeCutOff, NodeRejected, NodePaused, NodeKilled, NodeCrashed, LinkCut, OneWayCut,
		NodeReplaced,
	}
}

func (e Episode) trigger() act {
	held := func(fault, remedy Fault) act { return act{steps: Plan{At(0, fault)}, undo: []Fault{remedy}} }
	restarted := func(stop Step) act {
		return act{steps: Plan{stop, At(stop.Within+time.Second, Restart(Victims))}, restarts: true}
	}
	members := e.members()
	first := members[0]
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
	case RepeatedRestarts:
		const period = 10 * time.Second
		once := restarted(At(0, Kill(All))).steps
		return act{steps: slices.Concat(once, once.after(period), once.after(2*period)), restarts: true}
	case LeaderRejected:
		return held(Rejecting(Isolate(Leader)), Heal())
	case LeaderPaused:
		return held(Pause(Leader), Resume(Victims))
	case EachUnlisted:
		turn := (e.Lasts / time.Duration(len(members))).Truncate(time.Second)
		var steps Plan
		for i, member := range members {
			from := time.Duration(i) * turn
			steps = append(steps, At(from, UnlistNode(member)), At(from+turn/4, RelistNode(member)))
		}
		return act{steps: steps}
	case NodeCutOff:
		return held(Isolate(first), Heal())
	case NodeRejected:
		return held(Rejecting(Isolate(first)), Heal())
	case NodePaused:
		return held(Pause(first), Resume(Victims))
	case NodeKilled:
		return held(Kill(first), Restart(Victims))
	case NodeCrashed:
		return held(Crash(first), Restart(Victims))
	case LinkCut:
		return held(Partition(Side(first), Side(members[1])), Heal())
	case OneWayCut:
		return held(Cut(first, Others), Heal())
	case NodeReplaced:
		highest := len(members)
		if e.Members != nil {
			highest = slices.Max(e.Members)
		}
		steps := Plan{At(0, Rejecting(Isolate(first))), At(5*time.Second, ReplaceNode(first, Node(highest+1)))}
		return act{steps: steps, undo: []Fault{Heal()}}
	}
	panic(fmt.Sprintf("scenarios: unknown trigger %q", e.Trigger))
}
