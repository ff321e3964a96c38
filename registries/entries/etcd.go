package entries

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"muster/registries"
)

// etcdRequest is any request to etcd's JSON gateway, with only the fields that this file uses.
type etcdRequest struct {
	Key      []byte `json:"key,omitempty"`
	End      []byte `json:"range_end,omitempty"`
	KeysOnly bool   `json:"keys_only,omitempty"`
	Revision string `json:"revision,omitempty"`
}

type etcdResponse struct {
	Header struct{ Revision string }
	KVs    []struct{ Key, Value []byte }
}

func askEtcd(
	ctx context.Context, dial registries.Dial, address, method string, r etcdRequest,
) (got etcdResponse, _ error) {
	body, err := json.Marshal(r)
	if err != nil {
		return got, err
	}
	url := "http://" + address + "/v3/kv/" + method
	err = registries.AskJSON(ctx, dial, http.MethodPost, url, string(body), &got)
	return got, err
}

// readEtcd finds the layout of etcd's own naming package, go-micro, go-zero, Kitex and Kratos. It reads values only
// around the service's keys, because the store may hold much else.
func readEtcd(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	all, err := askEtcd(ctx, dial, address, "range", etcdRequest{Key: []byte{0}, End: []byte{0}, KeysOnly: true})
	if service == "" {
		for _, kv := range all.KVs {
			entries = append(entries, string(kv.Key))
		}
		return entries, err
	}
	other := func(kv struct{ Key, Value []byte }) bool { return !HasPart(string(kv.Key), service, "/") }
	own := slices.DeleteFunc(all.KVs, other)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	span := etcdRequest{Key: own[0].Key, End: append(own[len(own)-1].Key, 0)}
	around, err := askEtcd(ctx, dial, address, "range", span)
	for _, kv := range slices.DeleteFunc(around.KVs, other) {
		entries = append(entries, fmt.Sprintf("%s = %s", kv.Key, kv.Value))
	}
	return entries, err
}

// CompactEtcd discards the history of the etcd cluster with a node at an address. It first writes and deletes a key, as
// the cluster's other users would: a watch is affected only if the store has changed since its last event.
func CompactEtcd(ctx context.Context, dial registries.Dial, address string) error {
	var last etcdResponse
	unrelated := etcdRequest{Key: []byte("muster-compaction")}
	for _, method := range []string{"put", "deleterange"} {
		var err error
		if last, err = askEtcd(ctx, dial, address, method, unrelated); err != nil {
			return err
		}
	}
	_, err := askEtcd(ctx, dial, address, "compaction", etcdRequest{Revision: last.Header.Revision})
	return err
}
