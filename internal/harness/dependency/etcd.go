package dependency

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/etcd"
)

// Etcd returns etcd. A service's entries are the keys that have its name between slashes, with their values. That
// layout is used by etcd's own naming package, go-micro, go-zero, Kitex and Kratos.
func Etcd() Registry {
	r := released(etcd.Registry{})
	r.Entries = etcdEntries
	return r
}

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

func askEtcd(ctx context.Context, dial registries.Dial, ip, method string, r etcdRequest) (got etcdResponse, _ error) {
	body, err := json.Marshal(r)
	if err != nil {
		return got, err
	}
	url := fmt.Sprintf("http://%s:%d/v3/kv/%s", ip, etcd.Registry{}.Facts().Ports[0], method)
	err = registries.AskJSON(ctx, dial, http.MethodPost, url, string(body), &got)
	return got, err
}

// etcdEntries reads values only around the service's keys, because the store may hold much else.
func etcdEntries(ctx context.Context, dial registries.Dial, ip, service string) (entries []string, _ error) {
	other := func(kv struct{ Key, Value []byte }) bool { return !hasPart(string(kv.Key), service, "/") }
	all, err := askEtcd(ctx, dial, ip, "range", etcdRequest{Key: []byte{0}, End: []byte{0}, KeysOnly: true})
	own := slices.DeleteFunc(all.KVs, other)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	around, err := askEtcd(ctx, dial, ip, "range", etcdRequest{Key: own[0].Key, End: append(own[len(own)-1].Key, 0)})
	for _, kv := range slices.DeleteFunc(around.KVs, other) {
		entries = append(entries, fmt.Sprintf("%s = %s", kv.Key, kv.Value))
	}
	return entries, err
}

// hasPart reports whether part occurs in key, between separators or at its ends.
func hasPart(key, part, separator string) bool {
	return strings.Contains(separator+key+separator, separator+strings.Trim(part, separator)+separator)
}

// Compact discards the history of the etcd cluster with a node at ip. It first writes and deletes a key, as the
// cluster's other users would: a watch is affected only if the store has changed since its last event.
func Compact(ctx context.Context, dial registries.Dial, ip string) error {
	var last etcdResponse
	for _, method := range []string{"put", "deleterange"} {
		var err error
		if last, err = askEtcd(ctx, dial, ip, method, etcdRequest{Key: []byte("muster-compaction")}); err != nil {
			return err
		}
	}
	_, err := askEtcd(ctx, dial, ip, "compaction", etcdRequest{Revision: last.Header.Revision})
	return err
}
