package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"muster/model"
)

// cleanAsClient removes the instances of the load's services in a namespace, without Nacos's admin API. Nacos then
// removes the empty services itself.
func (p process) cleanAsClient(ctx context.Context, namespace string, log *slog.Logger) error {
	p.load.Namespace = namespace
	services := slices.Concat(
		p.withScripted(p.services("ephemeral", p.load.EphemeralServices), true),
		p.withScripted(p.services("persistent", p.load.PersistentServices), false),
		[]model.Service{p.service("probed", 0), p.named(model.FailoverService)},
	)
	w, err := p.worker(nil, time.Now(), "clean", cleanTimeout)
	if err != nil {
		return err
	}
	defer w.close()
	var left error
	for round, node := 0, 0; round < cleanRounds; round++ {
		found, err := w.deregisterAll(ctx, node, services)
		switch {
		case err != nil:
			left, node = err, (node+1)%len(p.nodes)
		case found > 0:
			left = fmt.Errorf("%d instances are left in %s", found, namespace)
		case round > 0: // the first lists may lack the clients' last writes
			log.Info("workload.cleaned", "namespace", namespace)
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(left, ctx.Err())
		case <-time.After(cleanPause):
		}
	}
	return left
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
