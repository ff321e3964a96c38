package cleanup

import (
	"context"
	"errors"
	"fmt"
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
func (j Job) cleanWithDriver(ctx context.Context, namespace string) (err error) {
	j.Load.Namespace = namespace
	names := j.services()
	hasPersistentWriters := j.Load.PersistentClients > 0 || j.Load.FailoverProbe > 0
	if hasPersistentWriters || slices.ContainsFunc(j.Written, isPersistentInstance) {
		services := append(names.Persistent(), names.OfRollCalls(false)...)
		if j.Load.FailoverProbe > 0 {
			services = append(services, names.Named(model.FailoverService))
		}
		err = j.cleanPersistent(ctx, services)
	}
	// A client's withdrawal can fail, or overtake a registration that a slow node still holds. One attempt is enough,
	// because these instances expire.
	ephemeral := append(names.Ephemeral(), names.OfRollCalls(true)...)
	if err := j.cleanOnce(ctx, ephemeral, map[string]bool{}); err != nil {
		j.Log.Warn("workload.left-to-expire", "namespace", namespace, "error", j.Cluster.Redact(toExpire(err)))
	}
	if err == nil {
		j.Log.Info("workload.cleaned", "namespace", namespace)
	}
	return err
}

// RemoveWritten empties the one service that all of Written belong to, through the cluster's driver. It returns an
// error if a persistent instance may be left.
func (j Job) RemoveWritten(ctx context.Context, persistent bool) error {
	if len(j.Written) == 0 {
		return nil
	}
	services := []model.Service{j.Written[0].Service}
	var err error
	if persistent {
		err = j.cleanPersistent(ctx, services)
	} else {
		err = j.cleanOnce(ctx, services, map[string]bool{})
	}
	if err != nil { // after an interrupt, only this warning reaches the user
		j.Log.Warn("workload.left", "namespace", j.Load.Namespace, "error", j.Cluster.Redact(err.Error()))
	}
	if !persistent {
		return nil
	}
	return err
}

// cleanPersistent removes the instances of persistent services. They have no lease, so it keeps trying for a while.
func (j Job) cleanPersistent(ctx context.Context, services []model.Service) error {
	removed := map[string]bool{}
	for deadline := time.Now().Add(cleanRounds * cleanPause); ; {
		err := j.cleanOnce(ctx, services, removed)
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
func (j Job) cleanOnce(ctx context.Context, services []model.Service, removed map[string]bool) error {
	driven, err := j.Cluster.ConnectDriver(j.Load, cleanTimeout)
	if err != nil {
		return err
	}
	defer driven.Close()
	var failed []error
	for node := range j.Cluster.Nodes {
		if err := j.cleanNode(ctx, driven, node, services, removed); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", j.Cluster.Nodes[node].Name, err))
		}
	}
	if 2*len(failed) < len(j.Cluster.Nodes) {
		return nil
	}
	return errors.Join(failed...)
}

func (j Job) cleanNode(
	ctx context.Context, driven registries.Client, node int, services []model.Service, removed map[string]bool,
) error {
	limited := func(call func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, cleanTimeout)
		defer cancel()
		return call(ctx)
	}
	read := model.ReadLocal
	if j.Cluster.Driver.Facts().Promises.Linearizable {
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
		for _, write := range j.Written { // a list may omit an instance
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
		entries := j.Load.EphemeralServices + j.Load.PersistentServices + j.Load.PersistentClients
		ctx, cancel := context.WithTimeout(ctx, cleanTimeout+time.Duration(entries)*removalTime)
		defer cancel()
		return remover.RemoveNamespace(ctx, node, j.Load.Namespace)
	}
	return nil
}
