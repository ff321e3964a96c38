package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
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
	// minRounds deregister the instances, delete the services and confirm that, with one round to spare.
	minRounds = 4
	// cleanLimit ends the rounds early if they take long, as with silent nodes. A user cannot interrupt them.
	cleanLimit = 2 * time.Minute
)

// clean reverts the writes of a run, and removes all instances and services of the default group in its namespace. It
// refuses the default namespace, which never belongs to a run, and instances outside the run's namespaces.
func (p process) clean(ctx context.Context, namespace string, log *slog.Logger) error {
	if namespace == model.DefaultNamespace {
		return fmt.Errorf("--clean %s: refusing to empty the shared default namespace; name the namespace that the "+
			"run used", namespace)
	}
	var outside []model.Record
	p.written, outside = confineWrites(p.written, namespace, p.alsoIn)
	refused := notUndone(outside, fmt.Errorf("refusing to remove an instance outside the namespace %s", namespace))
	if p.driver != nil {
		return also(refused, p.cleanWithDriver(ctx, namespace, log))
	}
	return also(refused, p.cleanNacos(ctx, namespace, log))
}

// cleanNacos is clean for a registry with Nacos's API.
func (p process) cleanNacos(ctx context.Context, namespace string, log *slog.Logger) error {
	p.load.Namespace = namespace
	w, err := p.worker(nil, time.Now(), "clean", cleanTimeout)
	if err != nil {
		return err
	}
	defer w.close()
	defer w.registry.HangUp()
	sweep := func() error { return sweepAsAdministrator(ctx, w.registry, namespace) }
	if !p.access.API.Administers() {
		sweep = func() error { return p.sweepAsClient(ctx, w) }
	}
	var left, cause error
	pending := p.written
	for round := 0; round < cleanRounds && (round < minRounds || time.Since(w.began) < cleanLimit); round++ {
		if round > 0 {
			select {
			case <-ctx.Done():
				return errors.Join(left, ctx.Err())
			case <-time.After(cleanPause):
			}
		}
		if round == 1 { // the clients' last requests may have arrived after the first round
			pending = slices.DeleteFunc(pending, lasts)
			for _, write := range p.written {
				if lasts(write) {
					pending = append(pending, write)
				}
			}
		}
		pending, cause = w.undoAll(ctx, pending)
		lasting := slices.DeleteFunc(slices.Clone(pending), expires)
		if left = also(notUndone(lasting, cause), sweep()); left == nil && round > 0 {
			if len(pending) > 0 {
				log.Warn("workload.left-to-expire", "error", p.redacted(toExpire(notUndone(pending, cause))))
			}
			log.Info("workload.cleaned", "namespace", namespace)
			return nil
		}
	}
	return left
}

// also joins two errors, of which either may be nil, on one line.
func also(first, second error) error {
	if first == nil || second == nil {
		return cmp.Or(first, second)
	}
	return fmt.Errorf("%w; %w", first, second)
}

// toExpire describes a failure to remove ephemeral instances.
func toExpire(err error) string { return "ephemeral instances are left to expire: " + err.Error() }

// sweepAsAdministrator removes what a namespace lists. It returns nil only if the namespace was empty.
func sweepAsAdministrator(ctx context.Context, registry *client.Client, namespace string) error {
	services, answer := registry.ListServices(ctx, client.From(0), namespace, model.DefaultGroup)
	if answer.Outcome != model.OK {
		return fmt.Errorf("list the services of %s: %w", namespace, answer.Err)
	}
	if len(services) == 0 {
		return nil
	}
	left := fmt.Errorf("%d services are left in %s", len(services), namespace)
	for _, service := range services {
		left = also(left, cleanService(ctx, registry, service))
	}
	return left
}

// cleanService deregisters a service's instances, or deletes the service if it has none.
func cleanService(ctx context.Context, registry *client.Client, service model.Service) error {
	instances, answer := registry.List(ctx, client.From(0), service, model.ReadLocal)
	if answer.Outcome != model.OK {
		return fmt.Errorf("list %s: %w", service, answer.Err)
	}
	var failed error
	for _, instance := range instances {
		if answer := registry.Deregister(ctx, client.From(0), service, instance); answer.Outcome != model.OK {
			failed = cmp.Or(failed, fmt.Errorf("deregister %s of %s: %w", instance.Address(), service, answer.Err))
		}
	}
	if len(instances) > 0 {
		return failed
	}
	if answer := registry.DeleteService(ctx, client.From(0), service); answer.Outcome != model.OK {
		return fmt.Errorf("delete %s: %w", service, answer.Err)
	}
	return nil
}
