package checker

import (
	"slices"
	"strings"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// checkNamespaces compares the lists of namespaces in the majority with the writes that they can reflect. It returns
// how often a namespace was rightly listed or absent. It ignores namespaces that no client of the run wrote.
func (m *registryModel) checkNamespaces(in runInput, wrong *wrongViews, coverage *counter) (right int) {
	var writes []action
	var lists []*model.Operation
	for _, o := range in.operations() {
		call, phase := o.Invoked.Call, o.Completed.Phase
		switch isWrite := call == model.CreateNamespace || call == model.DeleteNamespace; {
		case isWrite && phase != model.Fail:
			writes = append(writes, actionOf(o))
		case call == model.ListNamespaces && phase == model.OK && coverage.count(m.current(viewOf(o))):
			lists = append(lists, o)
		}
	}
	ofNamespace, ids := facts.Grouped(writes, func(a action) string { return a.ID.Service.Namespace }, strings.Compare)
	for _, id := range ids {
		written := m.timelineOf(ofNamespace[id], action.Effective, nil)
		for _, o := range lists {
			v, listed := viewOf(o), slices.Contains(o.Completed.Names, id)
			possible, unwritten := written.possible(reading{span: v.During()})
			explains := func(w *action) bool { return listed == (w.Call == model.CreateNamespace) }
			switch scope := ofNamespace[id][0].ID.Service; {
			case unwritten && !listed:
			case slices.ContainsFunc(possible, explains):
				right++
			case len(possible) == 0:
				wrong.addOfService(v, scope, "lists the namespace %s, but nobody had created it yet", id)
			case listed:
				wrong.addOfService(v, scope, "lists the namespace %s, but %s deleted it at %s",
					id, possible[0].Client, words.Seconds(possible[0].Returned))
			default:
				wrong.addOfService(v, scope, "does not list the namespace %s, but %s created it at %s",
					id, possible[0].Client, words.Seconds(possible[0].Returned))
			}
		}
	}
	return right
}
