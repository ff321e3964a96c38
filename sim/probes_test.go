package sim_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/guest"
)

func probed(t *testing.T, p sim.Program, part string) sim.Program {
	p, err := p.WithProbes(t.Context(), func(file, _ string) bool { return strings.Contains(file, part) })
	require.NoError(t, err)
	return p
}

func raftOn(t *testing.T, program sim.Program) *lab {
	l := newLab(t, sim.Options{Seed: 3})
	for _, name := range []string{"n1", "n2", "n3"} {
		l.boot(name, program, "-name", name, "-members", "n1,n2,n3", "-every", "50ms")
	}
	require.NoError(t, l.Machine("n1").SetSlowdown(20)) // so that the count of work reaches the trace
	l.run(8 * time.Second)
	return l
}

func TestProbesChangeNothing(t *testing.T) {
	plain := load(t, "raft")
	require.Nil(t, probed(t, plain, "no such file").Probes())
	program := probed(t, plain, "hashicorp")
	with, without := raftOn(t, program), raftOn(t, plain)
	require.Equal(t, without.TraceHash(), with.TraceHash())
	require.Greater(t, len(with.Hits(program)), 1000)
	require.Empty(t, without.Hits(plain))
}

func TestEnginesReachTheSameProbes(t *testing.T) {
	slow.Test(t, "it compiles a guest with probes for each engine")
	hits := func(p sim.Program) []sim.Hit {
		p = probed(t, p, "testdata/control")
		l := newLab(t, sim.Options{Seed: 3})
		l.boot("n1", p)
		l.run(time.Second)
		return l.Hits(p)
	}
	own := hits(load(t, "control"))
	require.Greater(t, len(own), 100)
	require.Equal(t, own, hits(loadChecked(t, guest.Options{Package: "./testdata/control", Cache: "../build/guests"})))
}

func TestHitsOutliveCrashesAndForks(t *testing.T) {
	program := probed(t, load(t, "raft"), "hashicorp")
	l := raftOn(t, program)
	before := l.Hits(program)
	snapshot, err := l.Snapshot()
	require.NoError(t, err)
	defer snapshot.Close()

	fork, err := snapshot.Fork(3)
	require.NoError(t, err)
	require.NoError(t, fork.Machine(l.leader().Name()).Kill())
	require.NoError(t, fork.Run(5*time.Second))
	require.NoError(t, fork.Close())
	after := fork.Hits(program)
	require.Greater(t, len(after), len(before), "errors run more code")
	require.Equal(t, before, after[:len(before)])
	require.False(t, slices.ContainsFunc(after[len(before):], func(h sim.Hit) bool { return h.At < 8*time.Second }))
	require.Equal(t, before, l.Hits(program))

	var file bytes.Buffer
	require.NoError(t, snapshot.Write(&file))
	read, err := sim.ReadSnapshot(&file, load(t, "raft"))
	require.NoError(t, err, "a snapshot does not depend on probes")
	read.Close()
}
