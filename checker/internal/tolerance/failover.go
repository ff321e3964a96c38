package tolerance

import (
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
)

// listsWithoutMajority lets a node keep its old lists while it is in a minority, or the majority's disks fail.
//
//	n3 is cut off     |=============|
//	register v2 at n1    [--]
//	n3 lists          v1 v1 v1 v1 v1
func listsWithoutMajority(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	return []rule[facts.View]{{"its node does not reach a majority whose disks work", func(v facts.View) bool {
		return !g.From(v, func(e *reach.Epoch) reach.NodeSet {
			if e.Faulty.Intersection(e.Quorum).Empty() {
				return e.Quorum
			}
			return reach.NodeSet{}
		})
	}}}
}

// slowFailover lets a list be out of date until its node's group is stable:
//
//	n3 is cut off       |====================|
//	may be out of date  |<- Detect ->|       |<- Converge ->|
func slowFailover(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	return []rule[facts.View]{{"its node's group has not had time to notice a change", func(v facts.View) bool {
		return !g.Stable(v)
	}}}
}

// withoutMajority is the rule of NeedsMajority for requests.
//
//	n3 is cut off   |==========|<- Converge ->|<- Sync ->|
//	requests at n3    x  x  x  x  x  x  x  x  x  x  x  x    excused
func withoutMajority(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	when := "its node is not in a majority that has had time to elect a leader"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		v := facts.View{Node: history.NodeOf(o), Asked: o.Invoked.T - g.Bounds.Sync, Answered: max(o.Invoked.T,
			o.Completed.T)}
		return !g.Current(v)
	}}}
}
