package open

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/scenarios"
)

// Prepare resolves a spec, fits scenarios to it, and builds it. Whatever can be refused without a build is refused
// first. If chosen is empty, Prepare returns the catalog's scenarios that the system supports, or its clients' own
// scenario. It writes what it skips, and the progress of slow builds, to log. System.Job makes the jobs of these
// scenarios.
func Prepare(
	ctx context.Context, flags source.Spec, chosen []scenarios.Scenario, log io.Writer,
) (*System, []scenarios.Scenario, error) {
	spec, err := flags.Resolve()
	if err != nil {
		return nil, nil, err
	}
	if err := spec.Check(source.Scenarios); err != nil {
		return nil, nil, err
	}
	host, err := Host(ctx, spec)
	if err != nil {
		return nil, nil, err
	}
	d := spec.Description
	fitted, err := fit.All(d, chosen)
	if err != nil {
		return nil, nil, err
	}
	if err := keepRunnable(spec, host, &fitted, len(chosen) == 0, log); err != nil {
		return nil, nil, err
	}
	printSkipped(d, log, fitted.NotRun)
	if len(fitted.Scenarios) == 0 && len(chosen) > 0 {
		return nil, nil, fmt.Errorf("none of these scenarios can run on real processes of %s", d.Server.Name)
	}
	upgrades := slices.ContainsFunc(fitted.Scenarios, fit.Upgrades)
	if d.Server.Next != nil && !upgrades {
		return nil, nil, errors.New("--node-next needs a scenario that upgrades nodes, such as rolling-upgrade")
	}
	for _, scenario := range fitted.Scenarios {
		spec.Spec = spec.WithPackagesOf(scenario)
	}
	on, err := Build(ctx, spec, log, fitted.Scenarios...)
	if err != nil {
		return nil, nil, err
	}
	if !d.Can.StartNodes && len(fitted.Scenarios) > 0 {
		if on.Clients.PersistentDenied, err = on.tryTarget(ctx, fitted.Scenarios, log); err != nil {
			return nil, nil, err
		}
		if d.Clients.Adapter != "" {
			if err := on.try(ctx, log); err != nil {
				return nil, nil, err
			}
		}
		if fitted, err = fit.All(on.Description, chosen); err != nil {
			return nil, nil, err
		}
	}
	on.Chosen = chosen
	chosen, refused, err := on.Supported(ctx, fitted.Scenarios, log)
	on.omitted = fitted.Omitted
	on.NotRun = append(fitted.NotRun, refused...)
	for _, scenario := range fitted.Scenarios {
		if slices.ContainsFunc(refused, func(o run.Omission) bool { return o.What == scenario.Name }) {
			on.Refused = append(on.Refused, scenario)
		}
	}
	if err == nil {
		err = on.checkStarts(ctx, chosen, on.Omitted)
	}
	return on, chosen, err
}

// printSkipped writes a line for each reason why scenarios do not run.
func printSkipped(d system.Description, log io.Writer, notRun []run.Omission) {
	label := "skipped"
	if d.Server.Is(system.AnyRegistry) {
		label = "not applicable"
	}
	names := map[string][]string{}
	for _, o := range notRun {
		names[o.Why] = append(names[o.Why], o.What)
	}
	for _, why := range slices.Sorted(maps.Keys(names)) {
		fmt.Fprintf(log, "%s, because %s: %s\n", label, why, strings.Join(names[why], ", "))
	}
}
