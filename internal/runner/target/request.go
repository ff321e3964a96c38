package target

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/model/words"
)

const (
	// requestTimeout limits one request.
	requestTimeout = 5 * time.Second
	// answerLimit is the longest answer that is read, in bytes.
	answerLimit = 1 << 20
	// GRPCOffset is the distance of Nacos's gRPC port from its HTTP port. Package rpc has it too, but importing that
	// would compile gRPC into every test that uses simtest.
	GRPCOffset = 1000
)

// answer is a node's response to a request. status is 0 if err is set.
type answer struct {
	node   string
	status int
	// valid is set if the body is a list of version 1, or a successful result of version 3.
	valid bool
	err   error
}

func (a answer) ok() bool { return a.status == http.StatusOK && a.valid }

func (a answer) denied() bool {
	return a.status == http.StatusUnauthorized || a.status == http.StatusForbidden
}

// absent reports whether the route does not exist. Nacos answers 410 for a route that is switched off
// (ApiCompatibilityFilter), and 501 for an unknown route of the naming API (DistroFilter).
func (a answer) absent() bool {
	return a.status == http.StatusNotFound || a.status == http.StatusGone || a.status == http.StatusNotImplemented
}

func (a answer) String() string {
	switch {
	case a.err != nil:
		return a.err.Error()
	case a.status == http.StatusOK && !a.valid:
		return a.node + " answered with something other than a list"
	}
	return fmt.Sprintf("%s answered %d %s", a.node, a.status, http.StatusText(a.status))
}

// answers has one answer for each node.
type answers []answer

func (s answers) some(is func(answer) bool) bool { return slices.ContainsFunc(s, is) }

func (s answers) all(is func(answer) bool) bool {
	return !s.some(func(a answer) bool { return !is(a) })
}

// firstFailure returns the first answer that is not ok. There must be one.
func (s answers) firstFailure() answer {
	return s[slices.IndexFunc(s, func(a answer) bool { return !a.ok() })]
}

// atEach calls ask for all nodes concurrently, with a timeout.
func atEach[T any](ctx context.Context, nodes []string, ask func(ctx context.Context, node string) T) []T {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	results := make([]T, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() { results[i] = ask(ctx, node) })
	}
	asking.Wait()
	return results
}

// get requests a path from all nodes.
func (c NacosAPI) get(ctx context.Context, path string) answers {
	transport := &http.Transport{DialContext: c.Dial, TLSClientConfig: c.Access.TLS, DisableKeepAlives: true}
	defer transport.CloseIdleConnections() // which also ends pending dials
	return atEach(ctx, c.URLs, func(ctx context.Context, node string) answer {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, node+path, nil)
		if err == nil {
			err = c.Access.Authorize(request)
		}
		var response *http.Response
		if err == nil {
			response, err = transport.RoundTrip(request)
		}
		if err != nil {
			return answer{node: node, err: errors.New(c.Access.Redactor()(fmt.Sprintf("Get %q: %v", node+path, err)))}
		}
		defer response.Body.Close()
		var body struct {
			Code        *int
			Hosts, Data json.RawMessage
		}
		err = json.NewDecoder(io.LimitReader(response.Body, answerLimit)).Decode(&body)
		valid := body.Hosts != nil
		if strings.HasPrefix(path, "/nacos/v3/") {
			valid = body.Code != nil && *body.Code == 0 && body.Data != nil
		}
		return answer{node: node, status: response.StatusCode, valid: err == nil && valid}
	})
}

// GRPCAddress returns the address of the gRPC port for the valid "host:port" of a node.
func GRPCAddress(address string) string {
	host, digits, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(digits)
	return net.JoinHostPort(host, strconv.Itoa(port+GRPCOffset))
}

// DescribeGRPC names the gRPC addresses that muster derives from the base URLs of some nodes.
func DescribeGRPC(urls []string) string {
	var pairs []string
	for _, url := range urls {
		pairs = append(pairs, GRPCAddress(hostOf(url))+" for "+hostOf(url))
	}
	return fmt.Sprintf("gRPC is at each port plus %d: %s", GRPCOffset, strings.Join(pairs, ", "))
}

// Unconfirmed returns the error for a node whose gRPC port is not known to lead to its cluster.
func Unconfirmed(url, cause string) error {
	return fmt.Errorf("cannot confirm that %s is the gRPC port of %s: %s; make both ports lead to the same node",
		GRPCAddress(hostOf(url)), hostOf(url), words.OneLine(cause))
}

// CheckGRPC returns an error unless every node has a gRPC server at the port for clients.
func (c NacosAPI) CheckGRPC(ctx context.Context) error {
	const contentType = "application/grpc"
	transport := &http.Transport{
		DialContext: c.Dial, TLSClientConfig: c.Access.GRPC.Clone(), DisableKeepAlives: true,
		Protocols: new(http.Protocols),
	}
	defer transport.CloseIdleConnections()
	transport.Protocols.SetHTTP2(true)
	transport.Protocols.SetUnencryptedHTTP2(true)
	scheme := "http://"
	if c.Access.GRPC != nil {
		scheme = "https://"
	}
	return cmp.Or(atEach(ctx, c.URLs, func(ctx context.Context, node string) error {
		address := GRPCAddress(hostOf(node))
		// Every gRPC server answers an unknown method, and does nothing else.
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, scheme+address+"/muster/check", nil)
		if err != nil {
			return err
		}
		request.Header = http.Header{"Content-Type": {contentType}, "Te": {"trailers"}}
		response, err := transport.RoundTrip(request)
		if err != nil {
			return fmt.Errorf("gRPC: %s does not answer: %w", address, err)
		}
		response.Body.Close()
		if !strings.HasPrefix(response.Header.Get("Content-Type"), contentType) {
			return fmt.Errorf("gRPC: %s speaks another protocol", address)
		}
		return nil
	})...)
}
