package linear

import (
	"cmp"
	"slices"

	"muster/checker/facts"
	"muster/checker/linearizability"
	"muster/model"
	"muster/model/minimize"
)

// smallest reduces non-linearizable steps to a minimal non-linearizable subset, as far as the budget allows.
//
// It removes only what cannot create a violation: a list, a whole instance, or a write that no remaining list may have
// seen.
func smallest(steps []step, b *linearizability.Budget) []step {
	// Unknown writes cannot create a violation, and a list may have seen thousands. So every attempt keeps those of its
	// instances, and they are thinned once at the end.
	unknown := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.returned != facts.Never })
	steps = slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.returned == facts.Never })
	searchWith := func(fewer, unknown []step) linearizability.Result {
		if !b.Spend(len(unknown)) {
			return linearizability.GaveUp
		}
		return search(slices.Concat(fewer, unknown), b)
	}
	searchFewer := func(fewer []step) linearizability.Result { return searchWith(fewer, unknown) }
	// Reduce removes from the end. Mirroring its ranges removes early steps first, so that the subset stays close to
	// the list that failed.
	withoutSteps := func(steps []step, from, to int) []step {
		if !b.Spend(len(steps)) { // an attempt goes over all steps, even if it needs no search
			return steps
		}
		fewer := thinned(slices.Concat(steps, unknown), len(steps)-to, len(steps)-from)
		return fewer[:len(fewer)-len(unknown)]
	}
	for {
		before := len(steps)
		steps = linearizability.Reduce(steps, withoutSteps, searchFewer)
		keys := keysOf(slices.Concat(steps, unknown))
		needed := minimize.List(keys, func(kept []model.InstanceKey) bool {
			return b.Spend(len(steps)) &&
				searchWith(onInstances(steps, kept), onInstances(unknown, kept)) == linearizability.Unordered
		})
		if len(steps) == before && len(needed) == len(keys) {
			break
		}
		steps = onInstances(steps, needed)
		unknown = onInstances(unknown, needed)
	}
	steps = thinned(slices.Concat(steps, unknown), len(steps), len(steps)+len(unknown))
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.invoked, b.invoked) })
	return steps
}

// onInstances returns the steps without the writes and the listed entries of the instances that are not among kept.
func onInstances(steps []step, kept []model.InstanceKey) []step {
	fewer := slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		return !s.reads && !slices.Contains(kept, s.write.Key())
	})
	for _, key := range keysOf(steps) {
		if !slices.Contains(kept, key) {
			for i := range fewer {
				fewer[i].listing = fewer[i].listing.Without(key)
			}
		}
	}
	return fewer
}

// thinned returns the steps without the lists in steps[from:to], and without the writes there that no other list may
// have seen.
func thinned(steps []step, from, to int) (fewer []step) {
	others := slices.Concat(steps[:from], steps[to:])
	writes, seen := writesIn(steps), map[*step]bool{}
	for key, on := range writes {
		for _, s := range observationsOf(others, key) {
			causes, _ := on.explain(s)
			if len(causes) == 0 && s.shows != "" { // without its write, a stale list would look made up
				seen[on.lastShowing(s)] = true
			}
			for _, w := range causes {
				seen[w] = true
			}
		}
	}
	for i, s := range steps {
		matters := func() bool { return seen[&steps[i]] || writes[s.write.Key()].updated }
		neededWrite := !s.reads && matters()
		if i < from || i >= to || neededWrite {
			fewer = append(fewer, s)
		}
	}
	return fewer
}
