package stores

import (
	"context"
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
	"muster/registries/store"
)

// write runs random operations at about the load's rate.
func (w *worker) write(ctx context.Context) {
	w.prepare(ctx)
	if w.Load.OperationsPerSecond == 0 {
		return
	}
	every := time.Duration(float64(w.Load.PersistentClients) / w.Load.OperationsPerSecond * float64(time.Second))
	for w.writing(ctx) {
		w.step(ctx)
		sleep.For(ctx, w.about(every))
	}
}

// prepare creates the store, and retries until that succeeds.
func (w *worker) prepare(ctx context.Context) {
	for pause := w.Load.WarmUp - time.Since(w.began); sleep.For(ctx, pause); pause = w.about(time.Second) {
		limited, cancel := context.WithTimeout(ctx, w.Load.Timeout)
		err := w.client.Prepare(limited, name)
		cancel()
		if err == nil {
			w.announce.Do(func() { close(w.prepared) })
			return
		}
	}
}

// step runs one random operation.
func (w *worker) step(ctx context.Context) {
	key := kv.Data{Store: name, Key: w.key()}
	write := key
	write.Value = fmt.Sprintf("%s-%d", w.name, w.op+1)
	reads := w.random.Float64() < w.Load.ReadShare
	switch chance := w.random.IntN(10); {
	case w.Load.StoreFeatures.Transactions && !reads && chance >= 7:
		w.transact(ctx, write.Value)
	case w.Load.Store == model.Streams && reads:
		w.do(ctx, model.Consume, kv.Data{Store: name})
	case w.Load.Store == model.Streams, w.Load.Store == model.Queues:
		w.do(ctx, model.Publish, write)
	case w.Load.Store == model.Responders:
		w.do(ctx, model.Put, write)
	case reads:
		w.do(ctx, model.Get, key)
	case chance == 0:
		w.do(ctx, model.Delete, key)
	case chance < 4:
		if found, phase := w.do(ctx, model.Get, key); phase == model.OK {
			write.Expect = &found.Revision
			w.do(ctx, model.Swap, write)
		}
	default:
		w.do(ctx, model.Put, write)
	}
}

// transact writes up to three keys or messages at once. Their values begin with the given one.
func (w *worker) transact(ctx context.Context, value string) {
	asked := kv.Data{Store: name}
	keys := w.random.Perm(w.Load.PersistentServices)
	for i, key := range keys[:min(len(keys), 2+w.random.IntN(2))] {
		entry := kv.Entry{Key: store.Key(name, key+1), Value: fmt.Sprintf("%s.%d", value, i+1)}
		asked.Entries = append(asked.Entries, entry)
	}
	if w.Load.Store == model.Streams {
		w.do(ctx, model.PublishBatch, asked)
		return
	}
	if w.Load.StoreFeatures.PastReads && w.random.IntN(2) == 0 {
		asked.Revision = w.transacted
	}
	answer, _ := w.do(ctx, model.Transact, asked)
	w.transacted = answer.Revision
}
