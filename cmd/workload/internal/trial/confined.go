//go:build !wasip1

package trial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// errShared is wrapped by the error for an adapter that does not keep namespaces apart.
var errShared = errors.New("the adapter must keep namespaces apart, or a run could change your data; " +
	"use all of Service.String() as a service's name")

// confined returns an error unless the first node treats a service in two new namespaces as two services. A run's
// clean-up removes whatever its services list, so nothing else protects the data of others. For the same reason, it
// removes only the instance that it registers.
func confined(ctx context.Context, config worker.Config, service model.Service, instance model.Instance) (err error) {
	w, err := config.NewWorker(history.Discard(), time.Now(), "check", config.Load.Timeout)
	if err != nil {
		return err
	}
	defer w.Close()
	t := &trial{Worker: w, patience: config.Load.Timeout}
	twin := service
	twin.Namespace += "-twin"
	write := func(call model.Call, s model.Service) error {
		operation := model.Record{Call: call, Service: s, Ephemeral: instance.Ephemeral, Instance: &instance}
		_, err := t.call(ctx, 0, operation)
		return err
	}
	list := func(s model.Service) ([]model.Instance, error) {
		return t.call(ctx, 0, model.Record{Call: model.Query, Service: s, Read: model.ReadLocal})
	}
	change := func(call model.Call, s model.Service, expected *model.Instance) error {
		err := write(call, s)
		if err == nil {
			err = t.await(ctx, func() ([]model.Instance, error) { return list(s) }, expected)
		}
		if err != nil {
			return fmt.Errorf("%s and list %s: %w", call, s, err)
		}
		return nil
	}
	has := func(s model.Service, count int, when string) error {
		switch listed, err := list(s); {
		case err != nil:
			return fmt.Errorf("list %s: %w", s, err)
		case len(listed) != count:
			return fmt.Errorf("%s, the number of instances of %s must be %d, got %d: %w",
				when, s, count, len(listed), errShared)
		}
		return nil
	}
	if err := has(service, 0, "before any write"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, change(model.Deregister, service, nil)) }()
	if err := change(model.Register, service, &instance); err != nil {
		return err
	}
	if err := has(twin, 0, "after a registration in another namespace"); err != nil {
		return err
	}
	if err := errors.Join(change(model.Register, twin, &instance), change(model.Deregister, twin, nil)); err != nil {
		return err
	}
	return has(service, 1, "after a deregistration in another namespace")
}
