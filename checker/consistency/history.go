// Package consistency judges what the clients of a test did and saw. Each [Check] knows one kind of object, and judges
// each key separately.
//
// An operation takes effect between its invocation and its return. One that failed has no effect. One whose outcome is
// unknown may take effect at any time after its invocation, or never.
package consistency

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
)

// Check is the rule for one kind of object.
type Check struct {
	Property  verdict.Property
	Guarantee string
	// Calls are the operations that it understands.
	Calls []Call
	// changes and observes are the calls of which one each must succeed for a history to show anything.
	changes, observes []Call
	// everyKey is set if each changed key must be observed in the end.
	everyKey bool
	// judge returns the first violation among the operations of one key, or nil. An error means that it cannot decide.
	judge func(ctx context.Context, h *History, ops []*Op) (*violation, error)
}

// errTooHard means that a search for an order has given up.
var errTooHard = errors.New("there are too many possible orders to search; use more keys or fewer clients")

// violation is a set of operations that cannot all have happened.
type violation struct {
	cause verdict.Cause
	// wording says what is wrong without naming values, and reason names them.
	wording, reason string
	// culprit is the operation whose answer shows the violation. It is one of ops.
	culprit *Op
	ops     []*Op
}

var verbs = regexp.MustCompile(`%[a-z]`)

// violated returns a violation that the last of ops shows.
func violated(cause verdict.Cause, ops []*Op, format string, arguments ...any) *violation {
	return &violation{
		cause: cause, wording: verbs.ReplaceAllString(format, "…"), reason: fmt.Sprintf(format, arguments...),
		culprit: ops[len(ops)-1], ops: ops,
	}
}

// History holds the operations that one Check judges, in the order of invocation.
type History struct {
	Check
	Ops []*Op
	// Calm is the time of the last step that injected or undid a fault.
	Calm time.Duration
}

// Lacks says why the history would show too little if it passed, or returns "". At least minOperations must have
// succeeded, among them a change, and an observation after the last fault.
func (h *History) Lacks(minOperations int) string {
	succeeded, changed := 0, false
	unobserved, observed := map[string]bool{}, map[string]bool{}
	var lastError error
	for _, o := range h.Ops {
		if !o.ok() {
			lastError = cmp.Or(o.Err, lastError)
			continue
		}
		succeeded++
		if slices.Contains(h.changes, o.Call) && !o.Refused {
			changed = true
			if o.Invoked <= h.Calm {
				unobserved[o.Key] = true
			}
		}
		if slices.Contains(h.observes, o.Call) && o.Invoked >= h.Calm && !o.Refused {
			observed[o.Key] = true
		}
	}
	maps.DeleteFunc(unobserved, func(key string, _ bool) bool { return observed[key] })
	after, lack := "", ""
	if h.Calm > 0 {
		after = " after the last fault"
	}
	switch {
	case succeeded < minOperations:
		lack = fmt.Sprintf("only %d of %d operations succeeded, and at least %d must", succeeded, len(h.Ops),
			minOperations)
	case !changed:
		lack = fmt.Sprintf("no %s succeeded", either(h.changes))
	case len(observed) == 0:
		lack = fmt.Sprintf("no %s succeeded%s", either(h.observes), after)
	case h.everyKey && len(unobserved) > 0:
		lack = fmt.Sprintf("no %s of %q succeeded%s", either(h.observes), slices.Sorted(maps.Keys(unobserved))[0],
			after)
	}
	if lack != "" && lastError != nil {
		lack += fmt.Sprintf(" (the last error was: %v)", lastError)
	}
	return lack
}

func either(calls []Call) string {
	var names []string
	for _, call := range calls {
		names = append(names, string(call))
	}
	return strings.Join(names, " or ")
}

// Judge returns the verdict on the history. If several keys are wrong, it describes the one that showed it first. Its
// evidence is a small set of operations that cannot all have happened, beginning with the one whose answer showed that.
func (h *History) Judge(ctx context.Context) verdict.Verdict {
	v := verdict.Verdict{Property: h.Property, Guarantee: h.Guarantee, Expected: verdict.Holds}
	byKey := map[string][]*Op{}
	for _, o := range h.Ops {
		byKey[o.Key] = append(byKey[o.Key], o)
	}
	var first *violation
	var undecided error
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		found, err := h.judge(ctx, h, byKey[key])
		undecided = cmp.Or(undecided, err)
		if found != nil && (first == nil || found.culprit.To < first.culprit.To) {
			first = found
		}
	}
	switch {
	case first != nil:
		v.Outcome, v.Reason, v.Wording = verdict.Violated, first.reason, first.wording
		v.Cause, v.Evidence = first.cause, first.evidence()
	case undecided != nil:
		v.Outcome, v.Reason = verdict.Undecided, undecided.Error()
		v.Cause = verdict.CauseInterrupted
		if errors.Is(undecided, errTooHard) {
			v.Cause = verdict.CauseTooManyOrders
		}
	default:
		v.Outcome = verdict.Holds
		v.Reason = fmt.Sprintf("%d of %d operations succeeded, and none contradicts the others",
			len(selected(h.Ops, (*Op).ok)), len(h.Ops))
	}
	return v
}

// maxEvidence limits the operations that a verdict lists.
const maxEvidence = 10

func (v *violation) evidence() []verdict.Evidence {
	others := selected(v.ops, func(o *Op) bool { return o != v.culprit })
	slices.SortFunc(others, func(a, b *Op) int { return cmp.Compare(a.From, b.From) })
	omitted := max(len(others)+1-maxEvidence, 0)
	var all []verdict.Evidence
	var texts []string
	for _, o := range append(others[omitted:], v.culprit) {
		text := o.Interval() + "  " + o.String()
		all = append(all, verdict.Evidence{T: o.Invoked, Client: o.Client, Op: o.Number, Node: o.Node, Text: text})
		texts = append(texts, text)
	}
	if omitted > 0 {
		all = slices.Insert(all, 0, verdict.Evidence{Text: fmt.Sprintf("%d earlier operations", omitted)})
		texts = slices.Insert(texts, 0, all[0].Text)
	}
	culprit := all[len(all)-1]
	culprit.T = v.culprit.Returned
	culprit.Orders = fmt.Sprintf("The history is wrong, because %s: %s.", v.reason, strings.Join(texts, "; "))
	if v.cause == verdict.CauseNoOrder {
		culprit.Conflict = conflictOf(append(others, v.culprit), v.culprit)
	}
	return append([]verdict.Evidence{culprit}, all[:len(all)-1]...)
}

// selected returns the operations for which keep is true, in a new list.
func selected(ops []*Op, keep func(*Op) bool) []*Op {
	return slices.DeleteFunc(slices.Clone(ops), func(o *Op) bool { return !keep(o) })
}

// answers returns the successful operations of a call, in the order of their return.
func answers(ops []*Op, call Call) []*Op {
	return byReturn(selected(ops, func(o *Op) bool { return o.Call == call && o.ok() }))
}

func byReturn(ops []*Op) []*Op {
	slices.SortFunc(ops, func(a, b *Op) int { return cmp.Compare(a.To, b.To) })
	return ops
}
