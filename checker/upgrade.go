package checker

import (
	"context"
	"path"
	"slices"

	"muster/checker/measure"
	"muster/model/run"
)

// This file has all that muster knows about the verdicts and figures of earlier releases. Both are derived from the
// recording, so they are a cache: if figures.json has an earlier format, the run is judged again. A change of either
// file that old ones cannot satisfy therefore needs a new measure.FiguresFormat, and no fallback.

// redefined maps each format to the figures whose meaning it has changed, as patterns of path.Match.
var redefined = map[int][]string{
	// Format 1 does not say which release wrote it, so this has every figure that any of them measured differently.
	2: {
		// Outages were those of one kind of call, without the roll calls.
		"*_unavailable_*", "silent_nodes_ms", "probe_outage_*", "failover_ms",
		// Metadata updates counted as ephemeral writes, and calls that muster had cut short as refused.
		"ephemeral_write_*", "*_refused_count",
		// Other rules decided when a list was up to date.
		"convergence_ms", "push_delay_*", "*_instance_seconds",
	},
	// The calls and the instances that stay at one node did not count.
	4: {"*_ok_count", "*_refused_count", "*_latency_*", "push_delay_*", "*_instance_seconds", "convergence_ms"},
	// Each figure followed the calls or the lists by its own rules, and an instance was dead from its last heartbeat.
	5: {
		"*_unavailable_*", "silent_nodes_ms", "probe_outage_*", "failover_ms", "store_*", "convergence_ms",
		"push_delay_*", "*_instance_seconds", "expiry_*", "request_*",
	},
}

// Redefined returns the family of a figure, such as "*_unavailable_*", if its meaning has changed since a format of
// figures.json and baselines. Otherwise it returns "".
func Redefined(figure string, format int) string {
	for later := format + 1; later <= measure.FiguresFormat; later++ {
		for _, pattern := range redefined[later] {
			if matches, _ := path.Match(pattern, figure); matches { // the pattern is valid
				return pattern
			}
		}
	}
	return ""
}

// IsOutdated reports whether a folder's verdicts and figures are of an earlier format. Each reading then judges the run
// again, until [JudgeFolder] replaces them.
func IsOutdated(folder run.Folder) bool {
	figures, err := ReadFigures(folder)
	return err == nil && figures.Format < measure.FiguresFormat
}

// lastingValues returns those figures of an outdated figures.json whose meaning no format has changed.
func lastingValues(folder run.Folder) (values []measure.Figure) {
	var stored struct {
		Failovers     []measure.Failover `json:"failovers"`
		FirstElection float64            `json:"first_election_ms"`
	}
	_ = folder.ReadJSON(run.FiguresFile, &stored) // it has just been read
	elected := 0.0
	for _, failover := range stored.Failovers {
		elected = max(elected, failover.Elected)
	}
	return slices.DeleteFunc([]measure.Figure{
		{Name: "election_ms", Value: elected, Unit: "ms", LowerIsBetter: true},
		{Name: "first_election_ms", Value: stored.FirstElection, Unit: "ms", LowerIsBetter: true},
	}, func(f measure.Figure) bool { return f.Value == 0 })
}

// upgraded returns what this build derives from a run, in place of an outdated j. It writes nothing.
func (j Judged) upgraded(folder run.Folder) Judged {
	in, expected, err := ReadInput(folder)
	if err != nil { // the page says what the folder lacks
		j.Figures.Paths, j.Figures.Account = nil, nil // they have changed their fields
		j.Figures.Values = lastingValues(folder)
		return j
	}
	indexed := in.indexed()
	if !indexed.IsGoTest() {
		return derive(context.Background(), in, expected)
	}
	// Only the test can judge its run, so its verdicts stand.
	hadImpacts := len(j.Figures.Impacts) > 0
	j.Figures = figuresOf(indexed, onlyAvailable(indexed))
	if !hadImpacts { // they describe the clients of a registry
		j.Figures.Impacts = nil
	}
	return j
}
