package stores

import (
	"context"
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
)

// heartbeatsPerLife is the mean lifetime of a holder, in heartbeat intervals.
const heartbeatsPerLife = 30

// hold simulates a series of processes, each of which registers under a lease, renews it for a while, and dies. It
// keeps using one server as long as that server answers.
func (w *worker) hold(ctx context.Context) {
	heartbeat := func(call model.Call, asked kv.Data) (kv.Data, model.Phase) {
		answer, phase := w.do(ctx, call, asked)
		if phase == model.Unknown {
			w.moveOn()
		}
		sleep.For(ctx, w.about(w.Load.BeatInterval))
		return answer, phase
	}
	for w.awaitStore(ctx) && w.writing(ctx) {
		asked := kv.Data{Store: name, TTL: model.HeartbeatsPerStoreLease * w.Load.BeatInterval}
		for _, part := range []string{"address", "version"} {
			value := fmt.Sprintf("%s-%d.%s", w.name, w.op+1, part)
			asked.Entries = append(asked.Entries, kv.Entry{Key: name + "." + value, Value: value})
		}
		granted, phase := heartbeat(model.Grant, asked)
		if phase != model.OK {
			continue
		}
		dies := time.Now().Add(w.about(heartbeatsPerLife * w.Load.BeatInterval))
		for phase != model.Fail && time.Now().Before(dies) && w.writing(ctx) {
			_, phase = heartbeat(model.Renew, kv.Data{Store: name, Lease: granted.Lease})
		}
	}
}
