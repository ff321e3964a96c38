package checker

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/model"
)

// maximumSteps limits one search for a linearization. Typical services need a few steps per operation, but a violation
// after many unknown writes explodes. A step limit, unlike a timeout, gives the same verdict on every machine. It also
// bounds memory, because the search caches its states.
const maximumSteps = 1_000_000

// briefSteps is the budget per operation of the first, quick search.
const briefSteps = 20

// answer is the result of a search for a linearization.
type answer string

const (
	ordered   answer = "ordered"   // there is an order that explains every list
	unordered answer = "unordered" // there is none
	gaveUp    answer = "gave up"   // out of steps or out of time
)

// budget limits a search by steps and by wall time.
type budget struct {
	ctx      context.Context
	steps    int
	deadline time.Time
	spent    bool
}

// spend takes one step. It reports whether there was one left.
func (b *budget) spend() bool {
	if b.spent {
		return false
	}
	b.steps--
	const often = 1024 // reading the clock costs more than a step
	if b.steps < 0 || b.steps%often == 0 && (b.ctx.Err() != nil || time.Now().After(b.deadline)) {
		b.spent = true
	}
	return !b.spent
}

// search looks for an order of steps in which a single PersistentService would have shown every list as it was.
func search(steps []step, b *budget) answer { return searchNarrowed(narrow(steps), b) }

// searchNarrowed is like search, for steps that come from narrow.
func searchNarrowed(steps []step, b *budget) answer {
	if b.spent {
		return gaveUp
	}
	result := porcupine.CheckOperationsTimeout(specification(b), operations(steps), 0)
	switch {
	case b.spent:
		return gaveUp
	case result == porcupine.Ok:
		return ordered
	}
	return unordered
}

// specification returns model.PersistentService as a porcupine model. Once b is spent it rejects every step, which ends
// the search. A nil b sets no limit.
func specification(b *budget) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return model.PersistentService{} },
		Step: func(state, input, _ any) (bool, any) {
			if b != nil && !b.spend() {
				return false, state
			}
			service, s := state.(model.PersistentService), input.(*step)
			if s.reads {
				return service.Allows(s.listing), service
			}
			return true, service.After(s.write)
		},
		Equal: func(a, b any) bool { return a.(model.PersistentService).Equal(b.(model.PersistentService)) },
		Hash:  func(state any) uint64 { return state.(model.PersistentService).Hash() },
		// The picture takes a state as HTML, and an operation as text.
		DescribeState: func(state any) string { return html.EscapeString(state.(model.PersistentService).String()) },
		DescribeOperation: func(input, _ any) string {
			s := input.(*step)
			if s.reads {
				return fmt.Sprintf("%s: %s", s.describe(), s.listing)
			}
			if s.returned == never {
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
	for number, client := range sortedKeys(clients, strings.Compare) {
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

// unexplained finds, by binary search, the list whose answer first makes the history non-linearizable. The steps must
// be unordered. ok is false if the budget runs out.
func unexplained(steps []step, b *budget) (culprit step, ok bool) {
	lists := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.reads })
	slices.SortStableFunc(lists, func(a, b step) int { return cmp.Compare(a.returned, b.returned) })
	at := sort.Search(len(lists), func(i int) bool {
		return !b.spent && search(until(steps, lists[i].returned), b) != ordered
	})
	if b.spent || at == len(lists) {
		return step{}, false
	}
	return lists[at], true
}

// newBudget returns a budget that ends after steps, at deadline or with ctx, whichever comes first.
func newBudget(ctx context.Context, steps int, deadline time.Time) *budget {
	return &budget{ctx: ctx, steps: steps, deadline: deadline}
}
