package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"muster/model"
	"muster/registries"
)

// namespaceRemover is a driver's client whose registry keeps more for a namespace than its instances.
type namespaceRemover interface {
	RemoveNamespace(ctx context.Context, node int, namespace string) error
}

// removalTime is how long a namespaceRemover may take for each service or host. It removes them one at a time.
const removalTime = 200 * time.Millisecond

// cleanWithDriver removes the instances of the load's services in a namespace. It returns an error if a persistent
// instance may be left.
func (p process) cleanWithDriver(ctx context.Context, namespace string, log *slog.Logger) (err error) {
	p.load.Namespace = namespace
	hasPersistentWriters := p.load.PersistentClients > 0 || p.load.FailoverProbe > 0
	if hasPersistentWriters || slices.ContainsFunc(p.written, isPersistentInstance) {
		services := append(p.services("persistent", p.load.PersistentServices), p.rollCallServices(false)...)
		if p.load.FailoverProbe > 0 {
			services = append(services, p.named(model.FailoverService))
		}
		err = p.cleanPersistent(ctx, services)
	}
	// A client's withdrawal can fail, or overtake a registration that a slow node still holds. One attempt is enough,
	// because these instances expire.
	ephemeral := append(p.services("ephemeral", p.load.EphemeralServices), p.rollCallServices(true)...)
	if err := p.cleanOnce(ctx, ephemeral, map[string]bool{}); err != nil {
		log.Warn("workload.left-to-expire", "namespace", namespace, "error", p.redacted(toExpire(err)))
	}
	if err == nil {
		log.Info("workload.cleaned", "namespace", namespace)
	}
	return err
}

// cleanPersistent removes the instances of persistent services. They have no lease, so it keeps trying for a while.
func (p process) cleanPersistent(ctx context.Context, services []model.Service) error {
	removed := map[string]bool{}
	for deadline := time.Now().Add(cleanRounds * cleanPause); ; {
		err := p.cleanOnce(ctx, services, removed)
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("instances without a lease may be left: %w", err)
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		case <-time.After(cleanPause):
		}
	}
}

// cleanOnce removes what each node lists for services of the load's namespace, and the persistent instances that were
// written there. A majority of the nodes must succeed, since a minority may not know every instance. removed holds the
// instances that are gone, which a stale node may still list.
func (p process) cleanOnce(ctx context.Context, services []model.Service, removed map[string]bool) error {
	driven, err := p.connectDriver(cleanTimeout)
	if err != nil {
		return err
	}
	defer driven.Close()
	var failed []error
	for node := range p.nodes {
		if err := p.cleanNode(ctx, driven, node, services, removed); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", p.nodes[node].Name, err))
		}
	}
	if 2*len(failed) < len(p.nodes) {
		return nil
	}
	return errors.Join(failed...)
}

func (p process) cleanNode(
	ctx context.Context, driven registries.Client, node int, services []model.Service, removed map[string]bool,
) error {
	limited := func(call func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, cleanTimeout)
		defer cancel()
		return call(ctx)
	}
	read := model.ReadLocal
	if p.driver.Facts().Promises.Linearizable {
		read = model.ReadLinearizable
	}
	for _, service := range services {
		var instances []model.Instance
		if err := limited(func(ctx context.Context) (err error) {
			instances, err = driven.List(ctx, node, service, read)
			return err
		}); err != nil {
			return fmt.Errorf("list %s: %w", service, err)
		}
		for _, write := range p.written { // a list may omit an instance
			if write.Service == service && isPersistentInstance(write) {
				instances = append(instances, *write.Instance)
			}
		}
		for _, instance := range instances {
			key := service.String() + "/" + instance.Address()
			if removed[key] {
				continue
			}
			deregister := func(ctx context.Context) error { return driven.Deregister(ctx, node, service, instance) }
			if err := limited(deregister); err != nil {
				return fmt.Errorf("deregister %s: %w", key, err)
			}
			removed[key] = true
		}
	}
	if remover, ok := driven.(namespaceRemover); ok {
		entries := p.load.EphemeralServices + p.load.PersistentServices + p.load.PersistentClients
		ctx, cancel := context.WithTimeout(ctx, cleanTimeout+time.Duration(entries)*removalTime)
		defer cancel()
		return remover.RemoveNamespace(ctx, node, p.load.Namespace)
	}
	return nil
}
