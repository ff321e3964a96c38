package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/disk"
)

func TestAssertionsAreReported(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	var got []string
	collect := func(a sim.Assertion) { got = append(got, fmt.Sprint(a.At.Round(time.Second), " ", a.Failed(), " ", a)) }
	const at = " at muster/sim/testdata/asserts/main.go:"
	first := []string{
		`0s false n1: Reachable "started" was reached` + at + `15`,
		`0s false n1: Always "balance is positive" was true` + at + `17 {"left":5,"right":0}`,
		`0s false n1: Guidance "balance is positive" had a margin of 5` + at + `17`,
		`0s false n1: AlwaysOrUnreachable "balance is even" was true` + at + `18 {"balance":5}`,
		`0s false n1: Sometimes "overdrawn" was false` + at + `19`,
	}
	later := []string{
		`1s true n1: Always "balance is positive" failed` + at + `17 {"left":-3,"right":0}`,
		`1s false n1: Guidance "balance is positive" had a margin of -3` + at + `17`,
		`1s true n1: AlwaysOrUnreachable "balance is even" failed` + at + `18 {"balance":-3}`,
		`1s false n1: Sometimes "overdrawn" was true` + at + `19`,
		`2s true n1: Unreachable "ended" was reached` + at + `22`,
	}
	l := newLab(t, sim.Options{Seed: 1, Asserted: collect})
	program := load(t, "asserts")
	require.True(t, program.Asserts())
	m := l.boot("n1", program)
	require.NoError(t, m.SetDiskFaults(disk.Faults{WriteFails: 1}), "the device is not on the disk")
	l.run(100 * time.Millisecond)
	require.Equal(t, first, got)

	snapshot, err := l.Snapshot()
	require.NoError(t, err)
	defer snapshot.Close()
	got = nil
	l.run(3 * time.Second)
	require.Equal(t, later, got)
	require.Regexp(t, `^<nil> <nil>\nmuster: ignoring a record of the Antithesis SDK: .*"no JSON"\n$`, l.said("n1"))

	fork, err := snapshot.Fork(1)
	require.NoError(t, err)
	defer fork.Close()
	got = nil
	require.NoError(t, fork.Run(1500*time.Millisecond))
	require.Empty(t, got, "a fork does not report to its parent")
	fork.SetAsserted(collect)
	require.NoError(t, fork.Run(1500*time.Millisecond))
	require.Equal(t, later[4:], got)
	require.Equal(t, l.TraceHash(), fork.TraceHash())

	require.NoError(t, m.Crash())
	require.NoError(t, m.Restart())
	got = nil
	l.run(100 * time.Millisecond)
	require.Len(t, got, len(first), "a restarted program reports again")

	require.False(t, load(t, "hello").Asserts())
}
