package facts

import (
	"cmp"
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
}

// Vacancies returns the vacancies that the nodes' events and the faults show, in order. The time before the first
// election is none. members are the nodes of the cluster.
func Vacancies(events []run.NodeEvent, plan run.Plan, members []string) (all []Vacancy) {
	leader, term := "", Span{}
	finish := func(successor string, elected time.Duration) {
		v := Vacancy{Old: leader, New: successor, Span: Span{min(term.To, elected), elected}}
		for _, s := range plan.Strikes {
			// A fault that ended before the leadership did was not its cause, unless it ended the program.
			lasts := NeedsBoot(s.Kind) || s.Kind == run.KindRestart ||
				cmp.Or(s.Until, Never) >= v.Span.From && (v.Span.From != Never || s.Kind.Fault().Stops)
			if s.Bit && term.From <= s.At && s.At <= v.Span.From && lasts && disables(s, leader, members) {
				v.Span.From, v.Forced = s.At, true
				break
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

// disables reports whether a step stops a node, or cuts it off from the majority of the members.
func disables(s run.Injection, node string, members []string) bool {
	if !s.Kind.Cuts() {
		return slices.Contains(s.Machines, node) && (s.Kind.Fault().Stops || s.Kind == run.KindRestart)
	}
	lost := 0
	for _, other := range members {
		if slices.Contains(s.Links[node], other) || slices.Contains(s.Links[other], node) {
			lost++
		}
	}
	return 2*lost >= len(members)
}
