package connected

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"muster/model"
	"muster/model/sleep"
	"muster/nodes/client"
	"muster/nodes/client/login"
	"muster/nodes/rpc"
)

// The client's times (common/remote/client/RpcClientConfig, client/naming/remote/gprc/redo).
const (
	// keepAliveTime is the idle time before a health check.
	keepAliveTime = 5 * time.Second
	// checkTimeout limits one health check or server check. healthChecks is how many may fail in a row.
	checkTimeout = 3 * time.Second
	healthChecks = 4
	// ackTime limits the wait for a SetupAckRequest.
	ackTime = 5 * time.Second
	// redoEvery is the interval of the redo loop.
	redoEvery = 3 * time.Second
	// The pause between connection attempts is turnDelay times the rounds over all nodes, at most turnLimit.
	turnDelay = 100 * time.Millisecond
	turnLimit = 50
	// DefaultTimeout is the default of Options.Timeout.
	DefaultTimeout = 3 * time.Second
	// version is the client version sent to nodes. They look only at the language.
	version = "Nacos-Java-Client:v2.5.1"
)

// Options configures a Client.
type Options struct {
	// Servers holds the nodes' HTTP addresses, such as 10.0.0.1:8848.
	Servers []string
	// First is the index of the server to try first. The Java client picks it at random.
	First int
	// Absent, if not nil, reports whether a server is not in service yet. The client skips it, unless it is First.
	Absent func(server int) bool
	// Drained, if not nil, reports whether a server gets no new connections. An open connection stays.
	Drained func(server int) bool
	// Delay postpones the first connection, and with it the rounds of redos.
	Delay time.Duration
	// Namespace is the client's only namespace, since pushes do not name theirs. The default is model.DefaultNamespace.
	Namespace string
	// App is the name of the application; may be empty.
	App string
	// Timeout limits a request, including the wait for a connection. The default is DefaultTimeout.
	Timeout time.Duration
	// Session authenticates the client. It may be nil.
	Session *login.Session
	// QuerySubscribed makes the client query each subscribed service periodically, which repairs a list whose push was
	// lost (Java: namingAsyncQuerySubscribeService). The first query comes after a second. The pause is then six times
	// the list's cacheMillis, at most a minute, and a query is skipped if a push has arrived during it. After a failure
	// or an empty list, the pause starts at two seconds and doubles.
	QuerySubscribed bool
	// DropOlderPushes makes the client ignore a push whose timestamp is older than that of the last list from the same
	// connection. It then relies on a node's timestamps never going back.
	DropOlderPushes bool
	// Dial opens connections. The default is plain TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Rewrite, if not nil, returns the JSON to send in place of a request's. It must have the same meaning. It is
	// called concurrently.
	Rewrite func(body []byte) []byte
	// OnRedo, if not nil, is called before each redo. It may return a function that receives the outcome.
	OnRedo func(Redo) func(client.Answer)
	// OnRefusal, if not nil, is called with a server's index when connecting fails or the connection is lost.
	OnRefusal func(server int, err error)
	// OnForbidden, if not nil, is called when a server answers a repeated subscription with status 403.
	OnForbidden func(model.Service, client.Answer)
}

// Redo is a registration or deregistration that the client repeats after a failure or a reconnect.
type Redo struct {
	// Server is the node's index in Options.Servers.
	Server    int
	Service   model.Service
	Instances []model.Instance
	// Deregister is false for a registration.
	Deregister bool
}

// Client speaks to one node of a cluster at a time. Create it with New. It is safe for concurrent use.
type Client struct {
	options   Options
	addresses []string
	gate      gate
	// lifetime ends with Close, which calls cancel.
	lifetime context.Context
	cancel   context.CancelFunc
	working  sync.WaitGroup

	mu sync.Mutex
	// current is nil while there is none.
	current *connection
	// changed is closed and replaced when current changes.
	changed       chan struct{}
	publications  map[model.Service]*publication
	subscriptions map[subscriptionKey]*subscription
}

// New returns a client, which starts connecting after Options.Delay. The caller must close it.
func New(options Options) (*Client, error) {
	if len(options.Servers) == 0 {
		return nil, errors.New("the client has no servers; it needs at least one address such as 10.0.0.1:8848")
	}
	if options.First < 0 || options.First >= len(options.Servers) {
		return nil, fmt.Errorf("first server %d: must be between 0 and %d", options.First, len(options.Servers)-1)
	}
	if options.Timeout < 0 {
		return nil, fmt.Errorf("client timeout %v: must be positive, or 0 for the default of %v",
			options.Timeout, DefaultTimeout)
	}
	options.Timeout = cmp.Or(options.Timeout, DefaultTimeout)
	options.Namespace = cmp.Or(options.Namespace, model.DefaultNamespace)
	if options.Dial == nil {
		options.Dial = (&net.Dialer{KeepAlive: -1}).DialContext
	}
	c := &Client{
		options: options, changed: make(chan struct{}),
		publications: map[model.Service]*publication{}, subscriptions: map[subscriptionKey]*subscription{},
	}
	for _, server := range options.Servers {
		address, err := rpc.Offset(server, rpc.SDKOffset)
		if err != nil {
			return nil, fmt.Errorf("invalid server address: %w", err)
		}
		c.addresses = append(c.addresses, address)
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.lifetime = ctx
	c.cancel = cancel
	for _, loop := range []func(context.Context){c.stayConnected, c.redoLoop} {
		c.working.Go(func() {
			if options.Delay > 0 {
				sleep.For(ctx, options.Delay)
			}
			loop(ctx)
		})
	}
	return c, nil
}

// Close ends the connection. The node then removes the client's instances.
func (c *Client) Close() {
	c.mu.Lock() // so that no subscription starts polling afterwards
	c.cancel()
	c.mu.Unlock()
	c.gate.open()
	c.working.Wait()
}

// Suspend freezes the client as if its process were stopped. The connection stays open. Call nothing else until Resume.
func (c *Client) Suspend() { c.gate.close() }

// Resume undoes Suspend.
func (c *Client) Resume() { c.gate.open() }

// Server returns the index of the current or last server, and whether the client is connected.
func (c *Client) Server() (index int, connected bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		return c.options.First, false
	}
	return c.current.server, !c.current.over()
}

// Await waits until the client is connected.
func (c *Client) Await(ctx context.Context) error {
	_, err := c.connection(ctx)
	return err
}

// connection waits for a live connection.
func (c *Client) connection(ctx context.Context) (*connection, error) {
	for {
		c.mu.Lock()
		current, changed := c.current, c.changed
		c.mu.Unlock()
		if current != nil && !current.over() {
			return current, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// adopt makes a connection the current one.
func (c *Client) adopt(next *connection) {
	c.mu.Lock()
	before := c.current
	c.current = next
	close(c.changed)
	c.changed = make(chan struct{})
	c.mu.Unlock()
	if before != nil {
		before.end(errReplaced)
	}
}

// id returns the id of the live connection, or "".
func (c *Client) id() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil || c.current.over() {
		return ""
	}
	return c.current.id
}

// sortedServices returns the map's keys in a deterministic order.
func sortedServices[V any](m map[model.Service]V) []model.Service {
	return slices.SortedFunc(maps.Keys(m), model.Service.Compare)
}

// gate blocks callers of pass while it is closed. The zero gate is open.
type gate struct {
	mu     sync.Mutex
	closed chan struct{}
}

func (g *gate) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed == nil {
		g.closed = make(chan struct{})
	}
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed != nil {
		close(g.closed)
		g.closed = nil
	}
}

// pass waits until the gate is open.
func (g *gate) pass() {
	g.mu.Lock()
	closed := g.closed
	g.mu.Unlock()
	if closed != nil {
		<-closed
	}
}
