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
