package fit

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// WithHost returns the system with the faults that a host can inject into the nodes that muster starts on it.
func WithHost(d system.Description, host Host) system.Description {
	if !RunsOnHost(d) {
		return d
	}
	without := d
	d.Placement.Covers = func(plan scenarios.Plan) error {
		for _, step := range plan {
			if why := obstacle(without, step.Fault, host); why != "" {
				return fmt.Errorf("%s cannot be injected: %s", step.Fault.Kind, why)
			}
		}
		return nil
	}
	return d
}

// covers returns why a live run cannot inject some steps, or nil. A host that is not known is taken to lack nothing.
func covers(d system.Description, steps scenarios.Plan) error {
	if d.Placement.Covers == nil {
		d = WithHost(d, Host{})
	}
	if d.Placement.Covers == nil {
		return errors.New("muster has no commands for the target's faults")
	}
	return d.Placement.Covers(steps)
}

// coversEpisode is like covers, for an episode that was written for a number of nodes.
func coversEpisode(d system.Description, episode scenarios.Plan, nodes int) error {
	namesMajority := func(step scenarios.Step) bool { return len(step.Fault.On) > 1 }
	if len(d.Placement.URLs) > nodes && slices.ContainsFunc(episode, namesMajority) {
		return fmt.Errorf("an episode needs a majority, but names only %d of the target's nodes", nodes/2+1)
	}
	return covers(d, episode)
}

// toLiveFaults keeps the episodes that a live run can inject, and lets a plan reach all nodes of a target.
func toLiveFaults(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	isCovered := func(episode scenarios.Plan) bool { return coversEpisode(d, episode, s.Cluster.Nodes) == nil }
	return s.OnlyEpisodes(isCovered, 0).Enlarged(len(d.Placement.URLs)), nil
}

// liveFaultReasons explains what toLiveFaults leaves out of a scenario.
func liveFaultReasons(d system.Description, s scenarios.Scenario) reasons {
	var obstacles []error
	for _, episode := range s.Episodes() {
		if err := coversEpisode(d, episode, s.Cluster.Nodes); err != nil {
			obstacles = append(obstacles, err)
		}
	}
	if len(obstacles) == 0 {
		return nil
	}
	return reasons{"": fmt.Sprintf("episodes left out: %d of %d; %v", len(obstacles), len(s.Episodes()), obstacles[0])}
}

// untestedClaim says so if real processes will skip a fault of a fitted scenario, and so do not test its claim.
func untestedClaim(d system.Description, s scenarios.Scenario) []run.Omission {
	if !RunsOnHost(d) {
		return nil
	}
	var steps scenarios.Plan
	for _, fault := range faultsOf(s) {
		steps = append(steps, scenarios.Step{Fault: fault})
	}
	if err := covers(d, steps); err != nil {
		return []run.Omission{{Kind: run.NotJudged, What: "the claim of " + s.Name, Why: err.Error()}}
	}
	return nil
}

// lostClaim names the part of a scenario's claim that fitting has removed.
func lostClaim(before, after scenarios.Scenario) string {
	rest := strings.TrimPrefix(before.Claim, strings.TrimSuffix(after.Claim, "."))
	return fmt.Sprintf("the claim %q of %s", strings.Trim(rest, "., "), before.Name)
}
