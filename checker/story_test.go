package checker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/reports/opening"
)

// faultsOf returns the sentences about the faults of a run.
func faultsOf(in Input) string {
	return strings.Join(opening.Of(in.Run, Measure(in).Paths, nil, 0).Faults, " ")
}

func TestStepsAreDescribed(t *testing.T) {
	step := func(from, to float64, kind run.Kind, text string, machines ...string) run.Injection {
		return run.Injection{At: at(from), Until: at(to), Kind: kind, Text: text, Machines: machines, HadEffect: true}
	}
	for want, steps := range map[string][]run.Injection{
		"n1 was asked to shut down at 2.0 s and was restarted with another address at 7.0 s.": {
			step(2, 7, run.KindTerminate, "terminate n1 (leader)", "n1"),
			step(7, 0, run.KindMove, "restart n1 (leader) with another address", "n1"),
		},
		"n1 and n2 were killed at 2.0 s. muster restarted n2 with the next build at 7.0 s.": {
			step(2, 0, run.KindKill, "kill n1, n2", "n1", "n2"),
			step(7, 0, run.KindUpgrade, "restart n2 with the next build", "n2"),
		},
		"n3 lost power at 2.0 s and stayed down.": {step(2, 0, run.KindCrash, "crash n3", "n3")},
		"n1 was cut off from the other nodes from 2.0 s to 9.0 s, on and off every 2s.": {
			step(2, 9, run.KindIsolate, "isolate n1 (leader), on and off every 2s", "n1"),
		},
		"From 2.0 s to 9.0 s: a flood in the basement.": {step(2, 9, "flood", "a flood in the basement")},
		"At 2.0 s: flood.": {step(2, 0, "flood", "")},
	} {
		s := persistentSketch()
		s.in.Plan.Injections = steps
		require.Equal(t, want, faultsOf(s.input()))
	}
}

func TestAStepThatOnlyEndsFaultsHasNoSentence(t *testing.T) {
	s := persistentSketch().allObserve(20, 100)
	s.in.Plan.Injections = []run.Injection{
		{At: at(2), Until: at(9), Kind: run.KindPause, Text: "pause n1, n2", Machines: []string{"n1", "n2"},
			HadEffect: true},
		{At: at(3), Until: at(5), Kind: run.KindPause, Text: "pause n3", Machines: []string{"n3"}, HadEffect: true},
		{At: at(5), Kind: run.KindResume, Text: "resume n1, n3", Machines: []string{"n1", "n3"}, HadEffect: true},
		{At: at(9), Kind: run.KindResume, Text: "resume n2", Machines: []string{"n2"}, HadEffect: true},
	}
	require.Equal(t, "n1 and n2 were paused from 2.0 s to 9.0 s. n3 was paused from 3.0 s to 5.0 s.",
		faultsOf(s.input()))
}

func TestRepeatedFaultsShareASentenceIfThereAreMany(t *testing.T) {
	s := persistentSketch().fault(run.KindPause, 80, 90)
	for from := 2.0; from < 80; from += 4 {
		s.fault(run.KindPause, from, from+1)
	}
	require.Equal(t, "n1 was paused from 2.0 s to 3.0 s. The same happened 19 more times, last at 78.0 s. "+
		"n1 was paused from 80.0 s to 90.0 s.", faultsOf(s.input()))

	// Fewer repetitions share a sentence too, and a role is stated only for those in which it held.
	s = persistentSketch()
	for from := 2.0; from < 60; from += 4 {
		s.fault(run.KindPause, from, from+1)
	}
	s.leadsTerm("n1", 40, 2)
	require.Equal(t, "n1 was paused from 2.0 s to 3.0 s. The same happened 9 more times, last at 38.0 s. "+
		"n1, the leader, was paused from 42.0 s to 43.0 s. The same happened 4 more times, last at 58.0 s.",
		faultsOf(s.input()))
}
