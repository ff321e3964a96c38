package clients

import (
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
)

// A lease outlasts so many beats without renewal, and its holder lives for about so many.
const (
	beatsPerTTL  = 5
	beatsPerLife = 30
)

// hold plays one process after another that registers under a lease, renews it for a while, and dies. It stays with a
// server as long as that answers.
func (w *worker) hold() {
	<-w.prepared
	beat := func(call model.Call, asked kv.Data) (kv.Data, model.Phase) {
		answer, phase := w.do(call, asked)
		if phase == model.Unknown {
			w.moveOn()
		}
		time.Sleep(w.about(w.load.BeatInterval))
		return answer, phase
	}
	for !w.stopped() {
		asked := kv.Data{Store: store, TTL: beatsPerTTL * w.load.BeatInterval}
		for _, part := range []string{"address", "version"} {
			name := fmt.Sprintf("%s-%d.%s", w.name, w.op+1, part)
			asked.Entries = append(asked.Entries, kv.Entry{Key: store + "." + name, Value: name})
		}
		granted, phase := beat(model.Grant, asked)
		if phase != model.OK {
			continue
		}
		dies := time.Now().Add(w.about(beatsPerLife * w.load.BeatInterval))
		for phase != model.Fail && time.Now().Before(dies) && !w.stopped() {
			_, phase = beat(model.Renew, kv.Data{Store: store, Lease: granted.Lease})
		}
	}
}
