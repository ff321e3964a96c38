package polling

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/login"
)

// Options configures a Client.
type Options struct {
	// Nodes are the base URLs of the cluster's nodes, such as http://10.0.0.1:8848.
	Nodes []string
	// Absent is as in client.Config.
	Absent func(node int) bool
	// Timeout limits one request to one node.
	Timeout time.Duration
	// ConnectTimeout is as in client.Config.
	ConnectTimeout time.Duration
	// Dial opens connections. The default is plain TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Session authenticates the client. It may be nil.
	Session *login.Session
	// TLS is as in client.Config. Pushes are never encrypted.
	TLS *tls.Config
	// OnlyV3 is as in client.Config. Subscriptions then only poll.
	OnlyV3 bool
	// Rewrite is as in client.Config.
	Rewrite func(method, path string, parameters url.Values) (form bool)
	// Pushes is the optional socket for pushes. The client closes it.
	Pushes net.PacketConn
	// Draw returns a number below n to choose a node. The default is random.
	Draw func(n int) int
	// Steady, if not zero, is a fixed interval between polls, in place of the node's and of the backoff. The client
	// then also ignores pushes from any node but the one that answered its last poll. It polls that node
	// first, because waiting for a dead one each time would let its subscription expire.
	Steady time.Duration
	// Patience is for how long a new subscription waits for its first instance: an empty list does not delay its polls.
	Patience time.Duration
	// Lead, from 0 to 1, is the share by which the pause after the first poll that finds an instance is shortened. It
	// lets clients that have subscribed together poll at different times.
	Lead float64
	// OnRefusal, if not nil, is called when a poll fails, with the index of the last node tried. Polling continues.
	OnRefusal func(node int, service model.Service, err error)
}

// Client asks one registry cluster. Create it with New. It is safe for concurrent use.
type Client struct {
	// steady is the index of the node that answered the last poll, with Options.Steady.
	steady atomic.Pointer[int]

	options Options
	http    *client.Client
	hosts   []string
	ctx     context.Context
	cancel  context.CancelFunc
	working sync.WaitGroup

	mu    sync.Mutex
	local string
	// dialed maps an IP address to the host, as in hosts, whose connection last went there.
	dialed        map[string]string
	subscriptions map[subscriptionKey]*subscription
	// notify serializes the subscribers' callbacks.
	notify sync.Mutex
}

// New returns a client. The caller must close it.
func New(options Options) (*Client, error) {
	c := &Client{
		options: options, subscriptions: map[subscriptionKey]*subscription{}, dialed: map[string]string{},
	}
	if c.options.Draw == nil {
		c.options.Draw = rand.IntN
	}
	config := client.Config{Nodes: options.Nodes, Timeout: options.Timeout, Session: options.Session, TLS: options.TLS}
	config.OnlyV3, config.Absent = options.OnlyV3, options.Absent
	config.Dial = options.Dial
	config.Dialed = func(address string, conn net.Conn) {
		c.seenFrom(conn.LocalAddr())
		c.reached(address, conn.RemoteAddr())
	}
	config.Rewrite = options.Rewrite
	var err error
	config.ConnectTimeout = options.ConnectTimeout
	if c.http, err = client.New(config); err != nil {
		return nil, err
	}
	for _, node := range options.Nodes {
		base, err := url.Parse(node)
		if err != nil {
			return nil, fmt.Errorf("node %q: %w", node, err)
		}
		c.hosts = append(c.hosts, base.Hostname())
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	if options.Pushes != nil {
		c.working.Go(c.receive)
	}
	return c, nil
}

// Close stops polls and pushes.
func (c *Client) Close() error {
	c.cancel()
	var err error
	if c.options.Pushes != nil {
		err = c.options.Pushes.Close()
	}
	c.working.Wait()
	c.http.HangUp()
	return err
}

// seenFrom records the local address, which is where nodes should push.
func (c *Client) seenFrom(local net.Addr) {
	host, _, err := net.SplitHostPort(local.String())
	if err != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.local = host
}

// reached records the IP address that a node's address has led to, which is where its pushes come from.
func (c *Client) reached(address string, remote net.Addr) {
	host, _, _ := net.SplitHostPort(address) // it has been dialed, so it is valid
	if ip, _, err := net.SplitHostPort(remote.String()); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.dialed[ip] = host
	}
}

// Server returns the index of the node that answered the last poll. It returns false before the first answer, and
// without Options.Steady.
func (c *Client) Server() (index int, answered bool) {
	if steady := c.steady.Load(); steady != nil {
		return *steady, true
	}
	return 0, false
}

// route returns a failover route from a random node, or the steady one.
func (c *Client) route() client.Route {
	node, answered := c.Server()
	if !answered {
		node = c.options.Draw(len(c.options.Nodes))
	}
	for range c.options.Nodes {
		if c.options.Absent == nil || !c.options.Absent(node) {
			break
		}
		node = (node + 1) % len(c.options.Nodes)
	}
	return client.From(node)
}

// equal compares all fields of two instances.
func equal(a, b model.Instance) bool {
	return a.Key() == b.Key() && a.Weight == b.Weight && a.Healthy == b.Healthy && a.Enabled == b.Enabled &&
		a.Ephemeral == b.Ephemeral && maps.Equal(a.Metadata, b.Metadata)
}
