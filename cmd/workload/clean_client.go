package main

import (
	"context"
	"fmt"
	"slices"

	"muster/model"
)

// sweepAsClient removes the listed instances of the load's services, without Nacos's admin API. Nacos then removes the
// empty services itself. It returns nil only if a node listed none.
func (p process) sweepAsClient(ctx context.Context, w *worker) error {
	services := slices.Concat(
		p.withScripted(p.services("ephemeral", p.load.EphemeralServices), true),
		p.withScripted(p.services("persistent", p.load.PersistentServices), false),
		p.rollCallServices(true), p.rollCallServices(false),
		[]model.Service{p.service("probed", 0), p.named(model.FailoverService)},
	)
	found, err := w.deregisterAll(ctx, w.preferred, services)
	if err != nil {
		w.preferred = (w.preferred + 1) % len(w.nodes)
	} else if found > 0 {
		err = fmt.Errorf("%d instances are left in %s", found, p.load.Namespace)
	}
	return err
}

// deregisterAll deregisters the instances that a node lists, and returns their number.
func (w *worker) deregisterAll(ctx context.Context, node int, services []model.Service) (found int, _ error) {
	for _, service := range services {
		instances, answer := w.atNode(ctx, node, model.Record{Call: model.Observe, Service: service})
		if answer.Err != nil {
			return found, fmt.Errorf("list %s: %w", service, answer.Err)
		}
		for _, instance := range instances {
			if instance.Ephemeral && w.pinned != nil {
				continue // it ends with the connection that registered it
			}
			found++
			removal := model.Record{Call: model.Deregister, Service: service, Instance: &instance}
			if _, answer := w.atNode(ctx, node, removal); answer.Err != nil {
				return found, fmt.Errorf("deregister %s of %s: %w", instance.Address(), service, answer.Err)
			}
		}
	}
	return found, nil
}
