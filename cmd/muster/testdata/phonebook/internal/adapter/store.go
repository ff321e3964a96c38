package adapter

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// storeClient is the URL of the store at one node. It offers only puts, ranges and watches.
type storeClient string

func (client) OpenStore(_ string, addresses []string, _ model.Load) (store.Client, error) {
	return storeClient("http://" + addresses[0] + "/store"), nil
}

func (storeClient) Prepare(context.Context, string) error { return nil }

func (c storeClient) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, _ string, _ error) {
	var changes []kv.Entry
	var err error
	switch call {
	case model.Put:
		changes, err = c.call(ctx, http.MethodPut, 0, kv.Entry{Key: asked.Key, Value: asked.Value})
	case model.Range:
		changes, err = c.call(ctx, http.MethodGet, 0, nil)
	default:
		err = store.ErrRefused
	}
	latest := map[string]kv.Entry{}
	for _, e := range changes {
		answer.Revision = e.Revision
		latest[e.Key] = kv.Entry{Key: e.Key, Value: e.Value, Revision: e.Revision}
	}
	for _, key := range slices.Sorted(maps.Keys(latest)) {
		answer.Entries = append(answer.Entries, latest[key])
	}
	return answer, "", err
}

func (c storeClient) Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (uint64, error) {
	for from := asked.Revision; ; time.Sleep(time.Second / 2) {
		changes, err := c.call(ctx, http.MethodGet, from, nil)
		if err != nil {
			return 0, err
		}
		for _, e := range changes {
			from = e.Revision + 1
			if asked.Key == "" || asked.Key == e.Key {
				notify(kv.Data{Entries: []kv.Entry{e}})
			}
		}
	}
}

func (c storeClient) call(ctx context.Context, method string, from uint64, value any) (changes []kv.Entry, _ error) {
	body, _ := json.Marshal(value)
	request, _ := http.NewRequestWithContext(ctx, method, fmt.Sprint(c, "?from=", from), bytes.NewReader(body))
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	err = json.NewDecoder(answer.Body).Decode(&changes)
	return changes, err
}
