package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/foreign"
	"muster/scenarios/live"
)

// ErrUnknownFlag is wrapped by the error of a node that rejects a flag which every chosen scenario needs.
var ErrUnknownFlag = errors.New("does not accept the flag")

// simulatedOnly are the properties that are measured in a fork of the run.
var simulatedOnly = []checker.Property{checker.Released, checker.Unblocked}

// Prepare resolves a spec, fits scenarios to it, and builds it. Whatever can be refused without a build is refused
// first. If chosen is empty, Prepare returns those of the catalog that the system supports, or a hunt's own scenario.
// It writes what it skips, and the progress of slow builds, to log.
func Prepare(
	ctx context.Context, spec Spec, chosen []scenarios.Scenario, log io.Writer,
) (*System, []scenarios.Scenario, error) {
	spec, err := spec.Resolve()
	if err != nil {
		return nil, nil, err
	}
	if chosen, err = spec.fitAll(chosen, log); err != nil {
		return nil, nil, err
	}
	if spec.Next != "" && !slices.ContainsFunc(chosen, upgrades) {
		return nil, nil, errors.New("--node-next needs a scenario that upgrades nodes, such as rolling-upgrade")
	}
	system, err := open(ctx, spec, slices.ContainsFunc(chosen, upgrades), log)
	if err != nil {
		return nil, nil, err
	}
	chosen, err = system.Supported(ctx, chosen, log)
	if err == nil && len(spec.Target) > 0 && len(chosen) > 0 {
		err = system.tryTarget(ctx, chosen[0], log)
	}
	return system, chosen, err
}

// upgrades reports whether a scenario upgrades nodes to another build.
func upgrades(s scenarios.Scenario) bool { return slices.Contains(s.Plan.Kinds(), run.KindUpgrade) }

func (s Spec) fitAll(chosen []scenarios.Scenario, log io.Writer) (fitted []scenarios.Scenario, _ error) {
	finding, _, hunts := s.Bug()
	switch {
	case hunts && len(chosen) > 0:
		return nil, errors.New("--hunt draws a scenario from each seed, so it takes no SCENARIO")
	case hunts:
		return []scenarios.Scenario{finding.Scenario}, nil
	case s.Preempting != scenarios.PreemptSome:
		return nil, errors.New("--preempt needs --hunt; to preempt in a scenario, add a step of the kind preempt")
	case len(chosen) == 0:
		return s.fitCatalog(log)
	}
	for _, scenario := range chosen {
		fit, err := s.Fit(scenario)
		if err != nil {
			return nil, err
		}
		for _, property := range simulatedOnly {
			_, expected := scenario.Expect[property]
			if _, still := fit.Expect[property]; expected && !still && s.Registry == "" {
				fmt.Fprintf(log, "%s is not judged: only simulated nodes can be measured\n", property)
			}
		}
		fitted = append(fitted, fit)
	}
	return fitted, nil
}

// fitCatalog returns the scenarios of the catalog that the system supports.
func (s Spec) fitCatalog(log io.Writer) (fitted []scenarios.Scenario, _ error) {
	var skipped []string
	for _, scenario := range scenarios.Catalog() {
		if s.Profile != "" && !slices.Contains(scenario.Profiles, scenarios.Profile(s.Profile)) {
			continue
		}
		fit, err := s.Fit(scenario)
		if err != nil && s.Registry == "" {
			return nil, err
		}
		for _, kind := range fit.Plan.Kinds() {
			if s.Registry != "" {
				err = cmp.Or(err, foreign.Takes(kind))
			}
		}
		if err != nil {
			skipped = append(skipped, scenario.Name)
			continue
		}
		fitted = append(fitted, fit)
	}
	if len(skipped) > 0 {
		fmt.Fprintf(log, "skipped, because they need muster's own node: %s\n", strings.Join(skipped, ", "))
	}
	return fitted, nil
}

// Fit adapts a scenario to a resolved spec: its variant, its clients' timing, and the properties that it promises. It
// returns an error, with the reason, if the system cannot run the scenario.
func (s Spec) Fit(scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if len(s.Target) > 0 && hasFaults(scenario) && !s.Operated {
		return scenario, fmt.Errorf("%s injects faults, which --target does not allow; choose one of %s, "+
			"or give your own commands for the faults with --commands (see docs/your-cluster.md)",
			scenario.Name, strings.Join(faultless(), ", "))
	}
	scenario, err := s.Variant.apply(scenario)
	if err != nil {
		return scenario, err
	}
	switch registry, _ := s.Driver(); {
	case registry != nil && len(s.Target) > 0:
		scenario, err = live.ForRegistryTarget(scenario, registry, len(s.Target))
	case registry != nil && s.Live:
		scenario, err = live.ForRegistry(scenario, registry)
	case registry != nil:
		scenario, err = foreign.Fit(scenario, registry)
	case len(s.Target) > 0:
		scenario = live.ForTarget(scenario, len(s.Target))
	}
	for _, property := range simulatedOnly {
		if s.Live && len(scenario.Expect) > 1 {
			scenario.Expect = scenario.Expect.Without(property)
		}
	}
	if s.ThirdParty() && scenario.File == "" {
		// The catalog expects these violations of muster's node. Another system is free to do better.
		scenario.Expect = maps.Clone(scenario.Expect)
		for property, outcome := range scenario.Expect {
			if outcome == checker.Violated {
				scenario.Expect[property] = ""
			}
		}
	}
	return scenario, err
}

// hasFaults reports whether a scenario has planned or randomly drawn faults.
func hasFaults(s scenarios.Scenario) bool { return len(s.Plan) > 0 || s.Draw != nil }

// faultless returns the names of the scenarios that suit a target: they have no faults, and stay in one namespace.
func faultless() (names []string) {
	for _, s := range scenarios.Catalog() {
		if !hasFaults(s) && !s.Load.Variety.Shares() {
			names = append(names, s.Name)
		}
	}
	return names
}

// Supported returns the scenarios whose flags the node accepts, and writes the others to log. If none is left, the
// error wraps ErrUnknownFlag.
func (s *System) Supported(
	ctx context.Context, chosen []scenarios.Scenario, log io.Writer,
) (able []scenarios.Scenario, _ error) {
	if s.Spec.Node == "" || s.Programs == nil {
		return chosen, nil
	}
	refused := map[string]string{} // by the result of nodeFlagsKey
	needing := map[string][]string{}
	for _, scenario := range chosen {
		key := nodeFlagsKey(scenario)
		flag, tried := refused[key]
		if !tried {
			var err error
			if flag, err = s.Programs.RefusedFlagContext(ctx, scenario); err != nil {
				return nil, fmt.Errorf("--node %s: %w", s.Spec.Node, err)
			}
			refused[key] = flag
		}
		if flag == "" {
			able = append(able, scenario)
		} else {
			needing[flag] = append(needing[flag], scenario.Name)
		}
	}
	var reasons []error
	for _, flag := range slices.Sorted(maps.Keys(needing)) {
		reasons = append(reasons, fmt.Errorf("%s %w %s, which these scenarios need: %s",
			s.Spec.Node, ErrUnknownFlag, flag, strings.Join(needing[flag], ", ")))
	}
	if len(able) == 0 {
		return nil, errors.Join(reasons...)
	}
	for _, reason := range reasons {
		fmt.Fprintf(log, "skipped: %v\n", reason)
	}
	return able, nil
}

// nodeFlagsKey returns a key that is equal for scenarios that start their nodes with the same flags.
func nodeFlagsKey(s scenarios.Scenario) string {
	d := scenarios.Deployment{Faults: s.Drawn(1).Plan.Kinds()}
	return fmt.Sprint(d.Needs(run.NeedsMembersFile), d.Needs(run.NeedsFailpointsFile),
		s.Cluster.Accounts != nil, s.Cluster.Arguments)
}
