package shrink

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/search/reduce"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// A run with a defect is reduced to what the defect needs in order to show.
func TestShrink(t *testing.T) {
	slow.Test(t, "it makes many runs")
	t.Parallel()
	on := runnertest.Own(t)
	needless := []scenarios.Step{
		scenarios.At(2*time.Second, scenarios.ClockOffset(scenarios.Any, 2*time.Second)),
		scenarios.At(3*time.Second, scenarios.ClockReset(scenarios.Victims)),
	}
	for _, c := range []struct {
		defect   string
		nodes    int
		property verdict.Property
		change   func(*scenarios.Scenario)
		want     func(*testing.T, scenarios.Scenario)
	}{
		{
			"distro/skipSync", 3, verdict.Converged,
			func(s *scenarios.Scenario) { s.Load.EphemeralClients, s.Load.EphemeralServices = 6, 1 },
			func(t *testing.T, s scenarios.Scenario) {
				require.Empty(t, s.Plan)
				require.Equal(t, 2, s.Cluster.Nodes, "one that should sync, and one that gets nothing")
				// n1 gets no sync, but lists what it owns or has forwarded. So not every client shows the defect.
				require.Less(t, s.Load.EphemeralClients, 6)
				s.Lasts += 2 * time.Second
				for s.Load.EphemeralClients--; s.Load.EphemeralClients > 0; s.Load.EphemeralClients-- {
					fewer := runner.Runner{System: on}.One(t.Context(),
						scenarios.Job{Scenario: s, Seed: 1, Folder: run.Folder(t.TempDir())})
					require.NoError(t, fewer.Err)
					converged, _ := fewer.Verdict(verdict.Converged)
					require.Equal(t, verdict.Holds, converged.Outcome, "%d clients suffice", s.Load.EphemeralClients)
				}
			},
		},
		{
			"storage/neverSync", 1, verdict.Durable,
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
			"liveness/neverExpire", 1, verdict.NoGhost,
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
			scenario := runnertest.Brief()
			scenario.Name, scenario.Plan = "broken", needless
			scenario.Cluster = scenarios.Nodes(c.nodes).With(c.defect)
			scenario.Bounds.Converge = time.Second
			scenario.Load.ObserveInterval, scenario.Load.OperationsPerSecond = time.Second, 1
			scenario.Lasts, scenario.Expect = 12*time.Second, scenarios.Expect{c.property: verdict.Holds}
			c.change(&scenario)
			folder := run.Folder(filepath.Join(t.TempDir(), "broken-seed1"))
			before := runner.Runner{System: on}.One(t.Context(),
				scenarios.Job{Scenario: scenario, Seed: 1, Folder: folder})
			require.NoError(t, before.Err)
			injected, err := folder.ReadPlan()
			require.NoError(t, err)

			var printed, progress bytes.Buffer
			s := reduction{
				Request: Request{
					Out: folder + "-shrunk", Property: c.property, Jobs: 2,
					Stdout: &printed, Stderr: &progress,
				},
				runner: Runner{Failure: Failure{Run: before.Run, System: on, Property: c.property}, Jobs: 2},
			}
			s.runner.Original = scenario
			s.runner.Scenario = s.runner.first(scenario, injected)
			require.NoError(t, s.shrink(t.Context()))
			t.Log(progress.String(), printed.String())
			require.Regexp(t, `(?s)^// muster simulate THIS_FILE --seed 1\n.*Violates[\s/]+`+string(c.property),
				printed.String())
			require.Contains(t, printed.String(),
				"Without the defect "+c.defect+": "+string(c.property)+" holds.")
			require.NotContains(t, printed.String(), "muster's own node", "that would be the same program")
			seeds := regexp.MustCompile(`(\d+) clean seeds of the \w+ scenario`).FindStringSubmatch(printed.String())
			require.NotNil(t, seeds)
			require.Regexp(t, `muster simulate .* --seeds `+seeds[1]+`\n.*simtest.Seeds\(t, `+seeds[1],
				progress.String())
			require.NotContains(t, printed.String(), "still violated")
			file := filepath.Join(t.TempDir(), "small.json")
			require.NoError(t, os.WriteFile(file, printed.Bytes(), 0o666))
			small, err := scenarios.ReadFile(file)
			require.NoError(t, err)
			require.Equal(t, "broken-shrunk", small[0].Name)
			require.Equal(t, new(uint64(1)), small[0].Seed)
			c.want(t, small[0])

			reduced, err := s.Out.ReadRun()
			require.NoError(t, err)
			violated, err := violation(s.Out, reduced, "", "shrink")
			require.NoError(t, err)
			require.Equal(t, c.property, violated.Property, "the reduced run is kept and judged")
			require.FileExists(t, s.Out.Path(run.ReportFile))
			require.FileExists(t, string(s.Out)+".json")
		})
	}
}

// A blind-balancer puts a balancer in front of the nodes from the start, even if its step is skipped.
func TestTheFirstScenarioRepeatsTheRun(t *testing.T) {
	t.Parallel()
	scenario, on := runnertest.Brief(), runnertest.Own(t)
	scenario.Cluster = scenarios.Nodes(1)
	scenario.Plan = scenarios.Plan{scenarios.At(2*time.Second, scenarios.BlindBalancer(scenarios.Follower))}
	folder := run.Folder(t.TempDir())
	before := runner.Runner{System: on}.One(t.Context(), scenarios.Job{Scenario: scenario, Seed: 1, Folder: folder})
	require.NoError(t, before.Err)
	injected, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, run.SkipNoTarget, injected.Injections[0].SkipCause)

	first := reduce.Settled(scenario, injected)
	again := runner.Runner{System: on}.One(t.Context(), scenarios.Job{Scenario: first, Seed: 1, Folder: folder})
	require.NoError(t, again.Err)
	require.Equal(t, before.Run.TraceHash, again.Run.TraceHash)
}
