package linear

import (
	"cmp"
	"slices"

	"github.com/anishathalye/porcupine"

	"muster/checker/linearizability"
)

// briefSteps is the budget per operation of the first, quick search.
const briefSteps = 20

// search looks for an order of steps in which a single PersistentService would have shown every list as it was.
func search(steps []step, b *linearizability.Budget) linearizability.Result {
	narrowed := narrow(steps)
	if len(contradictionsWithin(narrowed)) > 0 || refuted(narrowed, b) {
		return linearizability.Unordered
	}
	return searchNarrowed(narrowed, b)
}

// searchNarrowed is like search, for steps that come from narrow. It may take much longer to find a violation.
func searchNarrowed(steps []step, b *linearizability.Budget) linearizability.Result {
	ordered, unknown := setAside(steps)
	return linearizability.Search(specification(unknown), operations(ordered), b)
}

// refuted reports whether steps have unknown writes, and no order even if each of these could take effect repeatedly.
// That is true of most violations, and is cheaper to prove, because states do not differ by the writes that they used.
func refuted(steps []step, b *linearizability.Budget) bool {
	ordered, unknown := setAside(steps)
	unknown.repeatable = true
	return len(unknown.instances) > 0 &&
		linearizability.Search(specification(unknown), operations(ordered), b) == linearizability.Unordered
}

// specification returns model.PersistentService, with a reserve of unknown writes, as a porcupine model.
func specification(unknown reserve) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return unknown.initial() },
		Step: func(before, input, _ any) (bool, any) {
			next, ok := unknown.after(before.(state), input.(*step))
			if !ok {
				return false, before
			}
			return true, next
		},
		Equal:         func(a, b any) bool { return a.(state).equal(b.(state)) },
		Hash:          func(s any) uint64 { return s.(state).hash() },
		DescribeState: func(s any) string { return s.(state).service.String() },
	}
}

// operations converts steps for porcupine.
func operations(steps []step) []porcupine.Operation {
	all := make([]porcupine.Operation, 0, len(steps))
	for i := range steps {
		s := &steps[i]
		all = append(all, porcupine.Operation{Input: s, Call: int64(s.invoked), Return: int64(s.returned)})
	}
	return all
}

// unexplained finds the list whose answer first makes the history non-linearizable. The steps must be unordered.
// ok is false if the budget runs out.
func unexplained(steps []step, b *linearizability.Budget) (culprit step, ok bool) {
	lists := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.reads })
	slices.SortStableFunc(lists, func(a, b step) int { return cmp.Compare(a.returned, b.returned) })
	return linearizability.Culprit(lists, func(list step) linearizability.Result {
		return search(until(steps, list.returned), b)
	})
}
