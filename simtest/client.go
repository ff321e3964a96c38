package simtest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"strings"

	"muster/model/seeded"
	"muster/sim"
)

// Client connects the test to the world from one machine, whose links are subject to faults. Its connections and
// listeners are ordinary ones, and blocking on them lets simulated time pass. They are closed when the test ends.
type Client struct {
	world   *World
	machine *sim.Machine
	random  *rand.Rand
	// shared, if not nil, is the model for HTTP.
	shared *http.Client

	// round numbers the current call of Clients' function, and values counts the values that it was given.
	round, values int
	operations    int64
	// asked is the host of the latest dial or request.
	asked string
}

// From returns a client on the named machine, which is added if it does not exist. On a program's machine the client
// reaches it as localhost. Goroutines that dial at the same moment need one client each.
func (w *World) From(machine string) *Client {
	w.Helper()
	m := w.Sim().Machine(machine)
	if known := w.clients[machine]; known != nil {
		return known
	}
	if m == nil {
		var err error
		if m, err = w.scheduler.sim.Join(machine); err != nil {
			w.Fatal(err)
		}
	}
	w.clients[machine] = &Client{world: w, machine: m, random: w.stream("client/" + machine)}
	return w.clients[machine]
}

// Host returns the name of the client's machine, such as c1. It can name the holder of a lease.
func (c *Client) Host() string { return c.machine.Name() }

// Rand returns a generator for the client's random choices. In a call of [World.Clients], it depends only on the seed,
// the client and the number of that call.
func (c *Client) Rand() *rand.Rand { return c.random }

// Pick returns one of the choices at random.
func (c *Client) Pick(choices ...string) string {
	c.world.Helper()
	if len(choices) == 0 {
		c.world.Fatal("Pick needs at least one choice")
	}
	return seeded.Pick(c.random, choices...)
}

// Dial connects to "name:port" of a machine, like net.Dial. Networks are "tcp" and "udp".
func (c *Client) Dial(network, address string) (net.Conn, error) {
	return c.DialContext(context.Background(), network, address)
}

// DialContext is like Dial with a context. It fits http.Transport.DialContext.
func (c *Client) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	opened, err := c.dial(ctx, network, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: name(address), Err: err}
	}
	return opened, nil
}

// name is an address as the test has written it.
type name string

func (n name) Network() string { return "sim" }
func (n name) String() string  { return string(n) }

func (c *Client) dial(ctx context.Context, network, address string) (net.Conn, error) {
	s := c.world.scheduler
	what := "dial " + c.machine.Name() + " " + address
	if err := s.wait(turn{what: what}); err != nil {
		return nil, err
	}
	// Programs that were booted together start one after the other, and a test expects them to be listening.
	if started := s.sim.AllStarted(); s.sim.Now() < started {
		if err := s.wait(turn{what: what, ready: func() bool { return s.sim.Now() >= started }}); err != nil {
			return nil, err
		}
	}
	c.asked, _, _ = net.SplitHostPort(address) // resolve reports the error
	to, err := c.resolve(network, address)
	if err != nil {
		return nil, err
	}
	switch network {
	case "udp", "udp4":
		socket, err := c.machine.DialUDP(to)
		if err != nil {
			return nil, err
		}
		return s.open("udp", socket), nil
	case "tcp", "tcp4":
	default:
		return nil, net.UnknownNetworkError(network)
	}
	socket, err := c.machine.Dial(to)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	stop := context.AfterFunc(ctx, s.poke)
	defer stop()
	decided := func() bool { return socket.Writable() || ctx.Err() != nil }
	err = s.wait(turn{what: what, ready: decided, deadline: &deadline})
	if err = cmp.Or(err, ctx.Err()); err == nil {
		err = socket.Err()
	}
	if err != nil {
		_ = socket.Close()
		return nil, err
	}
	return s.open("tcp", socket), nil
}

// resolve resolves an address, bypassing the machine's resolver.
func (c *Client) resolve(network, address string) (netip.AddrPort, error) {
	host, service, err := net.SplitHostPort(address)
	if err != nil {
		return netip.AddrPort{}, err
	}
	port, err := net.LookupPort(network, service)
	if err != nil {
		return netip.AddrPort{}, err
	}
	ip, err := netip.ParseAddr(host)
	switch known := c.world.scheduler.sim.LookUp(host); {
	case err == nil:
	case host == "" || host == "localhost":
		ip = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	case len(known) == 0:
		return netip.AddrPort{}, &net.DNSError{Err: "no such machine", Name: host, IsNotFound: true}
	default:
		ip = known[0]
	}
	return netip.AddrPortFrom(ip, uint16(port)), nil
}

// Listen listens on ":port" of the client's machine, so that the test can mock a program's dependency.
func (c *Client) Listen(network, address string) (net.Listener, error) {
	_, service, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil || network != "tcp" {
		return nil, fmt.Errorf("listen %s %s: must be tcp with a port, such as :80", network, address)
	}
	if err := c.world.scheduler.wait(turn{what: "listen " + c.machine.Name() + " " + address}); err != nil {
		return nil, err
	}
	socket, err := c.machine.Listen(uint16(port))
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Addr: name(address), Err: err}
	}
	return &listener{c.world.scheduler, socket, addressOf(network, socket.Local())}, nil
}

// HTTP returns an HTTP client for URLs such as http://n1:8080/. Simultaneous requests are ordered by their content.
//
// For a client of [World.Clients], all results share their connections, and have a Timeout of two seconds.
func (c *Client) HTTP() *http.Client {
	if c.shared != nil {
		return new(*c.shared)
	}
	transport := &http.Transport{DialContext: c.DialContext}
	return &http.Client{Transport: inTurn{c, transport}}
}

// inTurn is a transport that begins requests one after the other.
type inTurn struct {
	client *Client
	next   *http.Transport
}

func (t inTurn) RoundTrip(request *http.Request) (*http.Response, error) {
	what := []string{"request", t.client.machine.Name(), request.Method, request.URL.String()}
	if request.GetBody != nil {
		if body, err := request.GetBody(); err == nil {
			var content bytes.Buffer
			_, _ = io.CopyN(&content, body, 1<<16)
			_ = body.Close()
			what = append(what, content.String())
		}
	}
	if err := t.client.world.scheduler.wait(turn{what: strings.Join(what, " ")}); err != nil {
		return nil, err
	}
	t.client.asked = request.URL.Hostname()
	response, err := t.next.RoundTrip(request)
	if err == nil {
		t.client.world.bubble.track(response)
	}
	return response, err
}

// CloseIdleConnections supports http.Client.CloseIdleConnections.
func (t inTurn) CloseIdleConnections() { t.next.CloseIdleConnections() }

func addressOf(network string, a netip.AddrPort) net.Addr {
	if network == "udp" {
		return net.UDPAddrFromAddrPort(a)
	}
	return net.TCPAddrFromAddrPort(a)
}
