package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/api"
	"muster/model/changes"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

// changer makes one change in a service of its own, and then only keeps its instances alive. It stays at its node, and
// repeats each request until that succeeds.
type changer struct {
	// batcher holds its ephemeral instances, and records what a connection sends.
	*batcher
	change changes.Change
	// delay is how long after the first changer it acts.
	delay        time.Duration
	ipv6         string
	subscription *worker.Subscription
	heartbeatAt  time.Time
}

// joinChangers adds a client for each change, and those that read the services' settings and subscribe to them. It
// returns the services. The changers avoid the last node, so that a fault there leaves only that node ignorant.
func (r *roster) joinChangers() (ephemeral, persistent []model.Service) {
	all := changes.Of(r.Load.Variety)
	var described []model.Service
	for i, change := range all {
		service := r.Services().InScope(r.Services().Named(change.Name), change.Scope)
		if change.HasLongestName {
			service.Name = naming.Padded(service.Name, api.MaxService)
		}
		if change.Ephemeral {
			ephemeral = append(ephemeral, service)
		} else {
			persistent = append(persistent, service)
		}
		if slices.ContainsFunc(slices.Concat(change.Before, change.Steps), changes.Step.WritesService) {
			described = append(described, service)
		}
		r.joinChanger(i, change, service, model.ChangesWithin*time.Duration(i)/time.Duration(len(all)))
	}
	r.joinWatchers(ephemeral, persistent, model.ChangePrefix+"watcher-")
	if r.Load.Variety.ChangesOverGRPC() {
		r.joinWatchers(ephemeral, persistent, model.ChangeOverGRPC+"watcher-")
	}
	if len(described) > 0 && r.Load.ObserveInterval > 0 {
		r.joinAtEachNode(model.ChangePrefix+"auditor-", r.observerTimeout(), func(w *worker.Worker) (actor, error) {
			audit := func(ctx context.Context) { (&auditor{Worker: w}).audit(ctx, described) }
			return periodic{w, r.Load.WarmUp, r.Load.ObserveInterval, audit}, nil
		})
	}
	return ephemeral, persistent
}

// joinChanger adds the client of the change with an index.
func (r *roster) joinChanger(index int, change changes.Change, service model.Service, delay time.Duration) {
	node := index % max(r.Cluster.Members()-1, 1)
	if !r.takes(node) {
		return
	}
	config := r.Config
	config.Load.Variety.Omissions = false
	config.OmitsDefaults = change.OmitsDefaults
	var w *worker.Worker
	if w, r.err = config.NewWorker(r.printer, r.began, model.ChangePrefix+change.Name, r.Load.Timeout); r.err != nil {
		return
	}
	w.Preferred = node
	w.Stay(worker.RetryDelay)
	c := &changer{
		batcher: &batcher{Worker: w, service: service, ip: naming.Changers.Address(index + 1)},
		change:  change, delay: delay, ipv6: fmt.Sprintf("fd00:%d::%x", naming.Changers, index+1),
	}
	r.err = w.Connect(service.Namespace, c.recordRedo)
	r.enlist(c, node)
}

func (c *changer) work(ctx context.Context) {
	c.heartbeatAt = c.At(c.Load.WarmUp + c.delay + c.Load.BeatInterval)
	for i, step := range c.change.Before {
		if !c.stayAlive(ctx, c.At(c.Load.WarmUp+c.delay+time.Duration(i)*changes.Pause)) {
			return
		}
		c.insist(ctx, step)
	}
	if !c.stayAlive(ctx, c.At(c.Load.Variety.ChangesAt+c.delay)) {
		return
	}
	for _, step := range c.change.Steps {
		c.insist(ctx, step)
	}
	for c.stayAlive(ctx, time.Now().Add(time.Hour)) {
	}
}

// stayAlive sends heartbeats until a moment. It returns false if ctx ends first.
func (c *changer) stayAlive(ctx context.Context, moment time.Time) bool {
	for c.heartbeatAt.Before(moment) && c.Until(ctx, c.heartbeatAt) {
		c.heartbeatAt = time.Now().Add(c.Load.BeatInterval)
		if c.GRPC != nil {
			if len(c.batch) > 0 && c.GRPC.Published(c.service) == connected.Registered {
				node, _ := c.GRPC.Server()
				complete := c.record(node, model.Heartbeat)
				complete(c.GRPC.Beat(ctx, c.service))
			}
			continue
		}
		for _, instance := range c.batch {
			if errors.Is(c.Ask(ctx, c.Preferred, c.operation(model.Heartbeat, instance)).Err, client.ErrNotRegistered) {
				c.Ask(ctx, c.Preferred, c.operation(model.Register, instance))
			}
		}
	}
	return c.Until(ctx, moment)
}

// insist repeats a step until it succeeds, or is refused after an attempt that may have succeeded.
func (c *changer) insist(ctx context.Context, step changes.Step) {
	step.Instances = slices.Clone(step.Instances)
	for i := range step.Instances {
		if instance := &step.Instances[i]; instance.IP == changes.IPv6 {
			instance.IP = c.ipv6
		} else {
			instance.IP = c.ip
		}
	}
	for wasUnknown := false; ; {
		answer := c.send(ctx, step)
		mayBeDone := wasUnknown && step.WritesService() && answer.Status/100 == 4
		wasUnknown = wasUnknown || answer.Outcome == model.Unknown
		if answer.Outcome == model.OK || mayBeDone || !c.stayAlive(ctx, c.RetryAt(worker.RetryDelay)) {
			return
		}
	}
}

// send makes a step's request once.
func (c *changer) send(ctx context.Context, step changes.Step) client.Answer {
	switch step.Request {
	case changes.Register, changes.Announce, changes.Batch, changes.Deregister:
		return c.publish(ctx, step)
	case changes.Subscribe:
		return c.subscribe(ctx, step.Filter)
	case changes.Unsubscribe:
		c.Unsubscribe(ctx, c.subscription, true)
		return client.Answer{Outcome: model.OK}
	}
	if step.WritesService() {
		return c.writeService(ctx, step)
	}
	return c.override(ctx, step)
}

// publish registers or deregisters instances.
func (c *changer) publish(ctx context.Context, step changes.Step) client.Answer {
	if c.GRPC != nil && c.change.Ephemeral {
		return c.replace(ctx, step)
	}
	instance, call := step.Instances[0], model.Deregister
	c.batch = slices.DeleteFunc(c.batch, func(i model.Instance) bool { return i.Key() == instance.Key() })
	if step.Request != changes.Deregister {
		call = model.Register
	}
	if call == model.Register && c.change.Ephemeral {
		c.batch = append(c.batch, instance)
	}
	c.Announces = step.Request == changes.Announce
	return c.Ask(ctx, c.Preferred, c.operation(call, instance))
}

// replace replaces all that the connection has in the service.
func (c *changer) replace(ctx context.Context, step changes.Step) (answer client.Answer) {
	wanted := step.Instances
	if step.Request == changes.Deregister {
		wanted = nil
	}
	c.mu.Lock()
	c.dropped = slices.DeleteFunc(slices.Concat(c.dropped, c.batch), func(old model.Instance) bool {
		return slices.ContainsFunc(wanted, func(i model.Instance) bool { return i.Key() == old.Key() })
	})
	c.batch = wanted
	c.mu.Unlock()
	node, _ := c.GRPC.Server()
	complete := c.record(node, model.Register)
	switch step.Request {
	case changes.Deregister:
		answer = c.GRPC.Deregister(ctx, c.service)
	case changes.Batch:
		answer = c.GRPC.RegisterBatch(ctx, c.service, wanted)
	default:
		answer = c.GRPC.Register(ctx, c.service, wanted[0])
	}
	complete(answer)
	return answer
}

// override writes an operator's values. The history has each such request as the update that it amounts to.
func (c *changer) override(ctx context.Context, step changes.Step) client.Answer {
	sent := step.Instances[0]
	operation := c.operation(model.Update, sent)
	operation.Names = step.Kept
	if step.Request == changes.RemoveMetadata {
		operation.Instance.Metadata = nil
	}
	return c.Call(operation, func(route client.Route) client.Answer {
		switch step.Request {
		case changes.Update:
			return c.HTTP.Update(ctx, route, c.service, sent)
		case changes.Patch:
			return c.HTTP.PatchExcept(ctx, route, c.service, sent, step.Kept)
		}
		return c.HTTP.EditMetadata(ctx, route, c.service, sent, step.Request == changes.RemoveMetadata)
	})
}

func (c *changer) writeService(ctx context.Context, step changes.Step) client.Answer {
	operation := model.Record{Call: model.Call(step.Request), Service: c.service}
	if step.Request != changes.DeleteService {
		operation.Settings = &step.Settings
	}
	return c.Call(operation, func(route client.Route) client.Answer {
		switch step.Request {
		case changes.CreateService:
			return c.HTTP.CreateServiceWith(ctx, route, c.service, step.Settings)
		case changes.UpdateService:
			return c.HTTP.UpdateService(ctx, route, c.service, step.Settings)
		}
		return c.HTTP.DeleteService(ctx, route, c.service)
	})
}

// subscribe starts a subscription, which retries automatically.
func (c *changer) subscribe(ctx context.Context, filter model.Filter) client.Answer {
	if c.GRPC == nil && c.Poller == nil {
		if err := c.PollFrom(c.Preferred); err != nil {
			c.History.Abort(err)
			return client.Answer{Outcome: model.Fail, Err: err}
		}
	}
	c.subscription = &worker.Subscription{Service: c.service, Ephemeral: c.change.Ephemeral, Filter: filter}
	c.Subscribe(ctx, c.subscription)
	return client.Answer{Outcome: model.OK}
}

func (c *changer) operation(call model.Call, instance model.Instance) model.Record {
	return model.Record{Call: call, Service: c.service, Ephemeral: c.change.Ephemeral, Instance: &instance}
}
