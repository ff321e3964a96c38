package checker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// skipping makes the lists of a period have entries that the client left out.
func (s *sketch) skipping(from, to float64, skipped ...model.Instance) *sketch {
	for i, r := range s.records {
		if r.Instances != nil && at(from) <= r.T && r.T < at(to) {
			s.records[i].Skipped = skipped
		}
	}
	return s
}

func TestSkippedEntriesCountOnlyInFigures(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	both := func() *sketch { return ephemeralSketch(100).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1) }
	s := both().allObserve(2, 100, a, b).skipping(20, 27, instance(2, "0")).skipping(27, 90, sick(b))
	require.Equal(t, "7.0 s", s.impacts()["listed_twice"])
	require.Equal(t, "0 s", s.impacts()["live_unhealthy"], "it also has a healthy entry")
	require.Equal(t, Holds, s.judged(t, AsWritten).Outcome)

	s = both().receives("s1", 2, a, b).receives("s1", 20, a).receives("s1", 24, a).receives("s1", 30, a, b).
		skipping(20, 24, sick(b))
	require.Equal(t, "4.0 s", s.impacts()["live_unhealthy"])
	require.Equal(t, "10.0 s", s.impacts()["live_missing"])
	require.Equal(t, "0 s", s.impacts()["listed_twice"])
}

func TestAnObjectiveThatCannotBeMissedIsNotMet(t *testing.T) {
	a := instance(1, "1")
	calm := func(shows *run.Shows) *sketch {
		s := under(`{"load": {"timeout_ns": 3000000000}}`, ephemeralSketch(100)).registers("e1", a, 1, 1.1).
			heartbeats("e1", a, 2, 99).allObserve(2, 100, a)
		s.in.Run.Traits = &run.Traits{Shows: shows}
		return s
	}
	plain, byNode := &run.Shows{}, &run.Shows{Duplicates: run.DuplicatesByNode}
	alone := calm(byNode)
	alone.in.History.Header.Nodes = []string{"n1"}
	twice, second := measure.Objectives{ListedTwice: new(time.Duration(0))}, time.Second
	for name, c := range map[string]struct {
		sketch     *sketch
		objectives measure.Objectives
		want       string
	}{
		"no duplicates":      {calm(plain), twice, "undecided (not measurable: this system keeps one entry"},
		"an older run":       {calm(nil), twice, "met"},
		"several nodes":      {calm(byNode), twice, "met"},
		"one node":           {alone, twice, "undecided (not measurable: only an instance that is registered at two"},
		"seen nevertheless":  {calm(plain).receives("s1", 50, a, a), twice, "missed"},
		"within the timeout": {calm(plain), measure.Objectives{WriteLatency: new(2 * second)}, "met"},
		"at the timeout": {calm(plain), measure.Objectives{WriteLatency: new(3 * second)},
			"clients give up after 3 s"},
		"too few clients": {calm(plain), measure.Objectives{ClientsAtNode: new(1)},
			"ends with 1 registered client, so"},
		"enough clients": {calm(plain), measure.Objectives{ClientsAtNode: new(0)}, "missed"},
		"no leader": {calm(plain), measure.Objectives{Elections: new(0)},
			"not measurable: this system has no leader"},
		"no known leader": {
			calm(&run.Shows{Elections: true}), measure.Objectives{Leaderless: &second},
			"not measurable: no node reported",
		},
		"nobody dies": {calm(plain), measure.Objectives{DeadHealthy: &second},
			"undecided (no client of a listed instance"},
		"nobody looks up": {calm(plain), measure.Objectives{EmptyLists: new(0)}, "undecided (no client listed"},
		"nobody reads":    {calm(plain), measure.Objectives{ReadOutage: &second}, "undecided (clients sent no read"},
	} {
		c.sketch.in.Objectives = c.objectives
		verdicts := Judge(t.Context(), c.sketch.input(), nil)
		require.Contains(t, verdicts[len(verdicts)-1].String(), c.want, name)
	}
}
