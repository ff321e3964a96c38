package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// controlSeeds is the number of seeds with which a failing case runs without the change. One is too few, because a
// change also alters the schedule of a run.
const controlSeeds = 3

// confirms is the rule for controls. A failure is attributed to the change if no run of its case without the change
// fails, and one of them decides what has failed. The others may leave that undecided.
func confirms(controls []reports.Result, failed reports.Result) bool {
	decides := func(control reports.Result) bool {
		undecided := func(property string) bool {
			return !slices.ContainsFunc(control.Verdicts, func(v verdict.Verdict) bool {
				return string(v.Property) == property && v.Outcome != verdict.Undecided
			})
		}
		return control.Run.Ending().Kind == run.Completed && !slices.ContainsFunc(violated(failed), undecided)
	}
	return !slices.ContainsFunc(controls, fails) && slices.ContainsFunc(controls, decides)
}

// fails reports whether a search would end with a run: it has a violation or a program exits, and that is not known.
func fails(r reports.Result) bool {
	exited := r.Run.Ending().Kind == run.Exited && !verdict.EndedByKnown(r.Run, r.Verdicts)
	return exited || len(violated(r)) > 0
}

// violated returns the properties that a run violates unexpectedly.
func violated(r reports.Result) (properties []string) {
	for _, v := range r.Unexpected() {
		if v.Outcome == verdict.Violated {
			properties = append(properties, string(v.Property))
		}
	}
	return properties
}

// runControls runs the case in a saved scenario file without the change, with its own seed and the next ones.
func (d *detector) runControls(ctx context.Context, c change, saved string) ([]reports.Result, error) {
	read, err := scenarios.ReadFile(saved)
	if err != nil {
		return nil, err
	}
	out := filepath.Join(d.folder(c), "control-"+strings.TrimSuffix(filepath.Base(saved), ".json"))
	if err := os.WriteFile(out+".json", []byte(withoutChange(read[0], c).Text()), 0o666); err != nil {
		return nil, err
	}
	seeds := fmt.Sprint("--seeds=", controlSeeds)
	results, _, err := d.simulate(ctx, c, c.control, out, controlSeeds, out+".json", seeds)
	return results, err
}

// withoutChange returns a failing case as the control runs it.
func withoutChange(s scenarios.Scenario, c change) scenarios.Scenario {
	if c.defect {
		s.Cluster.Failpoints = nil
		return s
	}
	// An edit moves lines. A fault that names the hash of a stack would then miss, and the control would pass.
	s.Plan = slices.Clone(s.Plan)
	for i, step := range s.Plan {
		s.Plan[i].Fault.Call, _, _ = strings.Cut(step.Fault.Call, "@")
	}
	return s
}
