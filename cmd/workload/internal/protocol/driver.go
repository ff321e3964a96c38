package protocol

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"muster/model"
	"muster/registries"
)

// Driver connects the clients of a registry that has its own protocol.
type Driver interface {
	Facts() registries.Facts
	Connect(registries.Options) (registries.Client, error)
}

// Adapt returns the driver for the function Connect of an adapter.
func Adapt[A registries.Adapter](facts registries.Facts, connect func(registries.Options) (A, error)) Driver {
	return adapted[A]{facts, connect}
}

type adapted[A registries.Adapter] struct {
	facts   registries.Facts
	connect func(registries.Options) (A, error)
}

func (a adapted[A]) Facts() registries.Facts { return a.facts }

func (a adapted[A]) Connect(options registries.Options) (registries.Client, error) {
	connected, err := a.connect(options)
	if err != nil {
		return nil, err
	}
	if whole, ok := any(connected).(registries.Client); ok {
		return whole, nil
	}
	return completed{connected}, nil
}

// ConnectDriver returns a new client of the cluster's driver, with the load's settings. timeout limits one call.
func (c Cluster) ConnectDriver(load model.Load, timeout time.Duration) (registries.Client, error) {
	return c.Driver.Connect(registries.Options{
		Nodes: c.Hosts(), Lease: cmp.Or(load.Lease, c.Driver.Facts().Promises.Lease), Timeout: timeout,
		Etcd: load.Etcd, MarkerTTL: load.MarkerTTL, WatchesLeader: load.WatchesLeader(), Access: c.Access,
		WatchWait: load.WatchWait,
	})
}

// revokeTimeout limits RevokeLeases.
const revokeTimeout = 3 * time.Second

// RevokeLeases ends the leases of all clients of this process, if the cluster's driver has leases that outlive their
// instances. One that it cannot revoke expires.
func (c Cluster) RevokeLeases(load model.Load) {
	if c.Driver == nil {
		return
	}
	connected, err := c.ConnectDriver(load, revokeTimeout)
	if err != nil {
		return
	}
	defer connected.Close()
	if revoker, revokes := connected.(interface{ RevokeLeases(context.Context) }); revokes {
		ctx, cancel := context.WithTimeout(context.Background(), revokeTimeout)
		defer cancel()
		revoker.RevokeLeases(ctx)
	}
}

// mayRenewItself reports whether a client may keep its instances alive without calls of Renew. An adapter shows that by
// its method Suspend.
func mayRenewItself(client registries.Client, promises registries.Promises) bool {
	_, suspends := adapterOf(client).(interface{ Suspend() })
	return suspends && !promises.RenewsOnRequest
}

// adapterOf returns the value that Connect has returned, with its optional methods.
func adapterOf(client registries.Client) registries.Adapter {
	if partial, ok := client.(completed); ok {
		return partial.Adapter
	}
	return client
}

// Leads calls the method of registries.RoleReporter, or returns an error if the client lacks it.
func Leads(ctx context.Context, client registries.Client, node int) (leads bool, term uint64, _ error) {
	if reporter, ok := adapterOf(client).(registries.RoleReporter); ok {
		return reporter.Leads(ctx, node)
	}
	return false, 0, errors.New("the adapter has no method Leads(context.Context, int) (bool, uint64, error)")
}

// completed supplies the methods of registries.Client that an adapter lacks.
type completed struct{ registries.Adapter }

func (c completed) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	if watcher, ok := c.Adapter.(interface {
		Watch(context.Context, int, model.Service, func([]model.Instance)) error
	}); ok {
		return watcher.Watch(ctx, node, service, learned)
	}
	return errors.New("the adapter has no method Watch(context.Context, int, model.Service, " +
		"func([]model.Instance)) error; add it, or do not promise pushes")
}

func (c completed) Suspend() {
	if a, ok := c.Adapter.(interface{ Suspend() }); ok {
		a.Suspend()
	}
}

func (c completed) Resume() {
	if a, ok := c.Adapter.(interface{ Resume() }); ok {
		a.Resume()
	}
}

func (c completed) Close() {
	switch a := c.Adapter.(type) {
	case interface{ Close() }:
		a.Close()
	case io.Closer:
		_ = a.Close() // the run is over
	}
}
