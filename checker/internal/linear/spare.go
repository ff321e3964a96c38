package linear

import (
	"slices"

	"muster/internal/base/facts"
	"muster/internal/base/linearizability"
)

type stepID struct {
	client string
	op     int64
}

func (s step) id() stepID { return stepID{s.client, s.op} }

// without returns the steps that are not in spare.
func without(steps []step, spare map[stepID]bool) []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return spare[s.id()] })
}

// spared returns a set of unknown writes without which the steps still linearize. Such a write may never have happened,
// and dropping one halves the search. The steps must be ordered.
func spared(steps []step, b *linearizability.Budget) []stepID {
	var open []stepID
	spare := map[stepID]bool{}
	for _, s := range steps {
		if s.returned == facts.Never {
			open = append(open, s.id())
			spare[s.id()] = true
		}
	}
	if len(open) == 0 || search(without(steps, spare), b) == linearizability.Ordered {
		return open
	}
	clear(spare)
	var found []stepID
	for _, id := range open {
		spare[id] = true
		if search(without(steps, spare), b) == linearizability.Ordered {
			found = append(found, id)
		} else {
			delete(spare, id)
		}
	}
	return found
}
