package protocol

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/nodes/client"
	"muster/registries"
	"muster/registries/store"
)

// Driven is a client of a registry that does not speak Nacos's protocols.
type Driven struct {
	registries.Client
	// Session is set if the client stays at one node until that fails (registries.Promises.Sessions).
	Session bool
	// Bound is set if only one node can renew an instance (registries.Promises.Bound).
	Bound bool
	// RenewsItself is set if the client may keep its instances alive without calls of Renew.
	RenewsItself bool

	// timeout of one call.
	timeout time.Duration
	closed  bool
}

// Close closes the client once. An adapter need not expect a second call.
func (d *Driven) Close() {
	if !d.closed {
		d.closed = true
		d.Client.Close()
	}
}

// drive gives a client a new client of the driver.
func (c *Client) drive() error {
	connected, err := c.Cluster.ConnectDriver(c.options.Load, c.options.Timeout)
	if err == nil {
		promises := c.Cluster.Driver.Facts().Promises
		c.Driven = &Driven{
			Client: connected, Session: promises.Sessions, Bound: promises.Bound,
			RenewsItself: mayRenewItself(connected, promises), timeout: c.options.Timeout,
		}
	}
	return err
}

// Redrive closes c.Driven, and replaces it with a new client of the driver.
func (c *Client) Redrive() error {
	c.Driven.Close()
	return c.drive()
}

// StoreConnector returns how the clients of a store connect, or an error if the client's adapter offers none.
func (c *Client) StoreConnector() (store.Connect, error) {
	if c.Driven == nil {
		return nil, errors.New("load.store needs a registry with its own protocol")
	}
	opener, opens := adapterOf(c.Driven.Client).(store.Opener)
	if !opens {
		return nil, errors.New("the adapter has no method OpenStore(string, []string, model.Load) " +
			"(store.Client, error); add it, or do not promise revisions")
	}
	return opener.OpenStore, nil
}

// notRegistered makes a driver's error for an unknown instance match client.ErrNotRegistered.
type notRegistered struct{ error }

func (notRegistered) Is(target error) bool { return target == client.ErrNotRegistered }

// Do performs an operation at a node. An update is sent as a registration.
func (d *Driven) Do(ctx context.Context, node int, operation model.Record) (registries.Listing, client.Answer) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	var listed registries.Listing
	var err error
	answer := client.Answer{Node: node, Outcome: model.OK}
	lost := model.Unknown
	switch operation.Call {
	case model.Register, model.Update:
		err = d.Register(ctx, node, operation.Service, *operation.Instance)
	case model.Deregister:
		err = d.Deregister(ctx, node, operation.Service, *operation.Instance)
	case model.Heartbeat:
		err = d.Renew(ctx, node, operation.Service, *operation.Instance)
	default:
		lost = model.Fail
		listed, err = d.list(ctx, node, operation.Service, operation.Read)
		listed.Instances = ByAddress(listed.Instances)
	}
	switch {
	case errors.Is(err, registries.ErrNotRegistered):
		answer.Outcome, answer.Err = model.Fail, notRegistered{err}
	case errors.Is(err, registries.ErrNotDone):
		answer.Outcome, answer.Err = model.Fail, err
	case err != nil:
		answer.Outcome, answer.Err = lost, err
	}
	return listed, answer
}

// list is List, with the entries that the client skips if it reports them.
func (d *Driven) list(
	ctx context.Context, node int, service model.Service, read model.ReadMode,
) (registries.Listing, error) {
	if skipper, skips := d.Client.(registries.Skipper); skips {
		return skipper.ListAll(ctx, node, service, read)
	}
	instances, err := d.List(ctx, node, service, read)
	return registries.Listing{Instances: instances}, err
}

// WatchAll is Watch, with the entries that the client skips if it reports them.
func (d *Driven) WatchAll(
	ctx context.Context, node int, service model.Service, learned func(registries.Listing),
) error {
	if skipper, skips := d.Client.(registries.Skipper); skips {
		return skipper.WatchAll(ctx, node, service, learned)
	}
	return d.Watch(ctx, node, service, func(list []model.Instance) { learned(registries.Listing{Instances: list}) })
}

// Granted returns the result of a registration: the lease that the server has granted, or nil if that is unknown.
func (d *Driven) Granted() *kv.Data {
	if c, knows := d.Client.(interface{ GrantedLease() time.Duration }); knows {
		return &kv.Data{TTL: c.GrantedLease()}
	}
	return nil
}

// ByAddress returns a sorted copy of an adapter's list.
func ByAddress(instances []model.Instance) []model.Instance {
	sorted := slices.Clone(instances)
	slices.SortStableFunc(sorted, func(a, b model.Instance) int { return strings.Compare(a.Address(), b.Address()) })
	return sorted
}
