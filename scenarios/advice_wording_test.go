package scenarios_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// ofLoad returns the input of a run of a minute that recorded nothing.
func ofLoad(t *testing.T, load model.Load, faults ...run.Injection) checker.Input {
	details, err := json.Marshal(map[string]any{"load": load})
	require.NoError(t, err)
	return checker.Input{
		Run:     run.Run{Details: details, Lasted: time.Minute, Machines: []run.Machine{{Name: "n1", Role: "node"}}},
		History: model.History{Header: model.Header{Nodes: []string{"n1"}}}, Plan: run.Plan{Injections: faults},
	}
}

func verdictOf(t *testing.T, in checker.Input, property verdict.Property) verdict.Verdict {
	return checker.Judge(t.Context(), in, map[verdict.Property]verdict.Outcome{property: verdict.Holds})[0]
}

func usualLoad() model.Load {
	return model.Load{
		EphemeralClients: 2, PersistentClients: 2, OperationsPerSecond: 10, ReadShare: 0.5,
		ObserveInterval: time.Second, Stop: 30 * time.Second,
	}
}

func TestEveryUndecidedVerdictNamesAField(t *testing.T) {
	for _, property := range checker.Properties {
		v := verdictOf(t, ofLoad(t, usualLoad()), property)
		if property == verdict.Running {
			require.NotEqual(t, verdict.Undecided, v.Outcome)
			continue
		}
		assert.Regexp(t, `; (to decide it, .*(load\.|lasts|plan|expect|bounds\.)|no change of load, plan or)`,
			v.Reason, property)
		plain := verdictOf(t, checker.Input{}, property)
		assert.NotContains(t, plain.Reason, "to decide it", "a run without a scenario has no fields")
		assert.NotContains(t, v.Wording, "to decide it")
	}
}

func TestAdviceNamesWhatIsMissing(t *testing.T) {
	cut := func(until time.Duration) []run.Injection {
		return []run.Injection{
			{Kind: run.KindIsolate, At: time.Second, Until: until, HadEffect: true, Machines: []string{"n1"}},
		}
	}
	for _, c := range []struct {
		property verdict.Property
		change   func(*model.Load)
		faults   []run.Injection
		want     string
	}{
		{verdict.Linearizable, func(l *model.Load) { l.PersistentClients = 0 }, nil, "set load.persistent_clients"},
		{verdict.Linearizable, func(l *model.Load) { l.ReadShare = 0 }, nil, "set load.read_share to 0.5"},
		{verdict.Durable, func(l *model.Load) { l.ReadShare = 1 }, nil, "set load.read_share to 0.5"},
		{verdict.Durable, func(l *model.Load) { l.OperationsPerSecond = 0 }, nil,
			"set load.operations_per_second to 10"},
		{verdict.Durable, func(l *model.Load) { l.WarmUp = 40 * time.Second }, nil, "set load.warm_up to 8s"},
		{verdict.Converged, func(l *model.Load) { l.ObserveInterval = 0 }, nil, "set load.observe_interval"},
		{verdict.Converged, func(l *model.Load) { l.ObserveInterval = time.Minute }, nil,
			"set load.observe_interval to 500ms"},
		{verdict.Converged, func(l *model.Load) { l.Stop = 0 }, nil, "set load.stop"},
		{verdict.Converged, nil, cut(50 * time.Second), "set lasts to 80s"},
		{verdict.Converged, nil, cut(0), "add {at: 6s, fault: {kind: heal}} to plan"},
		{verdict.Kept, func(l *model.Load) { l.Protocol = model.GRPC }, nil, "set load.protocol to http"},
		{verdict.Kept, nil, cut(50 * time.Second), "set lasts to 80s"},
		{verdict.LocalReads, nil, nil, "set load.read_modes to [linearizable, local]"},
		{verdict.Pushed, nil, nil, "set load.subscribers to 1"},
		{verdict.Expiry, nil, nil, "set load.steady_calls.interval to 1s and set load.steady_calls.deaths to true"},
		{verdict.NoGhost, nil, nil, "set load.steady_calls.interval to 1s"},
		{verdict.Probed, nil, nil, "set load.servers to 2"},
		{verdict.Services, nil, nil, "set load.variety.operators"},
		{verdict.Exercised, nil, nil, "set load.operations_per_second to 20"},
	} {
		load := usualLoad()
		if c.change != nil {
			c.change(&load)
		}
		v := verdictOf(t, ofLoad(t, load, c.faults...), c.property)
		assert.Contains(t, v.Reason, "; to decide it, "+c.want, c.property)
	}
}

// A long run that meets all preconditions, or in which a fault never ends, gains nothing from being longer.
func TestAdviceAsksForNoLongerRunInVain(t *testing.T) {
	cut := run.Injection{Kind: run.KindIsolate, At: time.Second, HadEffect: true, Machines: []string{"n1"}}
	for _, faults := range [][]run.Injection{nil, {cut}} {
		for _, property := range checker.Properties {
			in := ofLoad(t, usualLoad(), faults...)
			in.Run.Lasted = time.Hour
			v := verdictOf(t, in, property)
			assert.NotRegexp(t, `(set|raise) lasts`, v.Reason, property)
			reworded := v
			reworded.Reason, reworded.Wording = "", ""
			assert.Equal(t, checker.Advise(in, v), checker.Advise(in, reworded), property)
		}
	}
}
