package main

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"net"
	"net/url"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/login"
	"muster/registries"
)

// play is a load, the cluster that it is for, and the seed that decides the rest.
type play struct {
	nodes []node
	load  model.Load
	seed  uint64
	// beside is a node by name: only the clients that prefer it are played. Empty: all are.
	beside string
	// dial opens connections; nil: TCP. Tests put a network in memory here.
	dial func(ctx context.Context, network, address string) (net.Conn, error)
	// name and password are what the clients log in by; both empty: they do not.
	name, password string
	// pushes opens a socket for pushes over UDP; nil: there are none.
	pushes func() (net.PacketConn, error)
	// listen opens a port, any if it is 0, at the address of this machine from which a node is reached; see listenFor.
	listen func(ctx context.Context, node string, port int) (net.Listener, error)
	// driver is that of a registry that speaks none of Nacos's protocols; nil for all others.
	driver registries.Connector
}

// actor is a client of the play: it works until it has nothing left to do or the context ends, and is closed in the
// end.
type actor interface {
	work(ctx context.Context)
	close()
}

// run plays until the context ends, and returns how many operations were invoked. Its error is about the play itself;
// what the registry does wrong stands in the history.
func (p play) run(ctx context.Context, output io.Writer) (operations int, err error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	printer := newHistory(output, fail)
	actors, err := p.cast(printer)
	defer func() {
		for _, a := range actors {
			a.close()
		}
	}()
	if err != nil {
		return 0, err
	}
	var working sync.WaitGroup
	for _, a := range actors {
		working.Go(func() { a.work(ctx) })
	}
	working.Wait()
	// When all have done their work, there may still be somebody who expects this process to be there until the end.
	// A guest waits for no signal, so without a timer Go's runtime would take this for a deadlock.
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-time.After(time.Hour):
		}
	}
	if cause := context.Cause(ctx); cause != ctx.Err() {
		return printer.operations(), cause
	}
	return printer.operations(), nil
}

// cast makes all clients. Whom they prefer and which service they share goes in turn, in such a way that the clients of
// one service prefer different nodes.
func (p play) cast(printer *history) (actors []actor, err error) {
	began := time.Now()
	clients := p.load.EphemeralClients + p.load.PersistentClients
	// join adds what a worker becomes that prefers a node, unless it is played elsewhere. Nobody joins after an error.
	join := func(name string, preferred int, timeout time.Duration, become func(*worker) (actor, error)) {
		if err != nil || !p.plays(preferred) {
			return
		}
		var w *worker
		if w, err = p.worker(printer, began, name, timeout); err != nil {
			return
		}
		w.preferred = preferred
		var a actor
		a, err = become(w)
		actors = append(actors, a)
	}
	var ephemeral, persistent []model.Service
	for i := range p.load.EphemeralServices {
		ephemeral = append(ephemeral, p.service("ephemeral", i))
	}
	for i := range p.load.PersistentServices {
		persistent = append(persistent, p.service("persistent", i))
	}
	for i := range p.load.EphemeralClients {
		preferred := (i%len(ephemeral) + i/len(ephemeral)) % len(p.nodes)
		join(fmt.Sprintf("e%d", i+1), preferred, p.load.Timeout, func(w *worker) (actor, error) {
			c := newEphemeralClient(w, p.load, clients, i+1, ephemeral[i%len(ephemeral)])
			return c, p.connect(w, c.doneAgain)
		})
	}
	for i := range p.load.PersistentClients {
		preferred := (i%len(persistent) + i/len(persistent)) % len(p.nodes)
		join(fmt.Sprintf("p%d", i+1), preferred, p.load.Timeout, func(w *worker) (actor, error) {
			return newPersistentClient(w, p.load, clients, i+1, persistent[i%len(persistent)]), p.connect(w, nil)
		})
	}
	for i := range p.load.Subscribers {
		join(fmt.Sprintf("s%d", i+1), i%len(p.nodes), p.load.Timeout, func(w *worker) (actor, error) {
			s := newSubscriber(w, p.load, ephemeral[i%len(ephemeral)])
			if p.load.Protocol == model.GRPC || p.driver != nil {
				return s, p.connect(w, nil)
			}
			return s, s.overHTTP(p)
		})
	}
	for i := range p.load.Servers {
		join(fmt.Sprintf("v%d", i+1), i%len(p.nodes), p.load.Timeout, func(w *worker) (actor, error) {
			return newServer(w, p, i+1), nil
		})
	}
	if p.load.Servers > 0 {
		persistent = append(persistent, p.probed()...)
	}
	for _, script := range p.load.Scripted {
		if err != nil || script.Node <= len(p.nodes) && !p.plays(script.Node-1) {
			continue
		}
		var c *scriptedClient
		if c, err = p.scripted(printer, began, script); err == nil {
			actors = append(actors, c)
		}
	}
	if p.load.ObserveInterval == 0 {
		return actors, err
	}
	for i, n := range p.nodes {
		join("observer-"+n.Name, i, min(p.load.Timeout, p.load.ObserveInterval), func(w *worker) (actor, error) {
			return newObserver(w, p.load, ephemeral, persistent), nil
		})
	}
	return actors, err
}

// unserved prints that something failed which a worker does by itself. Before the load begins, nodes may not be up yet.
func (p play) unserved(w *worker, node int, service model.Service, err error) {
	if time.Now().Before(w.at(p.load.WarmUp)) {
		return
	}
	w.unserved(p.nodes[node].Name, service, err)
}

// plays reports whether the clients are played that prefer a node, by its place.
func (p play) plays(node int) bool { return p.beside == "" || p.nodes[node].Name == p.beside }

// connect gives a worker a connection of its own if the load wants that.
func (p play) connect(w *worker, onRedo func(connected.Redo) func(client.Answer)) error {
	if p.load.Protocol != model.GRPC {
		return nil
	}
	var err error
	w.connection, err = connected.New(connected.Options{
		Servers: p.hosts(), First: w.preferred,
		Namespace: cmp.Or(p.load.Namespace, model.DefaultNamespace), App: w.name,
		Timeout: p.load.Timeout, Dial: p.dial, OnRedo: onRedo, Session: w.session,
		OnRefusal: func(server int, err error) { p.unserved(w, server, model.Service{}, err) },
	})
	return err
}

func (p play) service(kind string, i int) model.Service {
	return p.named(fmt.Sprintf("%s-%d", kind, i+1))
}

// probed are the services in which servers register their instances.
func (p play) probed() []model.Service {
	services := []model.Service{p.service("probed", 0)}
	if also := p.load.ServersAlsoIn; also != "" {
		services = append(services, services[0])
		services[1].Namespace = also
	}
	return services
}

// named returns the service of that bare name.
func (p play) named(name string) model.Service {
	return model.Service{
		Namespace: cmp.Or(p.load.Namespace, model.DefaultNamespace), Group: model.DefaultGroup,
		Name: p.load.Prefix + name,
	}
}

// worker makes what every client needs. Each has connections of its own, as a process of its own would, and randomness
// of its own, so that what one client does never changes what another draws.
func (p play) worker(printer *history, began time.Time, name string, timeout time.Duration) (*worker, error) {
	session, err := p.session()
	if err != nil {
		return nil, err
	}
	registry, err := client.New(client.Config{Nodes: p.urls(), Timeout: timeout, Dial: p.dial, Session: session})
	if err != nil {
		return nil, err
	}
	w := &worker{name: name, history: printer, began: began, session: session}
	for _, n := range p.nodes {
		w.nodes = append(w.nodes, n.Name)
	}
	stream := fnv.New64a()
	io.WriteString(stream, name)
	w.registry, w.random = registry, rand.New(rand.NewPCG(p.seed, stream.Sum64()))
	if p.driver != nil {
		driven, err := p.driver.Connect(registries.Options{
			Nodes: p.hosts(), Lease: p.driver.Facts().Promises.Lease, Timeout: timeout,
		})
		if err != nil {
			return nil, err
		}
		w.foreign = &foreign{driven, timeout}
	}
	return w, nil
}

// session returns what one client logs in by.
func (p play) session() (*login.Session, error) {
	return login.New(login.Options{
		Nodes: p.urls(), Name: p.name, Password: p.password, Timeout: loginTimeout, Dial: p.dial,
	})
}

// loginTimeout is for one login at one node, which may have others to do before.
const loginTimeout = 5 * time.Second

// hosts returns where the nodes are, "host:port", in order.
func (p play) hosts() []string {
	hosts := p.urls()
	for i, at := range hosts {
		if base, err := url.Parse(at); err == nil && base.Host != "" { // else client.New has refused it
			hosts[i] = base.Host
		}
	}
	return hosts
}

// urls of the nodes, in order.
func (p play) urls() []string {
	urls := make([]string, len(p.nodes))
	for i, n := range p.nodes {
		urls[i] = n.URL
	}
	return urls
}
