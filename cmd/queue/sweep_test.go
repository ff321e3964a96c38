package main

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"muster/sweep"
)

// connect starts a queue and connects to it.
func connect(t *testing.T) *sweep.Queue {
	t.Helper()
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	queue, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	t.Cleanup(queue.Close)
	return queue
}

// answering does each job at once.
func answering(b sweep.Build) sweep.Worker {
	return sweep.Worker{
		Build: b, Parallel: 1, Wait: time.Minute,
		Do: func(_ context.Context, jobs []sweep.Job, handIn func(int, []byte) error) error {
			for i, job := range jobs {
				if err := handIn(i, []byte(contentOf(job))); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// TestWhoDoesNotBelongIsToldSo: a worker of another build, a second sweep, and whoever does not know the password.
func TestWhoDoesNotBelongIsToldSo(t *testing.T) {
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	_, err := sweep.Connect(strings.Replace(address, "secret", "guess", 1), sweep.Login{})
	require.ErrorContains(t, err, "Authorization Violation")
	require.NotContains(t, err.Error(), "guess")

	queue, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	defer queue.Close()
	ctx, stop := context.WithCancel(t.Context())
	swept := make(chan error)
	go func() { swept <- queue.Sweep(ctx, plan(), func(sweep.Result) bool { return true }) }()
	err = queue.Work(t.Context(), answering(sweep.Build{Hash: "4567", Name: "yesterday's"}))
	require.ErrorContains(t, err, "that is a test, hash 0123; this is yesterday's, hash 4567")
	require.ErrorContains(t, queue.Sweep(t.Context(), plan(), nil), "is taken by a sweep of a test")
	stop()
	require.ErrorIs(t, <-swept, context.Canceled)
}

// TestAKilledSweepIsNoneOfAnotherBuild: whoever changes muster after a crash can go on with the same queue, though the
// worker looks for the sweep before that has begun.
func TestAKilledSweepIsNoneOfAnotherBuild(t *testing.T) {
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	killed, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	queue, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	defer queue.Close()
	swept := make(chan error)
	go func() { swept <- killed.Sweep(t.Context(), plan(), func(sweep.Result) bool { return true }) }()
	next := sweep.Build{Hash: "4567", Name: "the next build"}
	require.ErrorContains(t, queue.Work(t.Context(), answering(next)), "is of another build")
	killed.Close()
	require.Error(t, <-swept)

	ctx, stop := context.WithCancelCause(t.Context())
	go func() { stop(queue.Work(ctx, answering(next))) }()
	few := plan()
	few.Build, few.Seeds = next, 3
	told := 0
	require.NoError(t, queue.Sweep(ctx, few, func(sweep.Result) bool { told++; return true }))
	require.Equal(t, 9, told)
	<-ctx.Done()
	require.ErrorIs(t, context.Cause(ctx), context.Canceled, "the worker ended with the sweep, without an error")
}

// TestWhatKillsItsWorkersIsGivenUp, and nothing that is handed out together with it.
func TestWhatKillsItsWorkersIsGivenUp(t *testing.T) {
	queue := connect(t)
	deadly := func(j sweep.Job) bool { return j.Task == `{"a":2}` && j.Seed != 6 }
	ctx, over := context.WithCancel(t.Context())
	worker := answering(build)
	answer := worker.Do
	worker.Do = func(ctx context.Context, jobs []sweep.Job, handIn func(int, []byte) error) error {
		if slices.ContainsFunc(jobs, deadly) {
			return errors.New("killed")
		}
		return answer(ctx, jobs, handIn)
	}
	worked := make(chan struct{})
	go func() {
		defer close(worked)
		for ctx.Err() == nil {
			_ = queue.Work(ctx, worker) // the next one takes its place
		}
	}()
	few := plan()
	few.Seeds = 3
	told := 0
	require.NoError(t, queue.Sweep(t.Context(), few, func(r sweep.Result) bool {
		told++
		require.Equal(t, deadly(r.Job), r.GivenUp != "", "%v: %s", r.Job, r.GivenUp)
		return true
	}))
	require.Equal(t, 9, told)
	over()
	<-worked
}

// TestASweepGoesOn: one that was ended early, and then asks for more, is told of each result once, and nothing is done
// again.
func TestASweepGoesOn(t *testing.T) {
	queue := connect(t)
	first, more := plan(), plan()
	first.Seeds, more.Seeds = 20, 30
	for _, c := range []struct {
		plan          sweep.Plan
		most, earlier int
	}{{first, 7, 0}, {first, 60, 7}, {more, 90, 60}} {
		worked := make(chan error)
		go func() { worked <- queue.Work(t.Context(), answering(build)) }()
		told, earlier := map[string]bool{}, 0
		err := queue.Sweep(t.Context(), c.plan, func(r sweep.Result) bool {
			require.Equal(t, contentOf(r.Job), string(r.Content))
			told[string(r.Content)] = true
			if r.Earlier {
				earlier++
			}
			return len(told) < c.most
		})
		require.NoError(t, err)
		require.Len(t, told, c.most)
		require.GreaterOrEqual(t, earlier, c.earlier)
		require.NoError(t, <-worked, "a worker ends with its sweep")
	}
}

// TestAnyNATSServerIsAQueue: one of somebody's own, with TLS, whose authority must be known.
func TestAnyNATSServerIsAQueue(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	own, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true, JetStream: true, StoreDir: t.TempDir(),
		TLS: true, TLSConfig: certified.TLS.Clone(), TLSTimeout: 60, AuthTimeout: 60,
	})
	require.NoError(t, err)
	own.Start()
	defer own.WaitForShutdown()
	defer own.Shutdown()
	require.True(t, own.ReadyForConnections(time.Minute))
	address := "tls://" + own.Addr().String()
	_, err = sweep.Connect(address, sweep.Login{})
	require.ErrorContains(t, err, "unknown authority")

	authority := filepath.Join(t.TempDir(), "ca.pem")
	block := &pem.Block{Type: "CERTIFICATE", Bytes: certified.Certificate().Raw}
	require.NoError(t, os.WriteFile(authority, pem.EncodeToMemory(block), 0o666))
	queue, err := sweep.Connect(address, sweep.Login{Authority: authority})
	require.NoError(t, err)
	defer queue.Close()
	worked := make(chan error, 1)
	go func() { worked <- queue.Work(t.Context(), answering(build)) }()
	told := 0
	few := plan()
	few.Seeds = 3
	require.NoError(t, queue.Sweep(t.Context(), few, func(sweep.Result) bool { told++; return true }))
	require.Equal(t, 9, told)
	require.NoError(t, <-worked)
}
