package checker

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
)

// monotonicReads judges whether each client's lists of an instance follow the order of the instance's writes. A list
// may be stale, but not older than one that the same client got before:
//
//	register v1  [--]
//	register v2        [--]
//	list at n1               [--] v2
//	list at n2                     [--] v1: went back
//
// It cannot see a step back to the absence of an ephemeral instance, which looks like an expiry, unless the same
// registration is listed again later. It ignores contents that no client wrote, which other properties judge.
func monotonicReads(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: MonotonicReads,
		Guarantee: "A client never reads an older state of an instance than it has already read, even at another node."}
	reads, changes, moves, regressions := 0, 0, 0, wrongViews{verdict: &verdict}
	for _, ephemeral := range []bool{false, true} {
		record := in.record(ephemeral)
		lists := slices.DeleteFunc(slices.Clone(record.Views), func(v view) bool {
			return v.Call != model.Query && v.Call != model.Observe
		})
		actions, ids := record.ByInstance()
		ofClient, clients := facts.Grouped(lists, func(v view) string { return v.Client }, strings.Compare)
		for _, client := range clients {
			own := ofClient[client]
			for i, v := range own {
				if reads++; i > 0 && v.Node != own[i-1].Node {
					moves++
				}
			}
			ofService, _ := byService(own)
			for _, id := range ids {
				if views := ofService[id.Service]; len(views) > 0 {
					changes += followReads(views, id, statesOf(actions[id]), ephemeral, &regressions)
				}
			}
		}
	}
	switch {
	case regressions.lists > 0:
		return verdict.violated(CauseStale, "a client read an older state than before, %s in %s",
			words.Counted(regressions.lists, "time"), words.Counted(reads, "read"))
	case changes == 0:
		return verdict.undecided(CauseNothingToJudge, "no client saw an instance change, in %s",
			words.Counted(reads, "read"))
	}
	return verdict.holds("%s showed %s in order; clients switched nodes %s",
		words.Counted(reads, "read"), words.Counted(changes, "change"), words.Counted(moves, "time"))
}

// statesOf maps each state of an instance to the periods in which a write may have established it, in the order of
// invocation. A state is what model.Listing.Shows returns. The instance is absent before the run.
func statesOf(actions []action) map[string][]span {
	states := map[string][]span{"": {{From: -1, To: -1}}}
	for _, a := range actions {
		state := ""
		switch a.Call {
		case model.Heartbeat:
			continue
		case model.Register, model.Update:
			state = model.NewListing([]model.Instance{a.Instance}).Shows(a.ID.Key)
		}
		states[state] = append(states[state], span{From: a.Invoked, To: a.Effective()})
	}
	return states
}

// followReads checks one client's views of an instance. It adds each view that shows an older state than an earlier
// view to regressions, and returns the number of changes that the client saw. A change needs a write of the new state
// that
//
//   - was sent before the list was answered,
//   - may have taken effect after the write of the previous state, and
//   - does not already account for an earlier appearance of that state, since a write takes effect once.
func followReads(
	views []view, id instanceID, states map[string][]span, expires bool, regressions *wrongViews,
) (changes int) {
	current, since := "", time.Duration(-1) // since is the earliest time at which current can have been established
	appeared := map[string]int{"": 1}
	var previous view
	for _, v := range views {
		state := ""
		if instance, listed := v.Find(id.Key); listed {
			state = model.NewListing([]model.Instance{instance}).Shows(id.Key)
		}
		writes := states[state]
		sent, _ := slices.BinarySearchFunc(writes, v.Answered+1, func(w span, t time.Duration) int {
			return cmp.Compare(w.From, t)
		})
		switch {
		case sent == 0:
			continue // nobody wrote it
		case state == current:
		case state == "" && expires:
			changes++
		default:
			changes++
			appeared[state]++
			first := slices.IndexFunc(writes[:sent], func(w span) bool { return w.To >= since })
			if first >= 0 && appeared[state] <= sent {
				since = max(since, writes[first].From)
				break
			}
			regressions.add(v, id, "%s to %s, which had already read a later state from %s at %s: "+
				"%s", listsAs(id.Key, state), v.Client,
				previous.Node, words.Seconds(previous.Answered), cmp.Or(current, "absent"))
			since, appeared = -1, map[string]int{state: 1} // a return to the newer state is not a second violation
		}
		current, previous = state, v
	}
	return changes
}
