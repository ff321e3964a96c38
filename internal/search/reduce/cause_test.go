package reduce

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/explanation"
	"muster/scenarios"
)

func TestFindCause(t *testing.T) {
	factors := Factors{Switches: strings.Split("abcdefghijk", ""), Settings: []string{"x", "y"}}
	s := scenarios.Scenario{Cluster: scenarios.Cluster{Settings: map[string]string{"x": "1", "y": "2"}}}
	s.Cluster = s.Cluster.With(factors.Switches...)
	failsIf := func(fails bool) Recurrence {
		if fails {
			return Recurs
		}
		return Gone
	}
	needs := func(passed int, switches ...string) explanation.Need {
		return explanation.Need{Switches: switches, Passed: passed}
	}
	type has = func(string) bool
	for name, c := range map[string]struct {
		run  func(has has, seed uint64) Recurrence
		want []explanation.Need
	}{
		"one":    {func(on has, _ uint64) Recurrence { return failsIf(on("g")) }, []explanation.Need{needs(3, "g")}},
		"always": {func(has, uint64) Recurrence { return Recurs }, nil},
		"both": {func(on has, _ uint64) Recurrence { return failsIf(on("a") && on("k")) },
			[]explanation.Need{needs(3, "a"), needs(3, "k")}},
		"either": {func(on has, _ uint64) Recurrence { return failsIf(on("b") || on("h")) },
			[]explanation.Need{needs(3, "b", "h")}},
		"a setting": {func(on has, _ uint64) Recurrence { return failsIf(on("y")) },
			[]explanation.Need{{Settings: map[string]string{"y": "2"}, Passed: 3}}},
		"another one moves the timing of the seed": {
			func(on has, seed uint64) Recurrence { return failsIf(on("g") && (on("c") || seed != 1)) },
			[]explanation.Need{needs(3, "g")}},
		"a rare failure": {func(on has, seed uint64) Recurrence { return failsIf(on("g") && seed == 1) },
			[]explanation.Need{needs(1, "g")}},
		"a run that ends early does not pass": {func(on has, _ uint64) Recurrence {
			if on("g") {
				return Recurs
			}
			return Unjudged
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var made sync.Map
			rerun := func(_ context.Context, s scenarios.Scenario, seed uint64) (Recurrence, error) {
				_, isRepeated := made.Swap(fmt.Sprint(s.Cluster.Failpoints, s.Cluster.Settings, seed), true)
				assert.False(t, isRepeated, "%v with seed %d", s.Cluster, seed)
				return c.run(func(name string) bool {
					return slices.Contains(s.Cluster.Defects(), name) || s.Cluster.Settings[name] != ""
				}, seed), nil
			}
			for _, jobs := range []int{1, 4} {
				made.Clear()
				cause, err := FindCause(t.Context(), s, 1, factors, jobs, rerun)
				require.NoError(t, err)
				assert.Equal(t, c.want, cause.Needs)
				assert.Equal(t, name == "always" || name == "a setting", cause.RecursWithoutAll)
			}
		})
	}

	timed := factors
	timed.Timers = []explanation.Need{{Timer: "idle", Shorter: "v=1"}, {Timer: "governing", Shorter: "w=1"}}
	cause, err := FindCause(t.Context(), s, 1, timed, 1,
		func(_ context.Context, s scenarios.Scenario, _ uint64) (Recurrence, error) {
			return failsIf(s.Cluster.Settings["w"] == "" && slices.Contains(s.Cluster.Defects(), "g")), nil
		})
	require.NoError(t, err)
	assert.Equal(t, []explanation.Need{needs(3, "g"), {Timer: "governing", Shorter: "w=1", Passed: 3}}, cause.Needs)
	spare := explanation.Need{Switches: strings.Split("abcdefhijk", ""), Settings: s.Cluster.Settings}
	assert.Equal(t, spare, cause.Spare)

	var runs atomic.Int32
	cause, err = FindCause(t.Context(), s, 1, factors, 1,
		func(_ context.Context, s scenarios.Scenario, _ uint64) (Recurrence, error) {
			if runs.Add(1) > 4 {
				return Unjudged, ErrBudget
			}
			return failsIf(slices.Contains(s.Cluster.Defects(), "g")), nil
		})
	require.NoError(t, err)
	assert.Equal(t, explanation.Cause{Switches: 11, Incomplete: true}, cause, "an unconfirmed suspect is not named")
}
