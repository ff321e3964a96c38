package story

import (
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
)

// judgesApplications reports whether the verdict is about a team's own providers or consumers.
func (a Adviser) judgesApplications() bool {
	isOfDiscovery := slices.Contains([]verdict.Property{verdict.Listed, verdict.Pushed, verdict.Served}, a.Property)
	return isOfDiscovery && len(a.Run.Applications()) > 0
}

// onApplications is the advice on such a verdict. It never asks for more load or time: the load is not judged, and
// the run continues until the applications have recovered.
func (a Adviser) onApplications() Advice {
	switch a.Cause {
	case verdict.CauseFaultRemains:
		return a.undoing(func(s run.Injection) bool { return !s.Kind.NeedsBoot() }, a.stopsNode)
	case verdict.CauseTooShort:
		return Advice{suspicion: "muster stops waiting once any mismatch is a violation, or if new ones keep " +
			"appearing, so check in the report's lanes which happened"}
	case verdict.CauseNothingToJudge:
		if a.Property != verdict.Listed {
			return a.undoing(a.stopsConsumer)
		}
		return Advice{suspicion: "check in the report whether the providers started and the nodes answered"}
	}
	return Advice{}
}

// undoing asks for a step that ends a fault which outlasts the run. It takes the first that the first test finds.
func (a Adviser) undoing(tests ...func(run.Injection) bool) Advice {
	for _, matters := range tests {
		for _, s := range a.Plan.Injections {
			if facts.OutlastsRun(s) && matters(s) {
				undo := s.Kind.UndoneBy()[0]
				return Advice{rewrite: fmt.Sprintf("add a step with the fault {kind: %s%s} to plan, after %q",
					undo, a.targets(undo, s), s.Text)}
			}
		}
	}
	return Advice{}
}

func (a Adviser) stopsNode(s run.Injection) bool { return facts.HitsNode(a.Run, s) }

func (a Adviser) stopsConsumer(s run.Injection) bool {
	return s.Kind.Stops() && slices.ContainsFunc(a.Run.Machines, func(m run.Machine) bool {
		return m.Role == run.RoleConsumer && slices.Contains(s.Machines, m.Name)
	})
}
