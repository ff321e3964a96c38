package lists

import (
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
	"muster/model/words"
)

// checkNamespaces compares the lists of namespaces in the majority with the writes that they can reflect. It returns
// how often a namespace was rightly listed or absent. It ignores namespaces that no client of the run wrote.
func (a *serviceAudit) checkNamespaces() (right int) {
	m, in := a.m, a.in
	var writes []facts.Action
	var lists []*model.Operation
	for _, o := range in.Operations() {
		call, phase := o.Invoked.Call, o.Completed.Phase
		switch isWrite := call == model.CreateNamespace || call == model.DeleteNamespace; {
		case isWrite && phase != model.Fail:
			writes = append(writes, history.ActionOf(o))
		case call == model.ListNamespaces && phase == model.OK && a.coverage.Count(m.IsFromMajority(history.ViewOf(o))):
			lists = append(lists, o)
		}
	}
	ofNamespace, ids := facts.Grouped(writes, func(a facts.Action) string {
		return a.ID.Service.Namespace
	}, strings.Compare)
	for _, id := range ids {
		written := allowed.TimelineOf(m.Groups, ofNamespace[id], facts.Action.Effective, nil)
		for _, o := range lists {
			v, listed := history.ViewOf(o), slices.Contains(o.Completed.Names, id)
			possible, unwritten := written.Possible(allowed.Reading{Span: v.During()})
			explains := func(w *facts.Action) bool { return listed == (w.Call == model.CreateNamespace) }
			switch scope := ofNamespace[id][0].ID.Service; {
			case unwritten && !listed:
			case slices.ContainsFunc(possible, explains):
				right++
				a.addRight(v, scope)
			case len(possible) == 0:
				a.addWrong(v, scope, "lists the namespace %s, but nobody had created it yet", id)
			case listed:
				a.addStale(v, scope, possible[len(possible)-1].Returned,
					"lists the namespace %s, but %s deleted it at %s",
					id, possible[0].Client, words.Seconds(possible[0].Returned))
			default:
				a.addStale(v, scope, possible[len(possible)-1].Returned,
					"does not list the namespace %s, but %s created it at %s",
					id, possible[0].Client, words.Seconds(possible[0].Returned))
			}
		}
	}
	return right
}
