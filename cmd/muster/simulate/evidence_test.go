package simulate

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/reports"
	"muster/scenarios"
)

// contents returns the files below a folder.
func contents(t *testing.T, folder run.Folder) map[string]string {
	all, files := map[string]string{}, os.DirFS(string(folder))
	require.NoError(t, fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(files, path)
		all[path] = string(text)
		return err
	}))
	return all
}

func junitOf(t *testing.T, out string) string {
	text, err := os.ReadFile(filepath.Join(out, JUnitFile))
	require.NoError(t, err)
	return string(text)
}

// folderNames returns the names of the runs in a folder.
func folderNames(t *testing.T, out string) (names []string) {
	folders, err := run.Find(out)
	require.NoError(t, err)
	for _, folder := range folders {
		names = append(names, filepath.Base(string(folder)))
	}
	return names
}

// again makes runs even if they are finished. The stages have no clients, so the verdicts are undecided.
func again(ctx context.Context, r runner.Runner, out string, jobs ...scenarios.Job) error {
	return Batch{Runner: r, Stdout: io.Discard, Stderr: io.Discard}.Report(ctx, out, jobs)
}

const interruptedCase = `<error message="interrupted: muster did not finish all runs" type="interrupted">`

func TestRepeatingARunLeavesTheEarlierOneUntilItIsFinished(t *testing.T) {
	for name, stage := range map[string]func(cancel func()) *runnertest.Stage{
		"Ctrl-C": func(cancel func()) *runnertest.Stage {
			return &runnertest.Stage{Advanced: func(context.Context, uint64, time.Duration) { cancel() }}
		},
		"a full disk": func(func()) *runnertest.Stage {
			return &runnertest.Stage{Fails: &fs.PathError{Op: "write", Path: "history.jsonl", Err: syscall.ENOSPC}}
		},
	} {
		for _, shares := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				out := t.TempDir()
				jobs := slices.Repeat(runnertest.Jobs(out, 1), 2)
				jobs[1].Scenario.Name = "twin"
				jobs[1].Folder += "-twin"
				require.EqualError(t, again(t.Context(), runner.Runner{System: runnertest.Quiet()}, out, jobs...),
					"exit status 2")
				require.NotContains(t, junitOf(t, out), interruptedCase)
				before := []map[string]string{contents(t, jobs[0].Folder), contents(t, jobs[1].Folder)}

				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				on := runnertest.System(func() *runnertest.Stage { return stage(cancel) })
				err := again(ctx, runner.Runner{System: on, Share: shares}, out, jobs...)
				require.ErrorContains(t, err, " 0 of 2 runs")
				require.Equal(t, before, []map[string]string{contents(t, jobs[0].Folder), contents(t, jobs[1].Folder)})
				require.Len(t, folderNames(t, out), 2)
				require.Contains(t, junitOf(t, out), interruptedCase)
				require.Contains(t, junitOf(t, out), `classname="muster.twin"`, "the earlier runs are still listed")
			})
		}
	}
}

func TestTheJUnitFileSaysInterruptedUntilAllRunsAreFinished(t *testing.T) {
	out, looks := t.TempDir(), 0
	on := runnertest.System(func() *runnertest.Stage {
		looks++
		require.Contains(t, junitOf(t, out), interruptedCase, "muster may be killed now")
		return &runnertest.Stage{}
	})
	require.Error(t, again(t.Context(), runner.Runner{System: on}, out, runnertest.Jobs(out, 2)...))
	require.Equal(t, 2, looks)
	require.NotContains(t, junitOf(t, out), interruptedCase)
}

func TestAKilledRunClaimsOnlyWhatItHasRecorded(t *testing.T) {
	job := runnertest.Jobs(t.TempDir(), 1)[0]
	job.Scenario = runnertest.Brief()
	killed := run.Folder(t.TempDir())
	copyOnce := sync.OnceFunc(func() { require.NoError(t, os.CopyFS(string(killed), os.DirFS(string(job.Folder)))) })
	stage := &runnertest.Stage{Advanced: func(_ context.Context, _ uint64, now time.Duration) {
		if now > job.Scenario.Plan[0].At+time.Second {
			copyOnce()
		}
	}}
	_, err := execution.Drive(t.Context(), stage, runnertest.Resolved(t, job.Scenario, job.Seed), job.Folder)
	require.NoError(t, err)

	for folder, isKilled := range map[run.Folder]bool{killed: true, job.Folder: false} {
		result, err := Check(t.Context(), folder)
		require.NoError(t, err)
		var screen strings.Builder
		code, err := Table(&screen, []reports.Result{result})
		require.NoError(t, err)
		require.Equal(t, exit.Failed, code)
		require.Equal(t, isKilled, strings.Contains(screen.String(), "assumed: crash of n2"), &screen)
		page := contents(t, folder)["report.html"]
		for _, text := range []string{screen.String(), page} {
			require.Equal(t, !isKilled, strings.Contains(text, "had no effect"), text)
		}
		require.Equal(t, !isKilled, strings.Contains(page, "muster simulate brief --seed 1"))
		require.NotContains(t, screen.String(), "muster simulate", "the same run would be undecided again")
	}
}

func TestAnInterruptedBuildIsNoPass(t *testing.T) {
	out := t.TempDir()
	jobs, r := runnertest.Jobs(out, 1), runner.Runner{System: runnertest.Quiet()}
	require.Error(t, again(t.Context(), r, out, jobs...))
	ctx, cancel := context.WithCancel(t.Context())
	unused := filepath.Join(out, "unused")
	require.Equal(t, io.EOF, MarkUnstarted(ctx, unused, nil, io.EOF))
	require.NoDirExists(t, unused, "the command was refused")
	require.Equal(t, io.EOF, MarkUnstarted(ctx, out, nil, io.EOF))
	require.Contains(t, junitOf(t, out), `<error message="interrupted: EOF"`, "the earlier file is outdated")
	require.Error(t, again(t.Context(), r, out, jobs...))
	cancel()
	require.Equal(t, io.EOF, MarkUnstarted(ctx, out, nil, io.EOF))
	require.Contains(t, junitOf(t, out), interruptedCase)
	require.Error(t, again(t.Context(), r, out, jobs...))
	require.NotContains(t, junitOf(t, out), interruptedCase)
}

// liveStage is a stage in real time by its name only.
type liveStage struct{ runnertest.Stage }

func (*liveStage) Name() string { return scenarios.StageLive }

func quietLive() *open.System {
	on := runnertest.Quiet()
	on.Description = system.OwnNode().OnProcesses()
	on.NewStage = func(simulated.Options) execution.Stage { return new(liveStage) }
	return on
}

func TestALiveRunIsNeverReplaced(t *testing.T) {
	out := t.TempDir()
	job := scenarios.Job{Scenario: runnertest.Brief(), Seed: 1, Folder: runs.Folder(out, 1, "brief-live")}
	r := runner.Runner{System: quietLive()}
	require.Error(t, again(t.Context(), r, out, job))
	first := contents(t, job.Folder)
	require.Error(t, again(t.Context(), r, out, job))
	require.Error(t, again(t.Context(), r, out, job))
	require.Equal(t, first, contents(t, job.Folder))
	names := folderNames(t, out)
	require.Len(t, names, 3)
	require.Regexp(t, `^brief-live-\d{8}-\d{6}-seed1$`, names[1])
	require.Equal(t, names[1], filepath.Base(string(runs.Latest(job.Folder))))
	for _, name := range names {
		require.Contains(t, junitOf(t, out), `name="durable (seed 1, `+name+`)"`)
	}

	output, _ := report(t.Context(), r.System, out, []scenarios.Job{job})
	require.Contains(t, output, "keeping 1 of 1 runs")
	require.Contains(t, output, names[1], "a command that resumes takes the latest")

	require.Error(t, again(t.Context(), runner.Runner{System: runnertest.Quiet()}, out, job))
	require.Equal(t, first, contents(t, job.Folder), "nor does a simulated run with that folder's name replace it")
	result := runner.Runner{System: runnertest.Quiet()}.One(t.Context(), job)
	require.ErrorContains(t, result.Err, "holds a live run", "nor one whose folder the user has named")
	_, err := execution.Drive(t.Context(), new(runnertest.Stage), runnertest.Resolved(t, job.Scenario, 1), job.Folder)
	require.ErrorContains(t, err, "holds a live run")
	require.Equal(t, first, contents(t, job.Folder))
}

func TestTwoScenarioFilesNeverShareAFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	simulate := func(out, file, name string) {
		job := scenarios.Job{Scenario: runnertest.Brief(), Seed: 1, Folder: runs.Folder(out, 1, "x")}
		job.Scenario.File = file
		job.Scenario.Name = name
		require.EqualError(t, again(t.Context(), runner.Runner{System: runnertest.Quiet()}, out, job), "exit status 2")
	}
	require.NoError(t, os.Mkdir("a", 0o777))
	for range 2 {
		simulate("runs", "x.yaml", "x")
		simulate("runs", "./a/../x.yaml", "x")
		simulate("runs", "x.json", "x")
		simulate("runs", "", "x-without-its-flag")
	}
	require.Len(t, folderNames(t, "runs"), 3)
	t.Chdir("a")
	simulate("../runs", "../x.yaml", "x")
	require.Len(t, folderNames(t, "../runs"), 3)
	simulate("../runs", "x.yaml", "x")
	require.Len(t, folderNames(t, "../runs"), 4)

	_, err := runfiles.SetAside("../runs/x-seed1") // muster is killed just after this
	require.NoError(t, err)
	simulate("../runs", "other.yaml", "x")
	require.Len(t, folderNames(t, "../runs"), 5)
}

// notifying closes a channel at its first write.
type notifying struct {
	written chan struct{}
	text    strings.Builder
}

func (n *notifying) Write(p []byte) (int, error) {
	if n.text.Len() == 0 {
		close(n.written)
	}
	return n.text.Write(p)
}

func TestASecondCommandWaitsForTheFolder(t *testing.T) {
	out := t.TempDir()
	release, err := runs.Claim(t.Context(), out, io.Discard)
	require.NoError(t, err)
	log, ended := &notifying{written: make(chan struct{})}, make(chan error)
	go func() {
		b := Batch{Runner: runner.Runner{System: runnertest.Quiet()}, Stdout: io.Discard, Stderr: log}
		ended <- b.Report(t.Context(), out, runnertest.Jobs(out, 1))
	}()
	<-log.written
	entries, err := os.ReadDir(out)
	require.NoError(t, err)
	require.Empty(t, entries)
	release()
	require.EqualError(t, <-ended, "exit status 2")
	require.Contains(t, log.text.String(), "waiting for another muster that writes to "+out)
	require.Len(t, folderNames(t, out), 1)
}

func TestABatchHalts(t *testing.T) {
	out := t.TempDir()
	b := Batch{Runner: runner.Runner{System: runnertest.Quiet(), Jobs: 4}, Stdout: io.Discard, Stderr: io.Discard}
	b.Halts = func(r runner.Result) error {
		if r.Job.Seed == 2 {
			return errors.New("of a reason")
		}
		return nil
	}
	err := b.Report(t.Context(), out, runnertest.Jobs(out, 3))
	require.EqualError(t, err, "stopped after 2 of 3 runs, because of a reason")
	require.Contains(t, junitOf(t, out), interruptedCase)
}

func TestCheckRefusesAFolderThatHasLostItsRun(t *testing.T) {
	out := t.TempDir()
	jobs := runnertest.Jobs(out, 2)
	require.Error(t, again(t.Context(), runner.Runner{System: runnertest.Quiet()}, out, jobs...))
	require.NoError(t, os.Remove(jobs[0].Folder.Path(run.RunFile)))
	err := EachRun(t.Context(), []string{out}, func(run.Folder) error { return nil })
	require.ErrorContains(t, err, string(jobs[0].Folder)+" is not a whole run folder")
}

func TestTheEstimateFollowsTheSchedule(t *testing.T) {
	var jobs []scenarios.Job
	for _, seconds := range []time.Duration{100, 20, 30, 40} {
		jobs = append(jobs, scenarios.Job{Scenario: scenarios.Scenario{Lasts: seconds*time.Second - overhead}})
	}
	for _, c := range []struct {
		jobs     int
		inGroups bool
		seconds  float64
	}{{1, false, 190}, {2, false, 100}, {2, true, 140}, {9, false, 100}} {
		b := Batch{Runner: runner.Runner{System: quietLive(), Jobs: c.jobs}, InGroups: c.inGroups}
		require.Equal(t, c.seconds, b.realTime(jobs).Seconds(), "%+v", c)
	}
}
