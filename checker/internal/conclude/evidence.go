package conclude

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
)

// ViewEvidence returns evidence about an instance in the view. The node's name precedes the formatted text.
func ViewEvidence(v facts.View, id facts.InstanceID, format string, arguments ...any) verdict.Evidence {
	return verdict.Evidence{
		T: v.Answered, Node: v.Node, Client: v.Client, Op: v.Op, Service: &id.Service, Instance: id.Key.String(),
		Text: v.Node + " " + fmt.Sprintf(format, arguments...),
	}
}

// WrongViews counts wrong views. Only the first per instance and node becomes evidence, so that one repeated error
// does not crowd out others.
type WrongViews struct {
	Verdict  *verdict.Verdict
	Lists    int
	Reported map[InstanceAtNode]bool
}

// InstanceAtNode identifies an instance in the lists of one viewer.
type InstanceAtNode struct {
	ID   facts.InstanceID
	Node string
}

// Add counts a view, and returns its ViewEvidence.
func (a *WrongViews) Add(v facts.View, id facts.InstanceID, format string, arguments ...any) verdict.Evidence {
	return a.add(id, ViewEvidence(v, id, format, arguments...))
}

func (a *WrongViews) add(id facts.InstanceID, e verdict.Evidence) verdict.Evidence {
	a.Lists++
	if at := (InstanceAtNode{id, e.Node}); !a.Reported[at] {
		if a.Reported == nil {
			a.Reported = map[InstanceAtNode]bool{}
		}
		a.Reported[at], a.Verdict.Evidence = true, append(a.Verdict.Evidence, e)
	}
	return e
}

// EarliestFirst sorts evidence by time, and returns it.
func EarliestFirst(evidence []verdict.Evidence) []verdict.Evidence {
	slices.SortStableFunc(evidence, func(a, b verdict.Evidence) int { return cmp.Compare(a.T, b.T) })
	return evidence
}

// AddOfService is like Add for a view that is wrong about a whole service, or about none.
func (a *WrongViews) AddOfService(
	v facts.View, service model.Service, format string, arguments ...any,
) verdict.Evidence {
	id := facts.InstanceID{Service: service}
	e := ViewEvidence(v, id, format, arguments...)
	e.Instance = ""
	if service == (model.Service{}) {
		e.Service = nil
	}
	return a.add(id, e)
}
