package consistency

import (
	"context"
	"slices"

	"muster/checker/verdict"
	"muster/model"
)

// Sets checks that nothing acknowledged is lost. Only the last List of a key must be complete, so it suits a store that
// is eventually consistent. It does not see a value that disappears and comes back.
var Sets = Check{
	Property: "set",
	Guarantee: "The last list of each set after all faults has every value that was acknowledged before it began. No " +
		"list has a value that was not added.",
	Calls: []Call{Add, List}, changes: []Call{Add}, observes: []Call{List}, everyKey: true,
	judge: judgeSet,
}

// Logs checks sets that have an order. Lists may be stale, as for Sets.
var Logs = Check{
	Property: "log",
	Guarantee: "All lists of a log agree on one order, in which each value appears once, after those that were " +
		"acknowledged before it was added. The last list after all faults lacks no acknowledged value.",
	Calls: []Call{Add, List}, changes: []Call{Add}, observes: []Call{List}, everyKey: true,
	judge: judgeLog,
}

// Queues checks first-in, first-out queues. It cannot see the loss of a value that a Take with an unknown outcome may
// have removed, or of one that is never due because the queue is not drained.
var Queues = Check{
	Property:  "queue",
	Guarantee: "Each value is taken once, after those that were acknowledged before it was added, and none is lost.",
	Calls:     []Call{Add, Take}, changes: []Call{Add}, observes: []Call{Take}, everyKey: true,
	judge: judgeQueue,
}

// additions indexes the operations that added values.
type additions map[string]*Op

func additionsIn(ops []*Op) additions {
	added := additions{}
	for _, o := range ops {
		if o.Call == Add {
			added[o.Value] = o
		}
	}
	return added
}

// check returns a violation unless a value that reader returned may have been added by then.
func (a additions) check(reader *Op, value string) *violation {
	switch add := a[value]; {
	case add == nil || add.From > reader.To:
		return violated(verdict.CauseWrongData, []*Op{reader},
			"%q has %q, which no client had added", reader.Key, value)
	case add.Phase == model.Fail:
		return violated(verdict.CauseLingering, []*Op{add, reader},
			"%q has %q, although adding it failed", reader.Key, value)
	}
	return nil
}

func judgeSet(_ context.Context, h *History, ops []*Op) (*violation, error) {
	added := additionsIn(ops)
	var last *Op
	for _, list := range answers(ops, List) {
		for _, value := range list.Values {
			if found := added.check(list, value); found != nil {
				return found, nil
			}
		}
		if list.Invoked >= h.Calm && (last == nil || list.From > last.From) {
			last = list
		}
	}
	if last == nil {
		return nil, nil
	}
	listed := map[string]bool{}
	for _, value := range last.Values {
		listed[value] = true
	}
	lost := selected(answers(ops, Add), func(add *Op) bool { return add.precedes(last) && !listed[add.Value] })
	if len(lost) == 0 {
		return nil, nil
	}
	return violated(verdict.CauseMissing, []*Op{lost[0], last}, "%q has lost %d of its acknowledged values, first %q",
		last.Key, len(lost), lost[0].Value), nil
}

func judgeLog(ctx context.Context, h *History, ops []*Op) (*violation, error) {
	if found, err := judgeSet(ctx, h, ops); found != nil {
		return found, err
	}
	added := additionsIn(ops)
	longest := &Op{}
	for _, list := range answers(ops, List) {
		seen := map[string]bool{}
		var latest *Op // of the values so far, the one that was added last
		for i, value := range list.Values {
			switch add := added[value]; {
			case seen[value]:
				return violated(verdict.CauseRepeated, []*Op{add, list}, "%q has %q twice", list.Key, value), nil
			case latest != nil && add.precedes(latest):
				return violated(verdict.CauseNoOrder, []*Op{add, latest, list},
					"%q has %q before %q, which was acknowledged earlier",
					list.Key, latest.Value, value), nil
			case i < len(longest.Values) && longest.Values[i] != value:
				return violated(verdict.CauseDiverged, []*Op{longest, list},
					"two lists of %q differ at index %d: %q and %q",
					list.Key, i, longest.Values[i], value), nil
			case latest == nil || add.From > latest.From:
				latest = add
			}
			seen[value] = true
		}
		if len(list.Values) > len(longest.Values) {
			longest = list
		}
	}
	return nil, nil
}

func judgeQueue(_ context.Context, h *History, ops []*Op) (*violation, error) {
	added, takes := additionsIn(ops), answers(ops, Take)
	taken := map[string]*Op{}
	for _, take := range takes {
		if take.Value == "" {
			continue
		}
		if found := added.check(take, take.Value); found != nil {
			return found, nil
		}
		if first := taken[take.Value]; first != nil {
			return violated(verdict.CauseRepeated, []*Op{added[take.Value], first, take}, "%q was taken from %q twice",
				take.Value, take.Key), nil
		}
		taken[take.Value] = take
	}
	unknown := selected(ops, func(o *Op) bool { return o.Call == Take && o.Phase == model.Unknown })
	waiting := answers(ops, Add)
	for _, take := range takes {
		// The values that were acknowledged before proof began must have left the queue by the end of take.
		proof, shown := take, []*Op{take}
		if take.Value != "" {
			proof, shown = added[take.Value], []*Op{added[take.Value], take}
		} else if take.Invoked < h.Calm {
			continue // during a fault, a node may find nothing to hand out
		}
		for ; len(waiting) > 0 && waiting[0].precedes(proof); waiting = waiting[1:] {
			add := waiting[0]
			switch own := taken[add.Value]; {
			case own != nil && take.precedes(own):
				return violated(verdict.CauseNoOrder, slices.Concat([]*Op{add}, shown, []*Op{own}),
					"%q was taken from %q out of order",
					add.Value, add.Key), nil
			case own != nil:
			case len(unknown) > 0 && unknown[0].From < take.To:
				unknown = unknown[1:]
			default:
				return violated(verdict.CauseMissing, append([]*Op{add}, shown...),
					"%q has lost the acknowledged value %q",
					add.Key, add.Value), nil
			}
		}
	}
	return nil, nil
}
