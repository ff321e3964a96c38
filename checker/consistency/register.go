package consistency

import (
	"context"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/minimize"
)

// Registers checks that each key is a linearizable register with compare-and-swap. The search is that of
// verdict.KeysLinearizable.
var Registers = Check{
	Property: verdict.KeysLinearizable,
	Guarantee: "The operations on each key behave as if one machine executed them one at a time, each between its " +
		"invocation and its return.",
	Calls: []Call{Write, Read, Swap}, changes: []Call{Write, Swap}, observes: []Call{Read},
	judge: judgeRegister,
}

func judgeRegister(ctx context.Context, _ *History, ops []*Op) (*violation, error) {
	ops = selected(ops, func(o *Op) bool { return o.ok() || o.writes() })
	v := linearize(ctx, ops, never)
	if v.Outcome == verdict.Undecided {
		return nil, errTooHard
	} else if v.Outcome != verdict.Violated {
		return nil, nil
	}
	answered := byReturn(selected(ops, (*Op).ok))
	culprit := answered[len(answered)-1]
	for _, o := range answered {
		if len(v.Evidence) > 0 && o.Client == v.Evidence[0].Client && o.Number == v.Evidence[0].Op {
			culprit = o
		}
	}
	ops = selected(ops, func(o *Op) bool { return o.From < culprit.To && (o.To <= culprit.To || o.writes()) })
	ops = minimize.ListBy(ops, withoutUnobserved, func(fewer []*Op) bool {
		return slices.Contains(fewer, culprit) && linearize(ctx, fewer, culprit.To).Outcome == verdict.Violated
	})
	found := violated(verdict.CauseNoOrder, ops, "these operations on %q have no valid order", culprit.Key)
	found.culprit = culprit
	return found, nil
}

// writes reports whether an operation may have changed a register.
func (o *Op) writes() bool { return o.Call != Read && o.Phase != model.Fail && !o.Refused }

// linearize judges the operations as far as they were known at the event until. It passes the numbers of events as
// their times, because the numbers are exact.
func linearize(ctx context.Context, ops []*Op, until int64) verdict.Verdict {
	known := make([]*Op, len(ops))
	for i, o := range ops {
		numbered := *o
		if o.To > until {
			numbered.To = 0
		}
		numbered.Invoked, numbered.Returned = time.Duration(numbered.From), time.Duration(numbered.To)
		known[i] = &numbered
	}
	// Without any read, the checker is undecided even if it has found an order. This read of the initial value, at
	// time 0, leaves only one reason for that: the search has given up.
	initial := &Op{Number: 1, Call: Read, Phase: model.OK, From: -2, To: -1}
	if len(ops) > 0 {
		initial.Key = ops[0].Key
	}
	known = append(known, initial)
	in := checker.Input{History: model.History{Records: Records(known)}}
	return checker.Judge(ctx, in, map[verdict.Property]verdict.Outcome{verdict.KeysLinearizable: verdict.Holds})[0]
}

// withoutUnobserved removes ops[from:to], except the writes that a remaining operation may have observed. Removing the
// others cannot create a violation, so what remains proves that the whole history has no valid order.
func withoutUnobserved(ops []*Op, from, to int) []*Op {
	kept := map[*Op]bool{}
	pending := slices.Concat(ops[:from], ops[to:])
	for _, o := range pending {
		kept[o] = true
	}
	for i := 0; i < len(pending); i++ {
		observer := pending[i]
		var overwritten int64 // a write that ended before this event cannot be what refused the observer
		if observer.Refused {
			for _, o := range pending {
				if o.writes() && o.precedes(observer) {
					overwritten = max(overwritten, o.From)
				}
			}
		}
		for _, o := range ops[from:to] {
			observed := observer.Call == Read && observer.Value == o.Value ||
				observer.Call == Swap && !observer.Refused && observer.Old == o.Value ||
				observer.Refused && o.From < observer.To && o.end() > overwritten
			if observed && o.writes() && !kept[o] {
				kept[o], pending = true, append(pending, o)
			}
		}
	}
	return selected(ops, func(o *Op) bool { return kept[o] })
}
