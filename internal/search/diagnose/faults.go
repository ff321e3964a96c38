package diagnose

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/search/cases"
	"muster/internal/search/reduce"
	"muster/model/explanation"
	"muster/model/run"
	"muster/model/words"
)

// Control is a case without one fault.
type Control[L cases.Load[L]] struct {
	Case cases.Case[L]
	// Text describes the fault. Until At, the run equals the one with the fault.
	Text string
	At   time.Duration
	// losses says what the fault did to files.
	losses string
}

// maxFirstControls limits the runs that are made whatever the budget is.
const maxFirstControls = 4

// testOriginal runs the original case without each of its faults, with its own seed. If there are many, it removes
// those of nodes and links together, and leaves the others to shrinking.
func (q *Inquiry[L]) testOriginal() {
	controls, _ := WithoutEachFault(q.Case, q.Reference.Faults)
	ofLoad := q.subject.Controls(q.Case)
	if len(controls) > 1 && len(controls)+len(ofLoad) > maxFirstControls {
		calm := Control[L]{Case: q.Case.Clone()}
		calm.Text = fmt.Sprintf("all its %d faults of nodes and links", len(controls))
		for i := range calm.Case.Phases {
			calm.Case.Phases[i].Faults = nil
		}
		controls = []Control[L]{calm}
	}
	controls = append(controls, ofLoad...)
	control := func(i int) experiment {
		return func(ctx context.Context) (Run, error) {
			return q.subject.Run(ctx, controls[i].Case, controls[i].At, q.Case.Seed)
		}
	}
	for i, r := range q.each(min(len(controls), maxFirstControls), control) {
		f := explanation.Fault{Text: controls[i].Text, At: controls[i].At}
		if r.Outcome != Unusable {
			f.Without.Add(r.Outcome == Fails)
		}
		q.Original = append(q.Original, f)
	}
}

// controlSeeds is the number of runs without each fault. With one, a fault would count as needed if it only happens to
// give the seed the right timing.
const controlSeeds = 3

// testFaults runs the reduced case without each of its faults.
func (q *Inquiry[L]) testFaults() {
	controls, others := WithoutEachFault(q.Case, q.Reference.Faults)
	controls = append(controls, q.subject.Controls(q.Case)...)
	for _, c := range controls {
		q.Faults = append(q.Faults, explanation.Fault{Text: c.Text, At: c.At})
	}
	for _, f := range others { // a Go test has injected them itself
		if !f.Ends() && f.Skipped == "" {
			q.Faults = append(q.Faults, explanation.Fault{Text: f.Text, At: f.At})
		}
	}
	for range controlSeeds {
		var open []int // the controls that have not failed
		for i := range controls {
			if q.Faults[i].Without.Count == 0 {
				open = append(open, i)
			}
		}
		control := func(i int) experiment {
			return q.resembling(controls[open[i]].Case, controls[open[i]].At, q.Case.Seed+q.seeds)
		}
		for i, r := range q.each(len(open), control) {
			if r.Outcome != Unusable {
				q.Faults[open[i]].Without.Add(r.Outcome == Fails)
			}
		}
		q.seeds++
	}
	for i, c := range controls {
		if c.losses != "" && q.Faults[i].Needed() {
			q.Losses = append(q.Losses, c.losses)
		}
	}
}

// WithoutEachFault returns the controls of a case whose run had these injections, and the other injections.
func WithoutEachFault[L cases.Load[L]](
	c cases.Case[L], injected []run.Injection,
) (controls []Control[L], _ []run.Injection) {
	injected = slices.Clone(injected)
	for p, phase := range c.Phases {
		for i, f := range phase.Faults {
			if f.Kind.Ends() {
				continue
			}
			at := phase.Began + f.At
			actual := run.Injection{At: at, Text: string(f.Kind) + " " + strings.Join(f.Machines(), ", ")}
			matches := func(s run.Injection) bool { return s.Kind == f.Kind && s.At >= at }
			if index := slices.IndexFunc(injected, matches); index >= 0 {
				actual = injected[index]
				injected = slices.Delete(injected, index, index+1)
			}
			control := Control[L]{Case: c.Clone(), Text: actual.Text + " at " + words.Tenths(actual.At), At: at}
			if actual.Losses != "" {
				control.losses = "At " + words.Tenths(actual.At) + " " + actual.Losses + "."
			}
			if lasted := (actual.Until - actual.At).Round(time.Millisecond); lasted > 0 {
				control.Text += " for " + words.Bound(lasted)
			}
			control.Case.Phases[p].Faults = reduce.WithoutFaults(phase.Faults, i, i+1)
			controls = append(controls, control)
		}
	}
	return controls, injected
}
