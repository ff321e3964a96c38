package etcdclient

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"muster/model/kv"
)

// Watch streams changes, starting at a revision. Like a cache, it may request progress at once and every few seconds.
func (c storeClient) Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (oldest uint64, err error) {
	if c.stalls {
		return c.watchUnbuffered(ctx, asked, notify)
	}
	options := []clientv3.OpOption{clientv3.WithRev(int64(asked.Revision)), clientv3.WithPrevKV()}
	if asked.Key == "" {
		options = append(options, clientv3.WithPrefix())
	}
	stream := clientv3.NewWatcher(c.Client) // a separate stream, because progress requests apply to a whole stream
	defer stream.Close()
	answers := stream.Watch(ctx, cmp.Or(asked.Key, asked.Store), options...)
	var ask <-chan time.Time
	if c.progress {
		ask = time.After(0)
	}
	for {
		select {
		case <-ask:
			_ = stream.RequestProgress(ctx) // a broken stream reports its error in answers
			ask = time.After(3 * time.Second)
		case answer, open := <-answers:
			if !open || answer.Err() != nil {
				return uint64(answer.CompactRevision), answer.Err()
			}
			notify(changes(answer))
		}
	}
}

// siblings is how many watches share the stream of watchUnbuffered. A server queues 128 responses for a stream, and
// gRPC some more, so one watch alone would need hundreds of writes to fall behind.
const siblings = 8

// watchUnbuffered is Watch without the library, which would keep reading while notify blocks. The server then has to
// hold the changes back. It reports the first of several equal watches.
func (c storeClient) watchUnbuffered(ctx context.Context, asked kv.Data, notify func(kv.Data)) (uint64, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := etcdserverpb.NewWatchClient(c.ActiveConnection()).Watch(ctx)
	if err != nil {
		return 0, err
	}
	for id := int64(1); id <= siblings; id++ {
		create := &etcdserverpb.WatchCreateRequest{
			Key: []byte(cmp.Or(asked.Key, asked.Store)), StartRevision: int64(asked.Revision), PrevKv: true,
			WatchId: id,
		}
		if asked.Key == "" {
			create.RangeEnd = []byte(clientv3.GetPrefixRangeEnd(asked.Store))
		}
		request := &etcdserverpb.WatchRequest_CreateRequest{CreateRequest: create}
		if err := stream.Send(&etcdserverpb.WatchRequest{RequestUnion: request}); err != nil {
			return 0, err
		}
	}
	for {
		answer, err := stream.Recv()
		switch {
		case err != nil:
			return 0, err
		case answer.Canceled && answer.WatchId <= 1: // a refused watch has the ID -1
			return uint64(answer.CompactRevision), fmt.Errorf("the server ended the watch: %s",
				cmp.Or(answer.CancelReason, "compacted"))
		case answer.WatchId == 1 && len(answer.Events) > 0:
			batch := clientv3.WatchResponse{Header: answer.Header}
			for _, event := range answer.Events {
				batch.Events = append(batch.Events, (*clientv3.Event)(event))
			}
			notify(changes(batch))
		}
	}
}

func changes(answer clientv3.WatchResponse) kv.Data {
	batch := kv.Data{Revision: uint64(answer.Header.Revision)}
	for _, event := range answer.Events {
		e := entry(event.Kv)
		e.Deleted = event.Type == clientv3.EventTypeDelete
		e.Created = event.IsCreate()
		if event.PrevKv != nil {
			e.Previous = unpadded(event.PrevKv.Value)
		}
		batch.Entries = append(batch.Entries, e)
	}
	return batch
}
