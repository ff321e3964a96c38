package linear

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"muster/internal/base/facts"
	"muster/internal/base/linearizability"
)

// briefSteps is the budget per operation of the first, quick search.
const briefSteps = 20

// search looks for an order of steps in which a single PersistentService would have shown every list as it was.
func search(steps []step, b *linearizability.Budget) linearizability.Result {
	return searchNarrowed(narrow(steps), b)
}

// searchNarrowed is like search, for steps that come from narrow.
func searchNarrowed(steps []step, b *linearizability.Budget) linearizability.Result {
	ordered, unknown := setAside(steps)
	all := operations(ordered)
	if len(unknown.instances) > 0 {
		// Most violations remain if unknown writes can be repeated. Proving that is much cheaper, because states do not
		// differ by the writes that they have used.
		lenient := unknown
		lenient.repeatable = true
		if result := linearizability.Search(specification(lenient), all, b); result != linearizability.Ordered {
			return result
		}
	}
	return linearizability.Search(specification(unknown), all, b)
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
		Equal: func(a, b any) bool { return a.(state).equal(b.(state)) },
		Hash:  func(s any) uint64 { return s.(state).hash() },
		// The picture takes a state as HTML, and an operation as text.
		DescribeState: func(s any) string { return html.EscapeString(s.(state).service.String()) },
		DescribeOperation: func(input, _ any) string {
			s := input.(*step)
			if s.reads {
				return fmt.Sprintf("%s: %s", s.describe(), s.listing)
			}
			if s.returned == facts.Never {
				return s.describe() + " (no answer)"
			}
			return s.describe()
		},
	}
}

// operations converts steps for porcupine.
func operations(steps []step) []porcupine.Operation {
	clients := map[string]int{}
	for _, s := range steps {
		clients[s.client] = 0
	}
	for number, client := range facts.SortedKeys(clients, strings.Compare) {
		clients[client] = number
	}
	all := make([]porcupine.Operation, 0, len(steps))
	for i := range steps {
		s := &steps[i]
		all = append(all, porcupine.Operation{
			ClientId: clients[s.client], Input: s, Call: int64(s.invoked), Return: int64(s.returned),
		})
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
