package main

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/login"
	"muster/registries"
	"muster/registries/access"
)

// process holds the configuration of one workload process: the cluster, the load and the seed.
type process struct {
	nodes []node
	load  model.Load
	seed  uint64
	// beside, if not empty, limits the workload to the clients that prefer the node of this name.
	beside string
	// part limits it further, if there are too many for one process.
	part   part
	spares spares
	// balanced puts the ephemeral and persistent clients behind a load balancer.
	balanced bool
	// operations is the file of routine operations. If the plan has none, it is empty and drained is nil.
	operations string
	drained    drained
	// dial opens connections; nil means TCP. Tests substitute an in-memory network.
	dial func(ctx context.Context, network, address string) (net.Conn, error)
	// access is the clients' TLS and login. dialGRPC, if not nil, opens the connections of gRPC over TLS.
	access   access.Access
	dialGRPC access.Dial
	// session, if not nil, is the login of all clients.
	session *login.Session
	// redact, if not nil, removes secrets from the text of an error.
	redact func(string) string
	// pushes opens a socket for UDP pushes; nil disables them.
	pushes func() (net.PacketConn, error)
	// listen opens a port for a server; see listenFor.
	listen func(ctx context.Context, node string, port int) (net.Listener, error)
	// driver is nil for registries that speak the Nacos protocols.
	driver driver
	// stopped, if not nil, is set to stop the clients before Load.Stop.
	stopped *atomic.Bool
	// cues, if not nil, delivers a signal when the next roll call is to begin before its time.
	cues <-chan os.Signal
	// withdraws makes a driver's clients deregister their instances at the end.
	withdraws bool
	// patience, if not 0, selects a trial, which waits this long for the effect of a write.
	patience time.Duration
	// written holds, for a clean-up, the writes that may have taken effect.
	written []model.Record
	// alsoIn, if not empty, is a second namespace in which the clean-up may revert writes.
	alsoIn string
	// applications are observed besides the load. consumers holds the URLs at which they serve their lists, if they do.
	applications model.Applications
	consumers    []node
	// standIn, if not empty, makes the process one of the applications instead; see standInConsumer.
	standIn string
	log     *slog.Logger
}

// actor is a client. Its work returns when it has nothing left to do or ctx ends.
type actor interface {
	work(ctx context.Context)
	close()
}

// run runs the clients until parent ends, and returns the number of operations invoked. It returns only its own errors;
// the registry's errors go into the history.
func (p process) run(parent context.Context, output io.Writer) (operations int, err error) {
	ctx, fail := context.WithCancelCause(parent)
	defer fail(nil)
	printer := newHistory(output, fail)
	printer.redact = p.redact
	if p.access.API != "" {
		// Checking a password is expensive. If all clients log in at once, and again after each timeout, they can
		// overload a real server for the whole run.
		if p.session, err = p.login(); err != nil {
			return 0, err
		}
		_, _ = p.session.Token(ctx) // after a failure, the first call tries again and records the error
	}
	actors, err := p.newActors(printer)
	defer func() {
		for _, a := range actors {
			a.close()
		}
		operations = printer.operations() // connections redo until they are closed
	}()
	if err != nil {
		return 0, err
	}
	var working sync.WaitGroup
	p.watchSpares(ctx, working.Go)
	for _, a := range actors {
		working.Go(func() { a.work(ctx) })
	}
	// The stage expects this process to live until the end. A guest waits for no signal, so without a timer the Go
	// runtime would report a deadlock once all clients are done or silent.
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-time.After(time.Hour):
		}
	}
	working.Wait()
	if p.withdraws {
		withdraw(actors)
	}
	if cause := context.Cause(ctx); cause != context.Cause(parent) {
		err = cause
	}
	return operations, err
}

// joiner creates a worker, passes it to become, and adds the resulting actor. It does nothing after an error, or if
// another process runs the client. A client that prefers a spare waits until that has started.
type joiner func(name string, preferred int, timeout time.Duration, become func(*worker) (actor, error))

// newActors creates all clients. It assigns services and nodes round robin, so that the clients of one service prefer
// different nodes.
func (p process) newActors(printer *history) (actors []actor, err error) {
	began := time.Now()
	clients := p.load.EphemeralClients + p.load.PersistentClients
	joined := 0
	join := func(name string, preferred int, timeout time.Duration, become func(*worker) (actor, error)) {
		if err != nil || !p.runsClientsOf(preferred) {
			return
		}
		if joined++; !p.part.has(joined - 1) {
			return
		}
		var w *worker
		if w, err = p.worker(printer, began, name, timeout); err != nil {
			return
		}
		w.preferred = preferred
		var a actor
		a, err = become(w)
		if preferred >= p.members() {
			a = deferred{a, p.spares.started[preferred-p.members()]}
		}
		actors = append(actors, a)
	}
	if p.standIn != "" {
		p.joinStandIn(join, printer)
		return actors, err
	}
	balanced, operations := p.behindBalancer(join), p.newDispatcher(printer, began)
	if operations != nil {
		actors = append(actors, operations)
	}
	ephemeral := p.services("ephemeral", p.load.EphemeralServices)
	persistent := p.services("persistent", p.load.PersistentServices)
	for i := range p.load.EphemeralClients {
		preferred := (i%len(ephemeral) + i/len(ephemeral)) % p.members()
		balanced(fmt.Sprintf("e%d", i+1), preferred, p.load.Timeout, func(w *worker) (actor, error) {
			w.balancer, w.roams = p.balancer(w), p.roams(w)
			operations.admit(w)
			c := newEphemeralClient(w, p.load, clients, i+1, ephemeral)
			return c, p.connect(w, c.service.Namespace, c.recordRedo)
		})
	}
	for i := range p.load.PersistentClients {
		preferred := (i%len(persistent) + i/len(persistent)) % p.members()
		balanced(fmt.Sprintf("p%d", i+1), preferred, p.load.Timeout, func(w *worker) (actor, error) {
			w.balancer, w.roams = p.balancer(w), p.roams(w)
			operations.admit(w)
			c := newPersistentClient(w, p.load, clients, i+1, persistent[i%len(persistent)])
			return c, p.connect(w, c.service.Namespace, nil)
		})
	}
	for i := range p.load.Subscribers {
		balanced(fmt.Sprintf("s%d", i+1), i%p.members(), p.load.Timeout, func(w *worker) (actor, error) {
			s := newSubscriber(w, p.load, ephemeral[i%len(ephemeral)])
			if p.overGRPC(w) || p.driver != nil {
				return s, p.connect(w, s.service.Namespace, nil)
			}
			return s, s.overHTTP(p)
		})
	}
	for i := range p.load.Servers {
		join(fmt.Sprintf("v%d", i+1), i%p.members(), p.load.Timeout, func(w *worker) (actor, error) {
			return newServer(w, p, i+1), nil
		})
	}
	for i := range p.load.Variety.Batchers {
		join(fmt.Sprint(model.Batcher, i+1), (i+1)%p.members(), p.load.Timeout, func(w *worker) (actor, error) {
			b := newBatcher(w, p.load, i+1, ephemeral[i%len(ephemeral)])
			return b, p.connect(w, b.service.Namespace, b.recordRedo)
		})
	}
	persistent = append(persistent, p.joinRivals(join)...)
	p.joinAdministrators(join)
	p.joinFailoverProbe(join)
	if p.load.Variety.Shares() {
		shared := p.shared()
		shared.newActors(join)
		ephemeral, persistent = append(ephemeral, shared.of(true)...), append(persistent, shared.of(false)...)
	}
	if p.load.Variety.CanaryAt > 0 && len(persistent) > 0 {
		for i, n := range p.nodes {
			join("canary-"+n.Name, i, p.load.Timeout, func(w *worker) (actor, error) {
				v := p.load.Variety
				return &canary{w, persistent[0], w.at(v.CanaryAt), strongestRead(p.load), v.Basic}, nil
			})
		}
	}
	if p.load.Servers > 0 {
		persistent = append(persistent, p.probed()...)
	}
	persistent = append(persistent, p.joinSparseWriter(join)...)
	p.joinWatchers(join, ephemeral, persistent)
	for _, script := range p.load.Scripted {
		if err != nil || !p.part.has(0) || script.Node <= len(p.nodes) && !p.runsClientsOf(script.Node-1) {
			continue
		}
		var c *scriptedClient
		if c, err = p.scripted(printer, began, script); err == nil {
			actors = append(actors, c)
		}
	}
	calls := p.joinRollCalls(join, began)
	if len(p.load.RollCalls) > 0 {
		actors = append(actors, calls)
	}
	if p.load.ObserveInterval == 0 {
		return actors, err
	}
	ephemeral, persistent = p.withScripted(ephemeral, true), p.withScripted(persistent, false)
	for i, n := range p.nodes {
		join("observer-"+n.Name, i, min(p.load.Timeout, p.load.ObserveInterval), func(w *worker) (actor, error) {
			o := newObserver(w, p.load, ephemeral, persistent)
			o.calls = calls
			return o, nil
		})
	}
	p.joinApplicationObservers(join)
	return actors, err
}

// strongestRead returns ReadLinearizable, unless the load does not allow it.
func strongestRead(load model.Load) model.ReadMode {
	if modes := load.ReadModes; len(modes) > 0 && !slices.Contains(modes, model.ReadLinearizable) {
		return modes[0]
	}
	return model.ReadLinearizable
}

// unconnected records that a connection has failed. It ignores the warm-up, when nodes may not be up yet.
func (p process) unconnected(w *worker, node int, err error) {
	if time.Now().Before(w.at(p.load.WarmUp)) {
		return
	}
	w.unserved(p.nodes[node].Name, model.Service{}, err)
}

// runsClientsOf reports whether this process runs the clients that prefer the node with this index.
func (p process) runsClientsOf(node int) bool {
	return p.beside == "" || p.nodes[node].Name == p.beside
}

// overGRPC reports whether a client uses gRPC.
func (p process) overGRPC(w *worker) bool { return p.load.ProtocolOf(w.name) == model.GRPC }

// connect gives a worker its own gRPC connection to a namespace, if it uses gRPC.
func (p process) connect(w *worker, namespace string, onRedo func(connected.Redo) func(client.Answer)) error {
	if !p.overGRPC(w) {
		return nil
	}
	absent := func(node int) bool { return w.neverMoves || p.spares.absent(node) }
	var err error
	w.connection, err = connected.New(connected.Options{
		Servers: p.hosts(), First: w.preferred, Absent: absent, Delay: p.connectDelay(w),
		Namespace: namespace, App: w.name, Drained: w.isDrained,
		Timeout: p.load.Timeout, Dial: p.grpcDial(), OnRedo: onRedo, Session: w.session, Rewrite: w.wording.grpc,
		OnRefusal: func(server int, err error) { p.unconnected(w, server, err) },
		OnForbidden: func(service model.Service, answer client.Answer) {
			w.forbidden(p.nodes[answer.Node].Name, service, answer)
		},
	})
	return err
}

// grpcDial returns the function that opens gRPC connections, or nil for plain TCP.
func (p process) grpcDial() access.Dial {
	if p.dialGRPC != nil {
		return p.dialGRPC
	}
	return p.dial
}

func (p process) service(kind string, i int) model.Service {
	return p.named(fmt.Sprintf("%s-%d", kind, i+1))
}

// probed returns the services in which servers register their instances.
func (p process) probed() []model.Service {
	services := []model.Service{p.service("probed", 0)}
	if also := p.load.ServersAlsoIn; also != "" {
		services = append(services, services[0])
		services[1].Namespace = also
	}
	return services
}

// named returns the service with the load's namespace and prefix.
func (p process) named(name string) model.Service {
	return model.Service{
		Namespace: cmp.Or(p.load.Namespace, model.DefaultNamespace), Group: model.DefaultGroup,
		Name: p.load.Prefix + name,
	}
}

// worker creates the state common to all clients. Each client has its own connections, like a separate process. It also
// has its own random stream, so that one client never affects the draws of another.
func (p process) worker(printer *history, began time.Time, name string, timeout time.Duration) (*worker, error) {
	habits := p.stream("habits of " + name)
	api := 1 + habits.IntN(max(p.load.Variety.NewestAPI, 1))
	wording := p.wordingOf(name)
	registry, session, err := p.client(timeout, api, wording)
	if err != nil {
		return nil, err
	}
	w := &worker{name: name, history: printer, began: began, lockstep: p.load.Lockstep, session: session, api: api}
	for _, n := range p.nodes {
		w.nodes = append(w.nodes, n.Name)
	}
	w.registry, w.random, w.stopped = registry, p.stream(name), p.stopped
	w.spares, w.wording = p.spares, wording
	w.reregisters = !p.access.API.Administers()
	if p.access.API == access.GRPCOnly {
		w.pinned = p.newPinned(w, timeout)
	}
	w.retry = retryPolicyOf(p.load.Retry)
	if p.load.Variety.Retries {
		w.retry = oneOf(habits, retryPolicies...)
	}
	if p.driver != nil {
		err = p.drive(w, timeout)
	}
	return w, err
}

// drive gives a worker a new client of the driver.
func (p process) drive(w *worker, timeout time.Duration) error {
	driven, err := p.connectDriver(timeout)
	if err == nil {
		promises := p.driver.Facts().Promises
		w.foreign = &foreign{
			Client: driven, timeout: timeout, session: promises.Sessions, bound: promises.Bound,
			renewsItself: mayRenewItself(driven, promises),
		}
	}
	return err
}

// connectDriver returns a new client of the driver.
func (p process) connectDriver(timeout time.Duration) (registries.Client, error) {
	return p.driver.Connect(registries.Options{
		Nodes: p.hosts(), Lease: cmp.Or(p.load.Lease, p.driver.Facts().Promises.Lease), Timeout: timeout,
		Etcd: p.load.Etcd, Access: p.access,
	})
}

// stream returns the random stream with a name. It is the same in every process of a run.
func (p process) stream(name string) *rand.Rand {
	hash := fnv.New64a()
	io.WriteString(hash, name)
	return rand.New(rand.NewPCG(p.seed, hash.Sum64()))
}

// login returns the shared session, or else a new one.
func (p process) login() (*login.Session, error) {
	if p.session != nil {
		return p.session, nil
	}
	return login.New(login.Options{
		Nodes: p.urls(), Name: p.access.Username, Password: p.access.Password, Timeout: loginTimeout, Dial: p.dial,
		TLS: p.access.TLS,
	})
}

// client returns a new HTTP client of the Nacos protocols, and its login session.
func (p process) client(timeout time.Duration, api int, w wording) (*client.Client, *login.Session, error) {
	session, err := p.login()
	if err != nil {
		return nil, nil, err
	}
	registry, err := client.New(client.Config{
		Nodes: p.urls(), Timeout: timeout, Dial: p.dial, Session: session, TLS: p.access.TLS, API: api,
		OnlyV3: p.access.API.IsV3(), Absent: p.spares.absent, Rewrite: w.http,
	})
	return registry, session, err
}

// redacted returns the text of an error without secrets.
func (p process) redacted(text string) string {
	if p.redact == nil {
		return text
	}
	return p.redact(text)
}

// loginTimeout limits one login at one node. It allows for other logins queued there.
const loginTimeout = 5 * time.Second

// hosts returns the "host:port" of each node.
func (p process) hosts() []string {
	hosts := p.urls()
	for i, at := range hosts {
		if base, err := url.Parse(at); err == nil && base.Host != "" { // else client.New has refused it
			hosts[i] = base.Host
		}
	}
	return hosts
}

// urls returns the base URL of each node.
func (p process) urls() []string {
	urls := make([]string, len(p.nodes))
	for i, n := range p.nodes {
		urls[i] = n.URL
	}
	return urls
}
