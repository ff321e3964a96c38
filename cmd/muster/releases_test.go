package main

import (
	"archive/zip"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports"
)

// storedByReleases has an archive for each release, which its script add.sh has written.
const storedByReleases = "testdata/releases"

// unzipped returns a new folder with baseline.json and the runs below runs, as a release wrote them.
func unzipped(t *testing.T, archive string) run.Folder {
	files, err := zip.OpenReader(archive)
	require.NoError(t, err)
	defer files.Close()
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, files))
	return run.Folder(folder)
}

// succeeding runs muster, which must succeed without a complaint, and returns its output.
func succeeding(t *testing.T, arguments ...string) string {
	t.Helper()
	code, stdout, stderr := invoke(t, arguments...)
	require.Equal(t, exit.OK, code, stdout+stderr)
	require.Empty(t, stderr)
	return stdout
}

func TestWhatEachReleaseStoredOpensWhole(t *testing.T) {
	archives, err := filepath.Glob(filepath.Join(storedByReleases, "*.zip"))
	require.NoError(t, err)
	require.NotEmpty(t, archives)
	for _, archive := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(archive), ".zip"), func(t *testing.T) {
			stored := unzipped(t, archive)
			baseline := stored.Path("baseline.json")
			runs := stored.Path("runs")
			require.Contains(t, succeeding(t, "compare", baseline, runs), "no worse")
			requireSameFigures(t, baseline, runs)
			succeeding(t, "compare", "--write", stored.Path("upgraded.json"), runs)

			for name, code := range map[string]int{"passed": exit.OK, "failed": exit.Unexpected} {
				folder := run.Folder(stored.Path("runs", name))
				requireWholeReport(t, folder)
				requireWholeTrace(t, folder)
				requireSameVerdicts(t, folder, code)
			}

			require.Contains(t, succeeding(t, "compare", baseline, runs), "no worse")
			require.Empty(t, requireSameFigures(t, stored.Path("upgraded.json"), runs),
				"reading a run must give the figures that checking it gives")

			if _, err := os.Stat(stored.Path("family")); err == nil { // the first releases had none
				requireWholeFamily(t, run.Folder(stored.Path("family")))
			}
		})
	}
}

// requireWholeFamily requires a failed family to keep its verdicts, its count of trials and its further failures.
func requireWholeFamily(t *testing.T, folder run.Folder) {
	t.Helper()
	requireSameVerdicts(t, folder, exit.Unexpected)
	page, err := os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	require.Regexp(t, `\d+ of \d+ places tried`, string(page))
	require.Contains(t, string(page), `href="failures/2/report.html"`)
	requireSameVerdicts(t, run.Folder(folder.Path(run.TrialsFolder, "2")), exit.Unexpected)
}

// A baseline is only comparable if this build measures a history as the baseline's build did.
func TestAFigureKeepsItsMeaningWithinAFormat(t *testing.T) {
	runs := unzipped(t, filepath.Join(storedByReleases, "994e238b.zip")).Path("runs")
	baseline := filepath.Join(storedByReleases, fmt.Sprintf("format-%d.json", measure.FiguresFormat))
	if _, err := os.Stat(baseline); err != nil && *update { // an existing one must not follow the code
		succeeding(t, "compare", "--write", baseline, runs)
	}
	require.FileExists(t, baseline, "write it with -update")
	baselines, err := filepath.Glob(filepath.Join(storedByReleases, "format-*.json"))
	require.NoError(t, err)
	for _, file := range baselines {
		requireSameFigures(t, file, runs)
	}
}

// requireSameFigures requires each figure of a baseline to have the values that its runs give today, unless it is known
// to be redefined. It returns the names of those that are, or that only one side has.
func requireSameFigures(t *testing.T, baseline, runs string) (omitted []string) {
	t.Helper()
	before, err := reports.ReadBaseline(baseline)
	require.NoError(t, err)
	folders, err := run.Find(runs)
	require.NoError(t, err)
	results, err := reports.ReadIntactResults(folders)
	require.NoError(t, err)
	now := reports.NewSet(results)
	require.Len(t, before.Scenarios, len(now.Scenarios))
	compared := 0
	for i, scenario := range before.Scenarios {
		require.Equal(t, scenario.Scenario, now.Scenarios[i].Scenario)
		today := map[string][]float64{}
		for _, f := range now.Scenarios[i].Figures {
			today[f.Name] = f.Values
		}
		for _, f := range scenario.Figures {
			values, isMeasured := today[f.Name]
			delete(today, f.Name)
			if !isMeasured || checker.Redefined(f.Name, before.Format) != "" {
				omitted = append(omitted, f.Name)
				continue
			}
			compared++
			require.Equal(t, f.Values, values,
				"%s has changed its meaning since %s. Raise FiguresFormat, and name the figure in checker/upgrade.go. "+
					"If no release has today's format yet, keep the number, delete its format-N.json, and use -update.",
				f.Name, baseline)
		}
		omitted = slices.AppendSeq(omitted, maps.Keys(today))
	}
	require.NotZero(t, compared)
	return omitted
}

func requireWholeReport(t *testing.T, folder run.Folder) {
	t.Helper()
	succeeding(t, "report", string(folder))
	page, err := os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	parts := []string{`class="paths"`, `id="timeline"`, `id="verdicts"`, "Raft (CP)", "Distro (AP)"}
	for _, part := range parts {
		require.True(t, strings.Contains(string(page), part), "the report of %s lacks %s", folder, part)
	}
	require.FileExists(t, folder.Path(run.PlotsFolder, "latency.svg"))
}

func requireWholeTrace(t *testing.T, folder run.Folder) {
	t.Helper()
	stored, err := os.ReadFile(folder.Path(run.TraceFile))
	require.NoError(t, err)
	const headerAndTrailer = 2
	printed := succeeding(t, "trace", string(folder))
	require.Equal(t, strings.Count(string(stored), "\n")-headerAndTrailer, strings.Count(printed, "\n"))
	require.True(t, strings.Contains(printed, "no longer reaches"), "the trace of %s lacks the fault", folder)
}

// requireSameVerdicts checks a run again, and requires an exit code and the outcomes that the folder had.
func requireSameVerdicts(t *testing.T, folder run.Folder, wantCode int) {
	t.Helper()
	outcomes := func() map[verdict.Property]verdict.Outcome {
		verdicts, err := checker.ReadStoredVerdicts(folder)
		require.NoError(t, err)
		byProperty := map[verdict.Property]verdict.Outcome{}
		for _, v := range verdicts {
			byProperty[v.Property] = v.Outcome
		}
		return byProperty
	}
	stored := outcomes()
	code, stdout, stderr := invoke(t, "check", string(folder))
	require.Equal(t, wantCode, code, stdout+stderr)
	require.Subset(t, outcomes(), stored)
}
