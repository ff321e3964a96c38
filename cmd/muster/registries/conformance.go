package registries

import (
	"context"
	"errors"
	"io"
	"slices"

	"muster/internal/runner/runs"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// tested returns what the conformance report says about an entry. With Catalog, it first makes the missing runs of the
// scenarios that have no table.
func (c Comparison) tested(ctx context.Context, e entry) (reports.Tested, error) {
	tested := reports.Tested{Name: e.name}
	var host fit.Host // stored runs may be of a host that lacked nothing
	if c.Catalog && e.runner != nil {
		var err error
		if host, err = open.Host(ctx, e.spec); err != nil {
			return tested, err
		}
	}
	var all, missing []scenarios.Job
	for _, s := range scenarios.Catalog() {
		hasTable := slices.Contains(c.Scenarios, s.Name)
		if !hasTable && !c.Catalog {
			continue
		}
		if why := e.skips(ctx, s, host); why != "" && !hasTable {
			tested.NotRun = append(tested.NotRun, run.Omission{Kind: run.NotRun, What: s.Name, Why: why})
			continue
		}
		jobs, absent, err := c.jobs(ctx, e, s)
		if err != nil {
			return tested, err
		}
		all = append(all, jobs...)
		if !hasTable {
			missing = append(missing, absent...)
		}
	}
	err := c.run(ctx, e, missing)
	for _, j := range all {
		if result, err := reports.ReadResult(runs.Latest(j.Folder)); err == nil && result.Judged {
			tested.Results = append(tested.Results, result)
		}
	}
	return tested, err
}

// skips returns why an entry cannot run a scenario of the catalog, or "".
func (e entry) skips(ctx context.Context, s scenarios.Scenario, host fit.Host) string {
	d := e.spec.Description
	if why := fit.Skips(d, s); why != "" {
		return why
	}
	if refusal, isRefused := errors.AsType[*fit.NotApplicableError](fit.OnHost(d, s, host)); isRefused {
		return refusal.Why
	}
	if e.runner == nil || !d.Server.Is(system.KindUsersNode) {
		return ""
	}
	if r, err := e.runner(); err == nil { // its runs report any error
		if _, refused, _ := r.System.Supported(ctx, []scenarios.Scenario{s}, io.Discard); len(refused) > 0 {
			return refused[0].Why
		}
	}
	return ""
}
