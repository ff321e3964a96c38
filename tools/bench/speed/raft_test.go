//go:build linux

package speed

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
)

// raftMembers boots three members of hashicorp/raft, which keep their logs in memory and talk by TCP, and lets them
// elect a leader. Each tries to add one to a counter so often; who leads succeeds.
func raftMembers(b *testing.B, w way, every string) *sim.World {
	return raftMembersOf(b, load(b, w, raftPackage), every, nil)
}

const raftPackage = "sim/testdata/raft"

func raftArguments(name string, members []string, every string) []string {
	return []string{"-name", name, "-members", strings.Join(members, ","), "-every", every, "-volatile"}
}

func raftMembersOf(b *testing.B, program sim.Program, every string, output func(sim.Line)) *sim.World {
	world, err := sim.New(sim.Options{Seed: 1, Output: output})
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, world.Close()) })
	members := []string{"n1", "n2", "n3"}
	for _, name := range members {
		_, err := world.Boot(name, program, raftArguments(name, members, every)...)
		require.NoError(b, err)
	}
	require.NoError(b, world.Run(10*time.Second))
	return world
}

// rounds is how often what is compared is measured, in turn.
const rounds = 5

// inTurn measures simulated seconds per processor second of two worlds, in alternating rounds of equal length.
func inTurn(b *testing.B, fast, slow *sim.World, d time.Duration) (fastly, slowly []float64) {
	for range rounds {
		fastly = append(fastly, rateOf(b, fast, d)())
		slowly = append(slowly, rateOf(b, slow, d)())
	}
	require.Equal(b, slow.TraceHash(), fast.TraceHash(), "both worlds did the same")
	return fastly, slowly
}

func BenchmarkRaft100(b *testing.B) {
	for b.Loop() {
		fastly, slowly := inTurn(b, raftMembers(b, fast, "10ms"), raftMembers(b, allOff, "10ms"), 10*time.Second)
		report(b, "raft100", fastly, slowly...)
	}
}

func BenchmarkRaftIdle(b *testing.B) {
	for b.Loop() {
		fastly, slowly := inTurn(b, raftMembers(b, fast, "0"), raftMembers(b, allOff, "0"), 40*time.Second)
		report(b, "raft-idle", fastly, slowly...)
	}
}

// warmRaft is three members as they stand after half a minute.
func warmRaft(b *testing.B, every string) *sim.Snapshot {
	world := raftMembers(b, fast, every)
	require.NoError(b, world.Run(20*time.Second))
	past, err := world.Snapshot()
	require.NoError(b, err)
	b.Cleanup(past.Close)
	return past
}

// benchmarkForks measures how many forks of ten simulated seconds a processor runs in a second, each of another
// seed.
func benchmarkForks(b *testing.B, name, every string, futures uint64) {
	for b.Loop() {
		past := warmRaft(b, every)
		var rates []float64
		for round := range uint64(rounds) {
			took := cost(b, func() {
				for future := range futures {
					world, err := past.Fork(2 + round*futures + future)
					require.NoError(b, err)
					require.NoError(b, world.Run(10*time.Second))
					require.NoError(b, world.Close())
				}
			})
			rates = append(rates, float64(futures)/took.Seconds())
		}
		report(b, name, rates)
	}
}

func BenchmarkForkLoaded(b *testing.B) { benchmarkForks(b, "fork-loaded", "10ms", 4) }

func BenchmarkForkIdle(b *testing.B) { benchmarkForks(b, "fork-idle", "0", 20) }

func BenchmarkRestore(b *testing.B) {
	const restores = 50
	for b.Loop() {
		past := warmRaft(b, "10ms")
		var costs []float64
		for range rounds {
			took := cost(b, func() {
				for range restores {
					world, err := past.Fork(1)
					require.NoError(b, err)
					require.NoError(b, world.Close())
				}
			})
			costs = append(costs, took.Seconds()*1000/restores)
		}
		report(b, "restore", costs)
	}
}
