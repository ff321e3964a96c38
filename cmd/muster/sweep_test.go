package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
	"muster/nodes/loopback"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
	"muster/sweep"
)

// sweptResult is what a worker hands in of a run in which durable has an outcome.
func sweptResult(t testing.TB, seed uint64, outcome checker.Outcome, text string) sweep.Result {
	content, err := json.Marshal(reports.Result{
		Run:    run.Run{Scenario: "calm", Seed: seed, Replay: fmt.Sprint("muster simulate calm --seed ", seed)},
		Judged: true,
		Verdicts: []checker.Verdict{
			{Property: checker.Durable, Outcome: outcome, Expected: checker.Holds, Reason: text},
		},
	}.Digest())
	require.NoError(t, err)
	return sweep.Result{Job: sweep.Job{Seed: seed}, Content: content}
}

func noFolder(context.Context, run.Run) (run.Folder, error) { return "", sweep.ErrNotKept }

// TestASweepIsSummedUp: failures once with their number and the shortest run, and the exit codes of muster simulate.
func TestASweepIsSummedUp(t *testing.T) {
	fine, lost := sweptResult(t, 1, checker.Holds, ""), sweptResult(t, 3, checker.Violated, "n2 lost 4")
	earlier := sweptResult(t, 2, checker.Violated, "n1 lost 3")
	earlier.Earlier = true
	for name, c := range map[string]struct {
		results   []sweep.Result
		stopAfter int
		want      error
		said      string
	}{
		"fine": {[]sweep.Result{fine}, 0, nil, "1 run, every verdict as expected\n"},
		"only a new failure stops it": {
			[]sweep.Result{earlier, fine, lost}, 1, &exit.Error{Code: exit.Unexpected},
			"2 of 3 runs: durable violated: n1 lost 3\n  shortest: muster simulate calm --seed 2\n" +
				"2 of 3 runs not as expected\n",
		},
		"undecided": {
			[]sweep.Result{fine, sweptResult(t, 2, checker.Undecided, "too little")}, 0, &exit.Error{Code: exit.Failed},
			"1 of 2 runs: durable undecided: too little\n  shortest: muster simulate calm --seed 2\n" +
				"1 of 2 runs not as expected\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var said bytes.Buffer
			command, out := newSweepCommand(), t.TempDir()
			command.SetContext(t.Context())
			command.SetOut(&said)
			counted := newTally(io.Discard, out, len(c.results), c.stopAfter)
			counted.fetch = noFolder
			for i, r := range c.results {
				require.Equal(t, c.stopAfter == 0 || i+1 < len(c.results), counted.take(r))
			}
			require.Equal(t, c.want, counted.end(command, nil))
			require.Equal(t, c.said+filepath.Join(out, reports.IndexFile)+"\n", said.String())
		})
	}
}

// TestASweepReportsWhileItRuns, on a fake clock. The rate is that of the last minutes.
func TestASweepReportsWhileItRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := t.TempDir()
		counted := newTally(io.Discard, out, 1000, 0)
		go counted.watch(t.Context())
		for _, c := range []struct {
			every time.Duration
			want  string
		}{
			{10 * time.Second, "30 of 1000 runs; 6.0 a minute, 2h41m40s to go, until "},
			{time.Second, "330 of 1000 runs; 60.0 a minute, 11m10s to go, until "},
		} {
			for range rateOver / c.every {
				counted.take(sweptResult(t, 1, checker.Holds, ""))
				time.Sleep(c.every)
				synctest.Wait()
			}
			for _, name := range []string{"index.html", "junit.xml", "summary.md"} {
				text, err := os.ReadFile(filepath.Join(out, name))
				require.NoError(t, err)
				require.Contains(t, string(text), c.want)
			}
		}
	})
}

// TestAFailureOfTheHostIsNoResult: the run is made again, or left to others. A failure of the seed is a result.
func TestAFailureOfTheHostIsNoResult(t *testing.T) {
	files := &os.PathError{Op: "open", Path: "trace.jsonl", Err: syscall.EMFILE}
	for name, c := range map[string]struct {
		attempts []error
		handedIn []bool // whether each got to its end
		ends     string
	}{
		"passing":     {[]error{files, nil}, []bool{true}, "<nil>"},
		"lasting":     {[]error{files, files}, nil, "this computer could not make brief seed 1: .*too many open files"},
		"a full disk": {[]error{syscall.ENOSPC, syscall.ENOSPC}, nil, "the disk is full"},
		"of the seed": {[]error{errors.New("n1 ended: too many open files")}, []bool{false}, "<nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			b := &batch{pageless: true, newStage: func(trace.Level) scenarios.Stage {
				stage := &quietStage{stops: c.attempts[0]}
				c.attempts = c.attempts[1:]
				return stage
			}}
			m := &maker{into: t.TempDir(), pauses: []time.Duration{0}, progress: io.Discard}
			runs := []scenarios.Job{{Scenario: briefly(), Seed: 1}}
			runs[0].Scenario.Plan = nil
			var handedIn []bool
			err := m.persist(t.Context(), b, runs, scenarios.Family{0}, func(_ int, o outcome) error {
				handedIn = append(handedIn, o.err == nil)
				return nil
			})
			require.Regexp(t, c.ends, fmt.Sprint(err))
			require.Equal(t, c.handedIn, handedIn)
			require.Empty(t, c.attempts)
		})
	}
}

// TestAWorkerGetsTheNodeFromTheQueue, and makes the run that muster simulate makes. It starts before the queue does.
func TestAWorkerGetsTheNodeFromTheQueue(t *testing.T) {
	text, err := briefly().JSON()
	require.NoError(t, err)
	file, swept, alone := filepath.Join(t.TempDir(), "own.json"), t.TempDir(), t.TempDir()
	require.NoError(t, os.WriteFile(file, text, 0o666))
	t.Setenv(queueVariable, "")
	t.Setenv(passwordVariable, "sesame")
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	address := addresses[0]
	ctx, stop := newCancel(t)
	heard, says, err := os.Pipe()
	require.NoError(t, err)
	defer heard.Close()
	go func() {
		defer says.Close()
		execute(ctx, strings.Fields("worker --jobs 1 --wait 1h --queue nats://muster:sesame@"+address), says, says)
	}()
	first, _ := bufio.NewReader(heard).ReadString('\n')
	require.Contains(t, first, "waiting for up to 1h")
	_, stdout, stderr := invoke(t, "sweep", file, "--node", "./testdata/idle", "--seeds", "1", "--out", swept,
		"--jobs", "0", "--listen", address)
	require.Contains(t, stdout, "1 of 1 run not as expected", stderr)
	require.Contains(t, stderr, "muster worker --queue nats://muster:$MUSTER_QUEUE_PASSWORD@"+address)
	stop()
	rest, _ := io.ReadAll(heard)
	require.Contains(t, string(rest), "runs made: 1\n")

	invoke(t, "simulate", file, "--node", "./testdata/idle", "--out", alone)
	folder := onlyFolder(t, alone, `^brief-node-idle-[0-9a-f]{6}-seed1$`)
	want, err := run.Folder(folder).ReadRun()
	require.NoError(t, err)
	got, err := run.Folder(filepath.Join(swept, filepath.Base(folder))).ReadRun()
	require.NoError(t, err)
	got.Cost = want.Cost
	require.Equal(t, want, got)
}

// TestSweepExamplesUseFlagsThatThereAre reads the command lines of the deployment examples.
func TestSweepExamplesUseFlagsThatThereAre(t *testing.T) {
	commandLine := regexp.MustCompile(`(?m)^[^#\n]*(?:muster"? |args: \[)(sweep|worker)\b(.*)`)
	for _, name := range []string{"kubernetes.yaml", "github.yaml", "over-ssh"} {
		text, err := os.ReadFile(filepath.Join("../../examples/sweep", name))
		require.NoError(t, err)
		lines := commandLine.FindAllStringSubmatch(string(text), -1)
		require.Len(t, lines, 2, name)
		for _, line := range lines {
			_, help, _ := invoke(t, line[1], "--help")
			for _, flag := range regexp.MustCompile(`--[a-z-]+`).FindAllString(line[2], -1) {
				require.Contains(t, help, " "+flag+" ", name)
			}
		}
	}
}

// FuzzSweepMessages: whatever comes out of a queue is counted or refused, without a panic.
func FuzzSweepMessages(f *testing.F) {
	tasks, err := tasksOf([]scenarios.Scenario{briefly()}, sweptNodes{})
	require.NoError(f, err)
	f.Add([]byte(tasks["brief"]))
	f.Add(sweptResult(f, 1, checker.Violated, "lost").Content)
	f.Fuzz(func(t *testing.T, text []byte) {
		if task, err := readTask(sweep.Task(text)); err == nil {
			require.NotEmpty(t, task.Scenario.Profiles)
		}
		counted := newTally(io.Discard, "", 1, 0)
		counted.take(sweep.Result{Job: sweep.Job{Task: tasks["brief"]}, Content: text})
		require.Equal(t, counted.status != exit.OK, counted.sum.Failed == 1)
	})
}

// TestWithoutAResult: a run that a worker died of, or whose result is damaged, counts as one that ended early.
func TestWithoutAResult(t *testing.T) {
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	tasks, err := tasksOf([]scenarios.Scenario{calm}, sweptNodes{Node: sweptGuest{Package: "/my/node"}})
	require.NoError(t, err)
	job := sweep.Job{Task: tasks["calm"], Seed: 7}
	for want, r := range map[string]sweep.Result{
		"given up": {Job: job, GivenUp: "given up"}, "cannot be read": {Job: job, Content: []byte("{")},
	} {
		made := readDigest(r)
		require.Contains(t, made.Interrupted, want)
		require.Equal(t, "muster simulate calm --seed 7 --node /my/node", made.Replay)
	}
}

// TestSweepsThatCannotBegin say why, before anything is built.
func TestSweepsThatCannotBegin(t *testing.T) {
	for typed, want := range map[string]string{
		"--listen 4222":           "want IP:PORT",
		"--node-next ../registry": "is for scenarios that upgrade nodes",
		"--queue-cert client.pem": "missing [queue-key]",
		"--queue-ca ca.pem":       "want its address in --queue",
		"--jobs 0":                "want --listen or --queue",
		"--listen 127.0.0.1:0 --queue nats://127.0.0.1:1": "want one of them",
	} {
		code, _, stderr := invoke(t, append([]string{"sweep", "calm"}, strings.Fields(typed)...)...)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, want)
	}
	folder := filepath.Join(t.TempDir(), "queue")
	release, err := claimFolder(folder)
	require.NoError(t, err)
	_, err = claimFolder(folder)
	require.ErrorContains(t, err, "another sweep is at work there")
	require.NoError(t, release())
	_, err = claimFolder(folder)
	require.NoError(t, err)
}

// TestAFolderIsPacked and comes out as it was.
func TestAFolderIsPacked(t *testing.T) {
	from, to := t.TempDir(), filepath.Join(t.TempDir(), "there")
	require.NoError(t, os.MkdirAll(filepath.Join(from, "logs"), 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(from, "logs", "n1.jsonl"), []byte("{}\n"), 0o666))
	packed, err := packFolder(from)
	require.NoError(t, err)
	require.NoError(t, unpackFolder(packed, to))
	text, err := os.ReadFile(filepath.Join(to, "logs", "n1.jsonl"))
	require.NoError(t, err)
	require.Equal(t, "{}\n", string(text))
}
