package open

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

// ErrUnknownFlag is wrapped by the error of a node that rejects a flag which every chosen scenario needs.
var ErrUnknownFlag = errors.New("does not accept the flag")

// Supported returns the scenarios whose flags the node accepts. It names the other scenarios in notRun and on log. If
// none is left, the error wraps ErrUnknownFlag.
func (s *System) Supported(
	ctx context.Context, chosen []scenarios.Scenario, log io.Writer,
) (able []scenarios.Scenario, notRun []run.Omission, _ error) {
	if !s.Server.Is(system.KindUsersNode) || s.Programs == nil {
		return chosen, nil, nil
	}
	refused := map[string]string{} // by the result of nodeFlagsKey
	needing := map[string][]string{}
	for _, scenario := range chosen {
		key := nodeFlagsKey(scenario)
		flag, tried := refused[key]
		if !tried {
			var err error
			if flag, _, err = s.Programs.Refusal(ctx, scenario); err != nil {
				return nil, nil, fmt.Errorf("--node %s: %w", s.Server.ID, err)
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
			s.Server.ID, ErrUnknownFlag, flag, strings.Join(needing[flag], ", ")))
	}
	if len(able) == 0 && len(refusals) > 0 {
		return nil, notRun, fmt.Errorf("%w\n%s", errors.Join(refusals...), system.OtherServerAdvice)
	}
	for _, refusal := range refusals {
		fmt.Fprintf(log, "skipped: %v\n", refusal)
	}
	return able, notRun, nil
}

// nodeFlagsKey returns a key that is equal for scenarios that start their nodes with the same flags.
func nodeFlagsKey(s scenarios.Scenario) string {
	d := execution.Deployment{Faults: s.Plan.Kinds()}
	return fmt.Sprint(d.Needs(run.NeedsMembersFile), d.Needs(run.NeedsFailpointsFile),
		s.Cluster.Accounts != nil, s.Cluster.Arguments, s.Cluster.Settings)
}

// checkStarts returns an error if simulated nodes do not start with a scenario's own settings. Otherwise each run would
// report a crash. Real processes are checked when a run starts them. omitted returns what fitting has removed.
func (s *System) checkStarts(
	ctx context.Context, chosen []scenarios.Scenario, omitted func(scenarios.Scenario) []run.Omission,
) error {
	tried := map[string]bool{}
	for _, scenario := range chosen {
		c := scenario.Cluster
		key := fmt.Sprintf("%q %q", c.Arguments, c.Settings)
		// A user's own node that crashes with some arguments is a finding, and not a mistake in the file.
		argumentsAreExempt := scenario.IsBuiltIn() || s.Server.Is(system.KindUsersNode)
		exempt := len(c.Settings) == 0 && argumentsAreExempt
		hasOwnSizes := scenario.Harsh && scenario.IsBuiltIn() && s.Server.Is(system.AnyNode) // muster has chosen them
		if s.Programs == nil || tried[key] || !c.Tuned() || exempt || hasOwnSizes {
			continue
		}
		tried[key] = true
		if err := s.Programs.Starts(ctx, scenario); err != nil {
			return fmt.Errorf("%s: %w", cmp.Or(scenario.File, scenario.Name), withSettingsNotes(err, omitted(scenario)))
		}
	}
	return nil
}

// SearchSettings is what all cases of a search have in common.
type SearchSettings struct {
	// Applied holds the settings of --settings, and Summary says what became of the others.
	Applied map[string]string
	Summary []run.Omission
	Changes []run.Change
}

// SearchSettings returns the settings of a search. It fails if the nodes do not start with those of --settings.
func (s *System) SearchSettings(ctx context.Context) (SearchSettings, error) {
	calm, err := scenarios.Find("calm")
	if err != nil {
		return SearchSettings{}, err
	}
	calm, summary, err := fit.Configure(s.Description, calm, history.Bounds{})
	if err == nil {
		err = s.checkStarts(ctx, []scenarios.Scenario{calm}, func(scenarios.Scenario) []run.Omission { return summary })
	}
	return SearchSettings{calm.Cluster.Settings, summary, fit.Changes(s.Description, calm)}, err
}

// withSettingsNotes adds to the error of a node that does not start what a settings file has to do with that.
func withSettingsNotes(err error, summary []run.Omission) error {
	for _, o := range summary {
		if o.OfSettings && o.Kind != run.Replaced {
			err = fmt.Errorf("%w\n  %s: %s (%s)", err, o.Kind, o.What, o.Why)
		}
	}
	return err
}
