package requests

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// unjudged collects the calls that failed while the system promised nothing: under a partial partition, or under a
// series of changes that left it no time to adapt. A group without a majority refuses calls by design.
type unjudged struct {
	// counts holds the number of calls by useOf.
	counts map[string]int
	nodes  []string
	// periods are in order. Each lasts from the first to the last of some failures that follow each other.
	periods []facts.Span
}

// noteOtherCall counts an operation without a series if it has failed. A script may send a request in order to see it
// refused.
func (f *failures) noteOtherCall(o *model.Operation, took facts.Span) {
	isAnsweredScript := o.Invoked.Call == model.Send && o.Completed.Status != 0
	if o.Completed.Phase != model.OK && !isAnsweredScript {
		f.failedCalls++
		f.noteUnjudged(o, took)
	}
}

// noteUnjudged adds a failed operation that was not owed an answer, unless the design or a bound explains that.
func (f *failures) noteUnjudged(o *model.Operation, took facts.Span) {
	node, known := f.Numbers[history.NodeOf(o)]
	isReached := func(e *reach.Epoch) bool { return e.Served[f.Homes[o.Invoked.Client]].Has(node) }
	if !known || took.From < f.Bounds.Start || !f.Always(took, isReached) {
		return
	}
	lately := facts.Span{From: f.Earliest(took.From, f.Bounds.Detect), To: took.To}
	neverStable := f.Always(lately, func(e *reach.Epoch) bool { return !e.Stable.Has(node) })
	mayNeedMajority := history.NeedsLeader(o) || len(seriesOf(o)) == 0
	outlastsBound := neverStable && !mayNeedMajority
	if !outlastsBound && !f.InNoGroup(node, took) {
		return
	}
	u := &f.unjudged
	u.counts[useOf(o)]++
	if !slices.Contains(u.nodes, f.Nodes[node]) {
		u.nodes = append(u.nodes, f.Nodes[node])
	}
	if last := len(u.periods) - 1; last >= 0 && took.From <= u.periods[last].To+f.Bounds.Detect {
		u.periods[last].To = max(u.periods[last].To, took.To)
	} else {
		u.periods = append(u.periods, took)
	}
}

// describe says which calls failed, where and for how long. It returns "" if that was for less than a minimum.
func (u unjudged) describe(minimum time.Duration) string {
	var length time.Duration
	for _, period := range u.periods {
		length += period.Length()
	}
	if length < minimum {
		return ""
	}
	var calls []string
	for _, name := range facts.SortedKeys(u.counts, strings.Compare) {
		calls = append(calls, words.Counted(u.counts[name], strings.TrimSuffix(name, "s")))
	}
	return fmt.Sprintf("%s failed at %s over %.0f s",
		words.ListOf(calls), words.ListOf(slices.Sorted(slices.Values(u.nodes))), length.Seconds())
}
