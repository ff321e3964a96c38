package stores

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// worker is one client. It does one thing at a time.
type worker struct {
	*workload
	name   string
	number int // among the workers of its role
	at     int // the server that it prefers
	client store.Client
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

// writing reports whether it is still the time for writing.
func (w *worker) writing(ctx context.Context) bool {
	stopped := w.Load.Stop > 0 && time.Since(w.began) >= w.Load.Stop
	return !stopped && ctx.Err() == nil
}

// key draws one of the keys or subjects.
func (w *worker) key() string { return store.Key(name, 1+w.random.IntN(w.Load.PersistentServices)) }

// do runs and records one call, and returns its answer and outcome.
func (w *worker) do(ctx context.Context, call model.Call, asked kv.Data) (kv.Data, model.Phase) {
	return w.record(ctx, model.Record{Call: call, Data: &asked}, w.Load.Timeout,
		func(ctx context.Context) (kv.Data, string, error) { return w.client.Do(ctx, call, asked) })
}

// operation is a call at a server. node is the name of the server that answered, or "".
type operation func(context.Context) (answer kv.Data, node string, err error)

// record runs an operation, and records its invocation and its completion.
func (w *worker) record(
	ctx context.Context, r model.Record, timeout time.Duration, do operation,
) (kv.Data, model.Phase) {
	w.op++
	r.Client = w.name
	r.Op = w.op
	r.Phase = model.Invoke
	w.History.Print(r)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answer, node, err := do(ctx)
	r.Node = node
	r.Data = nil
	switch {
	case err == nil:
		r.Phase = model.OK
		r.Data = &answer
	case errors.Is(err, store.ErrMismatch):
		answer.Mismatch = true
		r.Phase = model.Fail
		r.Data = &answer
	case errors.Is(err, store.ErrRefused):
		r.Phase = model.Fail
	default:
		r.Phase = model.Unknown
	}
	if err != nil {
		r.Error = err.Error()
	}
	w.History.Print(r)
	return answer, r.Phase
}
