package checker

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model/run"
)

// requireIndependent checks that a property gets the same verdict whether it is the only one that a run expects, or all
// are expected. The case of each tolerance passes through it, and in a campaign every sketch.
//
// Exercised is exempt, because its subject is whether the run has tested what it expects.
func requireIndependent(t *testing.T, in Input, property Property) {
	t.Helper()
	if property == Exercised {
		return
	}
	among := func(properties ...Property) Verdict {
		expected := map[Property]Outcome{}
		in.Run.Expect = map[string]string{}
		for _, p := range properties {
			expected[p] = Holds
			in.Run.Expect[string(p)] = string(Holds)
		}
		verdicts := Judge(t.Context(), in, expected)
		return verdicts[slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Property == property })]
	}
	require.Equal(t, among(property), among(Properties...), "%s depends on the other expectations", property)
}

func TestOnlyATraitLetsTheAnswersOfANodeStepBack(t *testing.T) {
	stepsBack := func() *sketch {
		return alive(100).fault(run.KindIsolate, 5, 10).registers("e1", second, 50, 50.1).
			observes("n1", 51, 100, second).observes("n2", 51, 60, second).observes("n2", 60, 62, subject).
			observes("n2", 62, 100, second)
	}
	kind := func(s *sketch) IncidentKind { return s.judged(t, AsWritten).Incidents[0].Kind }
	require.Equal(t, Wrong, kind(stepsBack().tolerating(StaleRoute)), "this tolerance covers only failed reads")

	declared := stepsBack()
	declared.in.Run.Traits = &run.Traits{ReadsAnyReplica: true}
	require.Equal(t, Late, kind(declared))

	older := stepsBack().tolerating()
	older.in.Run.Options["judged-by"] = "groups"
	older.in.Run.Traits = &run.Traits{}
	older.in.Run.Options[run.OptionRegistry] = "nats@2.15.2"
	require.Equal(t, Late, kind(older))

	ofFile := stepsBack().tolerating(StaleRoute)
	ofFile.in.Run.Traits = &run.Traits{}
	ofFile.in.Run.Options[run.OptionSystem] = "system.yaml"
	require.Equal(t, Wrong, kind(ofFile), "its driver records the trait")
	ofFile.in.Run.Options["judged-by"] = "groups"
	require.Equal(t, Late, kind(ofFile))
}
