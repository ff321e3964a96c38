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

// keys judges whether each key of a store is a linearizable register with compare-and-swap. An operation takes effect
// between its invocation and its answer. An unanswered write may take effect at any later time, or never.
func keys(ctx context.Context, in Input) Verdict {
	verdict := Verdict{
		Property: KeysLinearizable,
		Guarantee: "Writes and reads of each key behave as if one machine did them one at a time, each between its " +
			"invocation and its answer.",
	}
	ops, reads := keyOpsOf(in)
	if reads == 0 {
		return verdict.undecided("no read of a key was answered: there is nothing to order")
	}
	all := 0
	var wrong, exhausted []string
	for _, key := range sortedKeys(ops, strings.Compare) {
		of := ops[key]
		all += len(of)
		b := newBudget(ctx, maximumSteps, time.Now().Add(in.Bounds.Linearize))
		switch orderOf(of, b) {
		case gaveUp:
			exhausted = append(exhausted, key)
		case unordered:
			wrong = append(wrong, key)
			if e, ok := unexplainedRead(of, b); ok {
				verdict.Evidence = append(verdict.Evidence, e)
			}
		}
	}
	of := fmt.Sprintf("%s on %s", counted(all, "operation"), counted(len(ops), "key"))
	switch {
	case len(wrong) > 0:
		const reason = "of %s, those on %s have no order that one machine could have done them in"
		return verdict.violated(reason, of, listOf(wrong))
	case len(exhausted) > 0:
		return verdict.undecided("of %s, those on %s have too many possible "+
			"orders to try them all", of, listOf(exhausted))
	}
	return verdict.holds("%s, %s among them, have an order that explains every read", of, counted(reads, "read"))
}

// keyOp is an operation on one key.
type keyOp struct {
	*model.Operation
	reads bool
	// value is what was written or read; "" if the key is absent.
	value string
	// swaps: it writes only if the current value equals expected.
	swaps    bool
	expected string
}

// keyOpsOf returns, by key, the operations that matter for linearizability, in the order of invocation. It also counts
// the reads.
func keyOpsOf(in Input) (map[string][]keyOp, int) {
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
	ops, reads := map[string][]keyOp{}, 0
	for _, o := range in.operations() {
		asked := o.Invoked.Data
		if asked == nil || asked.Key == "" || o.Completed.Phase == model.Fail {
			continue
		}
		if o.Completed.Phase != model.OK && asked.Value != "" && !shown[asked.Value] {
			continue // no read saw it, so it may never have happened; keeping it would double the search
		}
		t := keyOp{Operation: o, value: asked.Value}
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
		ops[asked.Key] = append(ops[asked.Key], t)
	}
	return ops, reads
}

// returned returns the time of the answer, or never.
func (t keyOp) returned() time.Duration {
	if t.Completed.Phase != model.OK {
		return never
	}
	return t.Completed.T
}

// orderOf searches for a linearization of the operations on one key.
func orderOf(ops []keyOp, b *budget) answer {
	register := porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			t := input.(*keyOp)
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
	for i := range ops {
		t := &ops[i]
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

// unexplainedRead returns evidence for the first answer that makes the history non-linearizable.
func unexplainedRead(ops []keyOp, b *budget) (Evidence, bool) {
	answered := slices.DeleteFunc(slices.Clone(ops), func(t keyOp) bool { return t.returned() == never })
	slices.SortStableFunc(answered, func(a, b keyOp) int { return cmp.Compare(a.returned(), b.returned()) })
	at := sort.Search(len(answered), func(i int) bool {
		var until []keyOp
		for _, t := range ops {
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
	did := fmt.Sprintf("read %q of %s", t.value, t.Invoked.Data.Key)
	if !t.reads {
		did = fmt.Sprintf("was told that its %s is stored", describeWrite(t.Invoked))
	}
	return Evidence{
		T: t.Completed.T, Client: t.Invoked.Client, Op: t.Invoked.Op, Node: t.Completed.Node,
		Text: fmt.Sprintf("%s %s, %s: no order of all that was done until then explains it",
			t.Invoked.Client, did, between(t.Invoked.T, t.Completed.T)),
	}, true
}
