package clients

import (
	"cmp"
	"context"
	"time"

	"muster/model"
	"muster/model/kv"
)

// Watcher is a Client whose server streams changes.
type Watcher interface {
	// Watch calls notify with a store's changes, starting at a revision and in the server's order, until ctx or the
	// server ends the watch. If the revision has been compacted, it returns the oldest remaining one.
	Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (oldest uint64, err error)
}

// watch subscribes to all keys, or for every fourth subscriber to one. It moves from server to server, and resumes
// after the last change that it received.
func (w *worker) watch() {
	const reconnect, stay = 200 * time.Millisecond, 24 * time.Hour
	<-w.prepared
	asked := kv.Data{Store: store, Revision: 1, Detailed: true}
	if w.number%4 == 3 {
		asked.Key = w.key()
	}
	notify := func(changes kv.Data) {
		w.print(model.Record{Client: w.name, Op: w.op, Phase: model.Event, Call: model.Watched, Data: &changes})
		for _, e := range changes.Entries {
			asked.Revision = max(asked.Revision, e.Revision+1)
		}
	}
	for {
		watcher, can := w.client.(Watcher)
		if !can {
			return
		}
		lasts := w.about(cmp.Or(w.load.WatchFor, stay))
		w.record(model.Record{Call: model.Watch, Node: w.nodes[w.at], Data: &asked}, lasts,
			func(ctx context.Context) (kv.Data, string, error) {
				oldest, err := watcher.Watch(ctx, asked, notify)
				asked.Revision = max(asked.Revision, oldest)
				return kv.Data{}, w.nodes[w.at], err
			})
		time.Sleep(w.about(reconnect))
		w.moveOn()
	}
}
