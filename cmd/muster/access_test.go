package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/live"
	"muster/internal/runner/programs"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/model/testing/tlstest"
	"muster/nodes/loopback"
	"muster/nodes/rpc"
	"muster/scenarios"
)

// The secrets of the clusters in these tests. No other text contains them.
const (
	secretPassword = "Wq8 pass,word/1"
	secretToken    = "5ec2e7aa-1111-4222-8333-70ce70ce70ce"
)

// variables are environment variables.
type variables map[string]string

func (v variables) set(t *testing.T) {
	for name, value := range v {
		t.Setenv(name, value)
	}
}

// identities are the certificates of a cluster with mutual TLS.
type identities struct{ authority, server, client tlstest.Identity }

// newIdentities makes certificates for a server at a host, and puts the client's into the named variables.
func newIdentities(t *testing.T, host, authorityName, certName, keyName string) identities {
	authority := tlstest.NewAuthority(t)
	i := identities{authority, authority.Issue(t, "server", time.Hour, host), authority.Issue(t, "client", time.Hour)}
	variables{authorityName: authority.Cert, certName: i.client.Cert, keyName: i.client.Key}.set(t)
	return i
}

// secured is a running cluster that the environment gives access to.
type secured struct {
	registry, address string
	protocol          model.Protocol
	key               string
	// patience is added to the length of a run and to its timeout, for a server whose first answers are slow.
	patience time.Duration
}

// mistake is a wrong way to call a cluster, and a part of the error that it must cause.
type mistake struct {
	scheme string
	change variables
	want   string
}

var buildLivePrograms = sync.OnceValues(func() (live.Programs, error) {
	root, into, err := programs.SourceTree()
	if err != nil {
		return live.Programs{}, err
	}
	return live.BuildPrograms(context.Background(), root, into)
})

// livePrograms returns the node and the clients for this host.
func livePrograms(t *testing.T) live.Programs {
	built, err := buildLivePrograms()
	require.NoError(t, err)
	return built
}

// refuses checks that each mistake is reported by the checks before a run.
func (s secured) refuses(t *testing.T, workload string, mistakes map[string]mistake) {
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			m.change.set(t)
			cluster, err := target.Parse(s.registry, m.scheme+s.address, scenarios.Login{})
			if err == nil {
				cluster, err = cluster.Contact(t.Context())
			}
			if err == nil {
				err = cluster.TryClients(t.Context(), workload, s.protocol, t.Output())
			}
			require.ErrorContains(t, err, m.want)
			t.Log(err)
			s.requireNoSecret(t, "the error", err.Error())
		})
	}
}

// run runs a short scenario, and returns its history and warnings. No secret may show in the output, in any file below
// the output folder, or in the clients' arguments.
func (s secured) run(t *testing.T, scheme string) (_ model.History, stderr string) {
	scenario, out := short(), t.TempDir()
	scenario.Lasts, scenario.Load.Stop, scenario.Load.Subscribers = 2500*time.Millisecond, 2*time.Second, 1
	scenario.Load.ObserveInterval, scenario.Expect = time.Second, scenarios.Expect{verdict.Scoped: verdict.Holds}
	scenario.Load.Protocol, scenario.Load.Timeout = s.protocol, 3*time.Second+s.patience
	scenario.Lasts, scenario.Load.Stop = scenario.Lasts+s.patience, scenario.Load.Stop+s.patience
	arguments := []string{"live", scenarioFile(t, scenario), "--target", scheme + s.address, "--out", out}
	if s.registry != "" {
		arguments = append(arguments, "--registry", s.registry)
	}
	commandLines := watchChildren("cmdline")
	code, stdout, stderr := invoke(t, arguments...)
	seen := strings.Join(commandLines(), "\n")
	require.NotEqual(t, exit.Unexpected, code, stdout+stderr) // so short a run may be undecided
	s.requireNoSecret(t, "the output", stdout+stderr)
	s.requireNoSecret(t, "the arguments", seen)
	if _, err := os.Stat(fmt.Sprintf("/proc/self/task/%d/children", os.Getpid())); err == nil {
		require.Contains(t, seen, "--load")
	}
	require.NoError(t, filepath.WalkDir(out, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		s.requireNoSecret(t, path, path+string(text))
		return err
	}))
	folders, err := run.Find(out)
	require.NoError(t, err)
	history, err := folders[0].ReadHistory()
	require.NoError(t, err)
	return history, stderr
}

// works checks that the clients register, read and subscribe without being refused.
func (s secured) works(t *testing.T, scheme string) {
	succeeded := map[model.Call]int{}
	history, stderr := s.run(t, scheme)
	require.NotContains(t, stderr, "warning: a trial call")
	for _, r := range history.Records {
		require.NotRegexp(t, `(?i)denied|tls|auth|\b40[13]\b`, strings.ReplaceAll(r.Error, s.address, ""))
		if r.Phase == model.OK || r.Call == model.Pushed {
			succeeded[r.Call]++
		}
	}
	for _, call := range []model.Call{model.Register, model.Observe, model.Pushed} {
		require.NotZero(t, succeeded[call], "%s; all: %v", call, succeeded)
	}
}

func (s secured) requireNoSecret(t *testing.T, where, text string) {
	key, err := os.ReadFile(s.key)
	require.NoError(t, err)
	for _, secret := range []string{
		secretPassword, url.QueryEscape(secretPassword), url.PathEscape(secretPassword), secretToken, "eyJhbGci",
		base64.StdEncoding.EncodeToString([]byte("shop:" + secretPassword)), strings.Split(string(key), "\n")[2],
	} {
		require.False(t, strings.Contains(text, secret), "%s contains %q", where, secret)
	}
}

// watchChildren samples a file in /proc of this process's children on Linux, until the result is called.
func watchChildren(file string) (stop func() []string) {
	seen, done := map[string]bool{}, make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			lists, _ := filepath.Glob("/proc/self/task/*/children")
			for _, list := range lists {
				children, _ := os.ReadFile(list) // the thread or the child may have ended
				for child := range strings.FieldsSeq(string(children)) {
					line, _ := os.ReadFile("/proc/" + child + "/" + file)
					seen[string(line)] = true
				}
			}
			select {
			case <-done:
				return
			case <-time.After(50 * time.Millisecond):
			}
		}
	})
	return func() []string {
		close(done)
		watching.Wait()
		return slices.Collect(maps.Keys(seen))
	}
}

// muster's node with accounts, behind proxies with mutual TLS.
func TestSecureNode(t *testing.T) {
	if ranInBackground(t, "it runs two scenarios in real time") {
		return
	}
	built := livePrograms(t)
	addresses, err := loopback.Addresses(2)
	require.NoError(t, err)
	back, front := addresses[0], addresses[1]
	hash, err := bcrypt.GenerateFromPassword([]byte(secretPassword), bcrypt.MinCost)
	require.NoError(t, err)
	accounts := tlstest.File(t, fmt.Sprintf(`{"secret_key": %q, "identity": {"key": "member", "value": "known"},
		"users": [{"name": "shop", "password": %[2]q, "roles": ["writers"]},
			{"name": "nacos", "password": %[2]q, "roles": ["ROLE_ADMIN"]},
			{"name": "guest", "password": %[2]q, "roles": ["readers"]}],
		"roles": [{"name": "writers", "permissions": [{"resource": "muster-*:*:*", "action": "rw"}]},
			{"name": "readers", "permissions": [{"resource": "muster-*:*:*", "action": "r"}]}]}`,
		base64.StdEncoding.EncodeToString(make([]byte, 32)), hash))
	node := exec.CommandContext(t.Context(), built.Registry, "--addr", back, "--members", back, "--data", t.TempDir(),
		"--insecure", "--health-checks=false", "--accounts", accounts)
	require.NoError(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() }) // the context has killed it
	require.Eventually(t, func() bool {
		cluster := target.Cluster{URLs: []string{"http://" + back}}
		cluster.Access.Username = "shop"
		cluster.Access.Password = secretPassword
		_, err := cluster.Contact(t.Context())
		return err == nil
	}, time.Minute, 50*time.Millisecond)

	host, _, _ := strings.Cut(front, ":")
	i := newIdentities(t, host, "MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY")
	tlstest.Terminate(t, front, i.server.Server(i.authority), back)
	grpc := i.server.Server(i.authority)
	grpc.NextProtos = []string{"h2"}
	grpcBack, err := rpc.Offset(back, rpc.SDKOffset)
	require.NoError(t, err)
	grpcFront, err := rpc.Offset(front, rpc.SDKOffset)
	require.NoError(t, err)
	tlstest.Terminate(t, grpcFront, grpc, grpcBack)
	variables{"MUSTER_USERNAME": "shop", "MUSTER_PASSWORD": secretPassword}.set(t)

	s := secured{address: front, protocol: model.HTTP, key: i.client.Key}
	s.refuses(t, built.Workload, map[string]mistake{
		"plain text":       {"http://", nil, "expects TLS"},
		"a wrong password": {"", variables{"MUSTER_PASSWORD": secretToken}, "rejected the user name or password"},
		"no login":         {"", variables{"MUSTER_USERNAME": ""}, "log in with --username"},
		"no right to write": {"", variables{"MUSTER_USERNAME": "guest"},
			"check the login (MUSTER_USERNAME, MUSTER_PASSWORD) and its permissions"},
	})
	s.works(t, "")
	s.protocol = model.GRPC
	s.works(t, "https://")
	s.address = back
	s.refuses(t, built.Workload, map[string]mistake{
		"TLS to plain gRPC": {"http://", variables{"MUSTER_GRPC_TLS": "true"}, "set MUSTER_GRPC_TLS=false"},
	})
}

// A mock of Nacos behind a careless proxy, whose errors repeat the secrets. The login is in the address.
func TestSecretsThatAServerRepeats(t *testing.T) {
	if ranInBackground(t, "it runs a scenario in real time") {
		return
	}
	address, i := secureMock(t, func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case strings.HasSuffix(path, "/login") && r.FormValue("password") == secretPassword:
			fmt.Fprintf(w, `{"accessToken": %q, "tokenTtl": 600}`, secretToken)
		case strings.HasSuffix(path, "/metrics"): // as r-nacos does
			w.WriteHeader(http.StatusForbidden)
		case strings.HasSuffix(path, "/service/list"):
			fmt.Fprint(w, `{"count": 0, "doms": []}`)
		default:
			http.Error(w, secretPassword+" accessToken="+r.FormValue("accessToken"), http.StatusBadGateway)
		}
	})
	s := secured{address: address, protocol: model.HTTP, key: i.client.Key}
	history, stderr := s.run(t, "https://shop:"+url.PathEscape(secretPassword)+"@")
	require.Contains(t, stderr, "warning: a trial call")
	require.Contains(t, fmt.Sprint(history.Records), "[redacted] [redacted]")
}

// A mock of Eureka with basic authentication. A missing login leaves no run folder.
func TestEurekaWithALogin(t *testing.T) {
	slow.Test(t, "it waits in real time")
	address, _ := secureMock(t, func(w http.ResponseWriter, r *http.Request) {
		if name, password, _ := r.BasicAuth(); name != "shop" || password != secretPassword {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, "{}")
	})
	out := filepath.Join(t.TempDir(), "runs")
	code, _, stderr := invoke(t, "live", "calm", "--registry", "eureka", "--target", address, "--out", out)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, "401 Unauthorized; log in with --username, or set MUSTER_USERNAME and MUSTER_PASSWORD")
	require.NoDirExists(t, out)

	variables{"MUSTER_USERNAME": "shop", "MUSTER_PASSWORD": secretPassword}.set(t)
	cluster, err := target.Parse("eureka", address, scenarios.Login{})
	require.NoError(t, err)
	var warnings strings.Builder
	require.NoError(t, cluster.TryClients(t.Context(), livePrograms(t).Workload, "", &warnings))
	require.Empty(t, warnings.String())
}

// secureMock serves with mutual TLS, and puts the client's certificates into the environment.
func secureMock(t *testing.T, handler http.HandlerFunc) (address string, i identities) {
	i = newIdentities(t, "127.0.0.1", "MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY")
	server := httptest.NewUnstartedServer(handler)
	server.TLS, server.Config.ErrorLog = i.server.Server(i.authority), log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String(), i
}

// The nodes and clients that muster starts do not see the credentials of the user's clusters.
func TestStartedClustersGetNoCredentials(t *testing.T) {
	if ranInBackground(t, "it runs a scenario in real time") {
		return
	}
	if _, err := os.Stat(fmt.Sprintf("/proc/self/task/%d/children", os.Getpid())); err != nil {
		t.Skip("SKIPPED: run this on Linux, which lists a process's children")
	}
	livePrograms(t)
	variables{
		"MUSTER_USERNAME": "shop", "MUSTER_PASSWORD": secretToken, "MUSTER_CACERT": secretToken,
		"ETCDCTL_USER": secretToken, "CONSUL_HTTP_TOKEN": secretToken, "NATS_PASSWORD": secretToken,
	}.set(t)
	environments := watchChildren("environ")
	code, stdout, stderr := invoke(t, "live", scenarioFile(t, short()), "--loopback", "--out", t.TempDir())
	seen := environments()
	require.Equal(t, exit.OK, code, stdout+stderr)
	marked := 0
	for _, environment := range seen {
		if strings.Contains(environment, "MUSTER_MARK=") { // a node or a client, and not the go command
			marked++
			require.False(t, strings.Contains(environment, secretToken))
		}
	}
	require.GreaterOrEqual(t, marked, 2)
}
