package cleanup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/nodes/client"
)

// cleaner is the client of a clean-up for one protocol.
type cleaner struct {
	*protocol.Client
	job Job
	// isReverted holds the nodes at which revertBound has succeeded.
	isReverted map[int]bool
}

// at adds to an error the node that the cleaner has asked. It returns nil for nil.
func (c *cleaner) at(node int, err error) error {
	if err == nil {
		return nil
	}
	address := c.Cluster.Hosts()[node]
	if c.OnlyGRPC() {
		address = "the gRPC port of " + address
	}
	return fmt.Errorf("at %s: %w", address, err)
}

// namespaceRemover is a driver's client whose registry keeps more for a namespace than its instances.
type namespaceRemover interface {
	RemoveNamespace(ctx context.Context, node int, namespace string) error
}

// removalTime is how long a namespaceRemover may take for each service, host or key. It removes them one at a time.
const removalTime = 200 * time.Millisecond

// sweep removes what a node lists of the run. found describes that, and is nil if it listed nothing.
func (c *cleaner) sweep(ctx context.Context, node int) (found, err error) {
	load := c.job.Load
	if c.Driven == nil && c.Cluster.Access.API.Administers() {
		return c.sweepAsAdministrator(ctx, node)
	}
	if err := c.revertBound(ctx, node); err != nil {
		return nil, err
	}
	var listed []model.Record
	for _, service := range c.services() {
		removals, err := c.empty(ctx, node, service)
		if listed = append(listed, removals...); len(listed) > 0 {
			found = fmt.Errorf("still listed: %s", describe(listed))
		}
		if err != nil {
			return found, err
		}
	}
	if c.Driven == nil { // Nacos removes the empty services itself
		return found, nil
	}
	if remover, ok := c.Driven.Client.(namespaceRemover); ok {
		entries := load.EphemeralServices + load.PersistentServices + load.PersistentClients + len(c.job.Written)
		ctx, cancel := context.WithTimeout(ctx, cleanTimeout+time.Duration(entries)*removalTime)
		defer cancel()
		if err := remover.RemoveNamespace(ctx, node, load.Namespace); err != nil {
			return found, fmt.Errorf("remove the namespace: %w", err)
		}
	}
	return found, nil
}

// sweepAsAdministrator is sweep for a client that can list and delete services.
func (c *cleaner) sweepAsAdministrator(ctx context.Context, node int) (found, failed error) {
	namespace := c.job.Load.Namespace
	services, answer := c.HTTP.ListServices(ctx, client.Only(node), namespace, model.DefaultGroup)
	if answer.Err != nil {
		return nil, fmt.Errorf("list the services of %s: %w", namespace, answer.Err)
	}
	for _, service := range services {
		found = fmt.Errorf("%d services are left in %s", len(services), namespace)
		removals, err := c.empty(ctx, node, service)
		if err == nil && len(removals) == 0 {
			if answer := c.HTTP.DeleteService(ctx, client.Only(node), service); answer.Err != nil {
				err = fmt.Errorf("delete %s: %w", service, answer.Err)
			}
		}
		failed = cmp.Or(failed, err)
	}
	return found, failed
}

// services returns those that the clients have written to. The history of a killed run may lack some, so it adds those
// of the load.
func (c *cleaner) services() []model.Service {
	load := c.job.Load
	names := naming.Services{Load: load, Seed: c.job.Seed}
	services := slices.Concat(names.WithScripted(names.Ephemeral(), true),
		names.WithScripted(names.Persistent(), false))
	if load.Migrated().SteadyCalls.Interval > 0 {
		services = append(services, names.Named(model.SteadyEphemeral), names.Named(model.SteadySecond),
			names.Named(model.SteadyPersistent), names.Named(model.SteadyEphemeralWrites))
		for _, node := range c.Cluster.Nodes {
			services = append(services, names.Named(model.SteadyPersistentWrites+"-"+node.Name))
		}
	}
	if c.Driven == nil {
		services = append(services, names.Probed()[0])
	}
	if load.FailoverProbe > 0 {
		services = append(services, names.Named(model.FailoverService))
	}
	for _, write := range c.job.Written {
		isInReach := write.Service.Namespace == load.Namespace || !c.OnlyGRPC() // a connection has one namespace
		if write.Instance != nil && isInReach {
			services = append(services, write.Service)
		}
	}
	slices.SortFunc(services, model.Service.Compare)
	return slices.Compact(services)
}

// empty deregisters the instances that a node lists for a service, also the unhealthy ones, and returns them.
func (c *cleaner) empty(ctx context.Context, node int, service model.Service) (removals []model.Record, err error) {
	query := model.Record{Call: model.Query, Service: service, Read: model.ReadLocal}
	if c.Driven != nil && c.Cluster.Driver.Facts().Promises.Linearizable {
		query.Read = model.ReadLinearizable
	}
	listing, answer := c.AtNode(ctx, node, query)
	if answer.Err != nil {
		return nil, fmt.Errorf("list %s: %w", service, answer.Err)
	}
	for _, instance := range slices.Concat(listing.Instances, listing.Skipped) {
		removals = append(removals, model.Record{Service: service, Ephemeral: instance.Ephemeral, Instance: &instance})
	}
	return removals, c.undoEach(ctx, node, removals)
}

// revertBound reverts the ephemeral registrations at a node, if each node keeps its own. Such a node would restore an
// instance that was removed through another.
func (c *cleaner) revertBound(ctx context.Context, node int) error {
	if c.Driven == nil || !c.Driven.Bound || c.isReverted[node] {
		return nil
	}
	err := c.undoEach(ctx, node, slices.DeleteFunc(slices.Clone(c.job.Written), lasts))
	c.isReverted[node] = err == nil
	return err
}

// undoEach reverts writes at a node, until one fails.
func (c *cleaner) undoEach(ctx context.Context, node int, writes []model.Record) error {
	for i, write := range writes {
		if answer := c.undo(ctx, node, write); answer.Err != nil {
			return notUndone(writes[i:i+1], answer.Err)
		}
	}
	return nil
}
