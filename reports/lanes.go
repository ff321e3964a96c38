package reports

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/model/run"
	"muster/reports/plots"
)

// settling is the margin at both ends of a run in which a node that is not running is not shown as down.
const settling = time.Second

// lanes returns the lanes of all nodes.
func (s *shownRun) lanes() []plots.Lane {
	nodes := s.Run.Nodes()
	lanes := make([]plots.Lane, len(nodes))
	for i, node := range nodes {
		lanes[i] = s.lane(node, nodes)
	}
	return lanes
}

// lane derives a node's Raft states, its view of the leader and its downtime from its log and the plan.
func (s *shownRun) lane(node string, nodes []string) plots.Lane {
	end := s.timeline.Lasted
	lane := plots.Lane{Node: node}
	var starts []time.Duration
	state := plots.Stretch{State: plots.Running}
	belief := plots.Belief{Leader: -1}
	change := func(at time.Duration, to plots.State, text string) {
		state.Until = at
		lane.Stretches = append(lane.Stretches, state)
		state = plots.Stretch{From: at, State: to, Text: text}
	}
	believe := func(at time.Duration, leader int) {
		belief.Until = at
		lane.Beliefs = append(lane.Beliefs, belief)
		belief = plots.Belief{From: at, Leader: leader}
	}
	var absences []plots.Stretch
	var term float64
	for _, e := range s.eventsOf(node) {
		if e.Machine != node && e.Machine != "" {
			// A leader that is cut off may never log that it has been replaced.
			if isLater := termOf(e) == "" || e.Number("term") > term; state.State == plots.Leader && isLater {
				change(e.T, plots.Running, "")
			}
			continue
		}
		switch e.Name {
		case run.EventNodeStart:
			starts = append(starts, e.T)
			change(e.T, plots.Running, "")
			believe(e.T, -1)
		case run.EventNodeStop:
			if end-e.T < settling {
				continue
			}
			absences = append(absences, downFrom(e.T))
		case run.EventRaftState:
			change(e.T, raftStates[e.Text("state")], termOf(e))
			term = e.Number("term")
		case run.EventRaftLeader:
			believe(e.T, slices.Index(nodes, s.nodeName(e.Text("leader"))))
			// A node that stays a follower logs its new term only here, and may never log a state.
			following := state.State == plots.Follower ||
				state.State == plots.Running && s.nodeName(e.Text("leader")) != node && e.Text("leader") != ""
			if term := termOf(e); following && term != state.Text {
				change(e.T, plots.Follower, term)
			}
		}
	}
	change(end, plots.Running, "")
	believe(end, -1)
	if len(starts) > 0 && starts[0] > settling {
		absences = append(absences, downFrom(0))
	}
	absences = append(absences, s.absencesOf(node)...)
	for i, a := range absences {
		if a.Until <= 0 {
			absences[i].Until = nextStart(starts, a.From, end)
		}
	}
	addAbsences(&lane, absences)
	return lane
}

// eventsOf returns a node's events, and the elections of the others. Third-party servers log no starts, so their starts
// are derived from the plan.
func (s *shownRun) eventsOf(node string) (events []run.NodeEvent) {
	for _, e := range s.events {
		isElection := e.Name == run.EventRaftState && raftStates[e.Text("state")] == plots.Leader
		if e.Machine == node || isElection {
			events = append(events, e)
		}
	}
	if slices.ContainsFunc(events, func(e run.NodeEvent) bool { return e.Name == run.EventNodeStart }) {
		return events
	}
	starts := []run.NodeEvent{{Name: run.EventNodeStart}}
	for _, step := range s.plan.Injections {
		for _, boot := range step.WithDeferred() {
			at := boot.At
			if boot.Kind.Observed() && boot.Kind.NeedsBoot() { // no step ends it
				at = cmp.Or(boot.Until, s.timeline.Lasted)
			} else if !boot.Kind.Has(run.Boots) {
				continue
			}
			if boot.Skipped == "" && slices.Contains(boot.Machines, node) {
				starts = append(starts, run.NodeEvent{T: at, Name: run.EventNodeStart})
			}
		}
	}
	events = append(starts, events...)
	slices.SortStableFunc(events, func(a, b run.NodeEvent) int { return cmp.Compare(a.T, b.T) })
	return events
}

func stops(injection run.Injection, node string) bool {
	happened := injection.Skipped == "" && !injection.Refuted
	return happened && injection.Kind.Stops() && slices.Contains(injection.Machines, node)
}

// termOf returns "term N", or "" if the event has no term.
func termOf(e run.NodeEvent) string {
	if e.Attributes["term"] == nil {
		return ""
	}
	return fmt.Sprintf("term %.0f", e.Number("term"))
}

// raftStates holds the states by their logged names. Any other name gives the zero value, plots.Running.
var raftStates = map[string]plots.State{
	"leader": plots.Leader, "candidate": plots.Candidate, "follower": plots.Follower,
}

// downFrom returns an absence, which is a stretch in which a node does not run. Its Until is zero, because the node's
// next start ends it.
func downFrom(at time.Duration) plots.Stretch {
	return plots.Stretch{From: at, State: plots.Down, Text: "down"}
}

// absencesOf returns the faults that stopped a node.
func (s *shownRun) absencesOf(node string) []plots.Stretch {
	var paused, down []plots.Stretch
	for i, injection := range s.plan.Injections {
		switch {
		case !stops(injection, node):
		case injection.Kind.Has(run.Pauses): // its end leaves no start in the node's log
			paused = append(paused, plots.Stretch{
				From: injection.At, Until: endOf(s.plan, i, s.timeline.Lasted), State: plots.Paused, Text: "paused",
			})
		default:
			down = append(down, downFrom(injection.At))
		}
	}
	return append(paused, down...) // a node that is both is shown as down
}

// nextStart returns the first of a node's starts from a time on, or else end.
func nextStart(starts []time.Duration, from, end time.Duration) time.Duration {
	if next, _ := slices.BinarySearch(starts, from); next < len(starts) {
		return starts[next]
	}
	return end
}

// addAbsences lays absences over a lane, each over those before it. A node that is down has no belief.
func addAbsences(lane *plots.Lane, absences []plots.Stretch) {
	var covered, down []facts.Span
	// visible returns the parts of a stretch that covered leaves.
	visible := func(s plots.Stretch) (parts []plots.Stretch) {
		for _, part := range (facts.Span{From: s.From, To: s.Until}).Without(covered) {
			parts = append(parts, plots.Stretch{From: part.From, Until: part.To, State: s.State, Text: s.Text})
		}
		return parts
	}
	stretches := make([][]plots.Stretch, len(lane.Stretches)+len(absences))
	for i, a := range slices.Backward(absences) {
		period := facts.Span{From: a.From, To: max(a.From, a.Until)}
		stretches[len(lane.Stretches)+i] = visible(a)
		first := sort.Search(len(covered), func(n int) bool { return covered[n].To >= period.From })
		met := period.Among(covered)
		covered = slices.Replace(covered, first, first+len(met), facts.Joined(append(slices.Clip(met), period))...)
		if a.State == plots.Down {
			down = append(down, period)
		}
	}
	for i, s := range lane.Stretches {
		stretches[i] = visible(s)
	}
	lane.Stretches = slices.Concat(stretches...)
	if down = facts.Joined(down); len(down) == 0 {
		return
	}
	var beliefs []plots.Belief
	for _, b := range lane.Beliefs {
		for _, part := range (facts.Span{From: b.From, To: b.Until}).Without(down) {
			beliefs = append(beliefs, plots.Belief{From: part.From, Until: part.To, Leader: b.Leader})
		}
	}
	lane.Beliefs = beliefs
}
