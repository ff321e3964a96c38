package reports

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/knownfile"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model/run"
)

// Digest is what a sweep keeps of a run. It does not depend on which machine ran it.
type Digest struct {
	Scenario string `json:"scenario"`
	// Title is the scenario's name with any non-default settings.
	Title       string          `json:"title"`
	Seed        uint64          `json:"seed"`
	Replay      string          `json:"replay"`
	Lasted      time.Duration   `json:"lasted_ns"`
	Interrupted string          `json:"interrupted,omitempty"`
	End         run.End         `json:"end,omitzero"`
	Judged      bool            `json:"judged"`
	Verdicts    []DigestVerdict `json:"verdicts"`
	Omitted     []run.Omission  `json:"omitted,omitempty"`
	// Untried is the tally of a family that has found nothing to try.
	Untried *run.Tally `json:"untried,omitempty"`
	// Known counts the incidents of each known failure, by its name.
	Known map[string]int `json:"known,omitempty"`
	// Times are the figures whose percentiles a sweep records, in milliseconds, by their names.
	Times map[string]float64 `json:"times,omitempty"`
}

// DigestVerdict is a verdict in a Digest. An unexpected one has the time and text of its first evidence, and what
// its signature needs.
type DigestVerdict struct {
	Property verdict.Property `json:"property"`
	Outcome  verdict.Outcome  `json:"outcome"`
	Expected verdict.Outcome  `json:"expected,omitempty"`
	T        time.Duration    `json:"t,omitempty"`
	Says     string           `json:"says,omitempty"`
	Wording  string           `json:"wording,omitempty"`
	Cause    verdict.Cause    `json:"cause,omitempty"`
	Subject  string           `json:"subject,omitempty"`
	// Incident is the worst kind of incident.
	Incident verdict.IncidentKind `json:"incident,omitempty"`
	// Example is that incident, or the last one of a Known verdict.
	Example *verdict.Incident `json:"example,omitempty"`
	Known   bool              `json:"known,omitempty"`
}

// sweptTimes names the figures of a digest, in the order of its JUnit file.
var sweptTimes = func() []string {
	names := []string{"election_ms", "failover_ms", "convergence_ms", "expiry_removed_max_ms"}
	for _, figure := range []string{"_unavailable_total_ms", "_latency_p99_ms"} {
		for _, kind := range facts.Kinds {
			names = append(names, string(kind)+figure)
		}
	}
	return names
}()

// Digest returns what a sweep keeps of the run.
func (r Result) Digest() Digest {
	d := Digest{
		Scenario: r.Run.Scenario, Title: r.setup().title(), Seed: r.Run.Seed, Replay: r.Run.Replay,
		Lasted: r.Run.Lasted, Interrupted: r.Run.Interrupted, End: r.Run.End, Judged: r.Judged,
		Omitted: r.Omitted, Known: knownfile.Count(r.Verdicts), Times: map[string]float64{},
	}
	if !r.IsApplicable() {
		d.Untried = r.Tally
	}
	for _, v := range r.Verdicts {
		short := DigestVerdict{Property: v.Property, Outcome: v.Outcome, Expected: v.Expected, Known: v.Known}
		if n := len(v.Incidents); n > 0 && v.Known {
			short.Example = &v.Incidents[n-1] // it may have ended the run
		} else if n > 0 && !v.AsExpected() {
			short.Example = &v.Incidents[0]
		}
		if !v.AsExpected() || v.Cause == verdict.CauseNotApplicable {
			seen := r.firstEvidence(v)
			short.T, short.Says, short.Wording = seen.T, seen.Says, v.Wording
			short.Cause, short.Subject, short.Incident = v.Cause, v.Subject, signature.Of(v).Incident
		}
		d.Verdicts = append(d.Verdicts, short)
	}
	for _, figure := range r.Figures.Values {
		// An interrupted run's times are incomplete.
		if slices.Contains(sweptTimes, figure.Name) && d.Interrupted == "" {
			d.Times[figure.Name] = figure.Value
		}
	}
	return d
}

// Result returns the run and its verdicts, as far as the digest records them.
func (d Digest) Result() Result {
	r := Result{Judged: d.Judged, Tally: d.Untried, Run: run.Run{
		Scenario: d.Scenario, Seed: d.Seed, Replay: d.Replay, Lasted: d.Lasted, Interrupted: d.Interrupted, End: d.End,
	}}
	for _, short := range d.Verdicts {
		v := verdict.Verdict{
			Property: short.Property, Outcome: short.Outcome, Expected: short.Expected, Known: short.Known,
		}
		if short.Cause == verdict.CauseNotApplicable {
			v.Cause, v.Reason = short.Cause, short.Says
		} else if !v.AsExpected() {
			v.Evidence, v.Wording = []verdict.Evidence{{T: short.T, Text: short.Says}}, short.Wording
			v.Cause, v.Subject = short.Cause, short.Subject
			if short.Incident != "" {
				v.Incidents = []verdict.Incident{
					{Kind: short.Incident, Properties: []verdict.Property{v.Property}, Evidence: v.Evidence[0]},
				}
			}
		}
		if short.Example != nil {
			v.Incidents = []verdict.Incident{*short.Example}
		}
		r.Verdicts = append(r.Verdicts, v)
	}
	return r
}
