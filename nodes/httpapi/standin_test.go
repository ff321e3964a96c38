package httpapi

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/imitation"
	"muster/nodes/liveness"
	"muster/nodes/registry"
)

var oneInstance = []string{"serviceName=DEFAULT_GROUP@@s", "ip=10.0.0.1", "port=80"}

// nodeOwnedBy starts a node that attributes all instances to an owner.
func nodeOwnedBy(t *testing.T, owner string, options registry.Options) testNode {
	return newNode(t, func(o *Options) {
		o.Owner = func(string) string { return owner }
		o.Profile = options.Profile
		o.Registry = registry.New(options)
		o.Liveness = liveness.New(liveness.Options{Registry: o.Registry, Log: o.Log})
	})
}

// closedAddress returns an address at which nothing listens.
func closedAddress() string {
	server := httptest.NewServer(nil)
	server.Close()
	return server.Listener.Addr().String()
}

func TestANodeStandsInForAnOwnerThatItCannotReach(t *testing.T) {
	const v3 = "/nacos/v3/client/ns/instance"
	for _, c := range []struct {
		name, path, heartbeatVerb, heartbeatPath string
		profile                                  registry.Profile
	}{
		{"version 1", instancePath, put, instancePath + "/beat", registry.Nacos2},
		{"version 2", instanceTwo, put, instanceTwo + "/beat", registry.Nacos2},
		{"version 3", v3, post, v3, registry.Nacos2},
		{"nacos1", instancePath, put, instancePath + "/beat", registry.Nacos1},
	} {
		for _, request := range [][2]string{{post, c.path}, {c.heartbeatVerb, c.heartbeatPath}, {del, c.path}} {
			t.Run(c.name+" "+request[0], func(t *testing.T) {
				parameters := append([]string{"heartBeat=" + strconv.FormatBool(request[1] != c.path)}, oneInstance...)
				n := nodeOwnedBy(t, closedAddress(), registry.Options{Profile: c.profile})
				status, body := n.ask(t, request[0], request[1], parameters...)
				require.Equal(t, http.StatusOK, status, body)
				require.Equal(t, request[0] == post, len(n.Registry.EphemeralClients()) == 1)

				refusing := registry.Options{Profile: c.profile, Imitate: imitation.Set{imitation.RefusesForwarded}}
				status, body = nodeOwnedBy(t, closedAddress(), refusing).ask(t, request[0], request[1], parameters...)
				require.Equal(t, http.StatusInternalServerError, status, body)
			})
		}
	}
}

// No sync connects these nodes.
func TestANodeListsWhatItHasForwarded(t *testing.T) {
	type request struct{ verb, path string }
	for name, c := range map[string]struct {
		// atOwner is sent to the owner first, and forwarded to the other node afterwards.
		atOwner   []request
		forwarded request
		// isKnown is set if the other node has the instance at first, and isListed if it must in the end.
		isKnown, isListed bool
	}{
		"a registration":   {forwarded: request{post, instancePath}, isListed: true},
		"in version 2":     {forwarded: request{post, instanceTwo}, isListed: true},
		"a deregistration": {forwarded: request{del, instancePath}, isKnown: true},
		"a heartbeat": {
			atOwner: []request{{post, instancePath}}, forwarded: request{put, instancePath + "/beat"}, isListed: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			owner := newNode(t, nil)
			n := nodeOwnedBy(t, owner.address, registry.Options{})
			if c.isKnown {
				owner.ask(t, post, instancePath, oneInstance...)
				data, _ := owner.Registry.Snapshot(registry.ClientID("10.0.0.1", 80, true))
				require.NoError(t, n.Registry.ApplySync(data))
			}
			for _, r := range c.atOwner {
				owner.ask(t, r.verb, r.path, oneInstance...)
			}
			status, body := n.ask(t, c.forwarded.verb, c.forwarded.path, oneInstance...)
			require.Equal(t, http.StatusOK, status, body)
			require.Equal(t, c.isListed, len(owner.Registry.EphemeralClients()) == 1)
			require.Eventually(t, func() bool { return c.isListed == (len(n.Registry.EphemeralClients()) == 1) },
				20*time.Second, 50*time.Millisecond)
		})
	}
}

func TestWhoServesWhileTheNodesDisagree(t *testing.T) {
	disputed := func() bool { return true }
	refusal := imitation.Set{imitation.RefusesForwarded}
	for name, c := range map[string]struct {
		first, second registry.Options
		status        int
		// served says whether the first and the second node have the instance.
		served [2]bool
	}{
		"the second, if the first does not know it": {status: 200, served: [2]bool{false, true}},
		"the first, if it knows": {
			first: registry.Options{Disputed: disputed}, status: 200, served: [2]bool{true, false},
		},
		"neither, in Nacos": {
			first: registry.Options{Disputed: disputed, Imitate: refusal}, second: registry.Options{Imitate: refusal},
			status: 400,
		},
	} {
		t.Run(name, func(t *testing.T) {
			third := newNode(t, nil)
			second := nodeOwnedBy(t, third.address, c.second)
			first := nodeOwnedBy(t, second.address, c.first)
			status, body := first.ask(t, post, instancePath, oneInstance...)
			require.Equal(t, c.status, status, body)
			has := func(n testNode) bool { return len(n.Registry.EphemeralClients()) > 0 }
			require.Equal(t, c.served, [2]bool{has(first), has(second)})
			require.False(t, has(third), "a request is forwarded at most once")
		})
	}
}

// The link holds a registration until the client has deregistered.
func TestALateForwardedWriteHasNoEffect(t *testing.T) {
	owner := newNode(t, nil)
	var clogged atomic.Bool
	held := make(chan *http.Request, 10)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: owner.address})
	link := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !clogged.Load() {
			proxy.ServeHTTP(w, r)
			return
		}
		held <- r.Clone(t.Context())
		<-r.Context().Done()
	}))
	defer link.Close()
	n := nodeOwnedBy(t, link.Listener.Addr().String(), registry.Options{})
	for _, verb := range []string{del, post, del} {
		status, body := n.ask(t, verb, instancePath, oneInstance...)
		require.Equal(t, http.StatusOK, status, body)
		clogged.Store(true)
	}
	require.Len(t, held, 1, "the node does not ask the owner again at once")

	late := <-held
	late.Body = io.NopCloser(http.NoBody)
	answer := httptest.NewRecorder()
	proxy.ServeHTTP(answer, late)
	require.Equal(t, statusOutOfTime, answer.Code)
	require.Empty(t, owner.Registry.EphemeralClients())
}

func TestAnOwnerThatStallsBeforeAWriteDropsIt(t *testing.T) {
	stalled, resumed := make(chan struct{}), make(chan struct{})
	options := optionsFor("10.0.0.9:8848", registry.Nacos2, io.Discard)
	options.CheckKind = func(context.Context, model.Service, bool) error {
		close(stalled)
		<-resumed
		return nil
	}
	owner := httptest.NewServer(New(options))
	n := nodeOwnedBy(t, owner.Listener.Addr().String(), registry.Options{})
	status, body := n.ask(t, post, instancePath, oneInstance...)
	<-stalled
	time.Sleep(deadlineSlack)
	close(resumed)
	owner.Close() // it waits for the handler
	require.Equal(t, http.StatusOK, status, body)
	require.Empty(t, options.Registry.EphemeralClients())
}

func TestDeadlinesOfForwardedRequests(t *testing.T) {
	s := New(optionsFor("10.0.0.9:8848", registry.Nacos2, io.Discard))
	in := func(d time.Duration) func() string {
		return func() string { return strconv.FormatInt(time.Now().Add(d).UnixMilli(), 10) }
	}
	for name, c := range map[string]struct {
		deadline func() string
		refused  bool
	}{
		"none":                   {func() string { return "" }, false},
		"ahead":                  {in(ownerPatience), false},
		"past":                   {in(-time.Second), true},
		"from a wrong reading":   {in(time.Minute), true},
		"that is not a number":   {func() string { return "soon" }, true},
		"that overflows 64 bits": {func() string { return "99999999999999999999" }, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := &request{Request: httptest.NewRequest(post, instancePath, nil), answered: http.Header{}}
			r.Header.Set(deadlineHeader, c.deadline())
			require.Equal(t, c.refused, s.checkDeadline(r) != nil)
		})
	}
}
