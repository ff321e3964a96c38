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
type unjudged map[callsAt]*failedCalls

// callsAt identifies the calls of one kind, as named by useOf, at one node.
type callsAt struct{ kind, node string }

type failedCalls struct {
	count int
	// periods are in order. Each lasts from the first to the last of some failures that follow each other.
	periods []facts.Span
}

// noteOtherCall counts an operation without a series if it has failed. A script may send a request in order to see it
// refused.
func (f *failures) noteOtherCall(o *model.Operation, took facts.Span) {
	isAnsweredScript := o.Invoked.Call == model.Send && o.Completed.Status != 0
	if o.Completed.Phase != model.OK && !isAnsweredScript {
		f.failedCount++
		f.noteUnjudged(o, took)
	}
}

// noteUnjudged adds a failed operation that was not owed an answer, unless the design or a bound explains that.
func (f *failures) noteUnjudged(o *model.Operation, took facts.Span) {
	node, known := f.Numbers[history.NodeOf(o)]
	isReached := func(e *reach.Epoch) bool { return e.Served[f.Homes[o.Invoked.Client]].Has(node) }
	writes := slices.Contains([]model.Call{model.Register, model.Heartbeat, model.Deregister}, o.Invoked.Call)
	isWithinBound := writes && o.Invoked.Ephemeral && f.in.Traits().AnyNodeServes // or it would be owed an answer
	if !known || isWithinBound || took.From < f.Bounds.Start || !f.Always(took, isReached) {
		return
	}
	lately := facts.Span{From: f.Earliest(took.From, f.Bounds.Detect), To: took.To}
	neverStable := f.Always(lately, func(e *reach.Epoch) bool { return !e.Stable.Has(node) })
	mayNeedMajority := history.NeedsLeader(o) || len(seriesOf(o)) == 0
	outlastsBound := neverStable && !mayNeedMajority
	if !outlastsBound && !f.InNoGroup(node, took) {
		return
	}
	key := callsAt{kind: useOf(o), node: f.Nodes[node]}
	if f.unjudged[key] == nil {
		f.unjudged[key] = &failedCalls{}
	}
	failed := f.unjudged[key]
	failed.count++
	if last := len(failed.periods) - 1; last >= 0 && took.From <= failed.periods[last].To+f.Bounds.Detect {
		failed.periods[last].To = max(failed.periods[last].To, took.To)
	} else {
		failed.periods = append(failed.periods, took)
	}
}

// describe says which calls failed, where and for how long. It leaves out a kind of call that failed at a node for less
// than a minimum, and returns "" if that is all.
func (u unjudged) describe(minimum time.Duration) string {
	counts := map[string]int{}
	var nodes []string
	var periods []facts.Span
	for key, failed := range u {
		if totalLength(failed.periods) >= minimum {
			counts[key.kind] += failed.count
			nodes = append(nodes, key.node)
			periods = append(periods, failed.periods...)
		}
	}
	if len(counts) == 0 {
		return ""
	}
	var calls []string
	for _, kind := range facts.SortedKeys(counts, strings.Compare) {
		calls = append(calls, words.Counted(counts[kind], strings.TrimSuffix(kind, "s")))
	}
	slices.Sort(nodes)
	return fmt.Sprintf("%s failed at %s over %.0f s",
		words.ListOf(calls), words.ListOf(slices.Compact(nodes)), totalLength(facts.Joined(periods)).Seconds())
}

func totalLength(periods []facts.Span) (total time.Duration) {
	for _, period := range periods {
		total += period.Length()
	}
	return total
}
