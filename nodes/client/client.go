package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"muster/model"
	"muster/nodes/client/login"
)

const (
	// apiPrefix is where Nacos serves its naming API (server.servlet.contextPath and
	// UtilsAndCommons.NACOS_NAMING_CONTEXT).
	apiPrefix = "/nacos/v1/ns"
	// javaAgent is the User-Agent. Servers look at it: Nacos 1.4 takes a PUT from an unknown agent for a registration.
	javaAgent = "Nacos-Java-Client:v1.4.8"
)

// Config configures a Client.
type Config struct {
	// Nodes holds the nodes' base URLs, such as http://10.0.0.1:8848. Routes refer to them by index.
	Nodes []string
	// Absent, if not nil, reports whether a node is not in service yet. Failover skips such a node.
	Absent func(node int) bool
	// Timeout limits one request to one node, from dialing to the last byte. With failover it applies per node.
	Timeout time.Duration
	// ConnectTimeout, if not 0, limits a dial to less than Timeout.
	ConnectTimeout time.Duration
	// Dial opens connections. The default is plain TCP. Its context has the values of the request that needs the
	// connection, but does not end with that request: it ends after Timeout, or at a HangUp while no request waits for
	// it. A request takes the first connection that is dialed or becomes free. One that it does not need is kept for
	// later requests, up to two for each node and for 15 s.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Dialed, if not nil, is told of each new connection and of the address that was dialed, before any TLS handshake.
	// Like Dial, it may be called concurrently, and after the request has ended.
	Dialed func(address string, connection net.Conn)
	// Session authenticates the client. It may be nil.
	Session *login.Session
	// TLS, if not nil, is used for all nodes. Their URLs must then start with https://.
	TLS *tls.Config
	// API is the version of the HTTP API: 1, 2 or 3. 0 means 1. A call that the version lacks uses an earlier one.
	API int
	// OnlyV3 is for servers without versions 1 and 2, such as Nacos 3.2. It overrides API. Follow then only lists,
	// since version 3 has no pushes. FullHeartbeat, CommandRaft and the filter HealthyOnly still need an older version.
	OnlyV3 bool
	// Rewrite, if not nil, may replace the parameters of each request by others with the same meaning. It reports
	// whether to send them as a form instead of a query. It is called concurrently if the client is.
	Rewrite func(method, path string, parameters url.Values) (form bool)
}

// Client calls one registry cluster. It shares no connections with other clients. It is safe for concurrent use.
type Client struct {
	nodes   []*endpoint
	absent  func(node int) bool
	timeout time.Duration
	// connectTimeout is at most timeout.
	connectTimeout time.Duration
	api            int
	onlyV3         bool
	rewrite        func(method, path string, parameters url.Values) bool
	session        *login.Session
}

// New returns a client; it connects when it is first used.
func New(config Config) (*Client, error) {
	if len(config.Nodes) == 0 {
		return nil, errors.New("the client has no nodes; it needs at least one base URL such as http://10.0.0.1:8848")
	}
	if config.Timeout <= 0 {
		return nil, fmt.Errorf("client timeout %v: must be positive", config.Timeout)
	}
	c := &Client{timeout: config.Timeout, session: config.Session}
	c.connectTimeout = min(cmp.Or(config.ConnectTimeout, c.timeout), c.timeout)
	c.absent, c.rewrite = config.Absent, config.Rewrite
	if c.api = cmp.Or(config.API, 1); c.api < 1 || c.api > 3 {
		return nil, fmt.Errorf("API version %d: must be 1, 2 or 3", config.API)
	}
	if config.OnlyV3 {
		c.api, c.onlyV3 = 3, true
	}
	scheme := "http"
	if config.TLS != nil {
		scheme = "https"
	}
	for _, node := range config.Nodes {
		base, err := url.Parse(node)
		if err != nil || base.Scheme != scheme || base.Host == "" ||
			strings.Trim(base.Path, "/") != "" || base.RawQuery != "" {
			return nil, fmt.Errorf("node %q: must be a base URL such as %s://10.0.0.1:8848", node, scheme)
		}
		address, host := namesOf(base)
		dial := func(ctx context.Context) (net.Conn, error) { return config.connect(ctx, address) }
		c.nodes = append(c.nodes, &endpoint{host: host, dial: dial, timeout: config.Timeout})
	}
	return c, nil
}

// HangUp closes the connections as the end of a process would, but a busy one only after its answer. It cancels the
// dials for which no request waits. The client stays usable, but keeps no connection to a node until it asks it again.
func (c *Client) HangUp() {
	for _, node := range c.nodes {
		node.hangUp()
	}
}

// Route selects the nodes that a call may use.
type Route struct {
	first    int
	failover bool
}

// Only returns a route to one node, without failover.
func Only(node int) Route { return Route{first: node} }

// From returns a route that starts at node and fails over to the following ones while that is safe. A read fails over
// after any failure but a 4xx, a write only if it was not sent.
func From(node int) Route { return Route{first: node, failover: true} }

// request is one call of the API.
type request struct {
	method     string
	path       string
	parameters url.Values
	// prefix precedes path. Empty means apiPrefix.
	prefix string
	// body, if not empty, is sent as JSON.
	body string
	// raw is set if path is complete with its query, and body is a form.
	raw bool
	// write is set if the request may change something.
	write bool
	// accept parses and validates the body of a 2xx response.
	accept func(body []byte) error
}

// call sends a request along a route.
func (c *Client) call(ctx context.Context, route Route, r request) Answer {
	if route.first < 0 || route.first >= len(c.nodes) {
		err := fmt.Errorf("%s %s: node %d: must be between 0 and %d", r.method, r.path, route.first, len(c.nodes)-1)
		return Answer{Outcome: model.Fail, Err: err}
	}
	for node := route.first; ; {
		answer := c.send(ctx, node, r)
		answer.Node = node
		node = (node + 1) % len(c.nodes)
		for node != route.first && c.absent != nil && c.absent(node) {
			node = (node + 1) % len(c.nodes)
		}
		last := !route.failover || node == route.first || ctx.Err() != nil
		if last || !answer.worthAnotherNode(r.write) {
			if answer.Err != nil {
				answer.Err = fmt.Errorf("%s %s: %w", r.method, r.path, answer.Err)
			}
			return answer
		}
	}
}

// send calls one node. It retries with a new token if the node refuses the session's.
func (c *Client) send(ctx context.Context, node int, r request) Answer {
	for {
		token, err := c.session.Token(ctx)
		if err != nil {
			return Answer{Outcome: model.Fail, Err: err}
		}
		answer := c.sendWith(ctx, node, r, token)
		if answer.Status != http.StatusForbidden || !c.session.Refused(token) {
			return answer
		}
	}
}

// sendWith asks one node once.
func (c *Client) sendWith(ctx context.Context, node int, r request, token string) Answer {
	r.method = cmp.Or(r.method, http.MethodGet)
	message, err := c.message(c.nodes[node].host, r, token)
	if err != nil {
		return Answer{Outcome: model.Fail, Err: err}
	}
	got := c.nodes[node].roundTrip(ctx, r.method, message)
	body := got.body
	answer := Answer{Outcome: model.Fail, Status: got.status}
	if r.write && got.sent {
		answer.Outcome = model.Unknown
	}
	switch {
	case got.status == 0 && got.err != nil:
		answer.Err = c.explain(ctx, got.connected, got.err)
	case got.status/100 == 4:
		answer.Outcome = model.Fail
		answer.Err = &RefusedError{got.status, quote(body)}
	case got.status/100 != 2:
		answer.Err = fmt.Errorf("status %d: %s", got.status, quote(body))
	case got.err != nil:
		answer.Err = fmt.Errorf("answer truncated after %s: %w", quote(body), c.explain(ctx, true, got.err))
	case len(body) > answerLimit:
		answer.Err = fmt.Errorf("answer is longer than %d bytes: %s", answerLimit, quote(body))
	default:
		switch answer.Err = r.accept(body); {
		case answer.Err == nil:
			answer.Outcome = model.OK
		case errors.Is(answer.Err, ErrNotRegistered):
			answer.Outcome = model.Fail
		default:
			answer.Malformed = !errors.As(answer.Err, new(declinedError))
		}
	}
	return answer
}

// explain rewords a cancellation or timeout error.
func (c *Client) explain(parent context.Context, connected bool, err error) error {
	var timeout interface{ Timeout() bool }
	switch {
	case parent.Err() != nil:
		return fmt.Errorf("request abandoned: %w", parent.Err())
	case !errors.As(err, &timeout) || !timeout.Timeout():
		return err
	case connected:
		return fmt.Errorf("no answer within %v: %w", c.timeout, context.DeadlineExceeded)
	}
	return fmt.Errorf("no connection within %v: %w", c.connectTimeout, context.DeadlineExceeded)
}
