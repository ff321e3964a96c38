// Package fit adapts scenarios to a system: their clients, settings, expectations, bounds and times. It knows
// the system only by its description. [Adapt] names everything that it leaves out.
//
// applicable.go refuses scenarios. contract.go fits clients and expectations to the promises, timers.go bounds to the
// timers, and effects.go bounds to the settings. harsh.go gives built-in scenarios harsh settings. A search draws its
// own clients and times, and then calls [Unplanned].
package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// Adapt fits a scenario to a system: its variant, its clients' timing, and the properties that it promises. It
// also returns everything that it has removed. It returns an error, with the reason, if the system cannot run the
// scenario.
func Adapt(d system.Description, scenario scenarios.Scenario) (_ scenarios.Scenario, removed []run.Omission, _ error) {
	if err := refusesSteps(d, scenario); err != nil {
		return scenario, nil, err
	}
	d, err := ForRelease(d, scenario)
	if err != nil {
		return scenario, nil, err
	}
	removed = replacedRelease(d, scenario)
	if d.Clients.Protocol != "" && scenario.Load.KeepsProtocols() {
		removed = append(removed,
			run.Omission{Kind: run.NotApplied, What: "--protocol", Why: "scripted clients keep their own protocol"})
	}
	var written history.Bounds
	if !scenario.IsBuiltIn() {
		written = scenario.Bounds
	}
	original := scenario
	scenario = scenario.WithDefinition().Scheduled(scenarios.OwnNode())
	for _, step := range steps(d, scenario) {
		fitted, err := step.fit(d, scenario)
		if err != nil {
			return fitted, nil, err
		}
		scenario, removed = fitted, append(removed, omitted(scenario, fitted, step.why)...)
	}
	// Some bounds depend on the length, so Configure derives the times once more.
	scenario, ignored, err := Configure(d, scenario.Scheduled(SystemOf(d, scenario)), written)
	if err != nil {
		return scenario, nil, err
	}
	if err := contradiction(d, scenario, written); err != nil {
		return scenario, nil, fmt.Errorf("%s: %w", cmp.Or(scenario.File, scenario.Name), err)
	}
	removed = append(removed, ignored...)
	on := SystemOf(d, scenario)
	for _, o := range slices.Concat(scenario.Undecidable(on), unusedReads(d, original, scenario.Load)) {
		if !slices.ContainsFunc(removed, func(named run.Omission) bool { return named.What == o.What }) {
			removed = append(removed, o)
		}
	}
	if scenario.Applications.Any() {
		judged := judgeApplications(d, scenario)
		scenario, removed = judged, append(removed, omitted(scenario, judged, applicationReasons())...)
		removed = withHeartbeatOmission(removed)
	}
	scenario, unseen := scenario.WithPhases(on)
	unseen = append(unseen, scenario.TimerOmissions(on)...)
	if takesSDK(d, scenario) {
		unseen = append(unseen, keptFromSDK(scenario)...)
	}
	if scenario.HasObjectives() {
		unseen = slices.Concat([]run.Omission{describeClients(d, scenario)}, unseen, changedOptions(d, scenario))
	}
	removed = slices.Concat(removed, unseen, describeHarshSettings(scenario))
	if err := scenario.CheckSize(); err != nil && !scenario.IsBuiltIn() {
		return scenario, nil, fmt.Errorf("%s, with the length that this system and its settings need: %w",
			scenario.File, err)
	}
	mayDoBetter := !d.Server.Is(system.KindOwnNode) || scenario.Cluster.AsNacos
	if mayDoBetter && scenario.ExpectsAsBuiltIn() {
		// The catalog expects these violations of muster's node. Another system is free to do better.
		scenario.Expect = maps.Clone(scenario.Expect)
		for property, outcome := range scenario.Expect {
			if outcome == verdict.Violated {
				scenario.Expect[property] = ""
			}
		}
	}
	return scenario, removed, nil
}

// step is one change that fits a scenario to a system.
type step struct {
	needed bool
	fit    func(system.Description, scenarios.Scenario) (scenarios.Scenario, error)
	why    reasons
}

// steps returns the changes that fit a scenario to a system, in order.
func steps(d system.Description, s scenarios.Scenario) []step {
	isLive := !d.Placement.IsSimulated()
	denied := d.Clients.PersistentDenied
	return slices.DeleteFunc([]step{
		{true, useApplications, applicationReasons()},
		{true, vary, protocolReasons(d.Clients.Protocol)},
		{true, toLibrary, libraryReasons()},
		{true, imitate, imitationReasons()},
		{isLive, toAllNodes, nil},
		{isLive, forRealProcesses, processReasons()},
		{denied != "", withoutPersistent, reasons{"": denied}},
		{d.Server.Is(system.AnyRegistry), ToContract, contractReasons(d)},
		{!d.Can.StartNodes, toTarget, targetReasons()},
		{needsHarshSettings(d, s), harshen, nil},
	}, func(s step) bool { return !s.needed })
}

// vary gives a scenario the system's defects, protocol and profile. Without a profile there, the scenario's first one
// applies. Nodes start as nacos2, so they must be given nacos1 even then, unless the scenario's own arguments choose
// the profile.
func vary(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	profile := d.Server.Profile
	choosesProfile := func(argument string) bool { return strings.HasPrefix(argument, "--profile") }
	if d.Server.Is(system.AnyNode) && profile == "" && slices.Index(s.Profiles, scenarios.Nacos1) == 0 &&
		!slices.ContainsFunc(s.Cluster.Arguments, choosesProfile) {
		profile = scenarios.Nacos1
	}
	s.Cluster = s.Cluster.With(d.Server.Defects...)
	if d.Clients.Protocol != "" {
		s = s.Over(d.Clients.Protocol)
	}
	if profile == "" {
		return s, nil
	}
	s, err := s.As(profile)
	if err != nil {
		return s, fmt.Errorf("--profile: %w", err)
	}
	return s, nil
}
