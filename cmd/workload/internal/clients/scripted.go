package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/polling"
	"muster/nodes/membership"
)

const (
	// firstPort is the lowest port of a scripted client's instances.
	firstPort = 8080
	// connectBefore is how long before its first step a client connects, so that the step is not delayed.
	connectBefore = 500 * time.Millisecond
	// defaultBeatInterval applies to a client over gRPC, for which a load need not set one.
	defaultBeatInterval = 5 * time.Second
)

// scriptedClient performs the steps of a model.Scripted.
type scriptedClient struct {
	*worker.Worker
	script   model.Scripted
	service  model.Service
	interval time.Duration // of heartbeats; 0 if a registration starts none
	ports    []int         // of its instances, in the order in which they are registered
	beating  context.CancelFunc
	// recordsPolls is set if checkers compare its lists with the observers'. Otherwise the history times only pushes.
	recordsPolls bool
	// connect opens the gRPC connection; nil for HTTP. It is called just before the first step, when the node is up.
	connect func() error
	// working tracks asynchronous writes and the heartbeat loop.
	working sync.WaitGroup
}

// joinScripts adds the scripted clients. They all belong to the first part.
func (r *roster) joinScripts() {
	for _, script := range r.Load.Scripted {
		elsewhere := script.Node <= len(r.Cluster.Nodes) && !r.runsClientsOf(script.Node-1)
		if r.err != nil || !r.Part.has(0) || elsewhere {
			continue
		}
		var c *scriptedClient
		if c, r.err = r.newScripted(script); r.err == nil {
			r.actors = append(r.actors, c)
		}
	}
}

func (r *roster) newScripted(script model.Scripted) (*scriptedClient, error) {
	if script.Node > len(r.Cluster.Nodes) || script.Owner > len(r.Cluster.Nodes) {
		return nil, fmt.Errorf("scripted client %q: node %d, owner %d: the cluster has only %d nodes",
			script.Name, script.Node, script.Owner, len(r.Cluster.Nodes))
	}
	config := r.Config
	preferred := script.Node - 1
	if script.Protocol == model.GRPC {
		config.Load.Protocol = model.GRPC
		if script.Pinned {
			config.Cluster = config.Cluster.Only(preferred)
			preferred = 0
		}
	}
	w, err := config.NewWorker(r.printer, r.began, script.Name, script.Timeout(r.Load))
	if err != nil {
		return nil, err
	}
	w.Preferred = preferred
	c := &scriptedClient{
		Worker: w, script: script, service: r.Services().Named(script.Service),
		recordsPolls: r.Load.ObserveInterval > 0,
	}
	// A connection needs no heartbeats, but the checkers need them to know that a listed instance is alive.
	forCheckers := r.Load.ObserveInterval > 0 && !does(script, model.Heartbeat)
	if script.Ephemeral && (script.Protocol != model.GRPC || forCheckers) {
		c.interval = cmp.Or(r.Load.BeatInterval, defaultBeatInterval)
	}
	if c.ports, err = r.portsOf(script); err != nil {
		return nil, err
	}
	switch {
	case script.Protocol == model.GRPC:
		c.connect = func() error { return w.Connect(c.service.Namespace, w.InvokeRedo) }
	case does(script, model.Pushed):
		w.Cluster = w.Cluster.Only(w.Preferred)
		if err := w.Poll(); err != nil {
			return nil, fmt.Errorf("scripted client %q: %w", script.Name, err)
		}
	}
	return c, nil
}

// does reports whether a script has a step of a kind.
func does(script model.Scripted, call model.Call) bool {
	return slices.ContainsFunc(script.Actions, func(d model.Action) bool { return d.Do == call })
}

// portsOf returns enough ports for a script's instances, chosen so that script.Owner is responsible for each.
func (r *roster) portsOf(script model.Scripted) ([]int, error) {
	if script.Number == 0 {
		return nil, nil
	}
	members := r.Cluster.Hosts()
	owner := ""
	if script.Owner > 0 {
		owner = members[script.Owner-1]
	}
	slices.Sort(members)
	wanted := 1
	for _, action := range script.Actions {
		if action.Do == model.Register && action.Every > 0 {
			wanted += int((action.Until-action.At)/action.Every) + 1
		}
	}
	var ports []int
	for port := firstPort; len(ports) < wanted && port <= math.MaxUint16; port++ {
		tag := fmt.Sprintf("%s:%d", naming.ScriptedClients.Address(script.Number), port)
		if owner == "" || membership.OwnerAmong(tag, members) == owner {
			ports = append(ports, port)
		}
	}
	if len(ports) < wanted {
		return nil, fmt.Errorf("scripted client %q: found only %d ports whose owner is node %d, but needs %d",
			script.Name, len(ports), script.Owner, wanted)
	}
	return ports, nil
}

// work performs the steps and then waits for ctx to end.
func (c *scriptedClient) work(ctx context.Context) {
	defer c.working.Wait()
	if c.connect != nil && len(c.script.Actions) > 0 {
		if !c.Until(ctx, c.At(c.script.Actions[0].At-connectBefore)) {
			return
		}
		if err := c.connect(); err != nil {
			c.History.Abort(fmt.Errorf("scripted client %q: %w", c.Name, err))
			return
		}
	}
	for _, action := range c.script.Actions {
		for moment := c.At(action.At); c.Until(ctx, moment); {
			c.do(ctx, action)
			if action.Every == 0 {
				break
			}
			for now := time.Now(); !moment.After(now); { // skip missed repetitions
				moment = moment.Add(action.Every)
			}
			if !moment.Before(c.At(action.Until)) {
				break
			}
		}
	}
	<-ctx.Done()
}

// do performs a step once.
func (c *scriptedClient) do(ctx context.Context, action model.Action) {
	switch action.Do {
	case model.Register:
		operation := c.operation(model.Register, action)
		if action.Every > 0 {
			c.ports = c.ports[1:]
			c.working.Go(func() { c.Ask(ctx, c.Preferred, operation) })
			return
		}
		c.stopBeating()
		registered := c.Ask(ctx, c.Preferred, operation).Outcome == model.OK
		if c.interval > 0 {
			var beats context.Context
			beats, c.beating = context.WithCancel(ctx)
			c.working.Go(func() { c.sendHeartbeats(beats, action, registered) })
		}
	case model.Deregister:
		c.stopBeating()
		c.Ask(ctx, c.Preferred, c.operation(model.Deregister, action))
	case model.Heartbeat:
		c.Ask(ctx, c.Preferred, c.operation(model.Heartbeat, action))
	case model.DeleteService, model.CreateNamespace, model.DeleteNamespace, model.ListNamespaces:
		c.administer(ctx, action.Do)
	case model.Send:
		c.send(ctx, action)
	case model.Observe:
		c.Ask(ctx, c.Preferred, model.Record{Call: model.Observe, Service: c.service, Ephemeral: c.script.Ephemeral})
	case model.Pushed:
		if c.GRPC == nil {
			c.poll(ctx)
			return
		}
		c.GRPC.Subscribe(ctx, c.service, "", func(update connected.Update) {
			c.Learned(update.Server, c.service, c.script.Ephemeral, update.Instances)
		})
	case model.ClientSilent:
		c.stopBeating()
		c.stopPolling() // first, because a list after the event would mean that it has subscribed again
		c.Event(model.Record{Call: model.ClientSilent})
		switch {
		case c.GRPC == nil:
			c.HTTP.HangUp()
		case action.HangUp:
			c.GRPC.Close()
		default:
			c.GRPC.Suspend()
		}
	}
}

// poll subscribes over HTTP. After a silence that needs a new socket.
func (c *scriptedClient) poll(ctx context.Context) {
	if c.Poller == nil {
		if err := c.Poll(); err != nil {
			c.History.Abort(fmt.Errorf("scripted client %q: %w", c.Name, err))
			return
		}
	}
	c.Poller.Subscribe(ctx, c.service, "", func(update polling.Update) {
		if update.Pushed || c.recordsPolls {
			c.Learned(c.Preferred, c.service, c.script.Ephemeral, update.Instances)
		}
	})
}

func (c *scriptedClient) stopPolling() {
	if c.Poller != nil {
		_ = c.Poller.Close() // it reads no more pushes even if that fails
		c.Poller = nil
	}
}

// send sends a request that the script gives in full.
func (c *scriptedClient) send(ctx context.Context, action model.Action) {
	operation := model.Record{Call: model.Send, Names: []string{action.Request}}
	if action.Body != "" {
		operation.Names = append(operation.Names, action.Body)
	}
	if c.GRPC == nil {
		method, target, _ := strings.Cut(action.Request, " ")
		c.Call(operation, func(route client.Route) client.Answer {
			answer := c.HTTP.Send(ctx, route, method, target, action.Body)
			if path, _, _ := strings.Cut(target, "?"); !strings.Contains(path, "/ns/") {
				answer.Body = "" // it may hold a token
			}
			return answer
		})
		return
	}
	node, _ := c.GRPC.Server()
	complete := c.Invoke(node, operation)
	complete(model.Record{}, c.GRPC.Send(ctx, action.Request, cmp.Or(action.Body, "{}")))
	if action.Freeze > 0 {
		c.GRPC.Suspend()
		defer c.GRPC.Resume()
		c.Until(ctx, time.Now().Add(action.Freeze))
	}
}

// administer performs an operator's call, which always uses HTTP.
func (c *scriptedClient) administer(ctx context.Context, call model.Call) {
	subject := c.service
	if call != model.DeleteService {
		subject.Namespace = subject.Name
		subject = subject.Scope()
	}
	complete, route := c.Invoke(c.Preferred, model.Record{Call: call, Service: subject}), client.Only(c.Preferred)
	var results model.Record
	var answer client.Answer
	switch call {
	case model.DeleteService:
		answer = c.HTTP.DeleteService(ctx, route, subject)
	case model.CreateNamespace:
		answer = c.HTTP.CreateNamespace(ctx, route, subject.Namespace)
	case model.DeleteNamespace:
		answer = c.HTTP.DeleteNamespace(ctx, route, subject.Namespace)
	case model.ListNamespaces:
		results.Names, answer = c.HTTP.ListNamespaces(ctx, route)
	}
	complete(results, answer)
}

// sendHeartbeats sends a heartbeat every interval, and registers the instance again if the registry has lost it.
func (c *scriptedClient) sendHeartbeats(ctx context.Context, registration model.Action, registered bool) {
	for moment := time.Now().Add(c.interval); c.Until(ctx, moment); moment = moment.Add(c.interval) {
		if registered {
			answer := c.Ask(ctx, c.Preferred, c.operation(model.Heartbeat, registration))
			registered = !errors.Is(answer.Err, client.ErrNotRegistered)
		}
		if !registered && ctx.Err() == nil {
			registered = c.Ask(ctx, c.Preferred, c.operation(model.Register, registration)).Outcome == model.OK
		}
	}
}

func (c *scriptedClient) stopBeating() {
	if c.beating != nil {
		c.beating()
		c.beating = nil
	}
}

// operation returns a record of a call on the current instance, with the content that a step gives it.
func (c *scriptedClient) operation(call model.Call, action model.Action) model.Record {
	instance := model.Instance{
		IP: naming.ScriptedClients.Address(c.script.Number), Port: c.ports[0], Cluster: model.DefaultCluster,
		Weight: cmp.Or(action.Weight, 1), Healthy: true, Enabled: !action.Disabled, Ephemeral: c.script.Ephemeral,
	}
	if action.Version != "" {
		instance.Metadata = map[string]string{naming.VersionKey: action.Version}
	}
	return model.Record{Call: call, Service: c.service, Ephemeral: c.script.Ephemeral, Instance: &instance}
}
