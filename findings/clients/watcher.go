package clients

import (
	"context"
	"time"

	"muster/model"
	"muster/model/kv"
)

// Watcher is a Client whose server tells of changes.
type Watcher interface {
	// Watch tells of changes of a store from a revision on, in the order in which the server tells of them, until ctx
	// ends or the server ends it.
	Watch(ctx context.Context, asked kv.Data, tell func(kv.Data)) error
}

// watchFor is how long a subscriber stays with a server. Then it goes on at the next one.
const watchFor = 5 * time.Second

// watch has a subscriber learn of all changes. It goes from server to server, as clients do whose connections break,
// and at each goes on behind the last change that it was told of.
func (w *worker) watch(servers []Client) {
	w.prepare()
	next := uint64(1)
	for at := 0; ; at++ {
		watcher, ok := servers[at%len(servers)].(Watcher)
		if !ok {
			return
		}
		w.op++
		asked := kv.Data{Store: store, Revision: next}
		record := model.Record{Client: w.name, Op: w.op, Phase: model.Invoke, Call: model.Watch, Data: &asked}
		w.print(record)
		ctx, cancel := context.WithTimeout(context.Background(),
			watchFor/2+time.Duration(w.random.Int64N(int64(watchFor))))
		err := watcher.Watch(ctx, asked, func(told kv.Data) {
			w.print(model.Record{Client: w.name, Op: w.op, Phase: model.Event, Call: model.Watched, Data: &told})
			next = max(next, told.Entries[len(told.Entries)-1].Revision+1)
		})
		cancel()
		record.Phase, record.Data = model.OK, &kv.Data{}
		if err != nil {
			record.Phase, record.Data, record.Error = model.Unknown, nil, err.Error()
		}
		w.print(record)
	}
}
