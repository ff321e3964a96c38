package explore

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"

	"muster/internal/runner/coverage"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/search"
	"muster/sim"
)

// Coverage holds probes of the nodes' program. It is empty unless the search's programs are probed.
type Coverage struct {
	// Calm holds the probes that were reached before a run's first fault, and Reached all that were reached.
	Calm    coverage.Set `json:"calm,omitempty"`
	Reached coverage.Set `json:"reached,omitempty"`
}

// coverageOf returns what a finished run has reached.
func coverageOf(ended *execution.Execution) (c Coverage) {
	faults := ended.Injections()
	for _, hit := range ended.Stage().(*simulated.Stage).Hits() {
		c.Reached.Add(hit.Probe)
		if len(faults) == 0 || hit.At < faults[0].At {
			c.Calm.Add(hit.Probe)
		}
	}
	return c
}

// newCode returns a feature for each time at which a node reached probes of novel after the run's first fault. The
// probes that are reached together are one path, which the line of the first names.
func newCode(stage *simulated.Stage, novel Coverage) (features []Feature) {
	var last sim.Hit
	for _, hit := range stage.Hits() {
		if !novel.Reached.Has(hit.Probe) || novel.Calm.Has(hit.Probe) ||
			last.At == hit.At && last.Machine == hit.Machine {
			continue
		}
		last = hit
		line := stage.Probes().Lines[hit.Probe][0]
		features = append(features, Feature(fmt.Sprintf("%s: %s:%d", search.CodeUnderFaults, line.File, line.Number)))
	}
	return features
}

// without returns the part that is not known. Most runs reach nothing new, so that keeps the journal small.
func (c Coverage) without(known Coverage) (novel Coverage) {
	for probe := range c.Calm.Without(known.Calm) {
		novel.Calm.Add(probe)
	}
	for probe := range c.Reached.Without(known.Reached) {
		novel.Reached.Add(probe)
	}
	return novel
}

// Reach is a run that has reached some probes before any other.
type Reach struct {
	Case
	// Run is its number in the search, from 1.
	Run    int
	Probes coverage.Set
}

// cover adds an entry's probes to the statistics.
func (c *corpus) cover(e Entry) {
	p := &c.counted
	if novel := e.Coverage.without(p.Coverage).Reached; len(novel) > 0 {
		p.Reaches = append(p.Reaches, Reach{e.Case, c.Runs + 1, novel})
	}
	p.Coverage.Calm.Merge(e.Coverage.Calm)
	p.Coverage.Reached.Merge(e.Coverage.Reached)
	if len(e.Scenario.Plan) == 0 {
		p.Calm++
		for _, usage := range e.uses() {
			c.calmRuns[usage]++
		}
	}
}

// probesID identifies the numbering of a program's probes. It is empty if there are none.
func probesID(probes *sim.Probes) string {
	if probes == nil {
		return ""
	}
	hash := sha256.New()
	for _, lines := range probes.Lines {
		fmt.Fprintln(hash, lines[0].File, lines[0].Number)
	}
	return fmt.Sprintf("-%x", hash.Sum(nil)[:4])
}

// calm returns a case without faults, with many usages that few such cases have had.
func (s *Search) calm(random *rand.Rand) (best Case) {
	maximum := -1.0
	for range 4 * candidates {
		c, score := s.options.Space.draw(random), 0.0
		c.Background = nil
		for _, usage := range c.uses() {
			score += 1 / float64(1+10*s.corpus.calmRuns[usage])
		}
		if score > maximum {
			best, maximum = c, score
		}
	}
	return best
}
