package lists

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// readers follows what each client has read. That narrows the writes which its next list may show, under any fault:
//
//	register v1  [--]
//	register v2        [--]
//	list at n1               [--] v2
//	list at n2                     [--] v1: went back
//
// A step back to the absence of an ephemeral instance looks like an expiry, unless the same registration is listed
// again later.
type readers struct {
	all   map[readerID]*reader
	nodes map[readerID]string
	// reads counts the lists, changes the steps of their instances, and moves how often a client changed its node.
	reads, changes, moves int
}

type readerID struct {
	client    string
	service   model.Service
	ephemeral bool
	// restarts distinguishes the processes that have had the client's name.
	restarts int
}

// reader is one client's progress through the writes of each instance of one service.
type reader struct {
	*readers
	instances []position
	last      steadyList
	// why describes the last step back.
	why string
}

// position is the state of an instance that a client read last, in the format of model.Listing.Shows.
type position struct {
	state string
	shown *model.Instance
	list  *allowed.List
	// since is the earliest time at which a write can have established the state. appeared counts the states read.
	since    time.Duration
	appeared map[string]int
}

// next returns the reader of a client's next view.
func (all *readers) next(in history.Input, v *facts.View, ephemeral bool) *reader {
	if all.all == nil {
		all.all, all.nodes = map[readerID]*reader{}, map[readerID]string{}
	}
	client := readerID{client: v.Client, ephemeral: ephemeral, restarts: in.Restarts(v.Client, v.Asked)}
	id := readerID{v.Client, v.Service, ephemeral, client.restarts}
	all.reads++
	if cmp.Or(all.nodes[client], v.Node) != v.Node {
		all.moves++
	}
	all.nodes[client] = v.Node
	r := all.all[id]
	if r == nil {
		r = &reader{readers: all}
		all.all[id] = r
	}
	return r
}

// follow advances a reader, which may be nil, by the check with a number in its list. A change needs a write of the new
// state that was sent before the answer, may have taken effect after the write of the previous state, and does not
// already account for an earlier appearance of its state.
func (r *reader) follow(c *allowed.Check, number int) (found allowed.Mismatch) {
	if r == nil || len(c.Instance.Actions) == 0 {
		return 0
	}
	if number == len(r.instances) {
		r.instances = append(r.instances, position{since: -1, list: &allowed.List{}})
	}
	p := &r.instances[number]
	sameEntry := c.Entry != nil && p.shown != nil && history.SameInstance(*c.Entry, *p.shown)
	if c.Entry == p.shown || sameEntry {
		p.list = c.List
		return 0
	}
	state := c.Instance.State(c.Entry)
	writes := c.Instance.WritesOf(state)
	writes = writes[:sort.Search(len(writes), func(i int) bool { return writes[i].From > c.List.Answered })]
	if p.appeared == nil {
		p.appeared = map[string]int{"": 1}
	}
	switch first := slices.IndexFunc(writes, func(w facts.Span) bool { return w.To >= p.since }); {
	case len(writes) == 0: // nobody wrote it, which is another mismatch
		return 0
	case state == p.state:
	case state == "" && c.Instance.IsEphemeral:
		r.changes++
	case first >= 0 && p.appeared[state] < len(writes):
		r.changes++
		p.appeared[state]++
		p.since = max(p.since, writes[first].From)
	default:
		r.changes++
		r.why = fmt.Sprintf("%s to %s, which had already read a later state from %s at %s: %s",
			history.ListsAs(c.Instance.ID.Key, state), c.List.Client, p.list.Node, words.Seconds(p.list.Answered),
			cmp.Or(p.state, "absent"))
		// A return to the newer state is not a second violation.
		found, p.since, p.appeared = allowed.Regressed, -1, map[string]int{state: 1}
	}
	p.state, p.shown, p.list = state, c.Entry, c.List
	return found
}

// MonotonicReads judges whether a client ever reads an older state than before; see readers.
func MonotonicReads(_ context.Context, in history.Input) verdict.Verdict {
	guarantee := "A client never reads an older state of an instance than it has already read, even at another node."
	return judgeChecks(in, verdict.Verdict{Property: verdict.MonotonicReads, Guarantee: guarantee},
		concludeMonotonicReads)
}

var monotonicReadsChecks = listProperty{
	property: verdict.MonotonicReads, site: tolerance.MonotonicReads, persistent: true, unit: "listed instance",
	concerns: func(_ situation, r *reader) bool { return r != nil },
	names:    func(_ situation, found allowed.Mismatch) bool { return found&allowed.Regressed != 0 },
	why:      func(_ situation, _ allowed.Mismatch, r *reader) string { return r.why },
}

func concludeMonotonicReads(t *tally, all *classes, _ history.Input, v verdict.Verdict) verdict.Verdict {
	switch r := all.readers; {
	case t.Wrong > 0:
		return conclude.Violated(v, verdict.CauseStale, "a client read an older state than before, %s in %s",
			words.Counted(t.Wrong, "time"), words.Counted(r.reads, "read"))
	case r.changes == 0:
		return conclude.Undecided(v, verdict.CauseNothingToJudge, "no client saw an instance change, in %s",
			words.Counted(r.reads, "read"))
	default:
		return conclude.Holds(v, "%s showed %s in order; clients switched nodes %s",
			words.Counted(r.reads, "read"), words.Counted(r.changes, "change"), words.Counted(r.moves, "time"))
	}
}
