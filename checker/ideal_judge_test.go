package checker_test

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
)

var (
	idealSeeds = flag.Uint64("ideal-seeds", enoughSeeds, "how many histories of the ideal registry to judge")
	idealAll   = flag.Bool("ideal-all", false, "judge every history, and try every mutation that fits it")
	idealFirst = flag.Uint64("ideal-first", 1, "the seed of the first history of the ideal registry")
)

// enoughSeeds is the number of seeds from which the tests also check that they tried enough.
const enoughSeeds = 126

// judge returns the verdicts on a history of a world, and checks their counts.
func judge(t *testing.T, w *world, records []model.Record, properties []verdict.Property) []verdict.Verdict {
	t.Helper()
	expected := map[verdict.Property]verdict.Outcome{}
	for _, property := range properties {
		expected[property] = verdict.Holds
	}
	verdicts := slices.DeleteFunc(checker.Judge(t.Context(), w.input(records), expected),
		func(v verdict.Verdict) bool { return !slices.Contains(properties, v.Property) })
	assert.Len(t, verdicts, len(properties))
	for _, v := range verdicts {
		checkCounts(t, w, v)
	}
	return verdicts
}

// checkCounts checks that each check of a verdict is in exactly one class, and that the outcome follows from them.
func checkCounts(t *testing.T, w *world, v verdict.Verdict) {
	t.Helper()
	if v.Property == verdict.Converged || v.Property == verdict.Pushed {
		return // these compare lists with each other
	}
	c := v.Coverage
	right := c.Judged - c.Excused - c.Wrong
	if c.Total != c.Judged+c.Unconstrained || min(right, c.Unconstrained, c.Excused, c.Wrong) < 0 ||
		c.Wrong > 0 != violated(v) || c.Excused > 0 && !w.forgetful {
		t.Errorf("the counts are inconsistent: %+v; %v%s", c, w, describe(v))
	}
}

func violated(v verdict.Verdict) bool { return v.Outcome == verdict.Violated }

func describe(verdicts ...verdict.Verdict) (text string) {
	for _, v := range verdicts {
		text += "\n" + v.String()
		for _, e := range v.Evidence[:min(4, len(v.Evidence))] {
			text += fmt.Sprintf("\n  %v: %s", e.T, e.Text)
		}
	}
	return text
}

func TestIdealHistoriesAreAccepted(t *testing.T) {
	judged, held := map[verdict.Property]int{}, map[verdict.Property]int{}
	seeds := *idealSeeds
	if !*idealAll {
		seeds = (seeds + 2) / 3 // a whole history costs much more than a mutated one
	}
	for i := range seeds {
		w := simulate(*idealFirst + i)
		properties := by(verdict.NoLoss, verdict.NoGhost, verdict.Kept, verdict.Spread, verdict.Expiry,
			verdict.AsWritten, verdict.Converged)
		if w.load.Subscribers > 0 {
			properties = append(properties, verdict.Pushed)
		}
		if w.monotonicUntil == lasts {
			properties = append(properties, verdict.MonotonicReads)
		}
		for _, v := range judge(t, w, w.records, properties) {
			if violated(v) {
				t.Errorf("a right history is rejected; %v%s", w, describe(v))
			}
			judged[v.Property]++
			if v.Outcome == verdict.Holds {
				held[v.Property]++
			}
		}
	}
	for _, property := range checker.Properties {
		if n := judged[property]; n > 0 && *idealSeeds >= enoughSeeds {
			t.Logf("%s holds in %d of %d histories", property, held[property], n)
			assert.Greater(t, held[property], n/2, "%s is rarely decided", property)
		}
	}
}

func TestIdealHistoriesAreRejectedOnceMutated(t *testing.T) {
	all := mutations()
	tried := make([]uint64, len(all))
	for i := range *idealSeeds {
		e := newEvidence(simulate(*idealFirst + i))
		for j, m := range all {
			// Judging takes most of the time, so a mutation that fits many histories leaves some out.
			if tried[j] > 1+i/25 && !*idealAll {
				continue
			}
			s, change := place(e, m, uint64(j))
			if change == nil {
				continue
			}
			tried[j]++
			verdicts := judge(t, e.world, around(s, change(slices.Clone(e.records))), m.rejectedBy)
			if !slices.ContainsFunc(verdicts, violated) {
				t.Errorf("not rejected: %s: %v; %v%s", m.name, s, e.world, describe(verdicts...))
			}
		}
	}
	for j, m := range all {
		if *idealSeeds >= enoughSeeds {
			t.Logf("%s: tried %d times", m.name, tried[j])
			assert.GreaterOrEqual(t, tried[j], *idealSeeds/30, "%q is rarely tried", m.name)
		}
	}
}

// place returns a random site that suits a mutation, and the change there. The change is nil if it finds none. The
// choice depends only on the seed and the stream, so that a failure can be repeated with one seed.
func place(e *evidence, m mutation, stream uint64) (site, change) {
	lists := e.observed
	if m.ofQueries {
		lists = e.queried
	}
	d := newDice(e.seed, 1+stream)
	for range min(len(lists), 60) {
		list, first := lists[d.IntN(len(lists))], d.IntN(len(habits))
		for i := range habits {
			s := site{e, list, (first + i) % len(habits)}
			if change := m.at(s); change != nil {
				return s, change
			}
		}
	}
	return site{}, nil
}

// around removes the observers' lists that are far from a site, which saves most of the time to judge a history.
func around(s site, records []model.Record) []model.Record {
	kept := map[string]bool{}
	return slices.DeleteFunc(records, func(r model.Record) bool {
		if r.Call == model.Observe && r.Phase == model.Invoke {
			kept[r.Client] = (r.T-s.list.from).Abs() < 2*s.promised.Sync+s.load.Timeout ||
				r.Client == s.list.client && s.wasStopped()
		}
		return r.Call == model.Observe && !kept[r.Client]
	})
}
