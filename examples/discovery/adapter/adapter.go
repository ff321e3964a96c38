// Package adapter makes the calls of discovery's package naming, with its HTTP client and types, at a chosen node.
package adapter

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"

	"github.com/bilibili/discovery/naming"
	"github.com/go-kratos/kratos/pkg/ecode"
	http "github.com/go-kratos/kratos/pkg/net/http/blademaster"
	"github.com/go-kratos/kratos/pkg/net/netutil/breaker"
	"github.com/go-kratos/kratos/pkg/time"

	"muster/model"
	"muster/registries"
)

type client struct {
	*http.Client
	nodes []string
}

// Connect returns a new client. Its circuit breaker is off, or it would fail calls that a node could answer.
func Connect(o registries.Options) (registries.Adapter, error) {
	limit, off := time.Duration(o.Timeout), &breaker.Config{Request: 1 << 30}
	return client{http.NewClient(&http.ClientConfig{Dial: limit, Timeout: limit, Breaker: off}), o.Nodes}, nil
}

func (c client) Register(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, node, "POST", "register", s, i, nil, ecode.NothingFound)
}

func (c client) Renew(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, node, "POST", "renew", s, i, nil, registries.ErrNotRegistered)
}

func (c client) Deregister(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.call(ctx, node, "POST", "cancel", s, i, nil, nil)
}

func (c client) List(ctx context.Context, node int, s model.Service, _ model.ReadMode) ([]model.Instance, error) {
	var found naming.InstancesInfo
	err := c.call(ctx, node, "GET", "fetch", s, model.Instance{}, &found, nil)
	all, malformed := decode(found)
	return all, errors.Join(err, malformed)
}

func decode(found naming.InstancesInfo) (all []model.Instance, err error) {
	all = make([]model.Instance, len(found.Instances["zone"]))
	for n, i := range found.Instances["zone"] {
		err = errors.Join(err, json.Unmarshal([]byte(i.Version), &all[n]))
	}
	return all, err
}

// call sends a request, and decodes its data. It returns notFound if the node lacks the instance or the service.
func (c client) call(
	ctx context.Context, node int, method, route string, s model.Service, i model.Instance, data any, notFound error,
) error {
	whole, _ := json.Marshal(i) // discovery lacks most of its fields
	request, err := c.NewRequest(method, "http://"+c.nodes[node]+"/discovery/"+route, "", url.Values{
		"zone": {"zone"}, "env": {"test"}, "appid": {s.String()}, "status": {"1"},
		"hostname": {i.Address()}, "addrs": {"http://" + i.Address()}, "version": {string(whole)},
	})
	answer := struct {
		Code ecode.Code
		Data any
	}{Data: data}
	if err == nil {
		err = c.Do(ctx, request, &answer)
	}
	switch {
	case err != nil || answer.Code == ecode.OK:
		return err
	case answer.Code == ecode.NothingFound:
		return notFound
	}
	return answer.Code
}
