package runner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// smallFamily has two surveys, which reach the same five places. The trials at the places in failing expect a
// violation that never comes.
func smallFamily(failing ...int) scenarios.Family {
	survey := func(claim string) scenarios.Trial {
		s := runnertest.Brief()
		s.Claim = claim
		s.Load.ObserveInterval = time.Second
		s.Load.Stop = 5 * time.Second
		s.Lasts = 30 * time.Second
		s.Bounds.Converge = 5 * time.Second
		s.Bounds.MinOperations = 1
		s.Plan = scenarios.Plan{scenarios.At(3*time.Second, scenarios.ClockOffset(scenarios.Node(1), time.Second))}
		s.Expect = scenarios.Expect{verdict.Exercised: verdict.Holds, verdict.Scoped: verdict.Holds}
		return scenarios.Trial{Scenario: s}
	}
	return scenarios.Family{
		Name: "small", Claim: "It is small.", Unit: "places",
		Members: func() []scenarios.Trial { return []scenarios.Trial{survey("First."), survey("Second.")} },
		Branches: func(member scenarios.Scenario, sites []scenarios.Site) (trials []scenarios.Trial) {
			for i := range 5 {
				s := member
				s.Claim = fmt.Sprintf("Trial %d.", i)
				at := 3*time.Second + time.Duration(i+1)*100*time.Millisecond
				s.Plan = append(slices.Clip(s.Plan), scenarios.At(at, scenarios.ClockOffset(scenarios.Node(2), at)))
				if slices.Contains(failing, i) {
					s.Expect = s.Expect.With(scenarios.Expect{verdict.Scoped: verdict.Violated})
				}
				trials = append(trials, scenarios.Trial{
					Places: []string{fmt.Sprint(i)}, Target: "n2", Faults: []string{"a wrong clock"},
					Site: sites[i], Scenario: s,
				})
			}
			return trials
		},
	}
}

func tallyOf(t *testing.T, jobs int, folder run.Folder, failing ...int) Result {
	e, err := Runner{System: runnertest.Own(t), Jobs: jobs}.fit(t.Context(), smallFamily(failing...), 1)
	require.NoError(t, err)
	result := e.tally(t.Context(), scenarios.Job{Seed: 1, Folder: folder})
	require.NoError(t, result.Err, "a fork must give the trace of a run from the start")
	stored, err := folder.ReadTally()
	require.NoError(t, err)
	require.Equal(t, result.Tally, stored)
	return result
}

func TestAFamilyKeepsOnlyItsFirstFailures(t *testing.T) {
	slow.Test(t, "it makes 25 runs")
	folder := run.Folder(t.TempDir())
	failed := tallyOf(t, 1, folder, 1, 2, 3, 4)
	require.Equal(t, exit.Unexpected, failed.ExitCode())
	require.Equal(t, "Trial 1.", failed.Run.Claim)
	require.Equal(t, "4 of 5 places tried, in 6 runs; stopped after several failures", failed.Tally.String())
	require.NotEmpty(t, failed.Tally.Places[1].Source)
	require.Equal(t, "n2", failed.Tally.Places[4].Target)
	require.Equal(t, []string{"a wrong clock"}, failed.Tally.Places[1].Faults)
	require.Empty(t, failed.Tally.Places[4].Faults, "nothing was done there")
	require.Empty(t, failed.Tally.Skipped)
	for i, failure := range failed.Tally.Failures {
		kept, err := run.Folder(folder.Path(failure.Folder)).ReadRun()
		require.NoError(t, err)
		require.Equal(t, fmt.Sprintf("Trial %d.", i+1), kept.Claim)
	}
	require.Len(t, failed.Tally.Failures, maxFailures)
	found, err := run.Find(string(folder))
	require.NoError(t, err)
	require.Equal(t, []run.Folder{folder}, found, "a family counts as one run")

	require.Equal(t, failed.Tally, tallyOf(t, 3, folder, 1, 2, 3, 4).Tally, "the number of workers has no effect")

	passed := tallyOf(t, 2, folder)
	require.Equal(t, exit.OK, passed.ExitCode())
	require.Equal(t, "5 of 5 places tried, in 7 runs", passed.Tally.String())
	require.NoDirExists(t, folder.Path(run.TrialsFolder), "the failures of the earlier result are gone")
}

func TestAFailedSurveyIsNotHidden(t *testing.T) {
	slow.Test(t, "it makes 8 runs")
	family := smallFamily()
	members := family.Members()
	members[0].Scenario.Expect[verdict.Scoped] = verdict.Violated
	family.Members = func() []scenarios.Trial { return members }
	e, err := Runner{System: runnertest.Own(t)}.fit(t.Context(), family, 1)
	require.NoError(t, err)
	result := e.tally(t.Context(), scenarios.Job{Seed: 1, Folder: run.Folder(t.TempDir())})
	require.Equal(t, exit.Unexpected, result.ExitCode())
	require.Equal(t, "5 of 5 places tried, in 7 runs; not counted: those of 1 survey that did not pass",
		result.Tally.String())
}
