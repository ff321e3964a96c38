package consulclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"

	"github.com/hashicorp/consul/api"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// storeClient uses one server until a call fails there, because the library does not fail over.
type storeClient struct {
	name    string
	servers []*api.Client
	at      int
	deletes int
}

// OpenStore implements store.Opener.
func (*client) OpenStore(name string, urls []string, load model.Load) (store.Client, error) {
	return OpenStore(name, urls, load)
}

// OpenStore is a [store.Connect] that needs no client of the registry.
func OpenStore(name string, urls []string, _ model.Load) (store.Client, error) {
	c := &storeClient{name: name}
	for _, url := range urls {
		server, err := clientOf(url)
		if err != nil {
			return nil, err
		}
		c.servers = append(c.servers, server)
	}
	return c, nil
}

func clientOf(url string) (*api.Client, error) {
	return api.NewClient(&api.Config{Address: url, HttpClient: &http.Client{Transport: &http.Transport{}}})
}

// Prepare waits for a leader.
func (c *storeClient) Prepare(ctx context.Context, name string) error {
	_, _, err := c.Do(ctx, model.Range, kv.Data{Store: name})
	return err
}

func (c *storeClient) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, _ string, err error) {
	consistent := (&api.QueryOptions{RequireConsistent: true}).WithContext(ctx)
	switch call {
	case model.Get:
		answer, err = c.get(asked.Key, consistent)
	case model.Range:
		answer, err = c.list(asked.Store, consistent)
	case model.Put:
		answer, err = c.write(ctx, nil, set(asked.Key, asked.Value))
	case model.Swap:
		swap := set(asked.Key, asked.Value)
		swap.Verb, swap.Index = api.KVCAS, *asked.Expect
		answer, err = c.write(ctx, nil, swap)
	case model.Delete:
		answer, err = c.delete(ctx, asked.Key)
	case model.Transact:
		var sets api.KVTxnOps
		for _, e := range asked.Entries {
			sets = append(sets, set(e.Key, e.Value))
		}
		answer, err = c.write(ctx, api.KVTxnOps{{Verb: api.KVGetTree, Key: asked.Store}}, sets...)
	default:
		err = fmt.Errorf("%w: no %s in Consul", store.ErrRefused, call)
	}
	if err != nil && !errors.Is(err, store.ErrRefused) {
		c.at = (c.at + 1) % len(c.servers)
	}
	return answer, "", refusedIfUnsent(err)
}

// Inspect reads without asking the leader.
func (c *storeClient) Inspect(ctx context.Context, name string) (kv.Data, error) {
	pairs, meta, err := c.servers[c.at].KV().List(name, (&api.QueryOptions{AllowStale: true}).WithContext(ctx))
	if err != nil {
		return kv.Data{}, err
	}
	answer := kv.Data{Revision: meta.LastIndex, Entries: entriesOf(pairs...)}
	for i, pair := range pairs {
		answer.Entries[i].CreateRevision = pair.CreateIndex
	}
	return answer, nil
}

// Operate does what consul leave does. A server that was only removed from Raft would be added again.
func (c *storeClient) Operate(ctx context.Context, call model.Call, _ string, member store.Member) error {
	if call != model.RemoveMember {
		return fmt.Errorf("%w: no %s in Consul", store.ErrRefused, call)
	}
	server, err := clientOf(member.URL)
	if err == nil { // Agent.Leave takes no context
		_, err = server.Raw().Write("/v1/agent/leave", nil, nil, new(api.WriteOptions).WithContext(ctx))
	}
	return refusedIfUnsent(err)
}

// refusedIfUnsent wraps err in ErrRefused if there was no connection to send the request on.
func refusedIfUnsent(err error) error {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return fmt.Errorf("%w: %w", store.ErrRefused, err)
	}
	return err
}

func (c *storeClient) get(key string, options *api.QueryOptions) (kv.Data, error) {
	pair, _, err := c.servers[c.at].KV().Get(key, options)
	if pair == nil {
		return kv.Data{Entries: entriesOf()}, err
	}
	return kv.Data{Revision: pair.ModifyIndex, Entries: entriesOf(pair)}, nil
}

func (c *storeClient) list(name string, options *api.QueryOptions) (kv.Data, error) {
	pairs, meta, err := c.servers[c.at].KV().List(name, options)
	if err != nil {
		return kv.Data{}, err
	}
	// The index is that of the last change under the prefix.
	return kv.Data{Revision: meta.LastIndex, Entries: entriesOf(pairs...)}, nil
}

// delete also changes a key outside the store, because a deletion does not return its index.
func (c *storeClient) delete(ctx context.Context, key string) (kv.Data, error) {
	c.deletes++
	done, err := c.write(ctx, api.KVTxnOps{{Verb: api.KVGetTree, Key: key}, {Verb: api.KVDelete, Key: key}},
		set("deletes/"+c.name, fmt.Sprint(c.deletes)))
	if !slices.ContainsFunc(done.Entries, func(e kv.Entry) bool { return e.Key == key }) {
		return kv.Data{}, err
	}
	return kv.Data{Revision: done.Revision, Found: true}, nil
}

// write runs a transaction that ends by setting keys, and returns its index and what its first steps have read. A plain
// PUT would not return an index.
func (c *storeClient) write(ctx context.Context, first api.KVTxnOps, sets ...*api.KVTxnOp) (kv.Data, error) {
	done, response, _, err := c.servers[c.at].KV().Txn(append(first, sets...), new(api.QueryOptions).WithContext(ctx))
	switch {
	case err != nil:
		return kv.Data{}, err
	case !done && sets[0].Verb == api.KVCAS:
		return kv.Data{}, store.ErrMismatch
	case !done:
		return kv.Data{}, fmt.Errorf("%w: the transaction was rolled back", store.ErrRefused)
	case len(response.Results) < len(sets):
		return kv.Data{}, fmt.Errorf("the transaction has %d results for %d writes", len(response.Results), len(sets))
	}
	reads := len(response.Results) - len(sets)
	answer := kv.Data{Revision: response.Results[reads].ModifyIndex}
	if len(first) > 0 {
		answer.Entries = entriesOf(response.Results[:reads]...)
	}
	return answer, nil
}

func set(key, value string) *api.KVTxnOp {
	return &api.KVTxnOp{Verb: api.KVSet, Key: key, Value: []byte(value)}
}

func entriesOf(pairs ...*api.KVPair) []kv.Entry {
	all := []kv.Entry{}
	for _, pair := range pairs {
		all = append(all, kv.Entry{Key: pair.Key, Value: string(pair.Value), Revision: pair.ModifyIndex})
	}
	return all
}
