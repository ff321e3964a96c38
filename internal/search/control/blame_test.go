package control

import (
	"context"
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/model/run"
)

// resultsOf returns a run for each letter: it violates no-ghost (F, or as a known failure, f) or kept (K, or as
// expected, k), is undecided (u) or unplayable (x), passes (.), or its clients exit (E).
func resultsOf(letters string) (results []runner.Result) {
	for _, letter := range letters {
		result := runner.Result{Verdicts: []verdict.Verdict{{Property: verdict.NoGhost, Outcome: verdict.Holds}}}
		switch v := &result.Verdicts[0]; letter {
		case 'F', 'f':
			v.Outcome = verdict.Violated
			v.Known = letter == 'f'
		case 'K':
			*v = verdict.Verdict{Property: verdict.Kept, Outcome: verdict.Violated}
		case 'k':
			*v = verdict.Verdict{Property: verdict.Kept, Outcome: verdict.Violated, Expected: verdict.Violated}
		case 'u':
			v.Outcome = verdict.Undecided
		case 'x':
			result.Run.Interrupted = "no leader"
			result.Run.End.Kind = run.InjectionFailed
		case 'E':
			result.Run.Interrupted = "the clients exited"
			result.Run.End.Kind = run.Exited
		}
		results = append(results, result)
	}
	return results
}

var ghost = Failure{Property: verdict.NoGhost}

func TestTally(t *testing.T) {
	for failed, want := range map[Failure]Tally{
		ghost:                                    {Same: 1, Otherwise: 2, Undecided: 2, Passed: 3},
		{Property: verdict.NoGhost, Known: true}: {Same: 2, Otherwise: 2, Undecided: 2, Passed: 2},
		{}:                                       {Same: 1, Otherwise: 2, Undecided: 1, Passed: 4},
	} {
		var got Tally
		got.Add(failed, resultsOf("FfKkuxE.")...)
		assert.Equal(t, want, got, failed)
	}
}

// blameOf confirms a failure of builds whose runs are given by seed, as for resultsOf. Other seeds must not run.
func blameOf(t *testing.T, with, without string) Blame {
	const seed = 70
	build := func(letters string) RunSeeds {
		return func(_ context.Context, first uint64, count int) ([]runner.Result, error) {
			return resultsOf(letters[first-seed:][:count]), nil
		}
	}
	b, err := Confirm(t.Context(), ghost, seed, resultsOf(without)[0], build(with), build(without))
	require.NoError(t, err)
	return b
}

func TestBlameNeedsSeveralSeedsOnBothBuilds(t *testing.T) {
	for _, c := range []struct{ with, without, want string }{
		{"FFFFF", ".....", "is confirmed: this check fails in 5 of 5 seeds with them, and in 0 of 5 without."},
		{"F.......FFFF", "............", "is confirmed: .* 5 of 12 seeds with them, and in 0 of 12 without."},
		{"FFuFFF", "..u...", `is confirmed: .* 5 of 6 seeds with them \(1 undecided\)`},
		{"F........", ".", "is unconfirmed: .* 1 of 9 seeds with them, and in 0 of 1 without."},
		{"FFFF........", ".....", "is unconfirmed: .* 4 of 12 seeds with them, and in 0 of 5 without."},
		{"FKKKKKKKK", ".", `is unconfirmed: .* 1 of 9 seeds with them \(8 failed another check\)`},
		{"FFFFF", "...F.", "is unconfirmed, and the cause may be older: .* 1 of 5 without."},
		{"FFFFF", "..u...", `is confirmed: .* 5 of 5 seeds with them, and in 0 of 6 without \(1 undecided\).`},
		{"FFFFF", "..u..F", "is unconfirmed, and the cause may be older: .* 1 of 6 without"},
		{"FFFFF", "uuuuuuu.....", "is confirmed: .* 0 of 12 without"},
		{"FFFFF", "uxK..uuuuu", `is unconfirmed: .* 0 of 10 without \(1 failed another check, 7 undecided\).`},
		{"F", "F", "^Without your edits, this run fails the same check.$"},
	} {
		b := blameOf(t, c.with, c.without)
		assert.Regexp(t, c.want, b.Describe("your edits"), c)
		assert.Equal(t, strings.HasPrefix(c.want, "is confirmed"), b.Confirmed(), c)
		assert.Equal(t, []int{len(c.with), len(c.without)}, []int{b.With.Runs(), b.Without.Runs()}, c)
	}
}

// Both builds fail at the same rate. The chance is summed over all results of the further seeds.
func TestHarmlessEditsAreRarelyBlamed(t *testing.T) {
	var confirmed []Blame
	passing := strings.Repeat(".", 1+furtherSeeds)
	for failing := range 1 << furtherSeeds {
		with := []byte(passing)
		with[0] = 'F'
		for i := range furtherSeeds {
			with[1+i] = ".F"[failing>>i&1]
		}
		b := blameOf(t, string(with), passing)
		if isFirst := failing>>(b.With.Runs()-1) == 0; isFirst && b.Confirmed() { // the later seeds have not run
			confirmed = append(confirmed, b)
		}
	}
	require.NotEmpty(t, confirmed)
	for rate := 0.01; rate < 1; rate += 0.01 {
		chance := 0.0
		for _, b := range confirmed {
			chance += math.Pow(rate, float64(b.With.Same-1)) * math.Pow(1-rate, float64(b.With.Passed+b.Without.Passed))
		}
		require.Less(t, chance, 0.025, "at a rate of %.2f", rate)
	}
}

func TestAnErrorConfirmsNothing(t *testing.T) {
	failure := errors.New("the disk is full")
	broken := func(context.Context, uint64, int) ([]runner.Result, error) { return nil, failure }
	failing := func(context.Context, uint64, int) ([]runner.Result, error) { return resultsOf("FFFF"), nil }
	b, err := Confirm(t.Context(), ghost, 1, resultsOf(".")[0], failing, broken)
	require.ErrorIs(t, err, failure)
	require.False(t, b.Confirmed())
}
