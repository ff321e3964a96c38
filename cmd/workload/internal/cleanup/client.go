package cleanup

import (
	"context"
	"fmt"
	"slices"

	"muster/model"
)

// sweepAsClient removes the listed instances of the load's services, without Nacos's admin API. Nacos then removes the
// empty services itself. It returns nil only if a node listed none.
func (j Job) sweepAsClient(ctx context.Context, c *cleaner) error {
	names := j.services()
	services := slices.Concat(
		names.WithScripted(names.Ephemeral(), true),
		names.WithScripted(names.Persistent(), false),
		names.OfRollCalls(true), names.OfRollCalls(false),
		[]model.Service{names.Probed()[0], names.Named(model.FailoverService)},
	)
	found, err := c.deregisterAll(ctx, c.node, services)
	if err != nil {
		c.node = (c.node + 1) % len(c.Cluster.Nodes)
	} else if found > 0 {
		err = fmt.Errorf("%d instances are left in %s", found, j.Load.Namespace)
	}
	return err
}

// deregisterAll deregisters the instances that a node lists, and returns their number.
func (c *cleaner) deregisterAll(ctx context.Context, node int, services []model.Service) (found int, _ error) {
	for _, service := range services {
		listing, answer := c.AtNode(ctx, node, model.Record{Call: model.Observe, Service: service})
		if answer.Err != nil {
			return found, fmt.Errorf("list %s: %w", service, answer.Err)
		}
		for _, instance := range listing.Instances {
			if instance.Ephemeral && c.OnlyGRPC() {
				continue // it ends with the connection that registered it
			}
			found++
			removal := model.Record{Call: model.Deregister, Service: service, Instance: &instance}
			if _, answer := c.AtNode(ctx, node, removal); answer.Err != nil {
				return found, fmt.Errorf("deregister %s of %s: %w", instance.Address(), service, answer.Err)
			}
		}
	}
	return found, nil
}
