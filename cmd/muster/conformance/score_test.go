package conformance

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/nodes/golden"
)

// mixed has two identical cases, a compatible one and a different one.
var mixed = []golden.Result{
	{File: "f", Case: "same", Topic: "beat", Outcome: golden.Strict},
	{File: "f", Case: "close", Topic: "beat", Outcome: golden.Compatible,
		Differences: []golden.Difference{{Text: "small", Minor: true}}},
	{File: "f", Case: "far", Topic: "beat", Outcome: golden.Different,
		Differences: []golden.Difference{{Text: "large"}, {Text: "small", Minor: true}}},
	{File: "f", Case: "also", Topic: "beat", Outcome: golden.Strict},
}

var (
	onOwnNode = Check{system: source.Resolved{Description: system.OwnNode()}}
	onTarget  = source.Resolved{Description: system.OwnNode().OnTarget([]string{"x"})}
)

func TestScore(t *testing.T) {
	for name, c := range map[string]struct {
		check      Check
		deliberate map[string]string
		want       string
	}{
		"a target without thresholds": {
			Check{system: onTarget}, nil, "a difference in 1 of 4 cases; --compatible 75 accepts that share",
		},
		"a target with only --strict": {Check{system: onTarget, Strict: 50}, nil, "a difference in 1 of 4 cases"},
		"a target at its thresholds":  {Check{system: onTarget, Strict: 50, Compatible: new(75.0)}, nil, ""},
		"too few identical": {
			Check{system: onTarget, Strict: 51}, nil, "50.0 % of the cases are identical, but --strict requires 51 %",
		},
		"too few compatible": {
			Check{system: onTarget, Compatible: new(76.0)}, nil,
			"75.0 % of the cases are compatible, but --compatible requires 76 %",
		},
		"an unlisted difference":  {onOwnNode, map[string]string{"f/far": "why"}, "muster's node differs in 1 of the"},
		"only listed differences": {onOwnNode, map[string]string{"f/far": "why", "f/close": "why"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			c.check.Stdout = &out
			if err := c.check.score(mixed, c.deliberate); c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
				require.Equal(t, exit.Unexpected, exit.Code(err))
			}
			require.Equal(t, c.deliberate == nil, strings.Contains(out.String(), "f/far: \n    large\n"), out.String())
			require.NotContains(t, out.String(), "small")
		})
	}
}

func TestScoreLimitsTheDifferencesItPrints(t *testing.T) {
	for folder, want := range map[string]string{
		"":     "and 1 more that differ: --out FOLDER saves them all\n",
		"kept": "and 1 more that differ: all of them are in kept/conformance.md\n",
	} {
		var out strings.Builder
		check := Check{system: onTarget, Out: folder, Stdout: &out}
		require.Error(t, check.score(slices.Repeat(mixed[2:3], maxDifferences+1), nil))
		require.Equal(t, maxDifferences, strings.Count(out.String(), "f/far"))
		require.Contains(t, out.String(), want)
	}
}

func TestKnownDifferencesOfATargetComeLast(t *testing.T) {
	var out strings.Builder
	results := append(slices.Clone(mixed), golden.Result{
		File: "f", Case: "elsewhere", Topic: "beat", Outcome: golden.Different,
		Differences: []golden.Difference{{Text: "other"}},
	})
	deliberate := map[string]string{"f/far": "why", "f/close": "why"}
	require.Error(t, Check{system: onTarget, Stdout: &out}.score(results, deliberate))
	require.True(t, strings.HasPrefix(out.String(), "f/elsewhere: \n    other\n"+
		"f/far: \n    a known difference of muster's node: why (nodes/golden/recordings/differences-*.md)\n"+
		"    large\n"), out.String())
	require.Contains(t, out.String(), "known differences of muster's node: 2 (")
}

func TestOnlyIncompatibleCasesFailInJUnit(t *testing.T) {
	all := suites(mixed, map[string]string{"f/close": "why"})
	require.Len(t, all, 1)
	require.Equal(t, "large", all[0].Cases[2].Failure)
	require.Empty(t, all[0].Cases[1].Failure)

	excused := suites(mixed, map[string]string{"f/far": "why"})[0].Cases[2]
	require.Empty(t, excused.Failure)
	require.Equal(t, "deliberate difference: why", excused.Skipped)
}

func TestSkippedCasesAreNamedAndCannotPassAlone(t *testing.T) {
	skipped := golden.Result{File: "f", Case: "five", Topic: "beat", Outcome: golden.Skipped}
	for want, results := range map[int][]golden.Result{exit.Failed: {skipped}, exit.OK: {skipped, mixed[0]}} {
		var out strings.Builder
		require.Equal(t, want, exit.Code(Check{system: onTarget, Stdout: &out}.score(results, nil)))
		require.Contains(t, out.String(), "not checked: 1 of the cases (each needs a different number of nodes")
	}
}
