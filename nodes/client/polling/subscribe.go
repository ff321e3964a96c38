package polling

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/model"
	"muster/model/sleep"
	"muster/nodes/client"
	"muster/nodes/jsonscan"
)

// Times of polling (HostReactor).
const (
	// firstPoll is the polling interval until a node sets one.
	firstPoll = time.Second
	// pollLimit is the longest wait between two lists; the wait doubles with each failure, at most failureLimit times.
	pollLimit    = 60 * time.Second
	failureLimit = 6
	// pushLimit is the maximum size of a datagram, and unpackedLimit of its decompressed content, in bytes.
	pushLimit     = 64 << 10
	unpackedLimit = 16 << 20
	// receiveRetry is the wait after a socket has failed.
	receiveRetry = 100 * time.Millisecond
)

// subscriptionKey identifies a subscription.
type subscriptionKey struct {
	service  model.Service
	clusters string
}

// subscription holds a subscriber's callback and its latest list.
type subscription struct {
	notify func(Update)
	cancel context.CancelFunc
	held   client.Listing
	// from is the host that sent held, or "" if none did.
	from string
	any  bool
	// overtaken is true if held is a push that arrived after the latest poll was sent.
	overtaken bool
}

// Update is a new list for a subscriber.
type Update struct {
	client.Listing
	// Node is the sender's index in Options.Nodes.
	Node int
	// Pushed is true for a push and false for a poll.
	Pushed bool
}

// Subscribe calls notify with a service's current list and with every change, until Unsubscribe. clusters is an
// optional comma-separated filter. Subscribing again replaces the subscription.
//
// notify is called by one goroutine at a time and must not call the client.
func (c *Client) Subscribe(
	ctx context.Context, service model.Service, clusters string, notify func(Update),
) client.Answer {
	w := subscriptionKey{service, clusters}
	polling, cancel := context.WithCancel(c.ctx)
	s := &subscription{notify: notify, cancel: cancel}
	c.mu.Lock()
	if old := c.subscriptions[w]; old != nil {
		old.cancel()
	}
	c.subscriptions[w] = s
	c.mu.Unlock()
	answer, _ := c.poll(ctx, w, s)
	c.working.Go(func() { c.keepPolling(polling, w, s) })
	return answer
}

// Unsubscribe ends a subscription. Nodes stop pushing when its lease expires.
func (c *Client) Unsubscribe(service model.Service, clusters string) {
	w := subscriptionKey{service, clusters}
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.subscriptions[w]; s != nil {
		s.cancel()
		delete(c.subscriptions, w)
	}
}

// keepPolling polls a service until ctx ends. An empty list counts as a failure for the backoff.
func (c *Client) keepPolling(ctx context.Context, w subscriptionKey, s *subscription) {
	if c.options.Steady > 0 {
		for sleep.For(ctx, c.options.Steady) {
			c.poll(ctx, w, s)
		}
		return
	}
	failures := 0
	interval := firstPoll
	lead := c.options.Lead
	patience := c.options.Patience
	for wait := firstPoll; sleep.For(ctx, min(wait, pollLimit)); {
		answer, listing := c.poll(ctx, w, s)
		if answer.Outcome == model.OK && listing.CacheFor > 0 {
			interval = listing.CacheFor
		}
		switch isAnswered := answer.Outcome == model.OK; {
		case isAnswered && len(listing.Instances) == 0 && patience > wait:
			patience -= wait
		case !isAnswered || len(listing.Instances) == 0:
			failures = min(failures+1, failureLimit)
			wait = interval << failures
		default:
			failures = 0
			patience = 0
			wait = interval - time.Duration(lead*float64(interval))
			lead = 0
		}
	}
}

func (c *Client) poll(ctx context.Context, w subscriptionKey, s *subscription) (client.Answer, client.Listing) {
	c.mu.Lock()
	follower := client.Follower{IP: c.local, Clusters: w.clusters}
	s.overtaken = false
	c.mu.Unlock()
	if c.options.Pushes != nil {
		if at, ok := c.options.Pushes.LocalAddr().(*net.UDPAddr); ok {
			follower.Port = at.Port
		}
	}
	listing, answer := c.http.Follow(ctx, c.route(), w.service, follower)
	if c.options.Steady > 0 && answer.Outcome == model.OK {
		c.steady.Store(new(answer.Node))
	}
	if answer.Outcome == model.OK {
		c.take(w, s, Update{Listing: listing, Node: answer.Node}, c.hosts[answer.Node])
	} else if ctx.Err() == nil && c.options.OnRefusal != nil {
		c.options.OnRefusal(answer.Node, w.service, answer.Err)
	}
	return answer, listing
}

// take accepts an update. Datagrams can be duplicated or late, so it ignores a push that is older than the same
// host's last list, and the answer to a poll that a push has overtaken. Timestamps of different hosts are not
// comparable.
func (c *Client) take(w subscriptionKey, s *subscription, update Update, from string) {
	c.notify.Lock()
	defer c.notify.Unlock()
	c.mu.Lock()
	stale := s.from == from && (update.Pushed && update.Made < s.held.Made || s.overtaken && update.Made <= s.held.Made)
	foreign := c.options.Steady > 0 && update.Pushed && s.any && s.from != from
	if c.subscriptions[w] != s || stale || foreign {
		c.mu.Unlock()
		return
	}
	same := s.any && slices.EqualFunc(s.held.Instances, update.Instances, equal)
	s.held, s.from, s.any, s.overtaken = update.Listing, from, true, update.Pushed
	c.mu.Unlock()
	if !same && s.notify != nil {
		update.Clusters = w.clusters
		s.notify(update)
	}
}

// receive takes pushes until the socket is closed (PushReceiver).
func (c *Client) receive() {
	buffer := make([]byte, pushLimit)
	for c.ctx.Err() == nil {
		n, from, err := c.options.Pushes.ReadFrom(buffer)
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			sleep.For(c.ctx, receiveRetry)
			continue
		}
		if ack, err := c.pushed(buffer[:n], from); err == nil {
			_, _ = c.options.Pushes.WriteTo(ack, from) // the node repeats a push whose acknowledgement is lost
		}
	}
}

// pushed handles a datagram and returns its acknowledgement, even for a service that is not subscribed.
func (c *Client) pushed(datagram []byte, from net.Addr) (ack []byte, err error) {
	text, err := unpack(datagram)
	if err != nil {
		return nil, err
	}
	push, err := parsePush(text)
	if err != nil {
		return nil, err
	}
	host, _, err := net.SplitHostPort(from.String())
	if err != nil {
		return nil, fmt.Errorf("invalid sender address of a push: %w", err)
	}
	c.mu.Lock()
	host = cmp.Or(c.dialed[host], host)
	var keys []subscriptionKey
	for w := range c.subscriptions {
		mayMatch := strings.HasSuffix(push.name, w.service.Name) // without building the name of each subscription
		if mayMatch && w.service.GroupedName() == push.name && w.clusters == push.clusters {
			keys = append(keys, w)
		}
	}
	c.mu.Unlock()
	// A push does not name its namespace, so an ambiguous one is ignored.
	if len(keys) == 1 {
		w := keys[0]
		listing, err := client.ParseListing([]byte(push.data), w.service)
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		s := c.subscriptions[w]
		c.mu.Unlock()
		if s != nil {
			c.take(w, s, Update{Listing: listing, Node: slices.Index(c.hosts, host), Pushed: true}, host)
		}
	}
	return json.Marshal(map[string]any{"type": "push-ack", "lastRefTime": push.number.String(), "data": ""})
}

// push is a decoded datagram.
type push struct {
	number         json.Number
	data           string
	name, clusters string
}

// parsePush reads the text of a datagram.
func parsePush(text []byte) (push, error) {
	var envelope struct {
		Type        string          `json:"type"`
		Data        json.RawMessage `json:"data"`
		LastRefTime json.Number     `json:"lastRefTime"`
	}
	if err := jsonscan.UnmarshalLarge(text, &envelope, "data", &envelope.Data); err != nil {
		return push{}, fmt.Errorf("invalid push: %w", err)
	}
	if envelope.Type != "dom" && envelope.Type != "service" {
		return push{}, fmt.Errorf("invalid push type %q: must be dom or service", envelope.Type)
	}
	quoted := jsonscan.New(envelope.Data)
	data := quoted.Text()
	if !quoted.Ended() {
		if err := json.Unmarshal(envelope.Data, &data); err != nil {
			return push{}, fmt.Errorf("invalid data in a push: %w", err)
		}
	}
	about, err := parseSubject([]byte(data))
	if err != nil {
		return push{}, fmt.Errorf("invalid data in a push: %w", err)
	}
	if !strings.Contains(about.Name, "@@") {
		return push{}, fmt.Errorf("invalid service name %q in a push: must be group@@service", about.Name)
	}
	return push{envelope.LastRefTime, data, about.Name, about.Clusters}, nil
}

// subject is what a pushed list is about.
type subject struct {
	Name     string `json:"name"`
	Clusters string `json:"clusters"`
}

// parseSubject is json.Unmarshal, with a fast path for lists as nodes write them.
func parseSubject(list []byte) (about subject, err error) {
	s := jsonscan.New(list)
	for field := range s.Object([]string{"name", "clusters"}) {
		if field == "name" {
			about.Name = s.Text()
		} else {
			about.Clusters = s.Text()
		}
	}
	if !s.Ended() {
		about = subject{}
		err = json.Unmarshal(list, &about)
	}
	return about, err
}

// decompressors are pooled, because each takes 40 kB.
var decompressors = sync.Pool{New: func() any { return new(gzip.Reader) }}

// unpack reads a datagram, which may be compressed.
func unpack(datagram []byte) ([]byte, error) {
	if !bytes.HasPrefix(datagram, []byte{0x1f, 0x8b}) {
		return datagram, nil
	}
	r := decompressors.Get().(*gzip.Reader)
	defer decompressors.Put(r)
	if err := r.Reset(bytes.NewReader(datagram)); err != nil {
		return nil, fmt.Errorf("decompress a push: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(r, unpackedLimit+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("decompress a push: %w", err)
	case len(text) > unpackedLimit:
		return nil, fmt.Errorf("decompress a push: the result is longer than %d bytes", unpackedLimit)
	}
	return text, nil
}
