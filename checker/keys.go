package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/model"
)

// keys judges whether each key of a store behaves as a register of one machine: its writes, swaps and reads have an
// order in which every read shows what was written last, and every swap found the revision that it expected. An
// operation takes effect between its invocation and its answer; a write without an answer at any time later, or never.
func keys(ctx context.Context, in Input) Verdict {
	verdict := Verdict{
		Property: KeysLinearizable,
		Guarantee: "Writes and reads of each key behave as if one machine did them one at a time, each between its " +
			"invocation and its answer.",
	}
	touches, reads := touchesOf(in)
	if reads == 0 {
		return verdict.undecided("no read of a key was answered: there is nothing to order")
	}
	all := 0
	var wrong, tired []string
	for _, key := range sortedKeys(touches, strings.Compare) {
		of := touches[key]
		all += len(of)
		b := newBudget(ctx, maximumSteps, time.Now().Add(in.Bounds.Linearize))
		switch orderOf(of, b) {
		case gaveUp:
			tired = append(tired, key)
		case unordered:
			wrong = append(wrong, key)
			if e, ok := unexplainedRead(of, b); ok {
				verdict.Evidence = append(verdict.Evidence, e)
			}
		}
	}
	of := fmt.Sprintf("%s on %s", counted(all, "operation"), counted(len(touches), "key"))
	switch {
	case len(wrong) > 0:
		const reason = "of %s, those on %s have no order that one machine could have done them in"
		return verdict.violated(reason, of, listOf(wrong))
	case len(tired) > 0:
		return verdict.undecided("of %s, those on %s have too many possible orders to try them all", of, listOf(tired))
	}
	return verdict.holds("%s, %s among them, have an order that explains every read", of, counted(reads, "read"))
}

// touch is an operation on one key.
type touch struct {
	*model.Operation
	reads bool
	// value that is written or was read; "" if the key is gone.
	value string
	// swaps: it writes only if the value is expected.
	swaps    bool
	expected string
}

// touchesOf returns the operations on each key that did or may have done something, in the order of invocation, and how
// many of them are reads.
func touchesOf(in Input) (map[string][]touch, int) {
	written := map[uint64]string{} // by revision
	for _, o := range acknowledgedWrites(in) {
		written[o.Completed.Data.Revision] = o.Invoked.Data.Value
	}
	shown := map[string]bool{}
	for _, o := range in.operations() {
		if o.Invoked.Call == model.Get && o.Completed.Phase == model.OK && o.Completed.Data != nil {
			for _, e := range o.Completed.Data.Entries {
				shown[e.Value] = true
			}
		}
	}
	touches, reads := map[string][]touch{}, 0
	for _, o := range in.operations() {
		asked := o.Invoked.Data
		if asked == nil || asked.Key == "" || o.Completed.Phase == model.Fail {
			continue
		}
		if o.Completed.Phase != model.OK && asked.Value != "" && !shown[asked.Value] {
			continue // it explains nothing and may never have happened, but would double the orders to try
		}
		t := touch{Operation: o, value: asked.Value}
		switch o.Invoked.Call {
		case model.Get:
			if o.Completed.Phase != model.OK || o.Completed.Data == nil {
				continue
			}
			if t.reads = true; len(o.Completed.Data.Entries) > 0 {
				t.value = o.Completed.Data.Entries[0].Value
			}
			reads++
		case model.Swap:
			if expected, known := written[*asked.Expect]; known || *asked.Expect == 0 {
				t.swaps, t.expected = true, expected
			}
		case model.Put, model.Delete:
		default:
			continue
		}
		touches[asked.Key] = append(touches[asked.Key], t)
	}
	return touches, reads
}

// returned is when an operation had certainly taken effect: never, if it got no answer.
func (t touch) returned() time.Duration {
	if t.Completed.Phase != model.OK {
		return never
	}
	return t.Completed.T
}

// orderOf looks for an order of the operations on one key.
func orderOf(touches []touch, b *budget) answer {
	register := porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			t := input.(*touch)
			switch {
			case !b.spend():
				return false, state
			case t.reads:
				return t.value == state, state
			case t.swaps && t.expected != state:
				return t.returned() == never, state // without an answer, it may have been refused
			}
			return true, t.value
		},
	}
	clients := map[string]int{}
	var operations []porcupine.Operation
	for i := range touches {
		t := &touches[i]
		if _, known := clients[t.Invoked.Client]; !known {
			clients[t.Invoked.Client] = len(clients)
		}
		operations = append(operations, porcupine.Operation{
			ClientId: clients[t.Invoked.Client], Input: t, Call: int64(t.Invoked.T), Return: int64(t.returned()),
		})
	}
	ok := porcupine.CheckOperations(register, operations)
	switch {
	case b.spent:
		return gaveUp
	case ok:
		return ordered
	}
	return unordered
}

// unexplainedRead returns the evidence of the first answer that leaves no order.
func unexplainedRead(touches []touch, b *budget) (Evidence, bool) {
	answered := slices.DeleteFunc(slices.Clone(touches), func(t touch) bool { return t.returned() == never })
	slices.SortStableFunc(answered, func(a, b touch) int { return cmp.Compare(a.returned(), b.returned()) })
	at := sort.Search(len(answered), func(i int) bool {
		var until []touch
		for _, t := range touches {
			switch {
			case t.returned() <= answered[i].returned():
				until = append(until, t)
			case !t.reads && t.Invoked.T <= answered[i].returned(): // it may have taken effect by then
				open := *t.Operation
				open.Completed.Phase = model.Unknown
				t.Operation = &open
				until = append(until, t)
			}
		}
		return orderOf(until, b) != ordered
	})
	if b.spent || at == len(answered) {
		return Evidence{}, false
	}
	t := answered[at]
	did := fmt.Sprintf("read %q", t.value)
	if !t.reads {
		did = fmt.Sprintf("was told that its %s of %q is stored", t.Invoked.Call, t.value)
	}
	return Evidence{
		T: t.Completed.T, Client: t.Invoked.Client, Op: t.Invoked.Op, Node: t.Completed.Node,
		Text: fmt.Sprintf("%s %s of %s, %s: no order of all that was done until then explains it",
			t.Invoked.Client, did, t.Invoked.Data.Key, between(t.Invoked.T, t.Completed.T)),
	}, true
}
