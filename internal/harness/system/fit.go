package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/stage/ownership"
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
// first. If chosen is empty, Prepare returns the catalog's scenarios that the system supports, or a hunt's own
// scenario. It writes what it skips, and the progress of slow builds, to log. System.Job makes the jobs of these
// scenarios.
func Prepare(
	ctx context.Context, spec Spec, chosen []scenarios.Scenario, log io.Writer,
) (*System, []scenarios.Scenario, error) {
	spec, err := spec.Resolve()
	if err != nil {
		return nil, nil, err
	}
	fitted, err := spec.fitAll(chosen)
	if err != nil {
		return nil, nil, err
	}
	spec.printSkipped(log, fitted.notRun)
	if spec.Next != "" && !slices.ContainsFunc(fitted.scenarios, upgrades) {
		return nil, nil, errors.New("--node-next needs a scenario that upgrades nodes, such as rolling-upgrade")
	}
	for _, scenario := range fitted.scenarios {
		spec = spec.withPackagesOf(scenario.Applications)
	}
	system, err := open(ctx, spec, slices.ContainsFunc(fitted.scenarios, upgrades), log)
	if err != nil {
		return nil, nil, err
	}
	if len(spec.Target) > 0 && len(fitted.scenarios) > 0 {
		if system.Spec.persistentDenied, err = system.tryTarget(ctx, fitted.scenarios[0], log); err != nil {
			return nil, nil, err
		}
		if fitted, err = system.Spec.fitAll(chosen); err != nil {
			return nil, nil, err
		}
		if !spec.Operated { // otherwise the length depends on the operator
			for _, s := range fitted.scenarios {
				fmt.Fprintf(log, "%s takes about %.0f s\n", s.Name, s.Lasts.Seconds())
			}
		}
	}
	chosen, refused, err := system.Supported(ctx, fitted.scenarios, log)
	system.omitted, system.NotRun = fitted.omitted, append(fitted.notRun, refused...)
	for _, scenario := range fitted.scenarios {
		if slices.ContainsFunc(refused, func(o run.Omission) bool { return o.What == scenario.Name }) {
			system.Refused = append(system.Refused, scenario)
		}
	}
	if err == nil {
		err = system.checkStarts(ctx, chosen, system.Omitted)
	}
	return system, chosen, err
}

// upgrades reports whether a scenario upgrades nodes to another build.
func upgrades(s scenarios.Scenario) bool { return slices.Contains(s.Plan.Kinds(), run.KindUpgrade) }

// selection holds the scenarios that fit a system.
type selection struct {
	scenarios []scenarios.Scenario
	// omitted holds what was removed from each scenario, by title. notRun names the scenarios that do not fit.
	omitted map[string][]run.Omission
	notRun  []run.Omission
}

func (s Spec) fitAll(chosen []scenarios.Scenario) (selection, error) {
	all := selection{omitted: map[string][]run.Omission{}}
	finding, _, hunts := s.Bug()
	switch {
	case hunts && len(chosen) > 0:
		return all, errors.New("--hunt draws a scenario from each seed, so it takes no SCENARIO")
	case hunts:
		return selection{scenarios: []scenarios.Scenario{finding.Scenario}}, nil
	case s.Preempting != scenarios.PreemptSome:
		return all, errors.New("--preempt needs --hunt; to preempt in a scenario, add a step of the kind preempt")
	}
	wholeCatalog := len(chosen) == 0
	switch {
	case wholeCatalog && s.Applications.Any():
		chosen = scenarios.ApplicationCatalog()
	case wholeCatalog:
		chosen = scenarios.Catalog()
	}
	for _, scenario := range chosen {
		switch why := s.Skips(scenario); {
		case why != "" && wholeCatalog:
			all.notRun = append(all.notRun, run.Omission{Kind: run.NotRun, What: scenario.Name, Why: why})
			continue
		case why != "" && s.file != nil && scenario.File == "":
			return all, fmt.Errorf("%s is not applicable to %s: %s", scenario.Name, s.file.Name, why)
		}
		fit, omitted, err := s.Adapt(scenario)
		if err != nil {
			return all, err
		}
		all.scenarios, all.omitted[fit.Varied.Title(fit.Name)] = append(all.scenarios, fit), omitted
	}
	return all, nil
}

// Skips returns why a run of the whole catalog leaves out a scenario, or "".
func (s Spec) Skips(scenario scenarios.Scenario) string {
	if s.Profile != "" && !slices.Contains(scenario.Profiles, scenarios.Profile(s.Profile)) {
		return "they do not support the profile " + s.Profile
	}
	if a := s.Applications; a.Provider != "" && a.Consumer == "" && scenario.Plan.NamesConsumers() {
		return "they need a --consumer"
	}
	registry, _ := s.Driver()
	if registry == nil {
		return ""
	}
	if why := foreign.Inapplicable(scenario, registry); why != "" {
		return why
	}
	if upgrades(scenario) && s.Next == "" {
		return "it needs a version to upgrade to, from --node-next"
	}
	return ""
}

// printSkipped writes a line for each reason why scenarios do not run.
func (s Spec) printSkipped(log io.Writer, notRun []run.Omission) {
	label := "skipped"
	if s.Registry != "" {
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

// Fit is like Adapt, but does not return what it removes.
func (s Spec) Fit(scenario scenarios.Scenario) (scenarios.Scenario, error) {
	scenario, _, err := s.Adapt(scenario)
	return scenario, err
}

// Adapt fits a scenario to a resolved spec: its variant, its clients' timing, and the properties that it promises. It
// also returns everything that it has removed. It returns an error, with the reason, if the system cannot run the
// scenario.
func (s Spec) Adapt(scenario scenarios.Scenario) (_ scenarios.Scenario, removed []run.Omission, _ error) {
	if len(s.Target) > 0 && len(scenario.Plan) > 0 && !scenario.Plan.HasFaults() {
		return scenario, nil, fmt.Errorf("%s has routine operations, which muster does not perform on a --target; "+
			"use --registry, or perform them yourself during muster live --watch", scenario.Name)
	}
	if len(s.Target) > 0 && hasSteps(scenario) && !s.Operated {
		return scenario, nil, fmt.Errorf("%s injects faults, which --target does not allow; choose one of %s, "+
			"or give your own commands for the faults with --commands (see docs/your-cluster.md)",
			scenario.Name, strings.Join(faultless(), ", "))
	}
	if s.Protocol != "" && scenario.Load.OnlyScripted() {
		removed = append(removed,
			run.Omission{Kind: run.NotApplied, What: "--protocol", Why: "scripted clients keep their own protocol"})
	}
	if len(s.Target) > 0 && scenario.Plan.NamesZone() {
		return scenario, nil, fmt.Errorf("%s aims a fault at a zone, but --target has no cluster.zones; name its nodes",
			scenario.Name)
	}
	var written checker.Bounds
	if scenario.File != "" {
		written = scenario.Bounds
	}
	for _, step := range s.steps() {
		fitted, err := step.fit(scenario)
		if err != nil {
			return fitted, nil, err
		}
		scenario, removed = fitted, append(removed, omitted(scenario, fitted, step.why)...)
	}
	scenario, ignored, err := s.configure(scenario, written)
	if err != nil {
		return scenario, nil, err
	}
	removed = append(removed, ignored...)
	for _, o := range scenario.Undecidable() {
		if !slices.ContainsFunc(removed, func(named run.Omission) bool { return named.What == o.What }) {
			removed = append(removed, o)
		}
	}
	if scenario.Applications.Any() {
		judged := s.judgeApplications(scenario)
		scenario, removed = judged, append(removed, omitted(scenario, judged, applicationReasons())...)
		removed = withHeartbeatOmission(removed)
	}
	if scenario.Objectives != (checker.Objectives{}) {
		removed = append(removed, s.describeClients(scenario))
	}
	if err := scenario.CheckSize(); err != nil && scenario.File != "" {
		return scenario, nil, fmt.Errorf("%s, with the length that this system and its settings need: %w",
			scenario.File, err)
	}
	if (s.ThirdParty() || scenario.Cluster.AsNacos) && scenario.File == "" {
		// The catalog expects these violations of muster's node. Another system is free to do better.
		scenario.Expect = maps.Clone(scenario.Expect)
		for property, outcome := range scenario.Expect {
			if outcome == checker.Violated {
				scenario.Expect[property] = ""
			}
		}
	}
	return scenario, removed, nil
}

// step is one change that fits a scenario to a system.
type step struct {
	fit func(scenarios.Scenario) (scenarios.Scenario, error)
	why reasons
}

// steps returns the changes that fit a scenario to the system, in order.
func (s Spec) steps() []step {
	all := []step{
		{s.useApplications, applicationReasons()}, {s.vary, protocolReasons(s.Protocol)},
		{s.imitate, imitationReasons()},
	}
	if s.Live {
		all = append(all, step{forRealProcesses, reasons{
			"": "only simulated nodes can be measured", "cluster.disk": "real processes cannot lose power",
		}})
	}
	if s.persistentDenied != "" {
		all = append(all, step{withoutPersistent, reasons{"": s.persistentDenied}})
	}
	registry, _ := s.Driver()
	if registry != nil {
		fit := foreign.Fit
		if s.Live {
			fit = live.ForRegistry
		}
		all = append(all, step{
			func(scenario scenarios.Scenario) (scenarios.Scenario, error) { return fit(scenario, registry) },
			registryReasons(registry.Facts()),
		})
	}
	if len(s.Target) > 0 {
		fit := live.ForTarget
		if registry != nil || s.LinearizableReads {
			fit = live.OnRunningNodes
		}
		all = append(all, step{
			func(scenario scenarios.Scenario) (scenarios.Scenario, error) {
				scenario = fit(scenario, len(s.Target))
				if err := ownership.Check(scenario.Load); err != nil {
					return scenario, fmt.Errorf("%s is refused: %w", scenario.Name, err)
				}
				return scenario, nil
			},
			targetReasons(),
		})
	}
	return all
}

// forRealProcesses removes what only simulated machines offer.
func forRealProcesses(s scenarios.Scenario) (scenarios.Scenario, error) {
	for _, property := range simulatedOnly {
		if len(s.Expect) > 1 {
			s.Expect = s.Expect.Without(property)
		}
	}
	s.Cluster.Disk = ""
	return s, nil
}

// withoutPersistent removes the clients of persistent instances, and the catalog's expectations that need them. The
// expectations that a scenario file names stay, and their verdicts are undecided.
func withoutPersistent(s scenarios.Scenario) (scenarios.Scenario, error) {
	s.Load.EphemeralClients += s.Load.PersistentClients
	s.Load.EphemeralServices = max(s.Load.EphemeralServices, 1)
	s.Load.PersistentClients, s.Load.PersistentServices = 0, 0
	if s.File == "" {
		s.Expect = s.Expect.Without(checker.Durable).Without(checker.Linearizable).Without(checker.LocalReads)
	}
	return s.WithDefaultsFor(nil), nil
}

// hasSteps reports whether a scenario has planned or randomly drawn steps.
func hasSteps(s scenarios.Scenario) bool { return len(s.Plan) > 0 || s.Draw != nil }

// faultless returns the names of the scenarios that suit a target: they have no faults, and the run can own all
// that they write.
func faultless() (names []string) {
	for _, s := range scenarios.Catalog() {
		if !hasSteps(s) && ownership.Check(live.OnRunningNodes(s, s.Cluster.Nodes).Load) == nil {
			names = append(names, s.Name)
		}
	}
	return names
}

// Supported returns the scenarios whose flags the node accepts. It names the other scenarios in notRun and on log. If
// none is left, the error wraps ErrUnknownFlag.
func (s *System) Supported(
	ctx context.Context, chosen []scenarios.Scenario, log io.Writer,
) (able []scenarios.Scenario, notRun []run.Omission, _ error) {
	if s.Spec.Node == "" || s.Programs == nil {
		return chosen, nil, nil
	}
	refused := map[string]string{} // by the result of nodeFlagsKey
	needing := map[string][]string{}
	for _, scenario := range chosen {
		key := nodeFlagsKey(scenario)
		flag, tried := refused[key]
		if !tried {
			var err error
			if flag, err = s.Programs.RefusedFlagContext(ctx, scenario); err != nil {
				return nil, nil, fmt.Errorf("--node %s: %w", s.Spec.Node, err)
			}
			refused[key] = flag
		}
		if flag == "" {
			able = append(able, scenario)
		} else {
			needing[flag] = append(needing[flag], scenario.Name)
			notRun = append(notRun, run.Omission{
				Kind: run.NotRun, What: scenario.Name, Why: fmt.Sprintf("the node %v %s", ErrUnknownFlag, flag),
			})
		}
	}
	var refusals []error
	for _, flag := range slices.Sorted(maps.Keys(needing)) {
		refusals = append(refusals, fmt.Errorf("%s %w %s, which these scenarios need: %s",
			s.Spec.Node, ErrUnknownFlag, flag, strings.Join(needing[flag], ", ")))
	}
	if len(able) == 0 {
		return nil, notRun, errors.Join(refusals...)
	}
	for _, refusal := range refusals {
		fmt.Fprintf(log, "skipped: %v\n", refusal)
	}
	return able, notRun, nil
}

// nodeFlagsKey returns a key that is equal for scenarios that start their nodes with the same flags.
func nodeFlagsKey(s scenarios.Scenario) string {
	d := scenarios.Deployment{Faults: s.Drawn(1).Plan.Kinds()}
	return fmt.Sprint(d.Needs(run.NeedsMembersFile), d.Needs(run.NeedsFailpointsFile),
		s.Cluster.Accounts != nil, s.Cluster.Arguments, s.Cluster.Settings)
}
