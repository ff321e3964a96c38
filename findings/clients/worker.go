package clients

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"muster/model"
	"muster/model/kv"
)

// store is the bucket or the stream that all clients use.
const store = "orders"

// Key returns the name of a store's key or subject. Numbers run from 1 to the load's PersistentServices.
func Key(store string, number int) string { return fmt.Sprintf("%s.%d", store, number) }

// worker is one client. It does one thing at a time.
type worker struct {
	*workload
	name   string
	number int // among the workers of its role
	at     int // the server that it prefers
	client Client
	random *rand.Rand
	op     int64
	// transacted is the revision of its last transaction, or 0 if that did not succeed.
	transacted uint64
}

// moveOn switches the client to the next server.
func (w *worker) moveOn() {
	w.at = (w.at + 1) % len(w.servers)
	w.client = w.servers[w.at]
}

// about returns a random duration between 0.5 and 1.5 times mean.
func (w *worker) about(mean time.Duration) time.Duration {
	return mean/2 + time.Duration(w.random.Int64N(int64(mean)+1))
}

// stopped reports whether the time for writing is over.
func (w *worker) stopped() bool { return w.load.Stop > 0 && time.Since(w.began) >= w.load.Stop }

// key draws one of the keys or subjects.
func (w *worker) key() string { return Key(store, 1+w.random.IntN(w.load.PersistentServices)) }

// prepare creates the store, and retries until that succeeds.
func (w *worker) prepare() {
	time.Sleep(w.load.WarmUp - time.Since(w.began))
	for {
		ctx, cancel := context.WithTimeout(context.Background(), w.load.Timeout)
		err := w.client.Prepare(ctx, store)
		cancel()
		if err == nil {
			w.announce.Do(func() { close(w.prepared) })
			return
		}
		time.Sleep(w.about(time.Second))
	}
}

// work runs random operations at about the load's rate.
func (w *worker) work() {
	w.prepare()
	every := time.Duration(float64(w.load.PersistentClients) / w.load.OperationsPerSecond * float64(time.Second))
	for w.load.OperationsPerSecond > 0 && !w.stopped() {
		w.step()
		time.Sleep(w.about(every))
	}
}

// step runs one random operation.
func (w *worker) step() {
	key := kv.Data{Store: store, Key: w.key()}
	write := key
	write.Value = fmt.Sprintf("%s-%d", w.name, w.op+1)
	reads := w.random.Float64() < w.load.ReadShare
	switch chance := w.random.IntN(10); {
	case w.load.StoreFeatures.Transactions && !reads && chance >= 7:
		w.transact(write.Value)
	case w.load.Store == model.Streams && reads:
		w.do(model.Consume, kv.Data{Store: store})
	case w.load.Store == model.Streams, w.load.Store == model.Queues:
		w.do(model.Publish, write)
	case w.load.Store == model.Responders:
		w.do(model.Put, write)
	case reads:
		w.do(model.Get, key)
	case chance == 0:
		w.do(model.Delete, key)
	case chance < 4:
		if found, phase := w.do(model.Get, key); phase == model.OK {
			write.Expect = &found.Revision
			w.do(model.Swap, write)
		}
	default:
		w.do(model.Put, write)
	}
}

// transact writes up to three keys or messages at once. Their values begin with the given one.
func (w *worker) transact(value string) {
	asked, keys := kv.Data{Store: store}, w.random.Perm(w.load.PersistentServices)
	for i, key := range keys[:min(len(keys), 2+w.random.IntN(2))] {
		asked.Entries = append(asked.Entries, kv.Entry{Key: Key(store, key+1), Value: fmt.Sprintf("%s.%d", value, i+1)})
	}
	if w.load.Store == model.Streams {
		w.do(model.PublishBatch, asked)
		return
	}
	if w.load.StoreFeatures.PastReads && w.random.IntN(2) == 0 {
		asked.Revision = w.transacted
	}
	answer, _ := w.do(model.Transact, asked)
	w.transacted = answer.Revision
}

// read periodically reads the whole store.
func (w *worker) read() {
	<-w.prepared
	call := model.Range
	if w.load.Store == model.Streams || w.load.Store == model.Queues {
		call = model.Consume
	}
	for {
		time.Sleep(w.load.ObserveInterval)
		w.do(call, kv.Data{Store: store})
	}
}

// inspect periodically reads one server's replica, if the server allows that.
func (w *worker) inspect() {
	<-w.prepared
	for inspector, can := w.client.(Inspector); can; {
		time.Sleep(w.load.ObserveInterval)
		w.record(model.Record{Call: model.Inspect, Node: w.nodes[w.at], Data: &kv.Data{Store: store}}, w.load.Timeout,
			func(ctx context.Context) (kv.Data, string, error) {
				found, err := inspector.Inspect(ctx, store)
				return found, w.nodes[w.at], err
			})
	}
}

// compact periodically compacts the store's history up to the current revision.
func (w *worker) compact() {
	<-w.prepared
	for !w.stopped() {
		time.Sleep(w.about(w.load.CompactInterval))
		if now, phase := w.do(model.Range, kv.Data{Store: store}); phase == model.OK {
			w.do(model.Compact, kv.Data{Store: store, Revision: now.Revision})
		}
	}
}

// do runs and records one call, and returns its answer and outcome.
func (w *worker) do(call model.Call, asked kv.Data) (kv.Data, model.Phase) {
	return w.record(model.Record{Call: call, Data: &asked}, w.load.Timeout,
		func(ctx context.Context) (kv.Data, string, error) { return w.client.Do(ctx, call, asked) })
}

// record runs an operation, and records its invocation and its completion.
func (w *worker) record(
	r model.Record, timeout time.Duration, operation func(context.Context) (answer kv.Data, node string, err error),
) (kv.Data, model.Phase) {
	w.op++
	r.Client, r.Op, r.Phase = w.name, w.op, model.Invoke
	w.print(r)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	answer, node, err := operation(ctx)
	r.Node, r.Phase, r.Data = node, model.OK, &answer
	switch {
	case errors.Is(err, ErrMismatch):
		r.Phase, r.Error, answer.Mismatch = model.Fail, err.Error(), true
	case errors.Is(err, ErrRefused):
		r.Phase, r.Data, r.Error = model.Fail, nil, err.Error()
	case err != nil:
		r.Phase, r.Data, r.Error = model.Unknown, nil, err.Error()
	}
	w.print(r)
	return answer, r.Phase
}
