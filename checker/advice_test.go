package checker

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
)

// ofLoad returns the input of a run of a minute that recorded nothing.
func ofLoad(t *testing.T, load model.Load, faults ...run.Injection) Input {
	details, err := json.Marshal(map[string]any{"load": load})
	require.NoError(t, err)
	return Input{
		Run:     run.Run{Details: details, Lasted: time.Minute, Machines: []run.Machine{{Name: "n1", Role: "node"}}},
		History: model.History{Header: model.Header{Nodes: []string{"n1"}}}, Plan: run.Plan{Strikes: faults},
	}
}

func usualLoad() model.Load {
	return model.Load{
		EphemeralClients: 2, PersistentClients: 2, OperationsPerSecond: 10, ReadShare: 0.5,
		ObserveInterval: time.Second, Stop: 30 * time.Second,
	}
}

func TestEveryUndecidedVerdictNamesAField(t *testing.T) {
	for _, property := range Properties {
		expected := map[Property]Outcome{property: Holds}
		v := Judge(t.Context(), ofLoad(t, usualLoad()), expected)[0]
		if property == Running {
			require.NotEqual(t, Undecided, v.Outcome)
			continue
		}
		assert.Regexp(t, `; (to decide it, .*(load\.|lasts|plan|expect|bounds\.)|no change of load, plan or)`,
			v.Reason, property)
		plain := Judge(t.Context(), Input{}, expected)[0]
		assert.NotContains(t, plain.Reason, "to decide it", "a run without a scenario has no fields")
		assert.NotContains(t, v.Wording, "to decide it")
	}
}

func TestAdviceNamesWhatIsMissing(t *testing.T) {
	cut := func(until time.Duration) []run.Injection {
		return []run.Injection{
			{Kind: run.KindIsolate, At: time.Second, Until: until, Bit: true, Machines: []string{"n1"}},
		}
	}
	for _, c := range []struct {
		property Property
		change   func(*model.Load)
		faults   []run.Injection
		want     string
	}{
		{Linearizable, func(l *model.Load) { l.PersistentClients = 0 }, nil, "set load.persistent_clients"},
		{Linearizable, func(l *model.Load) { l.ReadShare = 0 }, nil, "set load.read_share to 0.5"},
		{Durable, func(l *model.Load) { l.ReadShare = 1 }, nil, "set load.read_share to 0.5"},
		{Durable, func(l *model.Load) { l.OperationsPerSecond = 0 }, nil, "set load.operations_per_second to 10"},
		{Durable, func(l *model.Load) { l.WarmUp = 40 * time.Second }, nil, "set load.warm_up to 8s"},
		{Converged, func(l *model.Load) { l.ObserveInterval = 0 }, nil, "set load.observe_interval"},
		{Converged, func(l *model.Load) { l.ObserveInterval = time.Minute }, nil, "set load.observe_interval to 500ms"},
		{Converged, func(l *model.Load) { l.Stop = 0 }, nil, "set load.stop"},
		{Converged, nil, cut(50 * time.Second), "set lasts to 80s"},
		{Converged, nil, cut(0), "add {at: 6s, fault: {kind: heal}} to plan"},
		{Kept, func(l *model.Load) { l.Protocol = model.GRPC }, nil, "set load.protocol to http"},
		{LocalReads, nil, nil, "set load.read_modes to [linearizable, local]"},
		{Pushed, nil, nil, "set load.subscribers to 1"},
		{Expiry, nil, nil, "add {client: 1, from: 5s} to load.silences"},
		{NoGhost, nil, nil, "set load.leaving to 1"},
		{Probed, nil, nil, "set load.servers to 2"},
		{Services, nil, nil, "set load.variety.operators"},
		{Exercised, nil, nil, "set load.operations_per_second to 20"},
	} {
		load := usualLoad()
		if c.change != nil {
			c.change(&load)
		}
		v := Judge(t.Context(), ofLoad(t, load, c.faults...), map[Property]Outcome{c.property: Holds})[0]
		assert.Contains(t, v.Reason, "; to decide it, "+c.want, c.property)
	}
}

// A long run that meets all preconditions, or in which a fault never ends, gains nothing from being longer.
func TestAdviceAsksForNoLongerRunInVain(t *testing.T) {
	cut := run.Injection{Kind: run.KindIsolate, At: time.Second, Bit: true, Machines: []string{"n1"}}
	for _, faults := range [][]run.Injection{nil, {cut}} {
		for _, property := range Properties {
			in := ofLoad(t, usualLoad(), faults...)
			in.Run.Lasted = time.Hour
			v := Judge(t.Context(), in, map[Property]Outcome{property: Holds})[0]
			assert.NotRegexp(t, `(set|raise) lasts`, v.Reason, property)
			reworded := v
			reworded.Reason, reworded.Wording = "", ""
			assert.Equal(t, Advise(in, v), Advise(in, reworded), property)
		}
	}
}

func TestMissedRate(t *testing.T) {
	for _, c := range []struct {
		name  string
		asked float64
		every time.Duration
		until time.Duration
		want  *MissedRate
	}{
		{"reached", 100, 10 * time.Millisecond, 30 * time.Second, nil},
		{"reached before an outage", 100, 10 * time.Millisecond, 2 * time.Second, nil},
		{"never reached", 1000, 10 * time.Millisecond, 30 * time.Second, &MissedRate{Asked: 1000, Peak: 100}},
		{"too few to tell", 2, 5 * time.Second, 30 * time.Second, nil},
	} {
		load := usualLoad()
		load.OperationsPerSecond = c.asked
		in := ofLoad(t, load)
		for at := time.Duration(0); at < c.until; at += c.every {
			for _, r := range []model.Record{{Client: "p1", Call: model.Query}, {Client: "e1", Call: model.Heartbeat}} {
				r.T, r.Op, r.Phase = at, 1+int64(at/c.every), model.Invoke
				in.History.Records = append(in.History.Records, r)
				r.Phase = model.OK
				in.History.Records = append(in.History.Records, r)
			}
		}
		assert.Equal(t, c.want, Measure(in).MissedRate, c.name)
	}
}
