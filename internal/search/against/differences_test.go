package against

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/search/exact"
	"muster/model/difference"
	"muster/model/run"
	"muster/scenarios"
)

// saw records a case with that many faults, whose first differing answer is of a kind.
func (s *staged) saw(name string, faults int, class exact.Class, kind string) {
	of := named(name)[0]
	of.scenario.Plan = make([]scenarios.Step, faults)
	s.started = append(s.started, of)
	t := of.task(true)
	t.base, t.changed, t.pair = took(2000), took(2000), exact.Pair{Class: class}
	if kind != "" {
		t.pair.Answers = []difference.Answer{
			{At: time.Second, Kind: kind, Request: "c1: list", Base: "2", Changed: "1"},
		}
	}
	s.record(t)
}

func TestResults(t *testing.T) {
	for _, c := range []struct {
		class     exact.Class
		kind      string
		forbidden bool
		code      int
		want      string
	}{
		{exact.Identical, "", true, exit.OK, "Result: the same: no client saw a difference\n"},
		{exact.Rescheduled, "a list is short", true, exit.OK, "Result: no worse; 1 run with preemption or a slow CPU"},
		{exact.Shifted, "", true, exit.OK, "Result: no worse\n"},
		{exact.Doubtful, "a list is short", true, exit.OK, "Result: no worse; answers differ in 1 run, perhaps by"},
		{exact.Different, "a list is short", false, exit.OK, "Result: different in 1 way, but no worse\n"},
		{exact.Different, "a list is short", true, exit.Unexpected, "which --fail-on-difference forbids\n"},
		{exact.Different, "a list is short", true, exit.Unexpected, "--against main --fail-on-difference\n"},
	} {
		s := stage(t)
		s.FailOnDifference = c.forbidden
		s.saw("quiet", 0, exact.Identical, "")
		s.saw("other", 0, c.class, c.kind)
		code, text := s.result(t)
		require.Contains(t, text, c.want)
		require.Equal(t, c.code, code, text)
	}
}

func TestDifferencesAreGroupedAndTheSmallestIsShown(t *testing.T) {
	s := stage(t)
	s.saw("rare", 0, exact.Different, "a push is missing")
	s.saw("large", 3, exact.Different, "a list is short")
	s.saw("small", 1, exact.Different, "a list is short")
	s.saw("unconfirmed", 0, exact.Doubtful, "a list is short")
	s.saw("chance", 0, exact.Doubtful, "a list comes later")
	_, text := s.result(t)
	require.Contains(t, text, `
Difference: A list is short, in 3 runs. The simplest example is in small with seed 1, at 1.000 s.
  request  c1: list
  base     2
  changed  1
  repeat   muster simulate small-seed1.json --seed 1 --seeds 1 --against main

Difference: A push is missing, in rare with seed 1, at 1.000 s.
`)
	require.NotContains(t, text, "comes later")
	require.FileExists(t, "small-seed1.json")
}

func TestControlsTryOtherKindsAndAreRationed(t *testing.T) {
	s := stage(t)
	s.saw("known", 0, exact.Different, "established")
	for _, kind := range []string{"established", "common", "common", "rare", "rare"} {
		s.saw(kind+string(rune('a'+len(s.started))), 0, exact.Doubtful, kind)
	}
	for s.control(true).exists() {
	}
	var kinds []string
	for _, p := range s.pairs.where(func(p *pair) bool { return p.planned }) {
		kinds = append(kinds, p.kind())
	}
	require.Equal(t, []string{"common", "rare"}, kinds)
}

func TestEveryDoubtfulPairIsControlledIfThereIsTime(t *testing.T) {
	s := stage(t)
	s.source = &listed{}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		s.saw(name, 0, exact.Doubtful, "a list is short")
	}
	controls := 0
	for ; s.next().aside != nil; controls++ {
	}
	require.Equal(t, 5, controls)
}

func TestFaultsThatRescheduleSaveTheBaseItsRuns(t *testing.T) {
	with := func(kind run.Kind) scenarios.Scenario {
		return scenarios.Scenario{Plan: []scenarios.Step{{Fault: scenarios.Fault{Kind: kind}}}}
	}
	var ps pairs
	require.False(t, ps.foreseesRescheduling(with(run.KindSlowCPU)))
	for kind, class := range map[run.Kind]exact.Class{
		run.KindSlowCPU: exact.Rescheduled, run.KindPreempt: exact.Identical,
	} {
		ps.all = append(ps.all, &pair{candidate: &candidate{scenario: with(kind)}, Pair: exact.Pair{Class: class}})
	}
	require.True(t, ps.foreseesRescheduling(with(run.KindSlowCPU)))
	require.False(t, ps.foreseesRescheduling(with(run.KindPreempt)))
	require.False(t, ps.foreseesRescheduling(with(run.KindCrash)))
}
