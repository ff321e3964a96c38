package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// store writes a key twice through the adapter's store, and looks for both writes. With watches, it needs their events.
func (t *trial) store(ctx context.Context, watches bool) error {
	const name = "trial"
	t.step.Store("OpenStore")
	connect, err := t.StoreConnector()
	if err != nil {
		return err
	}
	client, err := connect(store.Writer+"1", t.Cluster.Hosts()[:1], t.Load)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, t.patience+t.Load.Timeout)
	defer cancel()
	t.step.Store("Prepare of the store")
	if err := client.Prepare(ctx, name); err != nil {
		return err
	}

	t.step.Store("Do with model.Put")
	var written []kv.Entry
	var previous uint64
	for _, value := range []string{"first", "second"} {
		asked := kv.Data{Store: name, Key: store.Key(name, 1), Value: value}
		answer, _, err := client.Do(ctx, model.Put, asked)
		if err != nil {
			return err
		}
		if answer.Revision <= previous {
			return fmt.Errorf("must return a Revision above %d, got %d", previous, answer.Revision)
		}
		previous = answer.Revision
		written = append(written, kv.Entry{Key: asked.Key, Value: value, Revision: answer.Revision})
	}

	t.step.Store("Do with model.Range after model.Put")
	for {
		answer, _, err := client.Do(ctx, model.Range, kv.Data{Store: name})
		if err == nil && slices.Equal(answer.Entries, written[1:]) {
			break
		}
		if !t.Until(ctx, time.Now().Add(trialPause)) {
			return errors.Join(fmt.Errorf("must return the Entries %+v, got %+v", written[1:], answer.Entries), err)
		}
	}
	if !watches {
		return nil
	}
	t.step.Store("Watch of the store")
	return deliversEvents(ctx, client, name, written)
}

// deliversEvents returns an error unless a watch delivers the two writes of a new key, in full.
func deliversEvents(ctx context.Context, client store.Client, name string, written []kv.Entry) error {
	watcher, watches := client.(store.Watcher)
	if !watches {
		return errors.New("the store's client is no store.Watcher; add the method Watch, or do not promise events")
	}
	written[0].Created = true
	written[1].Previous = written[0].Value
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var delivered []kv.Entry
	asked := kv.Data{Store: name, Revision: written[0].Revision, Detailed: true}
	_, err := watcher.Watch(ctx, asked, func(changes kv.Data) {
		delivered = append(delivered, changes.Entries...)
		if len(delivered) >= len(written) {
			cancel()
		}
	})
	if slices.Equal(delivered, written) {
		return nil
	}
	return errors.Join(fmt.Errorf("must deliver the Entries %+v, got %+v", written, delivered), err)
}
