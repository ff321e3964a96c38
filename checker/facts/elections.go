package facts

import (
	"slices"
	"time"

	"muster/model/run"
)

// Vacancy is the time between the end of one leadership and the next election.
type Vacancy struct {
	// Old lost the leadership at Span.From, and New was elected at Span.To. If nobody was, New is empty and Span.To is
	// Never.
	Old, New string
	Span     Span
	// Forced is set if a fault had stopped the old leader, or had cut it off from the majority. Span then begins with
	// that fault.
	Forced bool
	// Resumed is set if the leader was paused and then led on, without an election. New is then Old.
	Resumed bool
	// LostVotes is nil unless lost votes kept the nodes from electing a leader. Vacancies does not set it.
	LostVotes *LostVotes
}

// Vacancies returns the vacancies that the nodes' events and the faults show, in order. The time before the first
// election is none. votersAt returns the nodes that vote at a moment.
func Vacancies(events []run.NodeEvent, plan run.Plan, votersAt func(time.Duration) []string) (all []Vacancy) {
	leader, term := "", Span{}
	finish := func(successor string, elected time.Duration) {
		v := Vacancy{Old: leader, New: successor, Span: Span{min(term.To, elected), elected}}
		for _, s := range plan.Injections {
			if !s.HadEffect || s.At < term.From || s.At > v.Span.From || !disables(s, leader, votersAt(s.At)) {
				continue
			}
			// A fault that ended well before the leadership did was not its cause, unless it ended the program.
			stops := s.Kind.Stops()
			if s.Kind.NeedsBoot() || s.Until == 0 && stops ||
				v.Span.From != Never && (s.Until == 0 || s.Until+LongOutage >= v.Span.From) {
				v.Span.From, v.Forced = s.At, true
				break
			}
			if stops {
				all = append(all, Vacancy{
					Old: leader, New: leader, Span: Span{s.At, s.Until}, Forced: true, Resumed: true,
				})
			}
		}
		if leader != "" && v.Span.From != Never {
			all = append(all, v)
		}
	}
	for _, e := range events {
		switch leads := e.Text("state") == "leader"; {
		case e.Name == run.EventRaftState && leads:
			finish(e.Machine, e.T)
			leader, term = e.Machine, Span{e.T, Never}
		case e.Machine == leader && (e.Name == run.EventRaftState || e.Name == run.EventNodeStart):
			term.To = min(term.To, e.T)
		}
	}
	finish("", Never)
	return all
}

// disables reports whether a step stops a node, or cuts it off from the majority of the voters.
func disables(s run.Injection, node string, voters []string) bool {
	isOtherPort := s.Port != 0 && s.Port != run.RaftPort
	if !s.Kind.Cuts() || s.UDP || isOtherPort { // such a cut need not affect Raft
		return slices.Contains(s.Machines, node) && s.Kind.Stops()
	}
	lost := 0
	for _, other := range voters {
		isCutInward := slices.Contains(s.Links[other], node) && !s.HalfOpen // a leader opens its own connections
		if slices.Contains(s.Links[node], other) || isCutInward {
			lost++
		}
	}
	return 2*lost >= len(voters)
}
