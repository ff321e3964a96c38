package clients

import (
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
)

// Lease TTL and mean holder lifetime, in heartbeat intervals.
const (
	heartbeatsPerTTL  = 5
	heartbeatsPerLife = 30
)

// hold simulates a series of processes, each of which registers under a lease, renews it for a while, and dies. It
// keeps using one server as long as that server answers.
func (w *worker) hold() {
	<-w.prepared
	heartbeat := func(call model.Call, asked kv.Data) (kv.Data, model.Phase) {
		answer, phase := w.do(call, asked)
		if phase == model.Unknown {
			w.moveOn()
		}
		time.Sleep(w.about(w.load.BeatInterval))
		return answer, phase
	}
	for !w.stopped() {
		asked := kv.Data{Store: store, TTL: heartbeatsPerTTL * w.load.BeatInterval}
		for _, part := range []string{"address", "version"} {
			name := fmt.Sprintf("%s-%d.%s", w.name, w.op+1, part)
			asked.Entries = append(asked.Entries, kv.Entry{Key: store + "." + name, Value: name})
		}
		granted, phase := heartbeat(model.Grant, asked)
		if phase != model.OK {
			continue
		}
		dies := time.Now().Add(w.about(heartbeatsPerLife * w.load.BeatInterval))
		for phase != model.Fail && time.Now().Before(dies) && !w.stopped() {
			_, phase = heartbeat(model.Renew, kv.Data{Store: store, Lease: granted.Lease})
		}
	}
}
