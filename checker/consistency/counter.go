package consistency

import (
	"context"

	"muster/checker/verdict"
	"muster/model"
)

// Counters checks counters that begin at 0. It judges each count separately, so it does not see one that goes down
// while increments are still open.
var Counters = Check{
	Property: "counter",
	Guarantee: "Each count is at least the number of increments that were acknowledged before it began, and at most " +
		"the number that may have been made when it returned.",
	Calls: []Call{Increment, Count}, changes: []Call{Increment}, observes: []Call{Count}, everyKey: true,
	judge: judgeCounter,
}

func judgeCounter(_ context.Context, _ *History, ops []*Op) (*violation, error) {
	increments := selected(ops, func(o *Op) bool { return o.Call == Increment && o.Phase != model.Fail })
	for _, count := range answers(ops, Count) {
		certain := selected(increments, func(o *Op) bool { return o.precedes(count) })
		possible := selected(increments, func(o *Op) bool { return o.From < count.To })
		switch {
		case count.Count < int64(len(certain)):
			return violated(verdict.CauseMissing, append(certain, count),
				"%q counts %d, but its acknowledged increments add up to %d",
				count.Key, count.Count, len(certain)), nil
		case count.Count > int64(len(possible)):
			return violated(verdict.CauseWrongData, append(possible, count),
				"%q counts %d, but its increments add up to at most %d",
				count.Key, count.Count, len(possible)), nil
		}
	}
	return nil, nil
}
