// Package cleanup removes what a run has left in a registry that outlives it. It records nothing.
package cleanup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/protocol"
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

// Job is one clean-up.
type Job struct {
	Cluster protocol.Cluster
	// Load and Seed name the run's services. Load may be empty if the cluster has Nacos's admin API.
	Load model.Load
	Seed uint64
	// Written holds the invocations of the writes that may have taken effect.
	Written []model.Record
	// AlsoIn, if not empty, is a second namespace in which writes may be reverted.
	AlsoIn string
	Log    *slog.Logger
}

func (j Job) services() naming.Services { return naming.Services{Load: j.Load, Seed: j.Seed} }

// Run reverts the writes of a run, and removes all instances and services of the default group in its namespace. It
// refuses the default namespace, which never belongs to a run, and instances outside the run's namespaces.
func (j Job) Run(ctx context.Context, namespace string) error {
	if namespace == model.DefaultNamespace {
		return fmt.Errorf("--clean %s: refusing to empty the shared default namespace; name the namespace that the "+
			"run used", namespace)
	}
	var outside []model.Record
	j.Written, outside = confineWrites(j.Written, namespace, j.AlsoIn)
	refused := notUndone(outside, fmt.Errorf("refusing to remove an instance outside the namespace %s", namespace))
	if j.Cluster.Driver != nil {
		return also(refused, j.cleanWithDriver(ctx, namespace))
	}
	return also(refused, j.cleanNacos(ctx, namespace))
}

// cleaner is the client of a clean-up that uses Nacos's protocols.
type cleaner struct {
	*protocol.Client
	// node is the index of the node that sweepAsClient asks.
	node int
}

// cleanNacos is Run for a registry with Nacos's API.
func (j Job) cleanNacos(ctx context.Context, namespace string) error {
	j.Load.Namespace = namespace
	began := time.Now()
	opened, err := j.Cluster.Open(protocol.Options{Name: "clean", Load: j.Load, Timeout: cleanTimeout})
	if err != nil {
		return err
	}
	c := &cleaner{Client: opened}
	defer c.Close()
	defer c.HTTP.HangUp()
	sweep := func() error { return sweepAsAdministrator(ctx, c.HTTP, namespace) }
	if !j.Cluster.Access.API.Administers() {
		sweep = func() error { return j.sweepAsClient(ctx, c) }
	}
	var left, cause error
	pending := j.Written
	for round := 0; round < cleanRounds && (round < minRounds || time.Since(began) < cleanLimit); round++ {
		if round > 0 {
			select {
			case <-ctx.Done():
				return errors.Join(left, ctx.Err())
			case <-time.After(cleanPause):
			}
		}
		if round == 1 { // the clients' last requests may have arrived after the first round
			pending = slices.DeleteFunc(pending, lasts)
			for _, write := range j.Written {
				if lasts(write) {
					pending = append(pending, write)
				}
			}
		}
		pending, cause = c.undoAll(ctx, pending)
		lasting := slices.DeleteFunc(slices.Clone(pending), expires)
		if left = also(notUndone(lasting, cause), sweep()); left == nil && round > 0 {
			if len(pending) > 0 {
				j.Log.Warn("workload.left-to-expire", "error", j.Cluster.Redact(toExpire(notUndone(pending, cause))))
			}
			j.Log.Info("workload.cleaned", "namespace", namespace)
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
