package live

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"muster/checker/exit"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/cmd/muster/conformance"
	"muster/internal/runner/drill"
	"muster/internal/runner/operated"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/testing/slow"
	"muster/nodes/auth"
	"muster/nodes/client"
	"muster/nodes/client/login"
	"muster/nodes/loopback"
	"muster/nodes/node"
	"muster/scenarios"
)

// offer is the part of a node that a proxy exposes.
type offer struct {
	// routes matches the HTTP paths. If it is empty, the HTTP port is closed.
	routes      string
	grpc, login bool
	// grpcOf, if not nil, is another node, to which the gRPC port leads.
	grpcOf *proxied
	// refuses, if not nil, selects HTTP requests that the proxy answers with 400.
	refuses func(*http.Request) bool
}

// proxied is muster's node behind a proxy.
type proxied struct {
	// back is the address of the node itself.
	address, back string
	login         scenarios.Login
	logins        atomic.Int32
	// direct bypasses the proxy.
	direct *client.Client
}

func (o offer) start(t *testing.T) *proxied {
	addresses, err := loopback.Addresses(2)
	require.NoError(t, err)
	back, p := addresses[0], &proxied{address: addresses[1], back: addresses[0]}
	options := node.Options{Address: back, Data: t.TempDir(), NoHealthChecks: true, Log: slog.New(slog.DiscardHandler)}
	if o.login {
		p.login = scenarios.Login{Name: "nacos", Password: token}
		hash, err := bcrypt.GenerateFromPassword([]byte(token), bcrypt.MinCost)
		require.NoError(t, err)
		accounts, err := auth.ParseAccounts(fmt.Appendf(nil, `{"secret_key": %q,
			"identity": {"key": "k", "value": "v"},
			"users": [{"name": "nacos", "password": %q, "roles": ["ROLE_ADMIN"]}]}`,
			base64.StdEncoding.EncodeToString(make([]byte, 32)), hash))
		require.NoError(t, err)
		options.Accounts = &accounts
	}
	n, err := node.Start(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() { _ = n.Stop(t.Context()) }) // the context has ended, so it does not wait
	urls := []string{"http://" + back}
	session, err := login.New(login.Options{
		Nodes: urls, Name: p.login.Name, Password: p.login.Password, Timeout: time.Minute,
	})
	require.NoError(t, err)
	p.direct, err = client.New(client.Config{Nodes: urls, Timeout: time.Minute, Session: session})
	require.NoError(t, err)
	require.Eventually(t, func() bool { return p.direct.CreateNamespace(t.Context(), client.Only(0), "up").Err == nil },
		time.Minute, 50*time.Millisecond)

	listen := func(address string) net.Listener {
		listener, err := net.Listen("tcp", address)
		require.NoError(t, err)
		t.Cleanup(func() { listener.Close() })
		return listener
	}
	if o.routes != "" {
		routes := regexp.MustCompile(o.routes)
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: back})
		go http.Serve(listen(p.address), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !routes.MatchString(r.URL.Path) {
				http.NotFound(w, r)
				return
			}
			if o.refuses != nil && o.refuses(r) {
				http.Error(w, "refused", http.StatusBadRequest)
				return
			}
			if strings.HasSuffix(r.URL.Path, "/login") {
				p.logins.Add(1)
			}
			r.Host = back
			proxy.ServeHTTP(w, r)
		}))
	}
	if o.grpc {
		go forward(listen(target.GRPCAddress(p.address)), target.GRPCAddress(cmp.Or(o.grpcOf, p).back))
	}
	return p
}

// forward relays connections until the listener is closed.
func forward(listener net.Listener, to string) {
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		to.Close()
	}
	for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
		if far, err := net.Dial("tcp", to); err == nil {
			go pass(near, far)
			go pass(far, near)
		}
	}
}

// watch runs a short watch as the command does.
func (p *proxied) watch(t *testing.T, protocol string) (r *rig, err error) {
	r = &rig{t: t, lines: make(chan string, 1000), printed: &sharedWriter{to: new(strings.Builder)}}
	r.Session = Session{Seed: 1, Seeds: 1, Out: t.TempDir(), For: 2 * time.Second}
	r.Scenario = drill.WatchScenario()
	r.Stdout, r.Stderr = r, r
	load := &r.Scenario.Load
	load.WarmUp, load.BeatInterval, load.OperationsPerSecond, load.Subscribers = 0, time.Second/2, 50, 1
	r.Scenario.Bounds = history.Bounds{Converge: time.Second, Sync: time.Second}
	r.Scenario.Expect = scenarios.Expect{verdict.Scoped: verdict.Holds}
	spec := source.Spec{Live: true, Login: p.login, Variant: source.Variant{Protocol: protocol}}
	if r.Spec, err = operated.WithTarget(t.Context(), spec, p.address, r.Scenario); err != nil {
		return r, err
	}
	return r, r.Run(t.Context())
}

func TestWatchWithoutTheOldAPI(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	var running sync.WaitGroup // the cases mostly wait, so they need not take turns
	defer running.Wait()
	for name, c := range map[string]struct {
		offer         offer
		protocol, api string
	}{
		"v3 with a login": {offer{routes: "/v3/", login: true}, "", "v3"},
		"v3 and gRPC":     {offer{routes: "/v3/", grpc: true}, "grpc", "v3"},
		"no admin API":    {offer{routes: "/v3/client/"}, "", "v3-client"},
		"gRPC alone":      {offer{grpc: true}, "grpc", "grpc"},
	} {
		test := func(t *testing.T) {
			p := c.offer.start(t)
			r, err := p.watch(t, c.protocol)
			require.NoError(t, err, r.output())
			folder, ran, outages := r.result()
			require.Equal(t, c.api, ran.Options["api"])
			require.Equal(t, c.api != "grpc", r.Spec.LinearizableReads)
			require.Contains(t, r.output(), "using Nacos's")
			require.Equal(t, c.protocol == "grpc", strings.Contains(r.output(), target.GRPCAddress(p.address)))
			require.Contains(t, r.output(), "the target's version is "+ran.Versions["target"])
			require.Equal(t, c.api == "v3", ran.Versions["target"] != target.UnknownVersion, r.output())
			require.Equal(t, c.api == "v3", strings.Contains(r.output(), "n1 leads"), r.output())
			require.LessOrEqual(t, int(p.logins.Load()), 4, "one each for muster, the trial, the load and the clean-up")
			for _, outage := range outages { // a busy host may cause a short one
				require.NotZero(t, outage.Until, r.output())
			}
			history, err := folder.ReadHistory()
			require.NoError(t, err)
			succeeded := map[model.Call]bool{}
			for _, record := range history.Records {
				require.NotContains(t, record.Error, "page not found")
				if record.Phase == model.OK || record.Call == model.Pushed {
					succeeded[record.Call] = true
				}
			}
			for _, call := range []model.Call{model.Register, model.Heartbeat, model.Observe, model.Pushed} {
				require.True(t, succeeded[call], call)
			}
			left, answer := p.direct.ListServices(t.Context(), client.Only(0), ran.Options["namespace"],
				model.DefaultGroup)
			require.NoError(t, answer.Err)
			require.Equal(t, c.api == "v3", len(left) == 0, left)
			for _, service := range left {
				instances, answer := p.direct.List(t.Context(), client.Only(0), service, model.ReadLocal)
				require.NoError(t, answer.Err)
				require.Empty(t, instances, service)
			}
		}
		running.Go(func() { t.Run(name, test) })
	}
}

func TestUnusableTargetIsRefusedBeforeTheLoad(t *testing.T) {
	slow.Test(t, "it waits for a timeout in real time")
	t.Parallel()
	var running sync.WaitGroup
	defer running.Wait()
	for name, c := range map[string]struct {
		offer          offer
		protocol, want string
	}{
		"no API":            {offer{routes: "/metrics"}, "", "offers no API of Nacos"},
		"no writes":         {offer{routes: "/v3/.*/list"}, "", "no node accepts the clients' calls"},
		"no gRPC":           {offer{routes: "/v3/"}, "grpc", "open that port, or use --protocol http"},
		"no HTTP":           {offer{grpc: true}, "http", "only the gRPC ports answer"},
		"no protocol":       {offer{grpc: true}, "", "only the gRPC ports answer"},
		"no login for v3":   {offer{routes: "/v3/", login: true}, "", "log in with --username"},
		"no login for gRPC": {offer{grpc: true, login: true}, "grpc", "log in with --username"},
	} {
		test := func(t *testing.T) {
			p := c.offer.start(t)
			p.login = scenarios.Login{}
			r, err := p.watch(t, c.protocol)
			require.ErrorContains(t, err, c.want)
			require.Equal(t, exit.Failed, exit.Code(err))
			require.NotContains(t, r.output(), "the clients write")
		}
		running.Go(func() { t.Run(name, test) })
	}
}

func TestOtherCallsWithoutTheOldAPI(t *testing.T) {
	t.Parallel()
	p, ctx, route := offer{routes: "/v3/", grpc: true}.start(t), t.Context(), client.Only(0)
	c, err := client.New(client.Config{Nodes: []string{"http://" + p.address}, Timeout: time.Minute, OnlyV3: true})
	require.NoError(t, err)
	require.NoError(t, c.CreateNamespace(ctx, route, "team").Err)
	require.NoError(t, c.DeleteNamespace(ctx, route, "up").Err)
	namespaces, _ := c.ListNamespaces(ctx, route)
	require.Equal(t, []string{"team"}, namespaces)
	service := model.Service{Namespace: "team", Group: "G", Name: "a"}
	require.NoError(t, c.CreateService(ctx, route, service).Err)
	require.NoError(t, c.CreateService(ctx, route, model.Service{Namespace: "team", Group: "GG", Name: "b"}).Err)
	require.NoError(t, c.SetHealthChecker(ctx, route, service, model.DefaultCluster, `{"type":"NONE"}`).Err)
	services, _ := c.ListServices(ctx, route, "team", "G")
	require.Equal(t, []model.Service{service}, services)

	scenario := drill.WatchScenario()
	scenario.Load.Variety.FullHeartbeats = true
	_, err = operated.WithTarget(ctx, source.Spec{Live: true}, p.address, scenario)
	require.ErrorContains(t, err, "full_heartbeats needs HTTP API v1")

	var printed strings.Builder
	err = conformance.Check{Target: p.address, Only: "v2-service/", Stdout: &printed, Stderr: io.Discard}.Run(ctx)
	require.ErrorContains(t, err, "the server lacks the old HTTP API")
	require.Regexp(t, `not applicable: .* does not offer HTTP v2.*\n +v2-service +\d+ of`, printed.String())
}

// holdings returns the numbers of services and instances that the node has.
func (p *proxied) holdings(t *testing.T) (counts struct{ ServiceCount, InstanceCount int }) {
	answer := p.direct.Send(t.Context(), client.Only(0), http.MethodGet,
		"/nacos/v1/ns/operator/metrics?onlyStatus=false", "")
	require.NoError(t, answer.Err)
	require.NoError(t, json.Unmarshal([]byte(answer.Body), &counts))
	return counts
}

func TestTheGRPCPortOfAnotherClusterIsRefused(t *testing.T) {
	slow.Test(t, "it waits for a trial write in real time")
	t.Parallel()
	other := offer{}.start(t)
	p := offer{routes: "/", grpc: true, grpcOf: other}.start(t)
	var running sync.WaitGroup
	var watched, replayed error
	running.Go(func() {
		check := conformance.Check{Target: p.address, Only: "grpc-instance/", Stdout: io.Discard, Stderr: io.Discard}
		replayed = check.Run(t.Context())
	})
	_, watched = p.watch(t, "grpc")
	running.Wait()
	for _, err := range []error{watched, replayed} {
		require.ErrorContains(t, err, "cannot confirm that "+target.GRPCAddress(p.address)+" is the gRPC port")
		require.Equal(t, exit.Failed, exit.Code(err))
	}
	require.Zero(t, other.holdings(t))
	require.Zero(t, p.holdings(t))
}

func TestAReplayRemovesItsServices(t *testing.T) {
	slow.Test(t, "it replays cases in real time")
	t.Parallel()
	p := offer{routes: "/", grpc: true}.start(t)
	users := model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: "orders"}
	require.NoError(t, p.direct.CreateService(t.Context(), client.Only(0), users).Err)
	before := p.holdings(t)
	var log strings.Builder
	check := conformance.Check{
		Target: p.address, Only: "instance/register-", Compatible: new(1.0), Stdout: io.Discard, Stderr: &log,
	}
	require.NoError(t, check.Run(t.Context()))
	require.Contains(t, log.String(), "cleaned up")
	require.Equal(t, before, p.holdings(t))
}
