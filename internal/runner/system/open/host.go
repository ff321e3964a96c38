package open

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"muster/internal/runner/live"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// Host returns the argument of fit.OnHost for a spec. It inspects this computer only if muster starts real nodes on it.
func Host(ctx context.Context, spec source.Resolved) (fit.Host, error) {
	if !fit.RunsOnHost(spec.Description) {
		return fit.Host{}, nil
	}
	host, err := live.InspectHost(ctx, spec.Loopback)
	if err != nil {
		return host, fmt.Errorf("finding out which faults this host can inject: %w", err)
	}
	return host, nil
}

// keepRunnable returns the error of fit.OnHost for the first scenario that cannot run live. If mayDrop is set, or the
// scenario is implied, it moves it to NotRun instead. It writes to log which optional faults the others will skip, and
// records that their claims are then not judged.
func keepRunnable(spec source.Resolved, host fit.Host, all *fit.Selection, mayDrop bool, log io.Writer) error {
	if !fit.RunsOnHost(spec.Description) {
		return nil
	}
	var runnable []scenarios.Scenario
	for _, s := range all.Scenarios {
		refusal, isRefused := errors.AsType[*fit.NotApplicableError](fit.OnHost(spec.Description, s, host))
		switch {
		case isRefused && (mayDrop || s.IsImplied):
			all.NotRun = append(all.NotRun, run.Omission{Kind: run.NotRun, What: s.Name, Why: refusal.Why})
		case isRefused:
			return refusal
		default:
			runnable = append(runnable, s)
			skipped := fit.MaySkip(spec.Description, s, host)
			printSkippedFaults(log, s.Name, skipped)
			if title := s.Varied.Title(s.Name); len(skipped) > 0 {
				why := fmt.Sprintf("%s cannot be injected: %s", skipped[0].What, skipped[0].Why)
				untested := run.Omission{Kind: run.NotChecked, What: "what " + s.Name + " is meant to show", Why: why}
				all.Omitted[title] = append(all.Omitted[title], untested)
			}
		}
	}
	all.Scenarios = runnable
	return nil
}

// printSkippedFaults writes a line for each reason why a scenario will skip faults.
func printSkippedFaults(log io.Writer, scenario string, skipped []run.Omission) {
	kinds := map[string][]string{}
	for _, o := range skipped {
		kinds[o.Why] = append(kinds[o.Why], o.What)
	}
	for _, why := range slices.Sorted(maps.Keys(kinds)) {
		fmt.Fprintf(log, "%s will skip any %s: %s\n", scenario, words.Either(kinds[why]), why)
	}
}
