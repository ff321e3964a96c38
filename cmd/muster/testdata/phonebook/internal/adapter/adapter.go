// Package adapter is internal, returns its own type, and is in a module that does not require muster.
package adapter

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"muster/model"
	"muster/registries"
)

type client []string

func Connect(o registries.Options) (client, error) { return o.Nodes, nil }

func (c client) Register(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, http.MethodPut, node, s.String()+"/"+i.Address(), &i)
}

func (c client) Renew(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, http.MethodPost, node, s.String()+"/"+i.Address(), &i)
}

func (c client) Deregister(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, http.MethodDelete, node, s.String()+"/"+i.Address(), &i)
}

func (c client) List(ctx context.Context, node int, s model.Service, _ model.ReadMode) ([]model.Instance, error) {
	var all []model.Instance
	err := c.call(ctx, http.MethodGet, node, s.String()+"/", &all)
	return all, err
}

func (c client) call(ctx context.Context, method string, node int, key string, value any) error {
	body, _ := json.Marshal(value)
	request, _ := http.NewRequestWithContext(ctx, method, "http://"+c[node]+"/"+key, bytes.NewReader(body))
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if method != http.MethodGet {
		return nil
	}
	return json.NewDecoder(answer.Body).Decode(value)
}
