package stores

import (
	"context"

	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
	"muster/registries/store"
)

// read periodically reads the whole store.
func (w *worker) read(ctx context.Context) {
	call := model.Range
	if w.Load.Store == model.Streams || w.Load.Store == model.Queues {
		call = model.Consume
	}
	for w.awaitStore(ctx) && sleep.For(ctx, w.Load.ObserveInterval) {
		w.do(ctx, call, kv.Data{Store: name})
	}
}

// inspect periodically reads one server's replica, if the server allows that.
func (w *worker) inspect(ctx context.Context) {
	inspector, can := w.client.(store.Inspector)
	node := w.Nodes[w.at]
	for can && w.awaitStore(ctx) && sleep.For(ctx, w.Load.ObserveInterval) {
		w.record(ctx, model.Record{Call: model.Inspect, Node: node, Data: &kv.Data{Store: name}}, w.Load.Timeout,
			func(ctx context.Context) (kv.Data, string, error) {
				found, err := inspector.Inspect(ctx, name)
				return found, node, err
			})
	}
}

// compact periodically compacts the store's history up to the current revision.
func (w *worker) compact(ctx context.Context) {
	for w.awaitStore(ctx) && w.writing(ctx) && sleep.For(ctx, w.about(w.Load.CompactInterval)) {
		if now, phase := w.do(ctx, model.Range, kv.Data{Store: name}); phase == model.OK {
			w.do(ctx, model.Compact, kv.Data{Store: name, Revision: now.Revision})
		}
	}
}
