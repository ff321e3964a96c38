package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/exit"
	"muster/internal/engine/runner/runnertest"
	"muster/model/run"
	"muster/scenarios"
)

// The error says why a run cannot be reduced, and what to do instead.
func TestRunsThatCannotBeShrunk(t *testing.T) {
	scenario := runnertest.Brief()
	details, err := scenario.JSON()
	require.NoError(t, err)
	for name, c := range map[string]struct {
		change func(*run.Run)
		// outcome of durable, which should hold, and of kept, of which a violation is expected; empty: not judged.
		durable, kept checker.Outcome
		flags         []string
		want          string
	}{
		"live": {func(r *run.Run) { r.Stage = scenarios.StageLive }, checker.Violated, "", nil,
			"this needs a simulated run, and the run was live"},
		"a fork": {func(r *run.Run) { r.Fork = &run.Fork{Seed: 3, At: time.Second} }, checker.Violated, "", nil,
			"the run was forked from seed 3 at 1s, but shrinking needs one seed from the start"},
		"cut short": {func(r *run.Run) { r.Interrupted = "no" }, checker.Violated, "", nil,
			"the run is incomplete: no"},
		"not judged": {nil, "", "", nil, "the run has no verdicts; first run muster check"},
		"passed":     {nil, checker.Holds, "", nil, "the run violated no property"},
		"expected": {nil, checker.Holds, checker.Violated, nil,
			"the scenario expects its violations; to shrink one anyway, add --property kept"},
		"another property": {nil, checker.Violated, "", []string{"--property", "fresh"},
			"the run did not violate fresh; choose one of durable"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := run.Folder(t.TempDir())
			r := run.Run{
				Format: run.Format, Scenario: scenario.Name, Stage: scenarios.StageSimulated, Seed: 7, Details: details,
				Lasted: 6 * time.Second,
			}
			if c.change != nil {
				c.change(&r)
			}
			require.NoError(t, folder.WriteJSON(run.RunFile, r))
			if c.durable != "" {
				verdicts := []checker.Verdict{
					{Property: checker.Durable, Outcome: c.durable, Expected: checker.Holds},
				}
				if c.kept != "" {
					verdicts = append(verdicts,
						checker.Verdict{Property: checker.Kept, Outcome: c.kept, Expected: checker.Violated})
				}
				require.NoError(t, checker.WriteVerdicts(folder, verdicts))
			}
			code, printed, stderr := invoke(t, append([]string{"shrink", string(folder)}, c.flags...)...)
			require.Equal(t, exit.Failed, code)
			require.Empty(t, printed)
			require.Contains(t, stderr, string(folder)+": "+c.want)
		})
	}
}
