package scenarios_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// The scenarios tolerate nothing.
func TestALateHeartbeatUndoesNoDeregistration(t *testing.T) {
	t.Parallel()
	all, err := scenarios.ReadFile("testdata/deregistrations.json")
	require.NoError(t, err)
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			for i := range slow.Size[uint64](1, 9) {
				v := judged(t, s, *s.Seed+i)[verdict.NoGhost]
				require.Equal(t, verdict.Holds, v.Outcome, "seed %d: %s", *s.Seed+i, v.Reason)
			}
		})
	}
}

// Each run is judged with and without a tolerance. The verdicts must differ exactly where that has excused something.
func TestTheNodeNeedsItsTolerances(t *testing.T) {
	slow.Test(t, "it makes many runs")
	t.Parallel()
	all, err := scenarios.ReadFile("testdata/tolerances.json")
	require.NoError(t, err)
	for _, tolerance := range []verdict.Tolerance{
		verdict.UnreplicatedWrite, verdict.MemoryOnly, verdict.LateUpdate, verdict.StaleConnection,
		verdict.ProtectThreshold,
	} {
		t.Run(string(tolerance), func(t *testing.T) {
			t.Parallel()
			excused := 0
			firstSeed(t, func(seed uint64) bool {
				for _, s := range all {
					if strings.HasPrefix(s.Name, string(tolerance)) {
						excused += excusedBy(t, tolerance, s, seed)
					}
				}
				return excused > 0 && seed >= slow.Size[uint64](1, 6)
			})
		})
	}
}

// excusedBy makes a run and returns how many cases a tolerance excuses in it.
func excusedBy(t *testing.T, tolerance verdict.Tolerance, s scenarios.Scenario, seed uint64) (count int) {
	_, folder := runOnce(t, s, seed, trace.None)
	in, expected, err := checker.ReadInput(folder)
	require.NoError(t, err)
	with := checker.Judge(t.Context(), in, expected)
	others := slices.DeleteFunc(history.TolerancesOf(in.Run), func(o verdict.Tolerance) bool { return o == tolerance })
	history.RecordTolerances(&in.Run, others)
	for i, without := range checker.Judge(t.Context(), in, expected) {
		require.NotEqual(t, verdict.Violated, with[i].Outcome, "%s, seed %d: %s", s.Name, seed, with[i])
		at := slices.IndexFunc(with[i].Excused, func(e verdict.Excuse) bool { return e.Tolerance == tolerance })
		require.Equal(t, at >= 0, without.Outcome == verdict.Violated, "%s, seed %d: %s", s.Name, seed, without)
		if at >= 0 {
			t.Logf("%s, seed %d: %s", s.Name, seed, with[i])
			count += with[i].Excused[at].Count
		}
	}
	return count
}
