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

// worker is one client. It does one thing at a time.
type worker struct {
	*play
	name   string
	client Client
	random *rand.Rand
	op     int64
	// seen is the revision that the client last saw of each key.
	seen map[string]uint64
}

// prepare makes the store, however long that takes.
func (w *worker) prepare() {
	time.Sleep(w.load.WarmUp)
	for {
		ctx, cancel := context.WithTimeout(context.Background(), w.load.Timeout)
		err := w.client.Prepare(ctx, store)
		cancel()
		if err == nil {
			return
		}
		time.Sleep(time.Second/2 + time.Duration(w.random.Int64N(int64(time.Second))))
	}
}

// work does what the load asks of each client, at times that vary around its rate.
func (w *worker) work() {
	w.prepare()
	every := time.Duration(float64(w.load.PersistentClients) / w.load.OperationsPerSecond * float64(time.Second))
	for w.load.Stop == 0 || time.Since(w.began) < w.load.Stop {
		w.do(w.next())
		time.Sleep(every/2 + time.Duration(w.random.Int64N(int64(every))))
	}
}

// next draws what to do.
func (w *worker) next() (model.Call, kv.Data) {
	key := fmt.Sprintf("%s.%d", store, 1+w.random.IntN(w.load.PersistentServices))
	asked := kv.Data{Store: store, Key: key}
	reads := w.random.Float64() < w.load.ReadShare
	value := fmt.Sprintf("%s-%d", w.name, w.op+1)
	switch chance := w.random.IntN(10); {
	case w.load.Store == model.Streams && reads:
		return model.Consume, kv.Data{Store: store}
	case w.load.Store == model.Streams:
		asked.Value = value
		return model.Publish, asked
	case reads:
		return model.Get, asked
	case chance == 0:
		return model.Delete, asked
	case chance < 5:
		expected := w.seen[key]
		asked.Value, asked.Expect = value, &expected
		return model.Swap, asked
	}
	asked.Value = value
	return model.Put, asked
}

// read reads all that there is, again and again, to the end.
func (w *worker) read() {
	time.Sleep(w.load.ObserveInterval)
	call := model.Range
	if w.load.Store == model.Streams {
		call = model.Consume
	}
	for {
		w.do(call, kv.Data{Store: store})
		time.Sleep(w.load.ObserveInterval)
	}
}

// do does one thing and tells of it.
func (w *worker) do(call model.Call, asked kv.Data) {
	w.op++
	record := model.Record{Client: w.name, Op: w.op, Phase: model.Invoke, Call: call, Data: &asked}
	w.print(record)
	ctx, cancel := context.WithTimeout(context.Background(), w.load.Timeout)
	defer cancel()
	answer, node, err := w.client.Do(ctx, call, asked)
	record.Node, record.Phase, record.Data = node, model.OK, &answer
	switch {
	case errors.Is(err, ErrRefused):
		record.Phase, record.Data, record.Error = model.Fail, nil, err.Error()
	case err != nil:
		record.Phase, record.Data, record.Error = model.Unknown, nil, err.Error()
	case asked.Key != "":
		w.seen[asked.Key] = answer.Revision
	}
	w.print(record)
}
