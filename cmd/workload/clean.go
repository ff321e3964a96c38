package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"muster/model"
	"muster/nodes/client"
)

const (
	// cleanTimeout is the timeout of one clean-up request.
	cleanTimeout = 5 * time.Second
	// Cleaning takes several rounds. A deregistered instance stays listed for up to two seconds (sync and view delay),
	// and its service cannot be deleted until then.
	cleanRounds = 15
	cleanPause  = 2 * time.Second
)

// clean removes all instances and services of the default group in a namespace. It refuses the default namespace, which
// never belongs to a run.
func (p process) clean(ctx context.Context, namespace string, log *slog.Logger) error {
	if namespace == model.DefaultNamespace {
		return fmt.Errorf("--clean %s: refusing to empty the shared default namespace; name the namespace that the "+
			"run used", namespace)
	}
	if p.driver != nil {
		return p.cleanWithDriver(ctx, namespace, log)
	}
	if !p.access.API.Administers() {
		return p.cleanAsClient(ctx, namespace, log)
	}
	registry, _, err := p.client(cleanTimeout, 1)
	if err != nil {
		return err
	}
	defer registry.HangUp()
	var left error
	for round := range cleanRounds {
		if round > 0 {
			select {
			case <-ctx.Done():
				return errors.Join(left, ctx.Err())
			case <-time.After(cleanPause):
			}
		}
		services, answer := registry.ListServices(ctx, client.From(0), namespace, model.DefaultGroup)
		if answer.Outcome != model.OK {
			left = fmt.Errorf("list the services of %s: %w", namespace, answer.Err)
			continue
		}
		if len(services) == 0 {
			log.Info("workload.cleaned", "namespace", namespace)
			return nil
		}
		left = fmt.Errorf("%d services are left in %s", len(services), namespace)
		for _, service := range services {
			if err := cleanService(ctx, registry, service); err != nil {
				left = errors.Join(left, err)
			}
		}
	}
	return left
}

// cleanService deregisters a service's instances, or deletes the service if it has none.
func cleanService(ctx context.Context, registry *client.Client, service model.Service) error {
	instances, answer := registry.List(ctx, client.From(0), service, model.ReadLocal)
	if answer.Outcome != model.OK {
		return fmt.Errorf("list %s: %w", service, answer.Err)
	}
	var failed []error
	for _, instance := range instances {
		if answer := registry.Deregister(ctx, client.From(0), service, instance); answer.Outcome != model.OK {
			failed = append(failed, fmt.Errorf("deregister %s of %s: %w", instance.Address(), service, answer.Err))
		}
	}
	if len(instances) > 0 {
		return errors.Join(failed...)
	}
	if answer := registry.DeleteService(ctx, client.From(0), service); answer.Outcome != model.OK {
		return fmt.Errorf("delete %s: %w", service, answer.Err)
	}
	return nil
}
