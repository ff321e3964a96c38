package simulated_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

var buildGuests = sync.OnceValues(func() (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return simulated.BuildPrograms(context.Background(), root)
})

// guests returns the programs for simulated machines, which are built once for all tests.
func guests(t *testing.T) *simulated.Programs {
	programs, err := buildGuests()
	require.NoError(t, err)
	return programs
}

// short returns a run of ten seconds.
func short(plan ...scenarios.Step) scenarios.Scenario {
	return scenarios.Scenario{
		Name: "short", Claim: "It is over soon.", Profiles: []scenarios.Profile{scenarios.Nacos1},
		Cluster: scenarios.Nodes(3),
		Load: model.Load{
			EphemeralClients: 2, EphemeralServices: 1, PersistentClients: 2, PersistentServices: 1,
			OperationsPerSecond: 20, ReadShare: 0.5,
			Timeout: time.Second, BeatInterval: 5 * time.Second, ObserveInterval: time.Second, WarmUp: 2 * time.Second,
		},
		Plan: plan, Lasts: 10 * time.Second, Expect: scenarios.Expect{verdict.Durable: verdict.Holds},
	}
}

// drive makes a run with seed 1.
func drive(ctx context.Context, t *testing.T, scenario scenarios.Scenario) (run.Folder, error) {
	t.Helper()
	programs := guests(t)
	folder := run.Folder(t.TempDir())
	stage := simulated.New(programs, simulated.Options{})
	_, err := execution.Drive(ctx, stage, resolved(t, scenario, 1), folder)
	require.NoError(t, stage.Close())
	require.NoError(t, stage.Close(), "closing twice does no harm")
	return folder, err
}

func TestProgramThatEndsIsNamedWithItsLastWords(t *testing.T) {
	scenario := short()
	scenario.Cluster.Arguments = []string{"--data="}
	folder, err := drive(t.Context(), t, scenario)
	require.ErrorContains(t, err, "the program on n1 ended at 0s, and no fault explains it: exit status 2")
	require.ErrorContains(t, err, "registry: --data is empty; give a folder")
	written, readErr := folder.ReadRun()
	require.NoError(t, readErr)
	require.Equal(t, err.Error(), written.Interrupted)
}

func TestInterruptedRunIsWhole(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	folder, err := drive(ctx, t, short())
	require.ErrorIs(t, err, context.Canceled)
	written, err := folder.ReadRun()
	require.NoError(t, err)
	require.NotEmpty(t, written.TraceHash)
	require.NotEmpty(t, written.Guests)
	require.Equal(t, "workload", written.Machines[3].Role)
}

func TestUnknownFaultIsRefused(t *testing.T) {
	programs := guests(t)
	stage := simulated.New(programs, simulated.Options{})
	defer stage.Close()
	_, err := stage.Boot(t.Context(), execution.Deployment{
		Cluster: scenarios.Nodes(1), Load: short().Load, Folder: run.Folder(t.TempDir()),
	}, new(execution.Recorder))
	require.NoError(t, err)
	_, err = stage.Inject(t.Context(), execution.Injection{Kind: "flood", Machines: []string{"n1"}})
	require.ErrorIs(t, err, execution.ErrUnsupported)
	_, err = stage.Inject(t.Context(), execution.Injection{Kind: run.KindKill, Machines: []string{"n9"}})
	require.ErrorContains(t, err, "there is no machine n9")
}

func TestFlappingCutsKeepTheirOwnPeriods(t *testing.T) {
	programs := guests(t)
	const ms = time.Millisecond
	scenario := short(
		scenarios.At(100*ms, scenarios.Flapping(scenarios.Cut(one, two), 400*ms)),   // lifted from 300 to 500 ms
		scenarios.At(200*ms, scenarios.Flapping(scenarios.Cut(two, three), 400*ms)), // and from 400 to 600 ms
		scenarios.At(time.Second, scenarios.Heal()),
	)
	stage := simulated.New(programs, simulated.Options{})
	defer stage.Close()
	execution, err := execution.Begin(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	for i, cuts := range []int{0, 1, 2, 1, 0, 1, 2} {
		at := time.Duration(50+100*i) * ms
		require.NoError(t, execution.To(t.Context(), at))
		require.Equal(t, cuts, len(stage.World().Cuts()), "at %v", at)
	}
	require.NoError(t, execution.Abandon())
}

func TestDefectsSurviveAnUpgrade(t *testing.T) {
	slow.Test(t, "it builds a second version of the node")
	scenario := short(scenarios.At(4*time.Second, scenarios.Kill(one)),
		scenarios.At(5*time.Second, scenarios.Upgrade(one)))
	scenario.Cluster = scenario.Cluster.With("liveness/neverExpire")
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	events, err := folder.NodeEvents()
	require.NoError(t, err)
	enabled := map[string]int{}
	for _, event := range events {
		if event.Name == run.EventFailpointEnabled {
			enabled[event.Machine]++
		}
	}
	require.Equal(t, map[string]int{"n1": 2, "n2": 1, "n3": 1}, enabled)
}
