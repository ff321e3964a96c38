package checker

import "muster/model"

// listsWithoutMajority lets a node keep its old lists while it is in a minority, or the majority's disks fail.
func listsWithoutMajority(in runInput) []rule[view] {
	g := groupsOf(in)
	return []rule[view]{{"its node does not reach a majority whose disks work", func(v view) bool {
		return !g.from(v, func(e *epoch) nodeSet {
			if e.faulty.intersection(e.quorum).empty() {
				return e.quorum
			}
			return nodeSet{}
		})
	}}}
}

// slowFailover lets a list be out of date until its node's group is stable:
//
//	n3 is cut off       |====================|
//	may be out of date  |<- Detect ->|       |<- Converge ->|
func slowFailover(in runInput) []rule[view] {
	g := groupsOf(in)
	return []rule[view]{{"its node's group has not had time to notice a change", func(v view) bool {
		return !g.stable(v)
	}}}
}

// withoutMajority is the rule of NeedsMajority for requests.
func withoutMajority(in runInput) []rule[*model.Operation] {
	g := groupsOf(in)
	when := "its node is not in a majority that has had time to elect a leader"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		v := view{Node: nodeOf(o), Asked: o.Invoked.T - g.bounds.Sync, Answered: max(o.Invoked.T, o.Completed.T)}
		return !g.current(v)
	}}}
}
