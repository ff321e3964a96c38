package simulate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// report runs jobs one at a time with Batch.Report, and returns all its output.
func report(ctx context.Context, on *open.System, out string, jobs []scenarios.Job) (string, error) {
	var output bytes.Buffer
	b := Batch{Runner: runner.Runner{System: on}, Resume: true, Stdout: &output, Stderr: &output}
	err := b.Report(ctx, out, jobs)
	return output.String(), err
}

func TestInterruptedBatchKeepsFinishedRuns(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 3)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	on := runnertest.System(func() *runnertest.Stage {
		return &runnertest.Stage{Advanced: func(_ context.Context, seed uint64, now time.Duration) {
			if seed == 2 && now > 10*time.Second {
				cancel()
			}
		}}
	})
	var stdout bytes.Buffer
	err := Batch{Runner: runner.Runner{System: on}, Stdout: &stdout, Stderr: io.Discard}.Report(ctx, out, jobs)
	require.EqualError(t, err, "interrupted: 1 of 3 runs finished; 1 unfinished kept in "+out+
		"; muster check "+string(jobs[1].Folder)+" shows how far the first one got")
	require.Equal(t, exit.Failed, exit.Code(err))
	require.FileExists(t, filepath.Join(out, reports.IndexFile))
	require.FileExists(t, filepath.Join(out, JUnitFile))
	require.FileExists(t, jobs[0].Folder.Path(run.ReportFile))
	second, err := jobs[1].Folder.ReadRun()
	require.NoError(t, err, "the interrupted run can be read")
	require.Contains(t, second.Interrupted, "canceled at 10.5s")
	require.NoDirExists(t, string(jobs[2].Folder))
	require.Contains(t, stdout.String(), "calm")
}

// A run that reached its end just before the interrupt is judged and reported like any other.
func TestANewRunGetsTheReportThatACheckWrites(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 1)
	_, err := report(t.Context(), runnertest.System(func() *runnertest.Stage { return &runnertest.Stage{} }), out, jobs)
	require.EqualError(t, err, "exit status 2", "this stage has no clients, so its verdicts are undecided")
	path := jobs[0].Folder.Path(run.ReportFile)
	first, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.Remove(path))
	_, err = Check(t.Context(), jobs[0].Folder)
	require.NoError(t, err)
	second, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(second), string(first))
}

func TestInterruptedBatchReportsACompleteRun(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 2)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	on := runnertest.Quiet()
	on.NewStage = func(simulated.Options) execution.Stage { return &cancelAtClose{cancel: cancel} }
	_, err := report(ctx, on, out, jobs)
	require.EqualError(t, err, "interrupted: 1 of 2 runs finished", "no run is unfinished")
	require.FileExists(t, jobs[0].Folder.Path(run.VerdictsFile))
	require.FileExists(t, jobs[0].Folder.Path(run.ReportFile))
}

type cancelAtClose struct {
	runnertest.Stage
	cancel func()
}

func (s *cancelAtClose) Close() error {
	s.cancel()
	return nil
}

// The table says why a run ended early. The command's error does not repeat it, unless something else failed too.
func TestEarlyEndIsReportedOnce(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 1)
	stage := runnertest.Stage{Fails: errors.New("n1 ended (see logs/n1.jsonl)")}
	on := runnertest.System(func() *runnertest.Stage { return new(stage) })
	output, err := report(t.Context(), on, out, jobs)
	require.Equal(t, &exit.Error{Code: exit.Failed}, err)
	require.Contains(t, output, "n1 ended (see "+jobs[0].Folder.Path("logs/n1.jsonl")+")")

	stage.CloseFails = errors.New("busy")
	_, err = report(t.Context(), on, out, jobs)
	require.ErrorContains(t, err, "closing the stage: busy")
}

func TestJUnitFileCoversAllRunsInTheFolder(t *testing.T) {
	out := t.TempDir()
	for _, name := range []string{"calm", "split"} {
		scenario, err := scenarios.Find(name)
		require.NoError(t, err)
		_, err = report(t.Context(), runnertest.Quiet(), out, []scenarios.Job{
			{Scenario: scenario, Seed: 1, Folder: run.Folder(filepath.Join(out, name))},
		})
		require.Error(t, err)
	}
	junit, err := os.ReadFile(filepath.Join(out, JUnitFile))
	require.NoError(t, err)
	require.Contains(t, string(junit), `classname="muster.calm"`, "of the first command")
	require.Contains(t, string(junit), `classname="muster.split"`, "of the second")
}

func TestBatchResumesAfterAFullDisk(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 6)
	made, full := 0, 3
	on := runnertest.System(func() *runnertest.Stage {
		if made++; made == full {
			return &runnertest.Stage{Fails: &fs.PathError{Op: "write", Path: "history.jsonl", Err: syscall.ENOSPC}}
		}
		return &runnertest.Stage{}
	})
	_, err := report(t.Context(), on, out, jobs)
	require.EqualError(t, err, "the disk is full after 2 of 6 runs (write history.jsonl: no space left on device); "+
		"free some space and repeat the command to resume")
	require.Equal(t, full, made, "no run started after that")

	// There was no room even for run.json.
	require.NoError(t, os.RemoveAll(jobs[2].Folder.Path(run.RunFile)))
	output, err := report(t.Context(), on, out, jobs)
	require.NotContains(t, fmt.Sprint(err), "full")
	require.Contains(t, output, "keeping 2 of 6 runs that this build already finished (--again repeats them)")
	require.Equal(t, full+4, made, "the finished runs were not repeated")
	require.Contains(t, output, "\n6 of 6 runs ", "the table has all of them")
}

func TestEachRunStopsAtAnInterrupt(t *testing.T) {
	out := t.TempDir()
	_, err := runner.Runner{System: runnertest.Quiet()}.All(t.Context(), runnertest.Jobs(out, 3))
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err = EachRun(ctx, []string{out}, func(folder run.Folder) error {
		cancel()
		_, err := Check(ctx, folder)
		return err
	})
	require.EqualError(t, err, "interrupted after 1 of 3 runs")
}
