package main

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

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/beating"
	"muster/nodes/client/connected"
	"muster/nodes/membership"
)

const (
	// scriptedNetwork is the second octet of scripted clients' addresses: 10.3.x.y.
	scriptedNetwork = 3
	// firstPort is the lowest port of a scripted client's instances.
	firstPort = 8080
	// connectBefore is how long before its first step a client connects, so that the step is not delayed.
	connectBefore = 500 * time.Millisecond
	// defaultBeatInterval applies to a client over gRPC, for which a load need not set one.
	defaultBeatInterval = 5 * time.Second
)

// scriptedClient performs the steps of a model.Scripted.
type scriptedClient struct {
	*worker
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

func (p process) scripted(printer *history, began time.Time, script model.Scripted) (*scriptedClient, error) {
	if script.Node > len(p.nodes) || script.Owner > len(p.nodes) {
		return nil, fmt.Errorf("scripted client %q: node %d, owner %d: the cluster has only %d nodes",
			script.Name, script.Node, script.Owner, len(p.nodes))
	}
	w, err := p.worker(printer, began, script.Name, script.Timeout(p.load))
	if err != nil {
		return nil, err
	}
	w.preferred = script.Node - 1
	c := &scriptedClient{
		worker: w, script: script, service: p.named(script.Service), recordsPolls: p.load.ObserveInterval > 0,
	}
	// A connection needs no heartbeats, but the checkers need them to know that a listed instance is alive.
	forCheckers := p.load.ObserveInterval > 0 && !does(script, model.Heartbeat)
	if script.Ephemeral && (script.Protocol != model.GRPC || forCheckers) {
		c.interval = cmp.Or(p.load.BeatInterval, defaultBeatInterval)
	}
	if c.ports, err = p.portsOf(script); err != nil {
		return nil, err
	}
	switch {
	case script.Protocol == model.GRPC:
		nodes := p
		nodes.load.Protocol = model.GRPC
		if script.Pinned {
			nodes.nodes, nodes.spares, w.spares = p.nodes[w.preferred:script.Node], spares{}, spares{}
			w.nodes, w.preferred = w.nodes[w.preferred:script.Node], 0
		}
		c.connect = func() error { return nodes.connect(w, c.service.Namespace, c.recordRedo) }
	case does(script, model.Pushed):
		only := p
		only.nodes, only.spares = p.nodes[w.preferred:script.Node], spares{}
		if c.asking, err = only.subscription(w); err != nil {
			return nil, fmt.Errorf("scripted client %q: %w", script.Name, err)
		}
	}
	return c, nil
}

// does reports whether a script has a step of a kind.
func does(script model.Scripted, call model.Call) bool {
	return slices.ContainsFunc(script.Deeds, func(d model.Action) bool { return d.Do == call })
}

// portsOf returns enough ports for a script's instances, chosen so that script.Owner is responsible for each.
func (p process) portsOf(script model.Scripted) ([]int, error) {
	if script.Number == 0 {
		return nil, nil
	}
	members := p.hosts()
	owner := ""
	if script.Owner > 0 {
		owner = members[script.Owner-1]
	}
	slices.Sort(members)
	wanted := 1
	for _, action := range script.Deeds {
		if action.Do == model.Register && action.Every > 0 {
			wanted += int((action.Until-action.At)/action.Every) + 1
		}
	}
	var ports []int
	for port := firstPort; len(ports) < wanted && port <= math.MaxUint16; port++ {
		tag := fmt.Sprintf("%s:%d", addressOf(scriptedNetwork, script.Number), port)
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
	if c.connect != nil && len(c.script.Deeds) > 0 {
		if !c.until(ctx, c.at(c.script.Deeds[0].At-connectBefore)) {
			return
		}
		if err := c.connect(); err != nil {
			c.history.failed(fmt.Errorf("scripted client %q: %w", c.name, err))
			return
		}
	}
	for _, action := range c.script.Deeds {
		for moment := c.at(action.At); c.until(ctx, moment); {
			c.do(ctx, action)
			if action.Every == 0 {
				break
			}
			for now := time.Now(); !moment.After(now); { // skip missed repetitions
				moment = moment.Add(action.Every)
			}
			if !moment.Before(c.at(action.Until)) {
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
			c.working.Go(func() { c.ask(ctx, c.preferred, operation) })
			return
		}
		c.stopBeating()
		registered := c.ask(ctx, c.preferred, operation).Outcome == model.OK
		if c.interval > 0 {
			var beats context.Context
			beats, c.beating = context.WithCancel(ctx)
			c.working.Go(func() { c.sendHeartbeats(beats, action, registered) })
		}
	case model.Deregister:
		c.stopBeating()
		c.ask(ctx, c.preferred, c.operation(model.Deregister, action))
	case model.Heartbeat:
		c.ask(ctx, c.preferred, c.operation(model.Heartbeat, action))
	case model.DeleteService, model.CreateNamespace, model.DeleteNamespace, model.ListNamespaces:
		c.administer(ctx, action.Do)
	case model.Send:
		c.send(ctx, action)
	case model.Observe:
		c.ask(ctx, c.preferred, model.Record{Call: model.Observe, Service: c.service, Ephemeral: c.script.Ephemeral})
	case model.Pushed:
		if c.asking != nil {
			c.asking.Subscribe(ctx, c.service, "", func(update beating.Update) {
				if update.Pushed || c.recordsPolls {
					c.learned(c.preferred, c.service, c.script.Ephemeral, update.Instances)
				}
			})
			return
		}
		c.connection.Subscribe(ctx, c.service, "", func(update connected.Update) {
			c.learned(update.Server, c.service, c.script.Ephemeral, update.Instances)
		})
	case model.ClientSilent:
		c.stopBeating()
		c.happened(model.ClientSilent)
		switch {
		case c.connection == nil:
			c.registry.HangUp()
		case action.HangUp:
			c.connection.Close()
		default:
			c.connection.Suspend()
		}
	}
}

// send sends a request that the script gives in full.
func (c *scriptedClient) send(ctx context.Context, action model.Action) {
	operation := model.Record{Call: model.Send, Names: []string{action.Request}}
	if action.Body != "" {
		operation.Names = append(operation.Names, action.Body)
	}
	if c.connection == nil {
		method, target, _ := strings.Cut(action.Request, " ")
		c.call(operation, func(route client.Route) client.Answer {
			answer := c.registry.Send(ctx, route, method, target, action.Body)
			if path, _, _ := strings.Cut(target, "?"); !strings.Contains(path, "/ns/") {
				answer.Body = "" // it may hold a token
			}
			return answer
		})
		return
	}
	node, _ := c.connection.Server()
	complete := c.invoke(node, operation)
	complete(model.Record{}, c.connection.Send(ctx, action.Request, cmp.Or(action.Body, "{}")))
	if action.Freeze > 0 {
		c.connection.Suspend()
		defer c.connection.Resume()
		c.until(ctx, time.Now().Add(action.Freeze))
	}
}

// administer performs an operator's call, which always uses HTTP.
func (c *scriptedClient) administer(ctx context.Context, call model.Call) {
	subject := c.service
	if call != model.DeleteService {
		subject.Namespace = subject.Name
		subject = subject.Scope()
	}
	complete, route := c.invoke(c.preferred, model.Record{Call: call, Service: subject}), client.Only(c.preferred)
	var results model.Record
	var answer client.Answer
	switch call {
	case model.DeleteService:
		answer = c.registry.DeleteService(ctx, route, subject)
	case model.CreateNamespace:
		answer = c.registry.CreateNamespace(ctx, route, subject.Namespace)
	case model.DeleteNamespace:
		answer = c.registry.DeleteNamespace(ctx, route, subject.Namespace)
	case model.ListNamespaces:
		results.Names, answer = c.registry.ListNamespaces(ctx, route)
	}
	complete(results, answer)
}

// sendHeartbeats sends a heartbeat every interval, and registers the instance again if the registry has lost it.
func (c *scriptedClient) sendHeartbeats(ctx context.Context, registration model.Action, registered bool) {
	for moment := time.Now().Add(c.interval); c.until(ctx, moment); moment = moment.Add(c.interval) {
		if registered {
			answer := c.ask(ctx, c.preferred, c.operation(model.Heartbeat, registration))
			registered = !errors.Is(answer.Err, client.ErrNotRegistered)
		}
		if !registered && ctx.Err() == nil {
			registered = c.ask(ctx, c.preferred, c.operation(model.Register, registration)).Outcome == model.OK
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
		IP: addressOf(scriptedNetwork, c.script.Number), Port: c.ports[0], Cluster: model.DefaultCluster,
		Weight: cmp.Or(action.Weight, 1), Healthy: true, Enabled: !action.Disabled, Ephemeral: c.script.Ephemeral,
	}
	if action.Version != "" {
		instance.Metadata = map[string]string{versionKey: action.Version}
	}
	return model.Record{Call: call, Service: c.service, Ephemeral: c.script.Ephemeral, Instance: &instance}
}
