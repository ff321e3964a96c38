// Package adapter lets muster's clients call regd.
package adapter

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"muster/model"
	"muster/registries"
)

type adapter struct{ registries.Options }

// Connect returns the adapter of one client.
func Connect(o registries.Options) (registries.Adapter, error) { return adapter{o}, nil }

type instance struct {
	Service, Address string
	Details          model.Instance
	Lease            time.Duration
}

func (a adapter) Register(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return a.write(ctx, node, "/register", s, i)
}

func (a adapter) Renew(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return a.write(ctx, node, "/heartbeat", s, i)
}

func (a adapter) Deregister(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return a.write(ctx, node, "/deregister", s, i)
}

func (a adapter) List(ctx context.Context, node int, s model.Service, read model.ReadMode) ([]model.Instance, error) {
	path := "/local"
	if read == model.ReadLinearizable {
		path = "/consistent"
	}
	answer, err := a.call(ctx, node, http.MethodGet, path+"?service="+url.QueryEscape(s.String()), nil)
	if err != nil {
		return nil, err
	}
	var listed []instance
	err = json.Unmarshal(answer, &listed)
	var all []model.Instance
	for _, i := range listed {
		all = append(all, i.Details)
	}
	return all, err
}

func (a adapter) write(ctx context.Context, node int, path string, s model.Service, i model.Instance) error {
	written := instance{Service: s.String(), Address: i.Address(), Details: i}
	if i.Ephemeral {
		written.Lease = a.Lease
	}
	body, _ := json.Marshal(written) // plain data always encodes
	_, err := a.call(ctx, node, http.MethodPost, path, body)
	return err
}

func (a adapter) call(ctx context.Context, node int, method, path string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+a.Nodes[node]+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	switch answer, err := io.ReadAll(response.Body); response.StatusCode {
	case http.StatusOK:
		return answer, err
	case http.StatusNotFound:
		return nil, registries.ErrNotRegistered
	default:
		return nil, fmt.Errorf("%s: %s", response.Status, answer)
	}
}
