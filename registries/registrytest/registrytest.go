// Package registrytest tests that a driver does all that the workload needs. A test starts a cluster and calls Holds.
package registrytest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/registries"
	"muster/registries/cluster"
	"muster/registries/fetch"
)

const (
	// callTimeout limits one call to a cluster on a busy machine.
	callTimeout = 10 * time.Second
	// spreadTimeout is how soon all nodes must show a write that one of them acknowledged.
	spreadTimeout = 30 * time.Second
	// pollInterval is how often a list is read until it is correct.
	pollInterval = 50 * time.Millisecond
	// longLease is the lease in checks that are not about leases. It outlasts them even on a busy machine.
	longLease = 5 * time.Minute
)

// Holds runs the driver checks against a cluster that is ready and empty. nodes are the cluster's client addresses.
// Expiry checks use the given lease; the shortest that the registry allows saves time.
func Holds(t *testing.T, registry registries.Connector, nodes []string, lease time.Duration) {
	promises := registry.Facts().Promises
	connect := func(t testing.TB, lease time.Duration) registries.Client {
		client, err := registry.Connect(registries.Options{Nodes: nodes, Lease: lease, Timeout: callTimeout})
		require.NoError(t, err)
		t.Cleanup(client.Close)
		return client
	}
	services := 0
	run := func(name string, body func(check)) {
		t.Run(name, func(t *testing.T) {
			services++
			body(check{t: t, service: named(fmt.Sprint(services)), nodes: nodes, lease: lease})
		})
	}
	for _, kind := range []struct {
		name      string
		ephemeral bool
	}{{"ephemeral", true}, {"persistent", false}} {
		if !kind.ephemeral && !promises.Persistent {
			continue
		}
		run(kind.name+" instances can be registered, updated and deregistered, and every node shows it", func(c check) {
			c.client = connect(c.t, longLease)
			one, other := instanceOf(1, kind.ephemeral), instanceOf(2, kind.ephemeral)
			c.shows()
			c.must(c.client.Register, 0, one)
			c.must(c.client.Register, 0, other)
			c.shows(one, other)
			one.Metadata = map[string]string{"v": "2", "text": "ä \" /"}
			c.must(c.client.Register, 0, one)
			c.shows(one, other)
			at := len(nodes) - 1
			if promises.Bound && kind.ephemeral {
				at = 0 // its own node would restore what another node removed
			}
			c.must(c.client.Deregister, at, one)
			c.shows(other)
			c.must(c.client.Deregister, 0, one) // again
			c.must(c.client.Register, 0, one)
			c.shows(one, other)
			c.must(c.client.Deregister, 0, one)
			c.must(c.client.Deregister, 0, other)
			c.shows()
		})
	}
	type remover interface {
		RemoveNamespace(ctx context.Context, node int, namespace string) error
	}
	if cleaner, removes := connect(t, longLease).(remover); removes && promises.Persistent {
		run("removing a namespace spares one with a similar name", func(c check) {
			c.client = connect(c.t, longLease)
			spared, one := c, instanceOf(1, false)
			c.service.Namespace, spared.service.Namespace = "run", "run-2"
			c.must(c.client.Register, 0, one)
			spared.must(c.client.Register, 0, one)
			require.NoError(c.t, cleaner.RemoveNamespace(c.context(), 0, "run"))
			c.shows()
			spared.shows(one)
		})
	}
	run("heartbeats at any node keep an instance alive beyond its lease", func(c check) {
		c.client = connect(c.t, c.lease)
		one := instanceOf(1, true)
		require.ErrorIs(c.t, c.client.Renew(c.context(), 0, c.service, one), registries.ErrNotRegistered)
		renewedAt := time.Now()
		c.must(c.client.Register, 0, one)
		// Wait until every node knows the instance.
		c.showsWhile(func() { renewedAt = c.renews(0, one, renewedAt.Add(c.lease)) }, one)
		for i := range 6 {
			time.Sleep(c.lease / 3)
			node := i % len(nodes)
			if promises.Bound && node > 0 {
				require.ErrorIs(c.t, c.client.Renew(c.context(), node, c.service, one), registries.ErrNotRegistered)
				node = 0
			}
			renewedAt = c.renews(node, one, renewedAt.Add(c.lease))
		}
		c.showsWhile(func() { renewedAt = c.renews(0, one, renewedAt.Add(c.lease)) }, one)
		time.Sleep(c.lease * 3 / 4)
		again := time.Now()
		c.must(c.client.Register, 0, one)
		time.Sleep(c.lease / 2)
		list := c.list(0)
		if time.Since(again) < c.lease { // otherwise the machine was too slow for this check
			require.Equal(c.t, text(one), list, "registering again must count as a heartbeat")
		}
	})
	run("an instance expires while its client is suspended, and a later heartbeat reports that or restores it",
		func(c check) {
			silent, living := c, c
			silent.client, living.client = connect(c.t, c.lease), connect(c.t, longLease)
			one, other := instanceOf(1, true), instanceOf(2, true)
			living.must(living.client.Register, 0, other)
			renewedAt := time.Now()
			silent.must(silent.client.Register, 0, one)
			renew := func() { renewedAt = silent.renews(0, one, renewedAt.Add(c.lease)) }
			living.showsWhile(renew, one, other)
			silent.client.Suspend()
			suspended := time.Now()
			require.Error(c.t, silent.client.Renew(silent.context(), 0, silent.service, one),
				"a suspended client must not renew")
			for limit := suspended.Add(c.lease + promises.Slack + spreadTimeout); living.list(0) != text(other); {
				require.True(c.t, time.Now().Before(limit), "%s is still listed %v after its client was suspended",
					one.Address(), time.Since(suspended))
				living.must(living.client.Renew, 0, other)
				time.Sleep(c.lease / 10)
			}
			require.Greater(c.t, time.Since(renewedAt), c.lease/3,
				"the instance was removed long before its lease expired")
			silent.client.Resume()
			require.Eventually(c.t, func() bool {
				err := silent.client.Renew(silent.context(), 0, silent.service, one)
				return isNotRegistered(err) || err == nil && strings.Contains(living.list(0), one.Address())
			}, spreadTimeout, pollInterval)
			renewedAt = time.Now()
			silent.must(silent.client.Register, 0, one)
			living.showsWhile(renew, one, other)
		})
	run("a watcher receives every change", func(c check) {
		c.client = connect(c.t, longLease)
		watching, stop := context.WithCancel(c.t.Context())
		lists, ended := make(chan string, 100), make(chan error, 1)
		defer stop()
		watcher := connect(c.t, longLease)
		go func() {
			ended <- watcher.Watch(watching, len(nodes)-1, c.service,
				func(instances []model.Instance) { lists <- text(instances...) })
		}()
		one := instanceOf(1, true)
		learns := func(wanted string) {
			for timeout := time.After(spreadTimeout + c.lease); ; {
				select {
				case list := <-lists:
					if list == wanted {
						return
					}
				case err := <-ended:
					require.NoError(c.t, err, "the watch ended")
				case <-timeout:
					require.Fail(c.t, "the watcher did not receive the expected list", wanted)
				}
			}
		}
		learns(text())
		c.must(c.client.Register, 0, one)
		learns(text(one))
		c.must(c.client.Deregister, 0, one)
		learns(text())
		stop()
		select {
		case <-ended:
		case <-time.After(callTimeout):
			require.Fail(c.t, "the watch continued after its context was canceled")
		}
	})
	run("a write to an unreachable node fails with ErrNotDone", func(c check) {
		gone, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(c.t, err)
		require.NoError(c.t, gone.Close())
		client, err := registry.Connect(registries.Options{Nodes: []string{gone.Addr().String()}, Lease: c.lease,
			Timeout: time.Second})
		require.NoError(c.t, err)
		defer client.Close()
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(c.t, client.Register(ctx, 0, c.service, instanceOf(1, true)), registries.ErrNotDone)
		_, err = client.List(ctx, 0, c.service, model.ReadLocal)
		require.Error(c.t, err)
	})
}

// mayFetch reports whether a test may install a registry. make test-slow allows that if the tools are there.
func mayFetch(facts registries.Facts) bool {
	_, noJava := exec.LookPath("java")
	_, noMaven := exec.LookPath("mvn")
	hasTools := !facts.Java || noJava == nil && noMaven == nil
	isSlowTier, _ := strconv.ParseBool(os.Getenv("MUSTER_SLOW")) // unset means false
	return os.Getenv("MUSTER_FETCH") != "" || isSlowTier && hasTools
}

// Cluster starts three nodes of the registry's default version, and returns their client addresses. It skips the test
// if that version is not installed, unless MUSTER_FETCH=1 allows installing it.
func Cluster(t *testing.T, registry registries.Registry) []string {
	facts := registry.Facts()
	if !fetch.Done(registry, facts.Versions[0]) && !mayFetch(facts) {
		t.Skipf("SKIPPED: %s %s has not been fetched: run muster up %s once, or set MUSTER_FETCH=1", facts.Name,
			facts.Versions[0], facts.Name)
	}
	fetched, err := fetch.Registry(t.Context(), registry, facts.Versions[0], func(string) {})
	require.NoError(t, err)
	members, err := cluster.Place(facts, 3, fmt.Sprintf("127.%d.%d", 1+rand.IntN(254), rand.IntN(256)))
	require.NoError(t, err)
	started, err := cluster.Start(t.Context(), registry, fetched, members)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, started.Close()) })
	var nodes []string
	for _, member := range started.Members {
		nodes = append(nodes, member.Address(0))
	}
	return nodes
}

// check is one client working on one service.
type check struct {
	t       testing.TB
	client  registries.Client
	service model.Service
	nodes   []string
	lease   time.Duration
}

// context returns the context for one call.
func (c check) context() context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), callTimeout)
	c.t.Cleanup(cancel)
	return ctx
}

// must requires a call to succeed.
func (c check) must(call func(context.Context, int, model.Service, model.Instance) error, node int,
	instance model.Instance) {
	c.t.Helper()
	require.NoError(c.t, call(c.context(), node, c.service, instance))
}

// renews sends a heartbeat and returns its time. The instance may be unknown only after leaseEnds, when a busy machine
// delayed the heartbeat; renews then registers it again.
func (c check) renews(node int, instance model.Instance, leaseEnds time.Time) time.Time {
	c.t.Helper()
	now := time.Now()
	err := c.client.Renew(c.context(), node, c.service, instance)
	if isNotRegistered(err) && time.Now().After(leaseEnds) {
		now = time.Now()
		err = c.client.Register(c.context(), node, c.service, instance)
	}
	require.NoError(c.t, err)
	return now
}

// shows waits until every node lists exactly these instances.
func (c check) shows(instances ...model.Instance) {
	c.t.Helper()
	c.showsWhile(func() {}, instances...)
}

// showsWhile is like shows, for instances with a short lease. It calls renew before each poll.
func (c check) showsWhile(renew func(), instances ...model.Instance) {
	c.t.Helper()
	wanted := text(instances...)
	for node := range c.nodes {
		for limit := time.Now().Add(spreadTimeout); ; time.Sleep(pollInterval) {
			renew()
			listed := c.list(node)
			if listed == wanted {
				break
			}
			require.True(c.t, time.Now().Before(limit), "node %d lists %q, expected %q", node+1, listed, wanted)
		}
	}
}

// list returns a node's list as text, or the error's text.
func (c check) list(node int) string {
	instances, err := c.client.List(c.context(), node, c.service, model.ReadLocal)
	if err != nil {
		return err.Error()
	}
	return text(instances...)
}

// text formats the fields of instances that a registry must preserve.
func text(instances ...model.Instance) string {
	all := ""
	for _, i := range instances {
		all += fmt.Sprintf("%s ephemeral=%v healthy=%v %v\n", i.Address(), i.Ephemeral, i.Healthy, i.Metadata)
	}
	return all
}

func named(name string) model.Service {
	return model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: "registrytest-" + name}
}

func instanceOf(number int, ephemeral bool) model.Instance {
	return model.Instance{
		IP: fmt.Sprintf("10.1.0.%d", number), Port: 8080, Cluster: model.DefaultCluster, Weight: 1,
		Healthy: true, Enabled: true, Ephemeral: ephemeral,
		Metadata: map[string]string{"v": "1"},
	}
}

func isNotRegistered(err error) bool { return errors.Is(err, registries.ErrNotRegistered) }
