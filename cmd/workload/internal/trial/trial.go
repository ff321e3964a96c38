// Package trial tries a registry instead of running a load. Run finds mistakes in a system file or its adapter, and
// Check those in the addresses and the login of a running cluster. Neither prints a history.
package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/registries/access"
)

// CheckOptions say what else Check tries.
type CheckOptions struct {
	// Persistent makes it write a persistent instance.
	Persistent bool
	// Confined makes it show first that the driver keeps namespaces apart. If it cannot, it tries nothing else.
	Confined bool
	// ConfirmOver, if not empty, is an HTTP API of Nacos. Check then first confirms that each gRPC port leads to the
	// cluster of the HTTP ports. If one does not, it tries nothing else.
	ConfirmOver access.API
}

// trial makes each call of a client once, to find mistakes in a system file or its adapter. It writes to and reads from
// the first node only, so that a bug of the cluster does not keep the scenarios from showing that bug.
type trial struct {
	*worker.Worker
	patience time.Duration
	// step describes what it is doing.
	step atomic.Value
}

// trialPause is the time between two attempts.
const trialPause = 200 * time.Millisecond

// Run makes each call of a client once, and returns the first problem. It waits for patience for the effect of a write.
func Run(ctx context.Context, config worker.Config, patience time.Duration) error {
	t := &trial{patience: patience}
	t.step.Store("Connect")
	result := make(chan error, 1)
	go func() {
		var err error
		if t.Worker, err = config.NewWorker(history.Discard(), time.Now(), "e1", config.Load.Timeout); err == nil {
			err = t.run(ctx, config.Services().Named)
		}
		result <- err
	}()
	for {
		step := t.step.Load()
		select {
		case err := <-result:
			if err != nil {
				return fmt.Errorf("%s: %w", t.step.Load(), err)
			}
			return nil
		case <-time.After(config.Load.WarmUp + patience + 2*config.Load.Timeout):
			if t.step.Load() == step {
				return fmt.Errorf("%s does not return; a call must end with its context, and Connect must not wait",
					step)
			}
		}
	}
}

func (t *trial) run(ctx context.Context, named func(string) model.Service) error {
	if !t.Until(ctx, t.At(t.Load.WarmUp)) {
		return ctx.Err()
	}
	for node, name := range t.Nodes {
		t.step.Store("List of an unknown service at " + name)
		if _, err := t.call(ctx, node, model.Record{Call: model.Query, Service: named("unknown")}); err != nil {
			return fmt.Errorf("%w. It must return no instances and no error. If the node does not answer, check that "+
				"it listens at {{.Address}}, or raise startup", err)
		}
	}
	err := t.lifeCycle(ctx, named("ephemeral-1"), true)
	if err == nil && t.Load.PersistentClients > 0 {
		err = t.lifeCycle(ctx, named("persistent-1"), false)
	}
	if err != nil || t.Cluster.Driver == nil {
		return err
	}
	isConfined := t.Load.Namespace != "" // a store's keys belong to no namespace
	if features := t.Cluster.Driver.Facts().Store; features != nil && !isConfined {
		return t.store(ctx, features.Watches)
	}
	return nil
}

func (t *trial) call(ctx context.Context, node int, operation model.Record) ([]model.Instance, error) {
	listing, answer := t.AtNode(ctx, node, operation)
	return listing.Instances, answer.Err
}

// lifeCycle takes an instance from its registration to its removal.
func (t *trial) lifeCycle(ctx context.Context, service model.Service, ephemeral bool) error {
	instance := model.Instance{
		IP: naming.EphemeralClients.Address(1), Port: 8080,
		Cluster: model.DefaultCluster, Weight: 2, Healthy: true, Enabled: true,
		Ephemeral: ephemeral, Metadata: map[string]string{naming.VersionKey: "1"},
	}
	changed := instance
	changed.Weight, changed.Metadata = 3, map[string]string{naming.VersionKey: "2"}
	write := func(call model.Call, i model.Instance) func() error {
		return func() error {
			_, err := t.call(ctx, 0, model.Record{Call: call, Service: service, Ephemeral: ephemeral, Instance: &i})
			return err
		}
	}
	list := func() ([]model.Instance, error) {
		return t.call(ctx, 0, model.Record{Call: model.Query, Service: service, Read: model.ReadLocal})
	}
	shows := func(source func() ([]model.Instance, error), expected *model.Instance) func() error {
		return func() error { return t.await(ctx, source, expected) }
	}
	watches := ephemeral && t.Load.Subscribers > 0 && t.Driven != nil
	var pushed func() ([]model.Instance, error)
	if watches {
		pushed = t.watch(ctx, service)
	}
	kind := map[bool]string{true: "an ephemeral", false: "a persistent"}[ephemeral]
	for _, step := range []struct {
		name    string
		applies bool
		do      func() error
	}{
		{"Register", true, write(model.Register, instance)},
		{"Renew", ephemeral, write(model.Heartbeat, instance)},
		{"List after Register", true, shows(list, &instance)},
		{"Register with new values", true, write(model.Register, changed)},
		{"List after Register with new values", true, shows(list, &changed)},
		{"Watch after Register", watches, shows(pushed, &changed)},
		{"Deregister", true, write(model.Deregister, changed)},
		{"List after Deregister", true, shows(list, nil)},
		{"Deregister again, which must succeed", true, write(model.Deregister, changed)},
		{"Renew after Deregister", ephemeral, func() error {
			switch err := write(model.Heartbeat, changed)(); {
			case errors.Is(err, client.ErrNotRegistered):
			case err != nil:
				return fmt.Errorf("must return registries.ErrNotRegistered, got: %w", err)
			case t.await(ctx, list, &changed) != nil:
				return errors.New("must return registries.ErrNotRegistered or restore the instance, but did neither")
			}
			return nil
		}},
	} {
		if !step.applies {
			continue
		}
		t.step.Store(fmt.Sprintf("%s (%s instance at %s)", step.name, kind, t.Nodes[0]))
		if err := step.do(); err != nil {
			return err
		}
	}
	return nil
}

// watch watches a service as a subscriber does, and returns a function for the latest list or error.
func (t *trial) watch(ctx context.Context, service model.Service) func() ([]model.Instance, error) {
	type update struct {
		instances []model.Instance
		err       error
	}
	var latest atomic.Pointer[update]
	latest.Store(&update{err: errors.New("the callback was never called")})
	go func() {
		for again := true; again; again = t.Until(ctx, time.Now().Add(worker.RetryDelay)) {
			learned := func(all []model.Instance) { latest.Store(&update{instances: all}) }
			if err := t.Driven.Watch(ctx, 0, service, learned); err != nil {
				latest.Store(&update{err: err})
			}
		}
	}()
	return func() ([]model.Instance, error) {
		u := latest.Load()
		return u.instances, u.err
	}
}

// await waits until source returns the expected instance alone, or none if that is nil.
func (t *trial) await(ctx context.Context, source func() ([]model.Instance, error), expected *model.Instance) error {
	var differs error // the instance may expire meanwhile, which would hide how it differed
	for end := time.Now().Add(t.patience); ; {
		listed, err := source()
		switch {
		case err != nil:
		case expected == nil && len(listed) > 0:
			err = fmt.Errorf("must return no instances within %v, got %d", t.patience, len(listed))
		case expected != nil && len(listed) != 1:
			err = fmt.Errorf("must return the instance within %v, got %d instances", t.patience, len(listed))
		case expected != nil:
			err = difference(*expected, listed[0])
			differs = err
		}
		if err == nil {
			return nil
		}
		if time.Now().After(end) || !t.Until(ctx, time.Now().Add(trialPause)) {
			return cmp.Or(differs, err)
		}
	}
}

// difference returns an error that names the fields in which a listed instance differs from the registered one.
func difference(registered, listed model.Instance) error {
	var fields []string
	compare := func(name string, equal bool, expected, got any) {
		if !equal {
			fields = append(fields, fmt.Sprintf("%s must be %#v, got %#v", name, expected, got))
		}
	}
	a, b := registered, listed
	compare("IP", a.IP == b.IP, a.IP, b.IP)
	compare("Port", a.Port == b.Port, a.Port, b.Port)
	compare("Cluster", a.Cluster == b.Cluster, a.Cluster, b.Cluster)
	compare("Weight", a.Weight == b.Weight, a.Weight, b.Weight)
	compare("Healthy", b.Healthy || !a.Ephemeral, a.Healthy, b.Healthy) // a probe may have failed
	compare("Enabled", a.Enabled == b.Enabled, a.Enabled, b.Enabled)
	compare("Ephemeral", a.Ephemeral == b.Ephemeral, a.Ephemeral, b.Ephemeral)
	compare("Metadata", maps.Equal(a.Metadata, b.Metadata), a.Metadata, b.Metadata)
	if len(fields) == 0 {
		return nil
	}
	return fmt.Errorf("%s. If the registry lacks these fields, store the instance as JSON in one that it has",
		strings.Join(fields, "; "))
}
