package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Queue is a connection to a NATS server.
type Queue struct {
	connection *nats.Conn
	stream     jetstream.JetStream
	// address is the address for error messages, without secrets.
	address string

	mutex sync.Mutex
	// link is cancelled, and replaced, whenever the connection breaks.
	link context.Context
	cut  context.CancelFunc
}

// Login holds optional credentials in addition to any in the queue's address.
type Login struct {
	// Credentials is a credentials file as written by nsc.
	Credentials string
	// Authority is a PEM file with the certificate authorities that may sign the server's certificate.
	Authority string
	// Certificate and Key are the client's PEM files, for mutual TLS.
	Certificate, Key string
}

// answerTime limits connecting and each request. It is long because simulations may saturate all processors.
const answerTime = time.Minute

// ErrUnreachable means that no server answered Connect. Unlike ErrRefused, it may be temporary.
var ErrUnreachable = errors.New("cannot reach the queue")

// ErrRefused means that the server rejected the login.
var ErrRefused = nats.ErrAuthorization

// secrets matches the name and password, or the token, of an address. In a list of addresses it matches everything up
// to the last host.
var secrets = regexp.MustCompile(`^(\w+://)?.*@`)

// Connect connects to the queue at an address such as nats://name:password@host:4222, or tls://host:4222.
func Connect(address string, login Login) (*Queue, error) {
	q := &Queue{address: secrets.ReplaceAllString(address, "$1")}
	q.link, q.cut = context.WithCancel(context.Background())
	options := []nats.Option{
		nats.Name("muster"), nats.Timeout(answerTime), nats.MaxReconnects(-1), nats.ReconnectWait(time.Second / 4),
		nats.DisconnectErrHandler(q.disconnected),
	}
	if login.Credentials != "" {
		options = append(options, nats.UserCredentials(login.Credentials))
	}
	if login.Authority != "" {
		options = append(options, nats.RootCAs(login.Authority))
	}
	if login.Certificate != "" {
		options = append(options, nats.ClientCert(login.Certificate, login.Key))
	}
	var err error
	var malformed *url.Error // its text holds the password
	var network *net.OpError
	switch q.connection, err = nats.Connect(escapeCommas(address), options...); {
	case errors.As(err, &malformed):
		return nil, fmt.Errorf("queue %s: address must be nats://NAME:PASSWORD@HOST:PORT, with the password "+
			"URL-encoded",
			q.address)
	case errors.Is(err, nats.ErrNoServers), errors.Is(err, io.EOF),
		errors.As(err, &network) && (network.Op == "dial" || network.Timeout()):
		return nil, fmt.Errorf("%w at %s: %w", ErrUnreachable, q.address, err)
	case err != nil:
		return nil, fmt.Errorf("queue %s: %w", q.address, err)
	}
	if q.stream, err = jetstream.New(q.connection, jetstream.WithDefaultTimeout(answerTime)); err != nil {
		q.Close()
		return nil, fmt.Errorf("queue %s: %w", q.address, err)
	}
	return q, nil
}

// escapeCommas escapes the commas in the passwords of a list of addresses. The library splits the list at every comma.
func escapeCommas(addresses string) string {
	return withPassword.ReplaceAllStringFunc(addresses, func(login string) string {
		if withPort.MatchString(login) && !strings.HasPrefix(login, "://"+UserName+":") {
			return login
		}
		return strings.ReplaceAll(login, ",", "%2C")
	})
}

var (
	// withPassword matches the NAME:PASSWORD after a scheme. withPort recognizes a false match: a HOST:PORT followed by
	// the login of the next address.
	withPassword = regexp.MustCompile(`://[^:@/,]+:[^@/]*@`)
	withPort     = regexp.MustCompile(`^://[^:]+:\d+,`)
)

// ConnectContext is like Connect with a context. It returns ErrUnreachable if the deadline passes.
func ConnectContext(ctx context.Context, address string, login Login) (*Queue, error) {
	var q *Queue
	connected := make(chan error)
	go func() { // nats.Connect takes no context
		var err error
		q, err = Connect(address, login)
		select {
		case connected <- err:
		case <-ctx.Done():
			if err == nil {
				q.Close()
			}
		}
	}()
	select {
	case err := <-connected:
		return q, err
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, fmt.Errorf("%w at %s: timed out", ErrUnreachable, secrets.ReplaceAllString(address, "$1"))
	}
	return nil, ctx.Err()
}

// Close ends the connection.
func (q *Queue) Close() { q.connection.Close() }

func (q *Queue) disconnected(*nats.Conn, error) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	q.cut()
	q.link, q.cut = context.WithCancel(context.Background())
}

// currentLink returns a context that ends when the connection next breaks.
func (q *Queue) currentLink() context.Context {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	return q.link
}

// attempt calls do with a context that ends after limit or when the connection breaks.
func (q *Queue) attempt(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	ctx, stop := context.WithTimeout(ctx, limit)
	defer stop()
	forget := context.AfterFunc(q.currentLink(), stop)
	defer forget()
	return do(ctx)
}

// Pauses between attempts at a queue that does not answer.
const (
	firstPause   = 50 * time.Millisecond
	longestPause = 2 * time.Second
)

// shutdownTime is how long a refusal must stand. A server that shuts down refuses requests for all kinds of reasons,
// until it closes the connection.
const shutdownTime = 3 * time.Second

// retry calls do until it succeeds, because a queue may restart at any time. It gives up when ctx ends, after
// giveUpAfter, or at an error that is not known to be temporary.
func (q *Queue) retry(ctx context.Context, giveUpAfter time.Duration, do func(context.Context) error) error {
	began := time.Now()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		// Each attempt has more time than all before it, so that a large file gets through a slow network.
		link := q.currentLink()
		err := q.attempt(ctx, 10*time.Second+time.Since(began), do)
		denial := q.connection.LastError() // the request itself only times out
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case q.connection.IsClosed():
			return fmt.Errorf("queue %s: %w", q.address, err)
		case full(err):
			return fmt.Errorf("queue %s is full: %w", q.address, err)
		case errors.Is(denial, nats.ErrPermissionViolation) && errors.Is(err, context.DeadlineExceeded):
			return fmt.Errorf("queue %s refused a request: %w", q.address, denial)
		case !isTemporary(err) && !endsSoon(ctx, link):
			return cmp.Or(context.Cause(ctx), fmt.Errorf("queue %s refused a request: %w", q.address, err))
		case time.Since(began) > giveUpAfter && errors.Is(err, ErrNoSweep):
			return fmt.Errorf("%w at %s for %v", err, q.address, giveUpAfter)
		case time.Since(began) > giveUpAfter:
			return fmt.Errorf("queue %s was unavailable for %v: %w", q.address, giveUpAfter, err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// endsSoon reports whether a connection breaks within shutdownTime, and before ctx ends.
func endsSoon(ctx, link context.Context) bool {
	select {
	case <-link.Done():
		return true
	case <-ctx.Done():
	case <-time.After(shutdownTime):
	}
	return false
}

// temporaryErrors are those that can end without anybody changing the server or the request.
var temporaryErrors = []error{
	// The server is slow, or the connection has broken.
	context.DeadlineExceeded, context.Canceled, nats.ErrTimeout, jetstream.ErrAsyncPublishTimeout,
	jetstream.ErrTooManyStalledMsgs, nats.ErrSlowConsumer, nats.ErrReconnectBufExceeded, nats.ErrDisconnected,
	// JetStream is starting, or a cluster of servers is electing a leader.
	nats.ErrNoResponders, jetstream.ErrNoStreamResponse,
	&jetstream.APIError{ErrorCode: codeUnavailable}, &jetstream.APIError{ErrorCode: codeNotLeader},
	&jetstream.APIError{ErrorCode: codeStreamOffline}, &jetstream.APIError{ErrorCode: codeConsumerOffline},
	// A sweep has yet to create or store it.
	ErrNoSweep, jetstream.ErrStreamNotFound, jetstream.ErrConsumerNotFound, jetstream.ErrBucketNotFound,
	jetstream.ErrObjectNotFound, jetstream.ErrDigestMismatch,
}

func isTemporary(err error) bool {
	return slices.ContainsFunc(temporaryErrors, func(temporary error) bool { return errors.Is(err, temporary) })
}

// JetStream's error codes for a cluster that lacks a server.
const (
	codeUnavailable     = 10008
	codeNotLeader       = 10009
	codeStreamOffline   = 10118
	codeConsumerOffline = 10119
)

// JetStream's error codes for exhausted storage. codeNotStored is any failure of the store, also a duplicate.
const (
	codeNoResources = 10023
	codeNoStorage   = 10047
	codeNotStored   = 10077
)

// noRoom matches the descriptions of codeNotStored that mean exhausted storage.
var noRoom = regexp.MustCompile(`maximum (bytes|messages) exceeded|no space left|quota exceeded`)

func full(err error) bool {
	said, ok := errors.AsType[*jetstream.APIError](err)
	return ok && (said.ErrorCode == codeNoResources || said.ErrorCode == codeNoStorage ||
		said.ErrorCode == codeNotStored && noRoom.MatchString(said.Description))
}
