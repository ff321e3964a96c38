package stores

import (
	"cmp"
	"context"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
	"muster/registries/store"
)

// watch subscribes to all keys, or for every fourth subscriber to one. It moves from server to server, and resumes
// after the last change that it received.
func (w *worker) watch(ctx context.Context) {
	const reconnect, stay = 200 * time.Millisecond, 24 * time.Hour
	asked := kv.Data{Store: name, Revision: 1, Detailed: true}
	if w.number%4 == 3 {
		asked.Key = w.key()
	}
	for w.awaitStore(ctx) && ctx.Err() == nil {
		watcher, can := w.client.(store.Watcher)
		if !can {
			return
		}
		lasts := w.about(cmp.Or(w.Load.WatchFor, stay))
		w.record(ctx, model.Record{Call: model.Watch, Node: w.Nodes[w.at], Data: &asked}, lasts,
			func(ctx context.Context) (kv.Data, string, error) {
				return kv.Data{}, w.Nodes[w.at], w.follow(ctx, watcher, &asked)
			})
		sleep.For(ctx, w.about(reconnect))
		w.moveOn()
	}
}

// follow records the changes of one watch, and advances asked to the revision at which the next one must begin.
//
// With StoreFeatures.WatchStall, it reads and stalls in turn while the others write. It reads for twice as long, so
// that it catches up.
func (w *worker) follow(ctx context.Context, watcher store.Watcher, asked *kv.Data) error {
	stall := w.Load.StoreFeatures.WatchStall
	var stallsAt time.Time
	oldest, err := watcher.Watch(ctx, *asked, func(changes kv.Data) {
		w.History.Print(model.Record{Client: w.name, Op: w.op, Phase: model.Event, Call: model.Watched, Data: &changes})
		for _, e := range changes.Entries {
			asked.Revision = max(asked.Revision, e.Revision+1)
		}
		if stall > 0 && w.writing(ctx) && time.Now().After(stallsAt) {
			sleep.For(ctx, w.about(stall))
			stallsAt = time.Now().Add(w.about(2 * stall))
		}
	})
	asked.Revision = max(asked.Revision, oldest)
	return err
}
