package conclude

import (
	"cmp"
	"fmt"
	"slices"

	"muster/internal/base/facts"
	"muster/internal/base/verdict"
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

type InstanceAtNode struct {
	ID   facts.InstanceID
	Node string
}

// Add counts a view; see ViewEvidence.
func (a *WrongViews) Add(v facts.View, id facts.InstanceID, format string, arguments ...any) {
	a.Lists++
	if at := (InstanceAtNode{id, v.Node}); !a.Reported[at] {
		if a.Reported == nil {
			a.Reported = map[InstanceAtNode]bool{}
		}
		a.Reported[at] = true
		a.Verdict.Evidence = append(a.Verdict.Evidence, ViewEvidence(v, id, format, arguments...))
	}
}

// EarliestFirst sorts evidence by time, and returns it.
func EarliestFirst(evidence []verdict.Evidence) []verdict.Evidence {
	slices.SortStableFunc(evidence, func(a, b verdict.Evidence) int { return cmp.Compare(a.T, b.T) })
	return evidence
}

// AddOfService is like add for a view that is wrong about a whole service, or about none.
func (a *WrongViews) AddOfService(v facts.View, service model.Service, format string, arguments ...any) {
	before := len(a.Verdict.Evidence)
	a.Add(v, facts.InstanceID{Service: service}, format, arguments...)
	if len(a.Verdict.Evidence) > before {
		a.Verdict.Evidence[before].Instance = ""
		if service == (model.Service{}) {
			a.Verdict.Evidence[before].Service = nil
		}
	}
}
