// Package runnertest provides stages, systems and jobs for the tests of the runner and of the commands built on it.
package runnertest

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Stage is a simulated stage with one node, on which nothing happens. A run on it takes milliseconds.
type Stage struct {
	// Advanced, if not nil, is called after each step.
	Advanced func(ctx context.Context, seed uint64, now time.Duration)
	// Fails, if not nil, ends the run at its first step. CloseFails is the result of Close.
	Fails, CloseFails error
	// Exit, if not empty, is the reason with which the node exits at the first step.
	Exit string
	// Hash is the hash of the run's trace.
	Hash string

	seed     uint64
	recorder *execution.Recorder
	now      time.Duration
}

// Name returns "simulated".
func (s *Stage) Name() string { return scenarios.StageSimulated }

// Boot returns the node.
func (s *Stage) Boot(_ context.Context, d execution.Deployment, recorder *execution.Recorder) ([]run.Machine, error) {
	s.seed, s.recorder = d.Seed, recorder
	return []run.Machine{{Name: "n1", Address: "10.0.0.1:8848", Role: "node"}}, nil
}

// Advance sets the time.
func (s *Stage) Advance(ctx context.Context, until time.Duration) error {
	if s.Fails != nil {
		return s.Fails
	}
	s.now = until
	if s.Exit != "" {
		s.recorder.Exited(history.ExitOf("n1", until, s.Exit), false)
	}
	if s.Advanced != nil {
		s.Advanced(ctx, s.seed, until)
	}
	return ctx.Err()
}

// Now returns the time.
func (s *Stage) Now() time.Duration { return s.now }

// Toggle does nothing.
func (s *Stage) Toggle(context.Context, int, bool) error { return nil }

// Inject does nothing.
func (s *Stage) Inject(context.Context, execution.Injection) (time.Duration, error) {
	return s.now, nil
}

// Evidence reports that the fault had no effect.
func (s *Stage) Evidence(int) execution.Evidence { return execution.Evidence{} }

// Clocks returns nil.
func (s *Stage) Clocks() []run.ClockSample { return nil }

// Finish returns Hash.
func (s *Stage) Finish(context.Context) (execution.Ending, error) {
	return execution.Ending{TraceHash: s.Hash}, nil
}

// Close returns CloseFails.
func (s *Stage) Close() error { return s.CloseFails }

// System returns a system that gets each stage from next. It counts every finished run as its own.
func System(next func() *Stage) *open.System {
	return &open.System{
		NewStage: func(simulated.Options) execution.Stage { return next() },
		Made:     func(context.Context, run.Run, scenarios.Job, simulated.Options) bool { return true },
	}
}

// Quiet returns a system on which nothing happens.
func Quiet() *open.System { return System(func() *Stage { return &Stage{} }) }

var own = sync.OnceValues(func() (*open.System, error) {
	return open.New(context.Background(), source.Spec{}, io.Discard)
})

// Own returns muster's node on simulated machines. It is built once for all tests.
func Own(t testing.TB) *open.System {
	t.Helper()
	on, err := own()
	if err != nil {
		t.Fatal(err)
	}
	return on
}

// Brief returns a scenario of six seconds, in which one of three nodes crashes.
func Brief() scenarios.Scenario {
	return scenarios.Scenario{
		Name: "brief", Claim: "It is over soon.", Profiles: []scenarios.Profile{scenarios.Nacos2},
		Cluster: scenarios.Nodes(3),
		Load: model.Load{
			EphemeralClients: 1, EphemeralServices: 1, PersistentClients: 1, PersistentServices: 1,
			OperationsPerSecond: 20, ReadShare: 0.5,
			Timeout: time.Second, BeatInterval: 5 * time.Second, WarmUp: 2 * time.Second,
		},
		Plan:  scenarios.Plan{scenarios.At(3*time.Second, scenarios.Crash(scenarios.Node(2)))},
		Lasts: 6 * time.Second, Expect: scenarios.Expect{verdict.Durable: verdict.Holds},
	}
}

// Resolved returns a valid scenario with a seed.
func Resolved(t testing.TB, s scenarios.Scenario, seed uint64) scenarios.Resolved {
	t.Helper()
	resolved, err := scenarios.Resolve(s, seed)
	if err != nil {
		t.Fatal(err)
	}
	return resolved
}

// Jobs returns runs of the scenario calm with the seeds 1 to n, in folders below out.
func Jobs(out string, n uint64) (jobs []scenarios.Job) {
	for seed := uint64(1); seed <= n; seed++ {
		folder := run.Folder(filepath.Join(out, fmt.Sprint(seed)))
		jobs = append(jobs, scenarios.Job{Scenario: scenarios.Catalog()[0], Seed: seed, Folder: folder})
	}
	return jobs
}
