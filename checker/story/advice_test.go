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
		stop, end time.Duration
		rollCall  model.RollCall
		options   map[string]string
		want      string
	}{
		"an early stop": {stop: 30 * s, end: 80 * s, want: "; to decide it, set load.stop to 61s"},
		"an early end":  {end: 50 * s, want: "; to decide it, set lasts to 76s"},
		"a late stop": {stop: 65 * s, end: 80 * s,
			want: "; to decide it, add {from: 52s, wait: 7s, update: true} to load.roll_calls"},
		"an early roll call": {stop: 65 * s, end: 80 * s, rollCall: model.RollCall{From: 9 * s, Wait: s},
			want: "; to decide it, move the last of load.roll_calls to 52s"},
		"a late roll call": {stop: 65 * s, end: 80 * s, rollCall: model.RollCall{From: 79 * s, Wait: s},
			want: "; to decide it, set lasts to 95s"},
		"a whole roll call": {stop: 65 * s, end: 80 * s, rollCall: model.RollCall{From: 52 * s, Wait: s},
			want: "; no value of load.stop or lasts helps, because even the last of load.roll_calls " +
				"did not make that call there"},
		"a run that is longer than its file": {stop: 55 * s, end: 90 * s,
			options: map[string]string{run.OptionAsNacos: "true"},
			want:    "; to decide it, set load.stop to 61s and set lasts to 90s"},
	} {
		a := story.Adviser{
			Property: verdict.Available, Cause: verdict.CauseLoadStopped, Run: run.Run{Options: c.options},
			Plan: restart, Load: model.Load{PersistentClients: 2, Stop: c.stop},
			Bounds: story.Bounds{Sync: 5 * s}, End: c.end, LastStep: 36 * s, Settled: 51 * s, Recovers: true,
		}
		if c.rollCall.From > 0 {
			a.Load.RollCalls = []model.RollCall{c.rollCall}
		}
		assert.Equal(t, c.want, a.Advise().String(), name)
	}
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
