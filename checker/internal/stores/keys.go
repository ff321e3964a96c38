package stores

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Linearizable judges whether each key of a store is a linearizable register with compare-and-swap. An operation takes
// effect between its invocation and its answer. An unanswered write may take effect at any later time, or never.
// Ranges, failed compares and deletes that report what they found are reads, too. If the store has revisions, they must
// also give one order of all keys (see revisionErrors).
func Linearizable(ctx context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property: verdict.KeysLinearizable,
		Guarantee: "Writes and reads of keys behave as if one machine executed them one at a time, in revision " +
			"order, each between its invocation and its response.",
	}
	log := writeLogOf(in, model.Get, model.Range)
	ops, reads := keyOpsOf(in, log)
	all := map[*model.Operation]bool{}
	var wrong, exhausted []string
	for _, key := range facts.SortedKeys(ops, strings.Compare) {
		of := ops[key]
		for _, t := range of {
			all[t.Operation] = true
		}
		b := history.SearchBudget(ctx, in.Bounds)
		switch orderOf(of, b) {
		case linearizability.GaveUp:
			exhausted = append(exhausted, key)
		case linearizability.Unordered:
			wrong = append(wrong, key)
			if e, ok := unexplainedRead(of, b); ok {
				result.Evidence = append(result.Evidence, e)
			}
		}
	}
	of := fmt.Sprintf("%s on %s", words.Counted(len(all), "operation"), words.Counted(len(ops), "key"))
	switch errors := revisionErrors(in, log); {
	case len(wrong) > 0:
		result.Evidence = conclude.EarliestFirst(result.Evidence)
		const reason = "of %s, those on %s cannot be put in any valid sequential order"
		return conclude.Violated(result, verdict.CauseNoOrder, reason, of, words.ListOf(wrong))
	case len(errors) > 0:
		result.Evidence = errors
		return conclude.Violated(result, verdict.CauseWrongRevision, "of %s, %d contradict the revision order", of,
			len(errors))
	case reads == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no read of a key was answered, so there is nothing to order")
	case len(exhausted) > 0:
		return conclude.Undecided(result, verdict.CauseTooManyOrders,
			"of %s, those on %s have too many possible orders to search", of, words.ListOf(exhausted))
	}
	return conclude.Holds(result, "%s, including %s, have an order that explains every read", of,
		words.Counted(reads, "read"))
}

// keyCondition is what an operation's result implies about the value of its key just before the operation.
type keyCondition int

const (
	anyValue   keyCondition = iota
	equalValue              // the key had the operand: a read, a swap, a delete that found nothing
	otherValue              // the key had another value: a failed compare, a delete that found its key
)

// keyOp is an operation on one key. The value of an absent key is "".
type keyOp struct {
	*model.Operation
	key string
	// after, if not nil, is the latest write that a range shows, if that was invoked after the range.
	after   *storeWrite
	needs   keyCondition
	operand string
	writes  bool
	value   string
	// unseen counts the key's unseen writes that were invoked before the answer.
	unseen unseenWrites
}

// unseenWrites counts unanswered writes that no read shows. They matter only to explain an absent key, a failed compare
// or a delete that found a key, and for that they are interchangeable. So the search uses one up when it must, instead
// of trying their orders, which would double its cost for each.
type unseenWrites struct{ puts, deletes, all int }

// keyOpsOf returns, by key, the operations that matter for linearizability. It also counts the reads.
func keyOpsOf(in history.Input, log *writeLog) (ops map[string][]keyOp, reads int) {
	ops = map[string][]keyOp{}
	unseen := map[string][]*storeWrite{}
	foundNothing := func(w *storeWrite) bool {
		result := resultOf(w.Operation)
		hasRevisions := result.Current > 0 || len(log.revisions) > 0
		return w.Deleted && w.acknowledged() && w.Revision == 0 && !result.Found && !result.Blind && hasRevisions
	}
	// Without Data.Found, a delete's revision proves a key only in a store that gives other deletes none.
	discerning := slices.ContainsFunc(log.all, foundNothing)
	for _, w := range log.all {
		t := keyOp{Operation: w.Operation, key: w.Key, writes: true, value: w.Value}
		provenByRevision := w.Revision > 0 && discerning
		foundKey := resultOf(w.Operation).Found || provenByRevision
		switch call := w.Invoked.Call; {
		case call == model.Publish, call == model.PublishBatch:
			continue
		case !w.acknowledged() && !w.shown:
			unseen[w.Key] = append(unseen[w.Key], w)
			continue
		case foundNothing(w):
			t.needs = equalValue
		case w.Deleted && foundKey:
			t.needs = otherValue
		case call == model.Swap:
			t.compare(equalValue, log)
		}
		ops[w.Key] = append(ops[w.Key], t)
	}
	var ranges []*model.Operation
	for _, o := range in.Operations() {
		asked, answered := o.Invoked.Data, o.Completed.Phase == model.OK && o.Completed.Data != nil
		if asked == nil {
			continue
		}
		t := keyOp{Operation: o, key: asked.Key}
		switch {
		case failedCompare(o) && log.mayHaveMetDelete(o): // it observes nothing
		case failedCompare(o):
			t.compare(otherValue, log)
			ops[t.key] = append(ops[t.key], t)
		case answered && o.Invoked.Call == model.Get:
			t.needs = equalValue
			if len(o.Completed.Data.Entries) > 0 {
				t.operand = o.Completed.Data.Entries[0].Value
			}
			ops[t.key], reads = append(ops[t.key], t), reads+1
		case answered && o.Invoked.Call == model.Range && asked.Key == "":
			ranges, reads = append(ranges, o), reads+1
		}
	}
	for _, o := range ranges {
		addRange(ops, o, log)
	}
	for key, of := range ops {
		countUnseen(of, unseen[key], log.leased[key])
	}
	return ops, reads
}

// compare gives a swap its condition, if the value at the expected revision is known.
func (t *keyOp) compare(needs keyCondition, log *writeLog) {
	if old := t.Invoked.Data.Old; old != nil {
		t.needs, t.operand = needs, *old
	}
	expected := t.Invoked.Data.Expect
	if expected == nil {
		return
	}
	change, _ := log.at(t.key, *expected)
	if *expected == 0 {
		t.needs = needs
	} else if change.leaves() == *expected {
		t.needs, t.operand = needs, change.Value
	}
}

// addRange adds a range as a read of every key. A range is one snapshot, so none of these reads can precede a write
// that it shows.
func addRange(ops map[string][]keyOp, o *model.Operation, log *writeLog) {
	read := keyOp{Operation: o, needs: equalValue}
	values := map[string]string{}
	for _, e := range o.Completed.Data.Entries {
		values[e.Key] = e.Value
		if w := log.sourceOf(e, o.Completed.T); w != nil && w.Invoked.T > read.from() {
			read.after = w
		}
	}
	for key, of := range ops {
		read.key = key
		read.operand = values[key]
		ops[key] = append(of, read)
	}
}

// countUnseen sets keyOp.unseen, given a key's unseen writes in the order of invocation. A lease is one more delete.
func countUnseen(ops []keyOp, unseen []*storeWrite, leased bool) {
	counts := make([]unseenWrites, len(unseen)+1)
	if leased {
		counts[0] = unseenWrites{deletes: 1, all: 1}
	}
	for i, w := range unseen {
		n := counts[i]
		n.all++
		if w.Deleted {
			n.deletes++
		} else {
			n.puts++
		}
		counts[i+1] = n
	}
	for i := range ops {
		ops[i].unseen = counts[sort.Search(len(unseen), func(j int) bool {
			return unseen[j].Invoked.T > ops[i].returned()
		})]
	}
}

// from returns the earliest time of the effect.
func (t keyOp) from() time.Duration {
	if t.after != nil {
		return t.after.Invoked.T
	}
	return t.Invoked.T
}

// returned returns the time of the answer, or never.
func (t keyOp) returned() time.Duration {
	if t.Completed.Phase == model.Unknown {
		return facts.Never
	}
	return t.Completed.T
}

// keyState is the state of a key in the search.
type keyState struct {
	value string
	// replaced: an unseen write has replaced the value. It is still open whether that was a put or a delete.
	replaced bool
	used     unseenWrites
}

// meet reports whether the key can meet an operation's condition, using up an unseen write if necessary, and returns
// the resulting state.
func (s keyState) meet(t *keyOp) (keyState, bool) {
	decided := !s.replaced || t.operand != ""
	switch equal := !s.replaced && s.value == t.operand; {
	case t.needs == anyValue, t.needs == equalValue && equal:
		return s, true
	case t.needs == otherValue && !equal && decided:
		return s, true
	case t.needs == equalValue && t.operand != "":
		return s, false
	}
	next := keyState{used: s.used}
	if !s.replaced {
		next.used.all++
	}
	ok := s.replaced || next.used.all <= t.unseen.all
	switch {
	case t.needs == equalValue:
		next.used.deletes++
		return next, ok && next.used.deletes <= t.unseen.deletes
	case t.operand == "":
		next.used.puts++
		next.value = unseenValue
		return next, ok && next.used.puts <= t.unseen.puts
	}
	next.replaced = true
	return next, ok
}

// unseenValue stands for the value of an unseen put.
const unseenValue = "\x00"

// register is the model of one key.
var register = porcupine.Model{
	Init: func() any { return keyState{} },
	Step: func(state, input, _ any) (bool, any) {
		t := input.(*keyOp)
		next, ok := state.(keyState).meet(t)
		if !ok {
			return t.returned() == facts.Never, state // without an answer, it may have been refused
		}
		if t.writes {
			next.value, next.replaced = t.value, false
		}
		return true, next
	},
	DescribeState: describeState,
}

// orderOf searches for a linearization of the operations on one key.
func orderOf(ops []keyOp, b *linearizability.Budget) linearizability.Result {
	var operations []porcupine.Operation
	for i := range ops {
		t := &ops[i]
		operations = append(operations,
			porcupine.Operation{Input: t, Call: int64(t.from()), Return: int64(t.returned())})
	}
	return linearizability.Search(register, operations, b)
}

// culpritOf finds the first answer that makes the history non-linearizable, as linearizability.Culprit does.
func culpritOf(ops []keyOp, b *linearizability.Budget) (keyOp, bool) {
	answered := slices.DeleteFunc(slices.Clone(ops), func(t keyOp) bool { return t.returned() == facts.Never })
	slices.SortStableFunc(answered, func(a, b keyOp) int { return cmp.Compare(a.returned(), b.returned()) })
	return linearizability.Culprit(answered, func(last keyOp) linearizability.Result {
		return orderOf(knownAt(ops, last), b)
	})
}

// unexplainedRead returns evidence for that answer.
func unexplainedRead(ops []keyOp, b *linearizability.Budget) (verdict.Evidence, bool) {
	t, ok := culpritOf(ops, b)
	if !ok {
		return verdict.Evidence{}, false
	}
	return verdict.Evidence{
		T: t.Completed.T, Client: t.Invoked.Client, Op: t.Invoked.Op, Node: t.Completed.Node,
		Text: fmt.Sprintf("%s %s, %s: no order of the operations up to then explains this",
			t.Invoked.Client, t.describe(), facts.Between(t.Invoked.T, t.Completed.T)),
		Conflict: conflictOf(ops, t, b),
	}, true
}

// knownAt returns the operations as they were known when one of them was answered.
func knownAt(ops []keyOp, last keyOp) []keyOp {
	var until []keyOp
	for _, t := range ops {
		switch {
		case t.returned() <= last.returned():
			until = append(until, t)
		case t.writes && t.Invoked.T <= last.returned(): // it may have taken effect by then
			open := *t.Operation
			open.Completed.Phase = model.Unknown
			t.Operation = &open
			if t.Invoked.Call == model.Delete {
				t.needs = anyValue // only its answer says what it found
			}
			until = append(until, t)
		}
	}
	return until
}

// describe says what a client learned from an operation.
func (t keyOp) describe() string {
	switch call := t.Invoked.Call; {
	case call == model.Get:
		return fmt.Sprintf("read %q from %s", t.operand, t.key)
	case call == model.Range && t.after != nil:
		return fmt.Sprintf("read %q from %s in a range that also shows the %s, sent at %s", t.operand, t.key,
			describeWrite(t.after.Invoked), words.Seconds(t.after.Invoked.T))
	case call == model.Range:
		return fmt.Sprintf("read %q from %s in a range", t.operand, t.key)
	case !t.writes && t.Invoked.Data.Old != nil:
		return fmt.Sprintf("got the response that %s is not %q", t.key, t.operand)
	case !t.writes:
		return fmt.Sprintf("got the response that %s is not at revision %d", t.key, *t.Invoked.Data.Expect)
	case call == model.Delete && t.needs == equalValue:
		return fmt.Sprintf("got the response that its delete of %s found nothing", t.key)
	case call == model.Delete && t.needs == otherValue:
		return fmt.Sprintf("got the response that its delete of %s found the key", t.key)
	}
	return "got an acknowledgement of its " + t.describeCall()
}

// label is like describe, but only names a write that shows nothing about the key.
func (t keyOp) label() string {
	if showsNothing := t.needs == anyValue || t.returned() == facts.Never; t.writes && showsNothing {
		return t.describeCall()
	}
	return t.describe()
}

// describeCall names a write, with the value that it needs if it is a swap.
func (t keyOp) describeCall() string {
	if t.Invoked.Call == model.Swap && t.needs == equalValue {
		return fmt.Sprintf("%s, which expects %q", describeWrite(t.Invoked), t.operand)
	}
	return describeWrite(t.Invoked)
}
