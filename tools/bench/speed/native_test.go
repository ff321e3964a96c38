//go:build linux

package speed

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/live"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/model/stats"
	"muster/scenarios"
	"muster/sim"
)

// BenchmarkNative compares the CPU time of a simulated second with what the same programs use in a second as real
// processes on the loopback interface. Neither includes start-up.
func BenchmarkNative(b *testing.B) {
	b.Run("raft100", func(b *testing.B) { nativeRaft(b, "native-raft100", "10ms", 10*time.Second) })
	b.Run("raft-idle", func(b *testing.B) { nativeRaft(b, "native-raft-idle", "0", 40*time.Second) })
	b.Run("load50", nativeLoad50)
	b.Run("idle", nativeIdle)
}

const (
	// nativeRound is the real time of one round. It is the period of heartbeats and of the nodes' other chores.
	nativeRound = 5 * time.Second
	// settle is the time from a cluster's start until only its steady load is left.
	settle = 5 * time.Second
	// loadTolerance is by how much the rates of real and simulated programs may differ. Clients wait for each response,
	// so the rates depend on latencies.
	loadTolerance = 0.2
)

// againstNative alternates between simulating for d and watching the given number of child processes. It reports the
// ratio of their CPU times for one second.
func againstNative(b *testing.B, name string, processes int, d time.Duration, simulate func(time.Duration) error) {
	used := func() time.Duration {
		used, running := childrenTime(b)
		require.Equal(b, processes, running, "all real processes must be running")
		return used
	}
	for b.Loop() {
		var ratios, natively []float64
		for range rounds {
			took := cost(b, func() { require.NoError(b, simulate(d)) })
			before, began := used(), time.Now()
			time.Sleep(nativeRound)
			native := (used() - before).Seconds() / time.Since(began).Seconds()
			ratios, natively = append(ratios, took.Seconds()/d.Seconds()/native), append(natively, 1000*native)
		}
		report(b, name, ratios).Native = stats.Median(natively)
	}
}

// requireSameLoad compares the work per second of real and of simulated programs.
func requireSameLoad(b *testing.B, unit string, native, simulated float64) {
	b.Logf("%s a second: %.1f native, %.1f simulated", unit, native, simulated)
	require.InEpsilon(b, simulated, native, loadTolerance, "both must do the same work; is this computer overloaded?")
}

func nativeRaft(b *testing.B, name, every string, d time.Duration) {
	var printed strings.Builder
	world := raftMembersOf(b, load(b, fast, raftPackage), every,
		func(line sim.Line) { printed.WriteString(line.Text + "\n") })
	program, hosts := buildNative(b, raftPackage), loopbackHosts()
	output := filepath.Join(likeGuests(b), "output")
	for _, host := range hosts {
		start(b, output, program, raftArguments(host, hosts, every)...)
	}
	awaitOutput(b, output, "leads true", 1)
	time.Sleep(time.Second)

	nativeFrom, began := counted(readOutput(b, output)), time.Now()
	simulatedFrom, simulatedBegan := counted(printed.String()), world.Now()
	againstNative(b, name, len(hosts), d, world.Run)
	if every != "0" {
		requireSameLoad(b, "commits", (counted(readOutput(b, output))-nativeFrom)/time.Since(began).Seconds(),
			(counted(printed.String())-simulatedFrom)/(world.Now()-simulatedBegan).Seconds())
	}
}

// counted returns the highest count that Raft members have printed.
func counted(output string) (highest float64) {
	for line := range strings.Lines(output) {
		var count float64
		if _, err := fmt.Sscanf(line, "counted %f", &count); err == nil {
			highest = max(highest, count)
		}
	}
	return highest
}

func nativeIdle(b *testing.B) {
	world := nodes(b, registry(b, fast), 1, 3)
	b.Cleanup(func() { require.NoError(b, world.Close()) })
	require.NoError(b, world.Run(settle))
	program, folder := buildNative(b, "cmd/registry"), likeGuests(b)
	output := filepath.Join(folder, "output")
	var members []string
	for _, host := range loopbackHosts() {
		members = append(members, host+":8848")
	}
	for i, member := range members {
		start(b, output, program, "--addr", member, "--members", strings.Join(members, ","),
			"--data", filepath.Join(folder, scenarios.NodeName(i+1)), "--insecure", "--health-checks=false")
	}
	awaitOutput(b, output, run.EventNodeReady, len(members))
	time.Sleep(settle)
	againstNative(b, "native-idle", len(members), 20*time.Second, world.Run)
}

// nativeLoad50 runs load50 on both stages. Only the simulated CPU time includes recording the run.
func nativeLoad50(b *testing.B) {
	guests, err := simulated.BuildPrograms(b.Context(), moduleRoot(b))
	require.NoError(b, err)
	programs, err := live.BuildPrograms(b.Context(), moduleRoot(b), b.TempDir())
	require.NoError(b, err)
	endless := load50
	endless.Lasts, endless.Load.Stop = time.Hour, time.Hour
	begin := func(stage execution.Stage) *execution.Execution {
		folder := run.Folder(b.TempDir())
		b.Cleanup(func() { require.NoError(b, stage.Close()) })
		execution, err := execution.Begin(b.Context(), stage, runnertest.Resolved(b, endless, 1), folder)
		require.NoError(b, err)
		require.NoError(b, execution.To(b.Context(), execution.Now()+settle))
		return execution
	}
	simulation := begin(simulated.New(guests, simulated.Options{}))
	likeGuests(b)
	b.Setenv("GOGC", "200") // about what guests do
	native := begin(live.New(system.OwnNode().OnProcesses(), live.Options{Programs: programs, Loopback: true}))
	againstNative(b, "native-load50", endless.Cluster.Nodes+1, 10*time.Second, func(d time.Duration) error {
		return simulation.To(b.Context(), simulation.Now()+d)
	})

	canceled, cancel := context.WithCancel(b.Context())
	cancel()
	rate := func(execution *execution.Execution) float64 {
		ran, err := execution.End(canceled)
		require.ErrorIs(b, err, context.Canceled)
		return float64(ran.HistoryRecords) / (ran.Lasted - endless.Load.WarmUp).Seconds()
	}
	requireSameLoad(b, "history records", rate(native), rate(simulation))
}
