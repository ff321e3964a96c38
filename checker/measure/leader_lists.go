package measure

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// dropListsAhead removes the look-ups that a node has passed to the leader, if they differ from its own last list. They
// would cut the lapse of a node that lags into short pieces. Empty ones stay, because emptyLists counts them.
//
//	n3's own lists    a   a   a   a   -
//	through n3          b   b   b         removed
func dropListsAhead(held map[model.Service]map[string][]*facts.View) {
	for _, holders := range held {
		for name, lists := range holders {
			var own *facts.View
			var kept []*facts.View
			for _, v := range lists {
				if !v.FromLeader() {
					own = v
				}
				mayDiffer := own != nil && own != v && len(v.Listed) > 0
				if !mayDiffer || slices.EqualFunc(own.Listed, v.Listed, history.SameInstance) {
					kept = append(kept, v)
				}
			}
			holders[name] = kept
		}
	}
}
