package main

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"muster/internal/search/sweep"
)

// connect starts a queue and connects to it.
func connect(t *testing.T) *sweep.Queue {
	t.Helper()
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	return connectTo(t, address, sweep.Login{})
}

func connectTo(t testing.TB, address string, login sweep.Login) *sweep.Queue {
	t.Helper()
	queue, err := sweep.Connect(address, login)
	require.NoError(t, err)
	t.Cleanup(queue.Close)
	return queue
}

// answering does each job at once.
func answering(b sweep.Build) sweep.Worker {
	return sweep.Worker{
		Build: b, Parallel: 1, Wait: time.Hour,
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

// TestMismatchedClientsAreRejected: a worker of another build, a second sweep, and a client with a wrong password.
func TestMismatchedClientsAreRejected(t *testing.T) {
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	_, err := sweep.Connect(strings.Replace(address, "secret", "guess", 1), sweep.Login{})
	require.ErrorContains(t, err, "Authorization Violation")
	require.ErrorIs(t, err, sweep.ErrRefused)
	require.NotContains(t, err.Error(), "guess")

	queue, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	defer queue.Close()
	ctx, stop := context.WithCancel(t.Context())
	swept := make(chan error)
	go func() { swept <- queue.Sweep(ctx, plan(), func(sweep.Result) bool { return true }) }()
	err = queue.Work(t.Context(), answering(sweep.Build{Hash: "4567", Name: "yesterday's"}))
	require.ErrorContains(t, err, "it has a test, hash 0123; this worker has yesterday's, hash 4567")
	require.ErrorContains(t, queue.Sweep(t.Context(), plan(), nil), "is in use by a sweep of a test")
	stop()
	require.ErrorIs(t, <-swept, context.Canceled)
}

// TestANewBuildReusesAKilledSweepsQueue: a new build can reuse the queue after a crash, even if its worker looks for
// the sweep before the sweep has begun.
func TestANewBuildReusesAKilledSweepsQueue(t *testing.T) {
	t.Parallel()
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	killed, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	queue, err := sweep.Connect(address, sweep.Login{})
	require.NoError(t, err)
	defer queue.Close()
	swept := make(chan error)
	go func() { swept <- killed.Sweep(t.Context(), plan(), func(sweep.Result) bool { return true }) }()
	next := sweep.Build{Hash: "4567", Name: "the next build"}
	require.ErrorContains(t, queue.Work(t.Context(), answering(next)), "uses a different build")
	killed.Close()
	require.Error(t, <-swept)

	ctx, stop := context.WithCancelCause(t.Context())
	go func() { stop(queue.Work(ctx, answering(next))) }()
	few := plan()
	few.Build, few.Seeds = next, 3
	reported := 0
	require.NoError(t, queue.Sweep(ctx, few, func(sweep.Result) bool { reported++; return true }))
	require.Equal(t, 9, reported)
	<-ctx.Done()
	require.ErrorIs(t, context.Cause(ctx), context.Canceled, "the worker ended with the sweep, without an error")
}

// TestAJobThatKillsItsWorkersIsGivenUp, and nothing that is handed out together with it.
func TestAJobThatKillsItsWorkersIsGivenUp(t *testing.T) {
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
	reported := 0
	require.NoError(t, queue.Sweep(t.Context(), few, func(r sweep.Result) bool {
		reported++
		require.Equal(t, deadly(r.Job), r.GivenUp != "", "%v: %s", r.Job, r.GivenUp)
		return true
	}))
	require.Equal(t, 9, reported)
	over()
	<-worked
}

// sweepWith sweeps a plan with one worker, until the given number of results is reported. The worker's error ends the
// sweep.
func sweepWith(
	t *testing.T, queue *sweep.Queue, p sweep.Plan, w sweep.Worker, maximum int,
) (reported []sweep.Result, err error) {
	var worker sync.WaitGroup
	defer worker.Wait()
	ctx, stop := context.WithCancelCause(t.Context())
	defer stop(nil) // a sweep that has nothing left to do may be over before its worker looks for it
	worker.Go(func() {
		if err := queue.Work(ctx, w); err != nil {
			stop(err)
		}
	})
	err = queue.Sweep(ctx, p, func(r sweep.Result) bool {
		reported = append(reported, r)
		return len(reported) != maximum
	})
	return reported, err
}

// single is a plan of one task.
func single(seeds int) sweep.Plan {
	return sweep.Plan{Build: build, Groups: [][]sweep.Task{{"a"}}, Seeds: seeds}
}

// TestASweepResumes: a sweep that is stopped and restarted with more or fewer seeds reports each result once.
func TestASweepResumes(t *testing.T) {
	queue := connect(t)
	for _, c := range []struct{ seeds, maximum, want, earlier int }{
		{70, 7, 7, 0}, {70, 0, 70, 7}, {200, 0, 200, 70}, {5, 0, 5, 5},
	} {
		p := single(c.seeds)
		p.First = math.MaxUint64 - 2
		reported, err := sweepWith(t, queue, p, answering(build), c.maximum)
		require.NoError(t, err)
		seeds := map[uint64]bool{}
		for i, r := range reported {
			require.Equal(t, contentOf(r.Job), string(r.Content))
			require.True(t, r.Earlier || i >= c.earlier)
			require.False(t, r.Earlier && i >= 70)
			seeds[r.Seed] = true
		}
		require.Len(t, reported, c.want)
		require.Len(t, seeds, c.want)
	}
}

// TestWorkersWaitForAnInterruptedSweep, such as one whose pod is evicted.
func TestWorkersWaitForAnInterruptedSweep(t *testing.T) {
	queue := connect(t)
	working, ended := context.WithCancelCause(t.Context())
	go func() { ended(queue.Work(working, answering(build))) }()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	require.ErrorIs(t, queue.Sweep(ctx, single(2), func(sweep.Result) bool { interrupt(); return true }),
		context.Canceled)
	require.NoError(t, queue.Sweep(working, single(10), func(sweep.Result) bool { return true }))
	<-working.Done()
}

// TestALateWorkerChangesNothing: its piece goes to another, and what it hands in afterwards is refused.
func TestALateWorkerChangesNothing(t *testing.T) {
	queue := connect(t)
	hasty := single(1)
	hasty.Silence = 50 * time.Millisecond
	late := answering(build)
	late.Do = func(_ context.Context, _ []sweep.Job, handIn func(int, []byte) error) error {
		ctx, stop := context.WithCancel(t.Context())
		other := answering(build)
		other.Do = func(_ context.Context, _ []sweep.Job, handIn func(int, []byte) error) error {
			defer stop()
			return handIn(0, []byte("in time"))
		}
		queue.Work(ctx, other)
		return errors.Join(handIn(0, []byte("late")), errors.New("came back"))
	}
	back := make(chan error, 1)
	go func() { back <- queue.Work(t.Context(), late) }()
	require.NoError(t, queue.Sweep(t.Context(), hasty, func(sweep.Result) bool {
		require.EqualError(t, <-back, "came back")
		return true
	}))
	reported, err := sweepWith(t, queue, hasty, answering(build), 0)
	require.NoError(t, err)
	require.Equal(t, "in time", string(reported[0].Content))
}

// TestAWorkerThatOutlivesItsSweep does not take the work of the next one, of another build, for its own.
func TestAWorkerThatOutlivesItsSweep(t *testing.T) {
	t.Parallel()
	_, address := startQueue(t, t.TempDir(), "127.0.0.1:0")
	killed, queue := connectTo(t, address, sweep.Login{}), connectTo(t, address, sweep.Login{})
	old := make(chan error, 1)
	go func() { old <- queue.Work(t.Context(), answering(build)) }()
	require.NoError(t, killed.Sweep(t.Context(), single(1), func(sweep.Result) bool { killed.Close(); return true }))

	next, swept := single(3), make(chan error, 1)
	next.Build = sweep.Build{Hash: "4567", Name: "the next build"}
	go func() { swept <- queue.Sweep(t.Context(), next, func(sweep.Result) bool { return true }) }()
	require.ErrorContains(t, <-old, "it has the next build, hash 4567; this worker has a test, hash 0123")
	require.NoError(t, queue.Work(t.Context(), answering(next.Build)))
	require.NoError(t, <-swept)
}

// TestAFullQueue ends the sweep, which resumes once there is room.
func TestAFullQueue(t *testing.T) {
	bulky := answering(build)
	bulky.Do = func(_ context.Context, _ []sweep.Job, handIn func(int, []byte) error) error {
		return handIn(0, make([]byte, 100_000))
	}
	folder := t.TempDir()
	small := ownServer(t, &server.Options{StoreDir: folder, JetStreamMaxStore: 500_000})
	queue := connectTo(t, small.ClientURL(), sweep.Login{})
	_, err := sweepWith(t, queue, single(20), bulky, 0)
	require.ErrorContains(t, err, "is full")
	queue.Close()
	small.Shutdown()
	small.WaitForShutdown()

	queue = connectTo(t, ownServer(t, &server.Options{StoreDir: folder}).ClientURL(), sweep.Login{})
	reported, err := sweepWith(t, queue, single(20), bulky, 0)
	require.NoError(t, err)
	require.Len(t, reported, 20)
	require.True(t, reported[0].Earlier)
}

// TestWorkThatTheQueueLostIsHandedOutAgain, by the sweep that runs.
func TestWorkThatTheQueueLostIsHandedOutAgain(t *testing.T) {
	t.Parallel()
	address := ownServer(t, &server.Options{}).ClientURL()
	admin := must(nats.Connect(address, nats.Timeout(time.Hour)))
	defer admin.Close()
	streams := must(jetstream.New(admin, jetstream.WithDefaultTimeout(time.Hour)))
	worker, lost := answering(build), false
	worker.Do = func(ctx context.Context, _ []sweep.Job, handIn func(int, []byte) error) error {
		if lost {
			return handIn(0, []byte("again"))
		}
		lost = true
		return must(streams.Stream(ctx, "MUSTER_WORK")).Purge(ctx)
	}
	reported, err := sweepWith(t, connectTo(t, address, sweep.Login{}), single(1), worker, 0)
	require.NoError(t, err)
	require.Equal(t, "again", string(reported[0].Content))
}

// TestResultsThatTakeTheNumbersOfLostOnes are read, as after a server's power loss. None is reported twice.
func TestResultsThatTakeTheNumbersOfLostOnes(t *testing.T) {
	t.Parallel()
	own, ctx := ownServer(t, &server.Options{}), t.Context()
	queue := connectTo(t, own.ClientURL(), sweep.Login{})
	_, err := sweepWith(t, queue, single(1), answering(build), 0)
	require.NoError(t, err)
	admin := must(nats.Connect(own.ClientURL(), nats.Timeout(time.Hour)))
	defer admin.Close()
	streams := must(jetstream.New(admin, jetstream.WithDefaultTimeout(time.Hour)))
	var reported []uint64
	require.NoError(t, queue.Sweep(ctx, single(3), func(r sweep.Result) bool {
		if reported = append(reported, r.Seed); len(reported) == 1 {
			results := must(streams.Stream(ctx, "MUSTER_RESULTS")).CachedInfo().Config
			require.NoError(t, streams.DeleteStream(ctx, results.Name))
			must(streams.CreateStream(ctx, results))
			for _, seed := range []string{"1", "0", "2"} {
				must(streams.Publish(ctx, "muster.result."+build.Hash+"."+r.Task.Key()+"."+seed, nil))
			}
			for _, client := range must(own.Connz(nil)).Conns {
				if client.Name == "muster" {
					require.NoError(t, own.DisconnectClientByID(client.Cid))
				}
			}
		}
		return true
	}))
	require.ElementsMatch(t, []uint64{0, 1, 2}, reported)
}
