package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// Runs of broken nodes are reduced to what their defects need to show.
func TestShrink(t *testing.T) {
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	programs, err := simulated.BuildPrograms(t.Context(), root)
	require.NoError(t, err)
	needless := []scenarios.Step{
		scenarios.At(2*time.Second, scenarios.ClockOffset(scenarios.Any, 2*time.Second)),
		scenarios.At(3*time.Second, scenarios.ClockReset(scenarios.Victims)),
	}
	for _, c := range []struct {
		defect   string
		nodes    int
		property checker.Property
		change   func(*scenarios.Scenario)
		want     func(*testing.T, scenarios.Scenario)
	}{
		{
			"distro/skipSync", 3, checker.Converged,
			func(s *scenarios.Scenario) { s.Load.EphemeralClients, s.Load.EphemeralServices = 3, 1 },
			func(t *testing.T, s scenarios.Scenario) {
				require.Empty(t, s.Plan)
				require.Equal(t, 2, s.Cluster.Nodes, "one that tells, and one that is told nothing")
				require.Equal(t, 1, s.Load.EphemeralClients)
			},
		},
		{
			"storage/neverSync", 1, checker.Durable,
			func(s *scenarios.Scenario) {
				s.Load.EphemeralClients, s.Load.PersistentClients, s.Load.PersistentServices = 0, 1, 1
				s.Load.ReadShare, s.Load.Stop, s.Lasts = 0, 6*time.Second, 20*time.Second
				s.Plan = append(s.Plan, scenarios.At(7*time.Second, scenarios.Crash(scenarios.Any)),
					scenarios.At(8*time.Second, scenarios.Restart(scenarios.Victims)))
			},
			func(t *testing.T, s scenarios.Scenario) {
				require.Len(t, s.Plan, 2)
				require.Less(t, s.Lasts, 12*time.Second, "an address that is written once shows the loss at once")
			},
		},
		{
			"liveness/neverExpire", 1, checker.NoGhost,
			func(s *scenarios.Scenario) {
				s.Load.EphemeralClients, s.Load.Silences = 2, []model.Silence{{Client: 2, From: 4 * time.Second}}
				s.Lasts = 46 * time.Second
			},
			func(t *testing.T, s scenarios.Scenario) {
				require.Empty(t, s.Plan)
				require.Equal(t, 1, s.Load.EphemeralClients)
				require.Len(t, s.Load.Silences, 1)
			},
		},
	} {
		t.Run(filepath.Base(c.defect), func(t *testing.T) {
			scenario := briefly()
			scenario.Name, scenario.Plan = "broken", needless
			scenario.Cluster = scenarios.Nodes(c.nodes).With(c.defect)
			scenario.Bounds.Converge = time.Second
			scenario.Load.ObserveInterval, scenario.Load.OperationsPerSecond = time.Second, 1
			scenario.Lasts, scenario.Expect = 12*time.Second, scenarios.Expect{c.property: checker.Holds}
			c.change(&scenario)
			folder := run.Folder(filepath.Join(t.TempDir(), "broken-seed1"))
			before, err := drive(t.Context(), simulated.New(programs, simulated.Options{}),
				scenarios.Job{Scenario: scenario, Seed: 1, Folder: folder})
			require.NoError(t, err)
			struck, err := folder.ReadPlan()
			require.NoError(t, err)

			var printed, progress bytes.Buffer
			command := newShrinkCommand()
			command.SetOut(&printed)
			command.SetErr(&progress)
			s := shrinking{
				command: command, programs: programs, reference: programs, before: before, property: c.property,
				folder: run.Folder(t.TempDir()), out: folder + "-shrunk",
			}
			require.NoError(t, s.shrink(t.Context(), s.begin(scenario, struck)))
			t.Log(progress.String(), printed.String())
			require.Contains(t, printed.String(),
				"// muster simulate THIS_FILE --seed 1: "+string(c.property)+" is violated: ")
			require.Contains(t, printed.String(),
				"Without the defect "+c.defect+": "+string(c.property)+" holds.")
			require.Contains(t, printed.String(), "With muster's own node: "+string(c.property)+" holds.")
			require.Regexp(t, `With the next seeds it is violated in [1-8] of 8 runs\.`, printed.String())
			require.NotContains(t, printed.String(), "violated all the same")
			file := filepath.Join(t.TempDir(), "small.json")
			require.NoError(t, os.WriteFile(file, printed.Bytes(), 0o666))
			small, err := scenarios.ReadFile(file)
			require.NoError(t, err)
			require.Equal(t, "broken-shrunk", small[0].Name)
			require.Equal(t, new(uint64(1)), small[0].Seed)
			c.want(t, small[0])

			property, err := violatedIn(s.out, "")
			require.NoError(t, err)
			require.Equal(t, c.property, property, "the reduced run is kept and judged")
			require.FileExists(t, s.out.Path(run.ReportFile))
			require.FileExists(t, string(s.out)+".json")
		})
	}
}

// A run that cannot be reduced is told so, and what can be done.
func TestRunsThatCannotBeShrunk(t *testing.T) {
	scenario := briefly()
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
			"it ran on the live stage, in real time"},
		"a future": {func(r *run.Run) { r.Fork = &run.Fork{Seed: 3, At: time.Second} }, checker.Violated, "", nil,
			"until 1s it is the run with seed 3: want a run that has one seed from its beginning"},
		"cut short": {func(r *run.Run) { r.Interrupted = "no" }, checker.Violated, "", nil,
			"it did not come to its end"},
		"not judged": {nil, "", "", nil, "it was not judged: muster check"},
		"green":      {nil, checker.Holds, "", nil, "no property was violated in it"},
		"expected": {nil, checker.Holds, checker.Violated, nil,
			"what was violated in it is what the scenario expects: want --property kept"},
		"another property": {nil, checker.Violated, "", []string{"--property", "fresh"},
			"--property fresh was not violated in it: want one of durable"},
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
