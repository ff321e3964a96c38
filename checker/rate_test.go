package checker

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/model"
	"muster/model/run"
)

// Registrations, their repetitions and the departures come in bursts, which are not the load's operations.
func TestBurstsDoNotReachTheRate(t *testing.T) {
	load := model.Load{EphemeralClients: 300, OperationsPerSecond: 2, Stop: time.Minute}
	details, err := json.Marshal(map[string]any{"load": load})
	require.NoError(t, err)
	in := Input{Run: run.Run{Details: details, Lasted: 2 * time.Minute}}
	burst := func(op int64, at time.Duration, call model.Call, version string) {
		for i := range load.EphemeralClients {
			r := model.Record{T: at, Client: fmt.Sprint("e", i+1), Op: op, Call: call, Ephemeral: true,
				Instance: &model.Instance{IP: "10.1.0.1", Port: i, Metadata: map[string]string{"v": version}}}
			for _, r.Phase = range []model.Phase{model.Invoke, model.OK} {
				in.History.Records = append(in.History.Records, r)
			}
		}
	}
	burst(1, time.Second, model.Register, "1")
	burst(2, 30*time.Second, model.Register, "1")
	burst(4, time.Minute, model.Deregister, "1")
	assert.Equal(t, &measure.MissedRate{Asked: 2}, measure.MissedRateOf(in.indexed()))
	burst(3, 40*time.Second, model.Register, "2")
	assert.Nil(t, measure.MissedRateOf(in.indexed()), "these are updates")
}

func TestMissedRate(t *testing.T) {
	for _, c := range []struct {
		name  string
		asked float64
		every time.Duration
		until time.Duration
		want  *measure.MissedRate
	}{
		{"reached", 100, 10 * time.Millisecond, 30 * time.Second, nil},
		{"reached before an outage", 100, 10 * time.Millisecond, 2 * time.Second, nil},
		{"never reached", 1000, 10 * time.Millisecond, 30 * time.Second, &measure.MissedRate{Asked: 1000, Peak: 100}},
		{"too few to tell", 2, 5 * time.Second, 30 * time.Second, nil},
	} {
		load := model.Load{PersistentClients: 2, OperationsPerSecond: c.asked, Stop: 30 * time.Second}
		details, err := json.Marshal(map[string]any{"load": load})
		require.NoError(t, err)
		in := Input{Run: run.Run{Details: details, Lasted: time.Minute}}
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
