package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/scenarios"
)

// wholeRun makes the folder of a finished simulated run on whose nodes nothing happened, and says what it wrote to
// run.json.
func wholeRun(t *testing.T) (run.Folder, run.Run) {
	t.Helper()
	folder := run.Folder(filepath.Join(t.TempDir(), "calm-seed1"))
	made, err := execution.Drive(t.Context(), &runnertest.Stage{Hash: "aa"},
		runnertest.Resolved(t, runnertest.Brief(), 1), folder)
	require.NoError(t, err)
	return folder, made
}

// What was damaged or edited is neither judged nor said to be the same run.
func TestDamagedRunsAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		file string
		// older runs have no checksums.
		older bool
		harm  func(t *testing.T, folder run.Folder, file string)
		want  string
	}{
		"no plan":          {run.PlanFile, false, remove, "no plan.json"},
		"no plan of older": {run.PlanFile, true, remove, "no plan.json"},
		"no history":       {run.HistoryFile, false, remove, "no history.jsonl"},
		"an edited plan":   {run.PlanFile, false, lengthen, "plan.json has changed since the run"},
		"edited clocks":    {run.ClocksFile, false, lengthen, "clocks.jsonl has changed since the run"},
		"an added log":     {"logs/n9.jsonl", false, create, "the run did not write logs/n9.jsonl"},
		"no expectations":  {run.RunFile, false, expectNothing, "run.json has changed since the run"},
		"another history":  {run.HistoryFile, false, lengthen, "history.jsonl has changed since the run"},
	} {
		t.Run(name, func(t *testing.T) {
			folder, made := wholeRun(t)
			if c.older {
				made.Checksums = nil
				require.NoError(t, folder.WriteJSON(run.RunFile, made))
			}
			c.harm(t, folder, c.file)
			lines := [][]string{
				{"check", string(folder)}, {"report", string(folder)}, {"replay", string(folder)},
				{"replay", string(folder), "--until", "1s"},
				{"fork", string(folder), "--at", "1s"},
				{"compare", "--fail-on-difference", string(folder), string(folder)},
			}
			if !c.older {
				lines = append(lines, []string{"report", "--markdown", string(folder)},
					[]string{"shrink", string(folder)},
					[]string{"compare", "--write", filepath.Join(t.TempDir(), "baseline.json"), string(folder)})
			}
			for _, line := range lines {
				code, stdout, stderr := invoke(t, line...)
				require.Equal(t, exit.Failed, code, line)
				require.Empty(t, stdout, line)
				require.Contains(t, stderr, c.want, line)
				require.Contains(t, stderr, "damaged", line)
			}
			require.NoFileExists(t, folder.Path(run.VerdictsFile))
		})
	}
}

func remove(t *testing.T, folder run.Folder, file string) {
	require.NoError(t, os.Remove(folder.Path(file)))
}

func create(t *testing.T, folder run.Folder, file string) {
	require.NoError(t, folder.WriteFile(file, nil))
}

func expectNothing(t *testing.T, folder run.Folder, file string) {
	r, err := folder.ReadRun()
	require.NoError(t, err)
	r.Expect = nil
	require.NoError(t, folder.WriteJSON(file, r))
}

func lengthen(t *testing.T, folder run.Folder, file string) {
	text, err := os.ReadFile(folder.Path(file))
	require.NoError(t, err)
	require.NoError(t, folder.WriteFile(file, append(text, '\n')))
}

// Runs of older builds, without checksums, are judged as they were.
func TestRunsWithoutChecksumsAreJudged(t *testing.T) {
	folder, made := wholeRun(t)
	made.Checksums = nil
	require.NoError(t, folder.WriteJSON(run.RunFile, made))
	_, stdout, stderr := invoke(t, "check", string(folder))
	require.NotContains(t, stderr, "damaged")
	require.Contains(t, stdout, made.Scenario)
	require.FileExists(t, folder.Path(run.VerdictsFile))
}

func TestCompareNamesWhatItCannotRead(t *testing.T) {
	out := t.TempDir()
	for _, name := range []string{"a", "b", "c"} {
		folder := run.Folder(filepath.Join(out, name))
		require.NoError(t, os.MkdirAll(string(folder), 0o777))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
			Format: run.Format, Scenario: "calm", Stage: scenarios.StageSimulated, Lasted: time.Second,
		}))
		require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{
			{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds},
		}))
	}
	baseline := filepath.Join(t.TempDir(), "baseline.json")
	code, _, stderr := invoke(t, "compare", "--write", baseline, out)
	require.Equal(t, exit.OK, code, stderr)

	require.NoError(t, checker.WriteVerdicts(run.Folder(filepath.Join(out, "b")), []verdict.Verdict{
		{Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds},
	}))
	_, stdout, _ := invoke(t, "compare", baseline, out)
	require.Regexp(t, `failing runs: \[calm, seed \d\]\(\S+/b/report.html\)\n`, stdout)

	damaged := run.Folder(filepath.Join(out, "c")).Path(run.RunFile)
	require.NoError(t, os.WriteFile(damaged, []byte("{"), 0o666))
	for _, sets := range [][]string{{baseline, out}, {out, baseline}} {
		code, stdout, stderr := invoke(t, "compare", sets[0], sets[1])
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stdout, "calm", "the others are compared")
		require.Contains(t, stderr, "without the runs that cannot be read")
		require.Contains(t, stderr, damaged)
	}
	code, _, stderr = invoke(t, "compare", "--write", baseline, out)
	require.Equal(t, exit.Failed, code, "a baseline is of all runs")
	require.Contains(t, stderr, damaged)
}
