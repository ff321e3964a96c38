package story_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestNoLoadIsAdvisedForReadsThatASystemLacks(t *testing.T) {
	for name, load := range map[string]model.Load{
		"no clients": {},
		"the mode is set": {
			PersistentClients: 2, PersistentServices: 1, ReadModes: []model.ReadMode{model.ReadLinearizable},
		},
	} {
		a := story.Adviser{
			Property: verdict.Linearizable, Load: load, Run: run.Run{Traits: &run.Traits{OnlyLocalReads: true}},
		}
		assert.Equal(t, "; this system has no linearizable reads; to decide it, remove linearizable from expect",
			a.Advise().String(), name)
	}
}

func TestAdviceOnAnUntriedRecoveryNeverLowersATime(t *testing.T) {
	const s = time.Second
	restart := run.Plan{Injections: []run.Injection{{Kind: run.KindRestart, At: 36 * s}}}
	for name, c := range map[string]struct {
		end, tail, interval time.Duration
		want                string
	}{
		"no steady calls": {end: 80 * s, tail: 33 * s, want: "; to decide it, set load.steady_calls.interval to 1s"},
		"an early end":    {end: 50 * s, tail: 33 * s, interval: s, want: "; to decide it, set lasts to 69s"},
		"both": {end: 50 * s, tail: 40 * s,
			want: "; to decide it, set load.steady_calls.interval to 1s and set lasts to 76s"},
		"a run without a recorded tail": {end: 50 * s, interval: s, want: "; to decide it, set lasts to 61s"},
	} {
		a := story.Adviser{
			Property: verdict.Available, Cause: verdict.CauseLoadStopped, Run: run.Run{Tail: c.tail}, Plan: restart,
			Load: model.Load{
				PersistentClients: 2, Stop: 30 * s, SteadyCalls: model.SteadyCalls{Interval: c.interval},
				ObserveInterval: s,
			},
			Bounds: story.Bounds{Sync: 5 * s}, End: c.end, LastStep: 36 * s, Settled: 51 * s, Recovers: true,
		}
		assert.Equal(t, c.want, a.Advise().String(), name)
	}
}

func TestAdviceSlowsTheSteadyCallsIfTheyHaveTooManyOrders(t *testing.T) {
	a := story.Adviser{
		Property: verdict.Linearizable, Cause: verdict.CauseTooManyOrders, Subject: verdict.OfSteadyCalls,
		End: time.Minute,
		Load: model.Load{
			PersistentClients: 4, OperationsPerSecond: 10, ReadShare: 0.5,
			SteadyCalls: model.SteadyCalls{Interval: time.Second, Hold: 6 * time.Second},
		},
	}
	assert.Equal(t, "; to decide it, set load.steady_calls.interval to 4s, set load.steady_calls.roaming_interval "+
		"to 4s and set load.steady_calls.hold to 12s", a.Advise().String())
}

func TestAdviceSaysSoIfAValueIsAtItsLimit(t *testing.T) {
	for name, a := range map[string]story.Adviser{
		"a rate of 0": {Property: verdict.Linearizable, Cause: verdict.CauseTooManyOrders},
		"a minimum of 1": {
			Property: verdict.Exercised, Cause: verdict.CauseNothingToJudge, End: time.Minute, Needed: 1,
			Bounds: story.Bounds{MinOperations: 1},
		},
	} {
		assert.Empty(t, a.Advise().Edits, name)
		assert.Contains(t, a.Advise().String(), "no value of", name)
	}
}
