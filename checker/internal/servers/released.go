package servers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Released judges whether nodes release what they used for clients and during faults.
//
//	faults     end of the run: clients are killed
//	|#####|    |       sample   sample   …   last sample, after 5 minutes
//
// One sample at the level of an idle cluster is enough. It compares sums over the nodes, so it does not matter which
// node leads. It cannot see a leak that is smaller than the allowances of [facts.Leaks], nor leaked timers that
// hold no memory.
func Released(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Released,
		Guarantee: "Once faults are over and clients are gone, the nodes' " +
			"connections, goroutines and memory return to the level of an idle cluster within 5 minutes."}
	rules := tolerance.Released.For(in, "resource")
	if in.Tolerates(verdict.EndedGoroutines) {
		result.Guarantee += fmt.Sprintf(" The memory that Go keeps for ended goroutines is allowed (%s).",
			verdict.EndedGoroutines)
	}
	drain := in.Run.Drain
	if drain == nil || len(drain.Left) == 0 {
		return conclude.Undecided(result, verdict.CauseUnsupported,
			"no node was sampled; sampling needs a simulated run that reaches its end")
	}
	if i := slices.IndexFunc(in.Plan.Injections, facts.OutlastsRun); i >= 0 {
		return conclude.Undecided(result, verdict.CauseFaultRemains, "a fault was still active at the end: %s",
			in.Plan.Injections[i].Text)
	}
	for _, node := range slices.Sorted(maps.Keys(drain.Exited)) {
		result.Evidence = append(result.Evidence, verdict.Evidence{T: in.End(), Node: node, Text: drain.Exited[node]})
	}
	if len(drain.Exited) > 0 {
		return conclude.Violated(result, verdict.CauseExited, "a node exited within %s after its clients were gone",
			words.Bound(drain.After))
	}
	var leaked []string
	var excused string
	for _, r := range facts.Leaks(drain, in.History.Records) {
		if rules.Find(r) != "" {
			result.Excused = []verdict.Excuse{
				{Tolerance: verdict.EndedGoroutines, Count: 1, First: leakEvidence(in, r)},
			}
			excused = fmt.Sprintf("; %d more %s allowed: %s", r.Excess(drain), r.Name, verdict.EndedGoroutines)
			continue
		}
		leaked = append(leaked, r.Name)
		result.Evidence = append(result.Evidence, leakEvidence(in, r))
	}
	if len(leaked) > 0 {
		// The names are part of the wording: leaks of different resources are different kinds of failure.
		return conclude.About(conclude.Violated(result, verdict.CauseLeak,
			"%s after the clients were gone, the nodes still held too many "+
				strings.ReplaceAll(words.ListOf(leaked), "%", "%%"), words.Bound(drain.After)), strings.Join(leaked,
			", "))
	}
	if !facts.ReportsHeap(drain) {
		return conclude.Holds(result,
			"connections and goroutines were back at their idle level %s after the clients were "+
				"gone; memory is not checked, because the node does not log "+
				"%s", words.Bound(drain.After), run.EventNodeUsage)
	}
	return conclude.Holds(result,
		"connections, goroutines and memory were back at their idle level %s after the clients were "+
			"gone%s", words.Bound(drain.After), excused)
}

// leakEvidence describes a leak, and points at the node that holds the most.
func leakEvidence(in history.Input, r facts.Resource) verdict.Evidence {
	d := in.Run.Drain
	largest, each := d.Left[0], []string{}
	for _, u := range d.Left {
		each = append(each, fmt.Sprintf("%s %d", u.Node, r.Of(u)))
		if r.Of(u) > r.Of(largest) {
			largest = u
		}
	}
	return verdict.Evidence{T: in.End(), Node: largest.Node, Text: fmt.Sprintf(
		"%d %s are left (%s); an idle cluster has %d, and %d more are allowed",
		r.Sum(d.Left), r.Name, strings.Join(each, ", "), r.Sum(d.Idle), r.Allowance)}
}
