package scenarios_test

import (
	"flag"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// The catalog runs on the simulated stage with one seed: a sample of it, or all of it in the slow tier. A scenario runs
// in its first profile, and in the other only if it is in inNacos1. make simulate and make verify cover more seeds,
// profiles and protocols. A beginning that runs share is simulated only once. To look at one scenario closely:
//
//	go test ./scenarios -run Catalog -scenario leader-isolated -seed 7
var (
	seedFlag     = flag.Uint64("seed", 1, "the seed of the catalog's runs")
	scenarioFlag = flag.String("scenario", "", "run only this scenario of the catalog")
)

// inNacos1 are the scenarios that run in both profiles: in them the nodes' views part and come together
// again, or instances expire, which the generations do each in their own way.
var inNacos1 = []string{
	"long-isolation", "crash-restart", "silent-clients", "clock-skew", "lost-changes", "service-recreated",
}

// sample is the part of the catalog that runs outside the slow tier. It has faults of the network and of processes,
// both protocols, and the controls of one defect for each kind of instance.
var sample = []string{"leader-isolated", "connections-move"}

// jobsOfCatalog returns the sample, the whole catalog in the slow tier, or the flag's scenario in all its profiles.
func jobsOfCatalog(t *testing.T) (jobs []scenarios.Job) {
	folder, whole := t.TempDir(), !testing.Short()
	for _, scenario := range scenarios.Catalog() {
		for i, profile := range scenario.Profiles {
			switch {
			case *scenarioFlag != "" && scenario.Name != *scenarioFlag:
				continue
			case *scenarioFlag == "" && !whole && (i > 0 || !slices.Contains(sample, scenario.Name)):
				continue
			case *scenarioFlag == "" && i > 0 && !slices.Contains(inNacos1, scenario.Name):
				continue
			}
			as, err := scenario.As(profile)
			require.NoError(t, err)
			jobs = append(jobs, scenarios.Job{
				Scenario: as, Seed: *seedFlag,
				Folder: run.Folder(filepath.Join(folder, scenario.Name+"-"+string(profile))),
			})
		}
	}
	require.NotEmptyf(t, jobs, "there is no scenario %q", *scenarioFlag)
	return jobs
}

// TestCatalog ends before the parallel tests begin, which use its runs as controls.
func TestCatalog(t *testing.T) {
	jobs := jobsOfCatalog(t)
	verdicts := make([]map[verdict.Property]verdict.Verdict, len(jobs))
	programs, err := guests()
	require.NoError(t, err)
	newStage := func() execution.Stage { return simulated.New(programs, simulated.Options{Trace: trace.None}) }
	workers := runtime.GOMAXPROCS(0)
	t.Run("runs", func(t *testing.T) {
		for _, group := range execution.Groups(jobs, (len(jobs)+workers-1)/workers) {
			t.Run(jobs[group[0]].String(), func(t *testing.T) {
				t.Parallel()
				execution.Together(t.Context(), newStage, jobs, group, func(i int, err error) {
					if assert.NoError(t, err, jobs[i]) {
						verdicts[i] = verdictsOn(t, jobs[i].Scenario, jobs[i].Seed, jobs[i].Folder)
						recountTable(t, jobs[i].Folder)
					}
				})
			})
		}
	})
	for i, job := range jobs {
		t.Run(job.Scenario.Name+" "+string(job.Scenario.Profiles[0]), func(t *testing.T) {
			asExpected(t, job, verdicts[i])
			// These scenarios let a registry refuse to start, and judge the survivors. muster's node must rejoin.
			if name := job.Scenario.Name; name == "rejoin-after-wipe" || name == "follower-from-backup" {
				plan, err := job.Folder.ReadPlan()
				require.NoError(t, err)
				require.Empty(t, plan.Exits)
			}
			if job.Scenario.Name == "alone-then-refused" {
				require.Contains(t, verdicts[i][verdict.Running].Reason, "1 exit allowed: exit-after-data-loss")
			}
		})
	}
	if *scenarioFlag == "" && !testing.Short() {
		requireJudgedShare(t, verdicts, 0.83)
	}
}

// requireJudgedShare requires that no-loss has judged a share of the listed instances.
func requireJudgedShare(t *testing.T, verdicts []map[verdict.Property]verdict.Verdict, share float64) {
	var judged, total int
	for _, of := range verdicts {
		judged += of[verdict.NoLoss].Coverage.Judged
		total += of[verdict.NoLoss].Coverage.Total
	}
	t.Logf("no-loss has judged %d of %d listed instances", judged, total)
	require.Greater(t, float64(judged), share*float64(total), "faults excuse too many listed instances")
}

func asExpected(t *testing.T, job scenarios.Job, verdicts map[verdict.Property]verdict.Verdict) {
	for property, expected := range job.Scenario.Expect {
		verdict := verdicts[property]
		if verdict.Outcome == expected {
			assert.Empty(t, verdict.Unchecked, "the catalog must check all of %s", property)
			continue
		}
		t.Errorf("%s is %s, not %s: %s", property, verdict.Outcome, expected, verdict.Reason)
		for _, evidence := range verdict.Evidence {
			t.Logf("  %v %s", evidence.T, evidence.Text)
		}
	}
	if t.Failed() {
		t.Logf("to look at it: muster simulate %s --seed %d --profile %s",
			job.Scenario.Name, job.Seed, job.Scenario.Profiles[0])
	}
}
