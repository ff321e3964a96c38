package execution

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/story"
	"muster/model/run"
	. "muster/scenarios"
)

// told returns the sentences about the steps of a run.
func told(steps []run.Injection) string {
	var sentences []string
	all, _ := story.Faults(story.Input{Plan: run.Plan{Injections: steps}}, facts.Span{To: time.Hour})
	for _, fault := range all {
		sentences = append(sentences, fault.Sentence)
	}
	return strings.Join(sentences, " ")
}

func TestABootWaitsForAllFaultsThatHoldItsNode(t *testing.T) {
	const pause, kill = "10s pause, on: n1", "12s kill, on: n1"
	for _, c := range []struct{ plan, boots, says string }{
		{planOf("10s crash, on: n1, for: 30s", "11s terminate, on: n1, for: 1s"), "40s restart [n1]",
			"shut down at 11.0 s and was restarted at 40.0 s. n1 was already down or paused."},
		{planOf(pause+", for: 30s", kill+", for: 1s"), "40s restart [n1]",
			"killed at 12.0 s and was restarted at 40.0 s"},
		{planOf(kill+", for: 5s", "13s pause, on: n1, for: 7s"), "20s restart [n1]", "was restarted at 20.0 s"},
		{planOf(pause+", for: 10s", kill, "14s restart, on: n1"), "20s restart [n1]", "restarted at 20.0 s"},
		{planOf(pause, kill, "14s restart, on: n1"), "14s restart [n1]", "paused from 10.0 s to 14.0 s"},
		{planOf(pause, kill+", for: 1s"), "", "paused from 10.0 s until the end"},
		{planOf(pause+", for: 9s", "12s kill, on: all, for: 1s"), "13s restart [n2 n3], 19s restart [n1]", ""},
		{planOf(kill+", for: 8s", "13s kill, on: all, for: 20s"), "33s restart [n1 n2 n3]", ""},
		{planOf(pause+", for: 9s", kill, "14s upgrade, on: n1"), "19s upgrade [n1]", "with the next build at 19.0 s"},
		{planOf(kill+", for: 8s", "13s terminate, on: n1, id: a", "14s upgrade, on: n1, undoes: a"),
			"20s upgrade [n1]", "with the next build at 20.0 s"},
	} {
		stage, steps := played(t, filled(t, c.plan+"lasts: 45s"), 1)
		var recorded, injected []string
		for _, step := range steps {
			require.Empty(t, step.Skipped, c.plan)
			for _, s := range step.WithDeferred() {
				if s.Kind.Has(run.Boots) && len(s.Machines) > 0 {
					recorded = append(recorded, fmt.Sprint(s.At, " ", s.Kind, " ", s.Machines))
				}
			}
		}
		for _, s := range stage.injections {
			if s.Kind.Has(run.Boots) && len(s.Machines) > 0 {
				injected = append(injected, fmt.Sprint(s.Kind, " ", s.Machines))
			}
		}
		assert.Equal(t, c.boots, strings.Join(recorded, ", "), c.plan)
		require.Len(t, injected, len(recorded), c.plan)
		for i, boot := range injected {
			assert.Contains(t, recorded[i], boot, c.plan)
		}
		assert.Contains(t, told(steps), c.says, c.plan)
	}
}

func TestARollingFaultHitsEachNodeOnce(t *testing.T) {
	// n2 leads when the fault begins, and each later turn finds another leader.
	for roles, want := range map[string]string{
		"follower, follower, leader": "n[13] n[13] n2",
		"leader, follower, follower": "n2 n[13] n[13]",
		"any, follower, follower":    "n2 n[13] n[13]",
		"any, any, any":              "n. n. n.",
		"followers":                  "n1 n3",
		"followers, leader":          "n1 n3 n2",
		"leader, others":             "n2 n1 n3",
		"all, leader":                "n1 n3 n2",
		"n3, followers":              "n3 n1",
		"n2, followers":              "n2 n1 n3",
		"n2, leader, n1":             "n2 n1",
		"n3, all":                    "n3 n1 n2",
		"others, n1, n1":             "n2 n3 n1",
	} {
		s := filled(t, "nodes: 3\n"+planOf("10s terminate, on: ["+roles+"], for: 1s, gap: 3s")+"lasts: 25s")
		for seed := range uint64(3) {
			_, steps := played(t, s, seed, leads(time.Second, "n2", 1), leads(12*time.Second, "n1", 2),
				leads(16*time.Second, "n3", 3))
			var hit []string
			for i, step := range steps {
				if step.Harms() && step.Skipped == "" {
					hit = append(hit, step.Machines...)
				} else if step.Harms() {
					assert.True(t, s.Plan[i].Fault.Optional, "%s: %s", roles, step.Skipped)
				}
			}
			assert.Regexp(t, "^"+want+"$", strings.Join(hit, " "), roles)
			assert.Len(t, appendNew(nil, hit...), len(hit), roles)
		}
		assert.Equal(t, s.Plan, filled(t, s.YAML()).Plan, "what muster prints must run the same")
	}
	providers := filled(t, planOf("20s kill, on: providers, for: 1s, gap: 3s")).Plan
	assert.Equal(t, Side(Provider(1), Provider(2)), slices.Concat(providers[0].Fault.On, providers[2].Fault.On))
}

func TestAnOperationIsDatedByItsSuccess(t *testing.T) {
	reports := func(at time.Duration, step int, target string, done bool) scripted {
		return prints(at, "w1", 2, `{"msg":%q,"step":%d,"target":%q,"done":%t,"outcome":"it said so"}`,
			run.EventOperation, step, target, done)
	}
	for fault, target := range map[string]string{
		"take-offline": "e1", "set-weight, weight: 2": "e1", "set-threshold, threshold: 0.5": "e1", "drain-node": "n1",
	} {
		s := filled(t, planOf("10s "+fault+", on: "+target)+"lasts: 30s")
		_, steps := played(t, s, 1, reports(25*time.Second, 1, target, true), reports(28*time.Second, 1, target, true))
		assert.Equal(t, 10*time.Second, steps[0].Began)
		assert.Equal(t, 25*time.Second, steps[0].At)
		assert.Regexp(t, `^muster tried to .* from 10.0 s; that succeeded at 25.0 s`, told(steps))

		_, steps = played(t, s, 1, reports(25*time.Second, 1, target, false))
		assert.False(t, steps[0].HadEffect)
		assert.Regexp(t, `^muster tried to .* from 10.0 s; that never succeeded \(it said so\)`, told(steps))
	}
	s := filled(t, planOf("10s drain-node, on: n1, for: 5s")+"lasts: 30s")
	drained := reports(10*time.Second+time.Millisecond, 1, "n1", true)
	_, steps := played(t, s, 1, drained, reports(20*time.Second, 2, "n1", true))
	assert.Equal(t, 20*time.Second, steps[0].Until)
	_, steps = played(t, s, 1, drained)
	assert.Contains(t, told(steps), "from 10.0 s until the end")

	s = filled(t, planOf("10s drain-node, on: n1, for: 5s", "10s drain-node, on: n2, for: 5s")+"lasts: 30s")
	_, steps = played(t, s, 1, drained, reports(11*time.Second, 2, "n2", true), reports(20*time.Second, 3, "n1", true))
	assert.Equal(t, 20*time.Second, steps[0].Until)
	assert.Zero(t, steps[1].Until, "only n1 was returned to service")
}
