package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"muster/nodes/imitation"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

const (
	// peerTimeout bounds connecting to the responsible node and, again, waiting for its answer (Nacos:
	// DistroFilter.PROXY_CONNECT_TIMEOUT and PROXY_READ_TIMEOUT).
	peerTimeout = 2 * time.Second
	// peerAgent is the User-Agent of a request that a node forwards. Such a request is not forwarded again.
	peerAgent = "Nacos-Server:v2.5.1"
	// forwardedMedia replaces the content type of every forwarded answer.
	forwardedMedia = "application/json;charset=UTF-8"
	// answerLimit is the maximum size of a forwarded answer, in bytes.
	answerLimit = 16 << 20
)

// newPeerClient makes the client that forwards requests. It keeps a few connections to each peer.
func newPeerClient(dial peerDialer) *http.Client {
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	return &http.Client{
		Transport: &http.Transport{
			DialContext:           dial.connect,
			ResponseHeaderTimeout: peerTimeout, MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second,
			DisableCompression: true,
		},
		Timeout:       3 * peerTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// peerDialer is the type of Options.Dial.
type peerDialer func(ctx context.Context, network, address string) (net.Conn, error)

// connect connects with a linger time of 0, where the system supports it. Closing then drops unsent data, so a write
// that failed cannot arrive after a partition heals.
func (dial peerDialer) connect(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	connection, err := dial(ctx, network, address)
	if tcp, ok := connection.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	return connection, err
}

// forward sends a request of version 1 to the responsible node (Nacos: DistroFilter). It returns nil if this node is
// to serve the request.
func (s *Server) forward(r *request, route route) (*relayed, *failure) {
	tag, failed := s.tag(r)
	if failed != nil {
		return nil, failed
	}
	persistent := route.direct != nil && route.direct(r)
	repeatable := route.repeatable && !persistent
	owner, away := s.away(r, tag, repeatable)
	r.direct = s.goesDirectly(r, route)
	if !away || r.direct {
		return nil, nil
	}
	if from, loop := r.fromPeer(); loop {
		return nil, page(http.StatusBadRequest, redirectProblem+from)
	}
	answer, err := s.handOver(r, owner, repeatable)
	if err != nil {
		return nil, page(http.StatusInternalServerError, "Server failed, caused: "+err.Error()+";")
	}
	if answer != nil {
		answer.media = forwardedMedia
	}
	return answer, nil
}

// toOwner is like forward, for version 2. Nacos 2.5.1 does not forward there: a write at another node is never
// synchronised and never expires (github.com/alibaba/nacos/issues/14992).
func (s *Server) toOwner(r *request, ip string, port int) (*relayed, *failure) {
	owner, away := s.away(r, registry.Tag(ip, port), true)
	if !away || r.dialect != v2 || !r.routed || s.options.Registry.Imitates(imitation.VersionTwoStaysLocal) {
		return nil, nil
	}
	if from, loop := r.fromPeer(); loop {
		return nil, badRequest(redirectProblem + from)
	}
	answer, err := s.handOver(r, owner, true)
	if err != nil {
		return nil, exception("the responsible node does not answer: " + err.Error())
	}
	return answer, nil
}

// redirectProblem is the message for a request that a peer with another view of the members forwarded here.
const redirectProblem = "receive invalid redirect request from peer "

// away returns the owner of a tag, and whether a request is that node's to serve. It is not if a peer has forwarded it
// here with a deadline, if the nodes disagree on the owner, or if it is repeatable and the owner has just failed to
// answer.
func (s *Server) away(r *request, tag string, repeatable bool) (owner string, away bool) {
	state := s.options.Registry
	owner = s.options.Owner(tag)
	if owner == s.options.Self || !state.Switches().DistroEnabled {
		return owner, false
	}
	hasDeadline := r.Header.Get(deadlineHeader) != ""
	skipsOwner := repeatable && s.owners.failedLately(owner)
	standsIn := hasDeadline || skipsOwner || state.Disputed()
	return owner, !standsIn || state.Imitates(imitation.RefusesForwarded)
}

// handOver returns the owner's answer to a request. If a repeatable one gets none, it returns neither that nor an
// error, and this node serves the request.
func (s *Server) handOver(r *request, owner string, repeatable bool) (*relayed, error) {
	if !repeatable || s.options.Registry.Imitates(imitation.RefusesForwarded) {
		return s.relay(r.Context(), r, owner, "")
	}
	if answer := s.tryOwner(r, owner); answer != nil {
		return answer, nil
	}
	return nil, r.Context().Err() // a client that has given up may have sent later writes
}

// fromPeer returns the node that forwarded the request, if any.
func (r *request) fromPeer() (from string, forwarded bool) {
	if !strings.Contains(r.Header.Get("User-Agent"), "Nacos-Server") {
		return "", false
	}
	return r.sender(), true
}

// relayed is another node's answer.
type relayed struct {
	status int
	media  string
	body   []byte
	// clock and receipt are the values of clockHeader and receiptHeader.
	clock, receipt string
}

// relay repeats the request at another node. deadline is the value of deadlineHeader, or empty.
func (s *Server) relay(ctx context.Context, r *request, owner, deadline string) (*relayed, error) {
	target := url.URL{Scheme: "http", Host: owner, Path: r.URL.Path, RawQuery: r.URL.RawQuery}
	var attempts atomic.Int32
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { attempts.Add(1) }})
	out, err := http.NewRequestWithContext(ctx, r.Method, target.String(), bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	out.Header = r.Header.Clone()
	for _, hop := range []string{
		"Connection", "Keep-Alive", "Transfer-Encoding", "Upgrade", "Te", "Trailer", "Expect",
	} {
		out.Header.Del(hop)
	}
	out.Header.Set("User-Agent", peerAgent)
	if deadline != "" {
		out.Header.Set(deadlineHeader, deadline)
	}
	// This header lets the transport retry after a dead pooled connection, and is not sent. The first attempt may have
	// taken effect, though. A persistent write could then do so twice, around another client's.
	if !strings.EqualFold(r.raw("ephemeral"), "false") {
		out.Header["Idempotency-Key"] = nil
	}
	answer, err := s.fetch(out)
	if err == nil && attempts.Load() > 1 && answer.status != http.StatusOK {
		return nil, fmt.Errorf("%s did not answer the first attempt, so the outcome is unknown; its answer to the "+
			"retry was %.200s",
			owner, answer.body)
	}
	return answer, err
}

// fetch sends a request to another node and reads its answer.
func (s *Server) fetch(request *http.Request) (*relayed, error) {
	answer, err := s.peers.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(io.LimitReader(answer.Body, answerLimit))
	if err != nil {
		return nil, err
	}
	return &relayed{
		status: answer.StatusCode, media: answer.Header.Get("Content-Type"), body: body,
		clock: answer.Header.Get(clockHeader), receipt: answer.Header.Get(receiptHeader),
	}, nil
}

// tag returns the routing key: the instance's address, or the service in Nacos 1.x.
func (s *Server) tag(r *request) (string, *failure) {
	if !s.nacos1() {
		return r.tag()
	}
	if name := r.raw("serviceName"); name != "" || len(s.options.Members()) < 2 { // a single node does not route
		return name, nil
	}
	return "", page(http.StatusInternalServerError, "Server failed,")
}

// tag returns the ip:port of the request or its heartbeat. It normalizes the port, so that "0081" and "81" have one
// owner. Nacos hashes the text, and never synchronises such an instance.
func (r *request) tag() (string, *failure) {
	ip, text := jackson.Trim(r.raw("ip")), jackson.Trim(r.raw("port"))
	if ip == "" {
		ip = "null" // Java's format of a null string
	}
	port, err := jackson.ParseInt(text)
	if err != nil && text != "" {
		return ip + ":" + text, nil // the check at the owner refuses it
	}
	beat, failed := r.fullBeat()
	if failed != nil {
		return "", failed
	}
	if beat != nil {
		ip, port = beat.IP, beat.Port
	}
	return registry.Tag(ip, port), nil
}
