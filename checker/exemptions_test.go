package checker

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/api"
	"muster/model/kv"
	"muster/model/run"
)

func TestTraitsDecideWhatAnUpdateDoes(t *testing.T) {
	third := instance(1, "3")
	system := func(traits run.Traits) *sketch {
		s := persistentSketch().registers("c1", subject, 1, 1.1)
		s.in.Run.Traits = &traits
		return s
	}
	revived := func(traits run.Traits) *sketch {
		return system(traits).deregisters("c1", subject, 2, 2.1).overrides(second, 3).allObserve(50, 60, second)
	}
	replaced := func(traits run.Traits) *sketch {
		return system(traits).overrides(second, 10).registers("c1", third, 20, 20.1).allObserve(50, 60, third)
	}
	checkExamples(t, Durable, []example{
		{"it registers", revived(run.Traits{UpdateReplaces: true}), Holds, ""},
		{"it does not", revived(run.Traits{}), Violated, "deregister"},
		{"it must survive a registration", replaced(run.Traits{KeepsOverrides: true}), Violated, ""},
		{"it need not", replaced(run.Traits{}), Holds, ""},
	})
}

func TestAGrantedLeaseReplacesTheExpectedOne(t *testing.T) {
	expires := func(when float64, written ...string) *sketch {
		s := ephemeralSketch(60).registers("c1", subject, 1, 1.1).allObserve(2, when, subject).allObserve(when, 60)
		s.records[1].Data, s.in.Run.WrittenBounds = &kv.Data{TTL: 21 * time.Second}, written
		s.in.Bounds.UnhealthyAfter = s.in.Bounds.RemovedAfter
		return s
	}
	checkExamples(t, Expiry, []example{
		{"in time", expires(23), Holds, ""},
		{"early", expires(20), Violated, "rules that out"},
		{"late", expires(33), Violated, "must be gone"},
		{"the file knows better", expires(23, "removed_after"), Violated, "rules that out"},
	})
}

func TestARestartedNodeKeepsWhatItHasLoaded(t *testing.T) {
	// The connection is at n1, which n3 does not reach.
	drops := func(when float64) *sketch {
		return alive(100).speaking(model.GRPC, "nacos2").onLinks(run.KindPartition, 12, 50, "n3", "n1").
			fault(run.KindKill, 14, 16).on("n3").observes("n3", 17, when, subject).observes("n3", when, 50).allObserve(
			90, 100, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"at once", drops(19), Violated, "n3 does not list"},
		{"after the timeout", drops(37), Holds, ""},
	})
}

func TestAServerIsProbedAgainAfterItsReturn(t *testing.T) {
	s := persistentSketch().serves(subject, model.ServerListens, 1).registers("v1", subject, 1, 2).
		deregisters("v1", subject, 5, 6).registers("v1", subject, 10, 11).allObserve(50, 60, sick(subject))
	require.Equal(t, Violated, s.judged(t, Probed).Outcome)
	require.Equal(t, Violated, s.mayDeregister("v1", subject, 3).judged(t, Probed).Outcome)
}

func TestRepeatedPushesCountAgainAfterAnInstanceIsEnabled(t *testing.T) {
	disabled := subject
	disabled.Enabled = false
	s := alive(60).registers("e1", disabled, 3, 3.1).registers("e1", subject, 6, 6.1).
		pushed("s1", 7, subject).pushed("s1", 30, subject).pushed("s1", 31, subject)
	require.Equal(t, Violated, s.judged(t, NoRepeat).Outcome)
	require.Equal(t, []Exemption{{Name: "configured", Count: 1}}, s.overrides(subject, 8).judged(t, NoRepeat).Exempt)
}

func TestExemptionsAreCountedByName(t *testing.T) {
	slow := persistentSketch().onLinks(run.KindSlowLink, 10, 0, "clients", "n3").with(
		delayed(300*time.Millisecond)).failsEach("n3", model.Query, 20, 20)
	slow.in.Run.Details = []byte(`{"load": {"timeout_ns": 100000000}}`)
	invalid := persistentSketch().writes("c1", model.Register, instance(1, strings.Repeat("x", 2*api.MaxMetadata)), 5,
		6, model.Fail)
	invalid.records[1].Status, invalid.in.Run.Details = http.StatusBadRequest,
		[]byte(`{"load": {"variety": {"extremes": true}}}`)
	for name, c := range map[string]toleranceCase{
		"short-timeout":   {Available, slow},
		"invalid-request": {Available, invalid},
		"leader-transfer": {Available, persistentSketch().operatesOn("n1", model.TransferLeader, 20,
			model.OK).mayRegister("c1", subject, 20.5)},
		"filtered": {NoRepeat, alive(60).announces(model.Subscribed, 5, "east")},
		"updated":  {Linearizable, rewritten().overrides(second, 30).lists("c2", 40, 41, second)},
	} {
		require.Equal(t, []Exemption{{Name: name, Count: 1}}, c.sketch.judged(t, c.property).Exempt)
	}
}

func TestASkippedStepOfAUsersPlanLeavesTheRunUndecided(t *testing.T) {
	const file, optional = `{"file": "own.yaml"}`, `{"file": "own.yaml", "plan": [{}, {"fault": {"optional": true}}]}`
	// skips has a cut with an effect, another fault, and then a skipped step.
	skips := func(details string, fault run.Kind, until float64, skipped run.Kind) *sketch {
		s := busy(50).fault(run.KindIsolate, 1, 2).fault(fault, 3, until).fault(skipped, 9, 0)
		s.in.Plan.Injections[2].Skipped = "no target"
		s.in.Run.Details = []byte(details)
		return s
	}
	for name, c := range map[string]struct {
		sketch *sketch
		want   Outcome
	}{
		"a restart":                     {skips(file, run.KindKill, 0, run.KindRestart), Undecided},
		"a fault":                       {skips(file, run.KindKill, 4, run.KindPause), Undecided},
		"a restart in the catalog":      {skips("{}", run.KindKill, 0, run.KindRestart), Holds},
		"a restart in case of an exit":  {skips(file, run.KindDiskErrors, 4, run.KindRestart), Holds},
		"the undo of an optional fault": {skips(optional, run.KindKill, 4, run.KindRestart), Holds},
		"one that leaves that fault":    {skips(optional, run.KindKill, 0, run.KindRestart), Undecided},
		"an undo of another kind":       {skips(optional, run.KindKill, 4, run.KindResume), Undecided},
	} {
		for _, expected := range []map[Property]Outcome{nil, {Exercised: Holds}} {
			v := Judge(t.Context(), c.sketch.input(), expected)[0]
			require.Equal(t, c.want, v.Outcome, "%s: %s", name, v)
		}
	}
}
