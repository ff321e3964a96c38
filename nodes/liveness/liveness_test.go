package liveness_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pingcap/failpoint"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	"muster/nodes/defect"
	"muster/nodes/imitation"
	"muster/nodes/liveness"
	"muster/nodes/registry"
)

const self = "10.0.0.1:8848"

var orders = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

// node is a registry whose heartbeats are checked, in a bubble of virtual time.
type node struct {
	registry *registry.Registry
	liveness *liveness.Liveness
	// owner is the address of the node that is responsible for everything.
	owner atomic.Value
	log   bytes.Buffer
	// reassigned is Options.Reassigned.
	reassigned chan struct{}
}

func inVirtualTime(t *testing.T, test func(t *testing.T, n *node)) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{reassigned: make(chan struct{}, 1)}
		n.owner.Store(self)
		n.registry = registry.New(registry.Options{
			Self: self, Owner: func(string) string { return n.owner.Load().(string) },
		})
		n.liveness = liveness.New(liveness.Options{
			Registry: n.registry, Log: slog.New(slog.NewJSONHandler(&n.log, nil)), Reassigned: n.reassigned,
		})
		ctx, cancel := context.WithCancel(t.Context())
		go n.liveness.Run(ctx)
		test(t, n)
		cancel()
		synctest.Wait()
	})
}

// assign makes a node responsible for everything.
func (n *node) assign(owner string) {
	n.owner.Store(owner)
	n.reassigned <- struct{}{}
}

func (n *node) register(t *testing.T, port int, metadata map[string]string) {
	require.NoError(t, n.registry.RegisterEphemeral(orders,
		registry.Published{IP: "10.1.0.1", Port: port, Cluster: "DEFAULT", Healthy: true, Enabled: true,
			Weight: 1, Metadata: metadata}))
}

// state is "healthy", "unhealthy" or "gone".
func (n *node) state(port int) string {
	synctest.Wait()
	p, known := n.registry.Published(orders, registry.ClientID("10.1.0.1", port, true))
	switch {
	case !known:
		return "gone"
	case p.Healthy:
		return "healthy"
	}
	return "unhealthy"
}

func (n *node) requireEvents(t *testing.T, names ...string) {
	var found []string
	decoder := json.NewDecoder(&n.log)
	for decoder.More() {
		var line map[string]any
		require.NoError(t, decoder.Decode(&line))
		require.Equal(t, orders.String(), line["service"])
		require.Equal(t, "10.1.0.1:80#DEFAULT", line["instance"])
		require.NotZero(t, line["silent_ms"])
		found = append(found, line["msg"].(string))
	}
	require.Equal(t, names, found)
}

// receiveCopy gives the node a peer's copy of the instance at port 80.
func (n *node) receiveCopy(t *testing.T) {
	t.Helper()
	p := registry.Published{IP: "10.1.0.1", Port: 80, Cluster: "DEFAULT", Healthy: true, Enabled: true, Weight: 1}
	require.NoError(t, n.registry.ApplySync(registry.ClientData{
		ID: "10.1.0.1:80#true", Revision: 1, Published: []registry.ServicePublished{{Service: orders, Published: p}},
	}))
}

// Nacos's default timeouts.
const unhealthyAfter, removedAfter = 15 * time.Second, 30 * time.Second

func TestSilentInstances(t *testing.T) {
	const never = time.Hour
	cases := map[string]struct {
		metadata, operator map[string]string
		unhealthy, gone    time.Duration // not before, and at most one check later
	}{
		"by default": {nil, nil, 15 * time.Second, 30 * time.Second},
		"with times of its own": {
			map[string]string{registry.BeatTimeoutKey: "3000", registry.DeleteTimeoutKey: "9000"},
			nil, 3 * time.Second, 9 * time.Second,
		},
		"the operator's go first": {
			map[string]string{registry.BeatTimeoutKey: "3000"},
			map[string]string{registry.BeatTimeoutKey: "20000"}, 20 * time.Second, 30 * time.Second,
		},
		"invalid times": {map[string]string{registry.BeatTimeoutKey: "soon"},
			nil, 15 * time.Second, 30 * time.Second},
		"times beyond 32 bits, and beyond a time.Duration": {
			map[string]string{registry.BeatTimeoutKey: "2592000000", registry.DeleteTimeoutKey: "9223372036854775807"},
			nil, never, never,
		},
		"unchecked": {map[string]string{"enableClientBeat": "true"}, nil, never, never},
		"checked, says the name": {map[string]string{"enableClientBeat": "false"},
			nil, 15 * time.Second, 30 * time.Second},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, n *node) {
				time.Sleep(1700 * time.Millisecond)
				n.register(t, 80, c.metadata)
				if c.operator != nil {
					text, err := registry.Command{Kind: registry.SetInstanceMetadata,
						Service: orders, MetadataID: "10.1.0.1:80:DEFAULT",
						InstanceMetadata: &registry.InstanceMetadata{
							Weight: 1, Enabled: true, Extend: c.operator,
						}}.Encode()
					require.NoError(t, err)
					require.Nil(t, n.registry.ApplyCommand(text))
				}
				for silent := time.Duration(0); silent < 60*time.Second; silent += 500 * time.Millisecond {
					state := n.state(80)
					switch {
					case silent <= c.unhealthy:
						require.Equal(t, "healthy", state, "after %s", silent)
					case silent > c.unhealthy+liveness.CheckInterval && silent <= c.gone:
						require.Equal(t, "unhealthy", state, "after %s", silent)
					case silent > c.gone+liveness.CheckInterval:
						require.Equal(t, "gone", state, "after %s", silent)
					}
					time.Sleep(500 * time.Millisecond)
				}
			})
		})
	}
}

func TestHeartbeatsKeepAlive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		require.False(t, n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80}), "nobody knows it")
		n.register(t, 80, nil)
		for range 12 {
			time.Sleep(14 * time.Second)
			require.True(t, n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80}))
			require.Equal(t, "healthy", n.state(80))
		}
		time.Sleep(21 * time.Second)
		require.Equal(t, "unhealthy", n.state(80))
		require.True(t, n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80}))
		require.Equal(t, "healthy", n.state(80), "at once")
		time.Sleep(36 * time.Second)
		require.Equal(t, "gone", n.state(80))
		require.False(t, n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80}))
		n.requireEvents(t, run.EventInstanceUnhealthy, run.EventInstanceUnhealthy, run.EventInstanceExpired)
	})
}

func TestOnlyTheResponsibleNodeChecks(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		n.assign("10.0.0.2:8848")
		time.Sleep(2 * time.Minute)
		require.Equal(t, "healthy", n.state(80))
	})
}

// A node that takes over could not hear for a while who beat: it has to miss a client for as long as makes it
// unhealthy. Then it removes those that nobody has heard of for as long as removes them.
func TestTakeoverStartsListening(t *testing.T) {
	for name, c := range map[string]struct {
		told time.Duration // before the takeover
		then string        // when it has been missed for long enough
	}{
		"synced just now": {time.Second, "unhealthy"},
		"synced long ago": {29 * time.Second, "gone"},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, n *node) {
				n.assign("10.0.0.2:8848")
				n.receiveCopy(t)
				time.Sleep(c.told)
				n.assign(self)
				time.Sleep(unhealthyAfter)
				require.Equal(t, "healthy", n.state(80))
				time.Sleep(2*liveness.CheckInterval + time.Second)
				require.Equal(t, c.then, n.state(80))
				time.Sleep(removedAfter - unhealthyAfter)
				require.Equal(t, "gone", n.state(80), "a client that died with its node goes too")
			})
		})
	}
}

// A peer takes a registration that it cannot forward. That is no takeover, which would begin at the next check.
func TestSilenceOfAClientThatAPeerHasRegisteredCountsFromTheCheckBefore(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		time.Sleep(3*liveness.CheckInterval + time.Second)
		n.receiveCopy(t)
		time.Sleep(unhealthyAfter)
		require.Equal(t, "healthy", n.state(80))
		time.Sleep(liveness.CheckInterval)
		require.Equal(t, "unhealthy", n.state(80))
	})
}

// The former owner may have heard one more heartbeat than it reported.
func TestTakeoverRemovesNobodyEarly(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.assign("10.0.0.2:8848")
		time.Sleep(3 * time.Second)
		n.receiveCopy(t)
		time.Sleep(liveness.CheckInterval)
		n.assign(self)
		time.Sleep(removedAfter)
		require.Equal(t, "unhealthy", n.state(80))
	})
}

// A client that sends a heartbeat in time after a takeover survives, however old its last reported one is.
func TestHeartbeatsAfterATakeover(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		n.assign("10.0.0.2:8848")
		time.Sleep(time.Minute)
		n.assign(self)
		for range 12 {
			time.Sleep(unhealthyAfter - time.Second)
			require.Equal(t, "healthy", n.state(80))
			require.True(t, n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80}))
		}
	})
}

// The former owner may have heard newer heartbeats of the client's other instances.
func TestARequestForOneServiceDoesNotEndTheTakeoverOfAnother(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.assign("10.0.0.2:8848")
		n.receiveCopy(t)
		time.Sleep(11 * time.Second)
		n.assign(self)
		stock := orders
		stock.Name = "stock"
		require.NoError(t,
			n.registry.RegisterEphemeral(stock, registry.Published{IP: "10.1.0.1", Port: 80, Cluster: "DEFAULT"}))
		time.Sleep(unhealthyAfter)
		require.Equal(t, "healthy", n.state(80))
		time.Sleep(removedAfter)
		require.Equal(t, "gone", n.state(80))
	})
}

// A node that was responsible, was not, and is again has old beats of its own. Others may have heard newer ones
// meanwhile: it restarts its wait, too.
func TestResponsibleAgainStartsListening(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		time.Sleep(2 * liveness.CheckInterval)
		n.assign("10.0.0.2:8848")
		time.Sleep(time.Minute)
		n.assign(self)
		time.Sleep(unhealthyAfter)
		require.Equal(t, "healthy", n.state(80))
		time.Sleep(2*liveness.CheckInterval + time.Second)
		require.Equal(t, "gone", n.state(80))
	})
}

// In Nacos 1.x a service is checked every five seconds from when the node knew it, whenever its instances came.
func TestChecksCountFromTheService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := registry.New(registry.Options{Profile: registry.Nacos1, Self: self})
		checks := liveness.New(liveness.Options{
			Registry: state, Log: slog.New(slog.DiscardHandler), Since: state.ServiceSince,
		})
		ctx, cancel := context.WithCancel(t.Context())
		go checks.Run(ctx)
		quick := registry.Published{IP: "10.1.0.1", Port: 80, Cluster: "DEFAULT",
			Healthy: true, Enabled: true, Weight: 1,
			Metadata: map[string]string{registry.BeatTimeoutKey: "3000", registry.DeleteTimeoutKey: "6000"}}
		time.Sleep(3300 * time.Millisecond)
		require.NoError(t,
			state.RegisterEphemeral(orders, registry.Published{IP: "10.1.0.2", Port: 80, Cluster: "DEFAULT"}))
		time.Sleep(2500 * time.Millisecond)
		require.NoError(t, state.RegisterEphemeral(orders, quick))
		for _, step := range []struct {
			after     time.Duration
			instances int
		}{
			// 5.1 s, 9.9 s and 10.1 s after the service
			{2600 * time.Millisecond, 2}, {4800 * time.Millisecond, 2}, {200 * time.Millisecond, 1},
		} {
			time.Sleep(step.after)
			synctest.Wait()
			require.Len(t, state.Publishers(orders), step.instances)
		}
		cancel()
		synctest.Wait()
	})
}

// A paused process hears no heartbeats. When it resumes, it must not blame the clients for that silence.
func TestAfterAPauseNobodyIsBlamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{registry: registry.New(registry.Options{Self: self})}
		l := liveness.New(liveness.Options{Registry: n.registry, Log: slog.New(slog.DiscardHandler)})
		n.register(t, 80, nil)
		time.Sleep(5 * time.Second)
		l.Check(time.Now())
		time.Sleep(40 * time.Second) // no checks meanwhile
		l.Check(time.Now())
		require.Equal(t, "healthy", n.state(80))
		for range 3 {
			time.Sleep(5 * time.Second)
			l.Check(time.Now())
			require.Equal(t, "healthy", n.state(80))
		}
		for range 3 {
			time.Sleep(5 * time.Second)
			l.Check(time.Now())
			require.Equal(t, "unhealthy", n.state(80))
		}
		time.Sleep(5 * time.Second)
		l.Check(time.Now())
		require.Equal(t, "gone", n.state(80), "now it has been listened for")
	})
}

// A node that resumes while it is cut off takes over all clients, and no peer tells it what it has missed.
func TestATakeoverDoesNotCountAnEarlierPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		owner := "10.0.0.2:8848"
		n := &node{registry: registry.New(registry.Options{Self: self, Owner: func(string) string { return owner }})}
		l := liveness.New(liveness.Options{Registry: n.registry, Log: slog.New(slog.DiscardHandler)})
		n.receiveCopy(t)
		time.Sleep(40 * time.Second) // no checks meanwhile
		for range removedAfter/liveness.CheckInterval + 1 {
			l.Check(time.Now())
			require.NotEqual(t, "gone", n.state(80))
			owner = self
			time.Sleep(liveness.CheckInterval)
		}
		l.Check(time.Now())
		require.Equal(t, "gone", n.state(80))
	})
}

func TestSilenceCountsOnlyWhileTheNodeIsListed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, listed := &node{registry: registry.New(registry.Options{Self: self})}, time.Now().Add(41*time.Second)
		l := liveness.New(liveness.Options{
			Registry: n.registry, Log: slog.New(slog.DiscardHandler),
			Unlisted: func() bool { return time.Now().Before(listed) },
		})
		n.register(t, 80, nil)
		for range 12 {
			require.Equal(t, "healthy", n.state(80))
			time.Sleep(5 * time.Second)
			l.Check(time.Now())
		}
		require.Equal(t, "unhealthy", n.state(80))
		for range 3 {
			time.Sleep(5 * time.Second)
			l.Check(time.Now())
		}
		require.Equal(t, "gone", n.state(80))
	})
}

func TestHealthCheckSwitchedOff(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		switches := registry.DefaultSwitches()
		switches.HealthCheckEnabled = false
		text, err := registry.Command{Kind: registry.SetSwitches, Switches: &switches}.Encode()
		require.NoError(t, err)
		require.Nil(t, n.registry.ApplyCommand(text))
		n.register(t, 80, nil)
		time.Sleep(time.Minute)
		require.Equal(t, "healthy", n.state(80))
	})
}

func TestCleaningProposesOnTheLeaderOnly(t *testing.T) {
	for _, test := range []struct {
		leads bool
		// every is how long services stay, and how often they are looked for; 0: as Nacos has it.
		every    time.Duration
		proposed int
	}{{leads: true, proposed: 1}, {leads: false}, {leads: true, every: 20 * time.Second, proposed: 3}} {
		synctest.Test(t, func(t *testing.T) {
			r := registry.New(registry.Options{Self: self, Ages: registry.Ages{EmptyService: test.every}})
			metadata := registry.NewServiceMetadata(false)
			text, err := registry.Command{
				Kind: registry.CreateService, Service: orders, ServiceMetadata: &metadata,
			}.Encode()
			require.NoError(t, err)
			require.Nil(t, r.ApplyCommand(text))
			proposed := 0
			l := liveness.New(liveness.Options{Registry: r, Log: slog.New(slog.DiscardHandler),
				Leads:     func() bool { return test.leads },
				Intervals: liveness.Intervals{EmptyServices: test.every},
				Propose: func(_ context.Context, c registry.Command) error {
					require.Equal(t, registry.DropService, c.Kind)
					proposed++
					return nil
				}})
			ctx, cancel := context.WithCancel(t.Context())
			go l.Run(ctx)
			time.Sleep(70 * time.Second)
			cancel()
			synctest.Wait()
			require.Equal(t, test.proposed, proposed)
		})
	}
}

func enable(t *testing.T, name defect.Name) {
	path := "muster/nodes/" + string(name)
	require.NoError(t, failpoint.Enable(path, "return(true)"))
	t.Cleanup(func() { require.NoError(t, failpoint.Disable(path)) })
}

// The defects must do harm, or a checker that misses them would look right.
func TestNeverExpire(t *testing.T) {
	enable(t, liveness.NeverExpire)
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		time.Sleep(time.Minute)
		require.Equal(t, "unhealthy", n.state(80))
	})
}

// Virtual time cannot jump, so the script as_nacos of cmd/muster tests that.
func TestWallClockCountsAPause(t *testing.T) {
	enable(t, defect.Name(imitation.WallClock))
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		synctest.Wait()
		n.liveness.Check(time.Now().Add(time.Minute))
		require.Equal(t, "gone", n.state(80))
	})
}

func TestTakeOverLastBeats(t *testing.T) {
	enable(t, defect.Name(imitation.TakeOverLastBeats))
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.assign("10.0.0.2:8848")
		n.receiveCopy(t)
		time.Sleep(31 * time.Second)
		require.Equal(t, "healthy", n.state(80))
		n.assign(self)
		time.Sleep(liveness.CheckInterval)
		require.Equal(t, "gone", n.state(80), "though it may have beaten all the time")
	})
}

func TestBeatWrongInstance(t *testing.T) {
	enable(t, liveness.BeatWrongInstance)
	inVirtualTime(t, func(t *testing.T, n *node) {
		n.register(t, 80, nil)
		n.register(t, 81, nil)
		for range 8 {
			time.Sleep(5 * time.Second)
			n.liveness.Beat(orders, model.InstanceKey{IP: "10.1.0.1", Port: 80})
		}
		require.Equal(t, "gone", n.state(80))
		require.Equal(t, "healthy", n.state(81))
	})
}

// The other node may have acknowledged a heartbeat, and lost the client again before it could report that.
func TestATakeoverBetweenTwoChecksRestartsTheWait(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, n *node) {
		time.Sleep(time.Second)
		n.register(t, 80, nil)
		time.Sleep(10 * time.Second)
		for _, owner := range []string{"10.0.0.2:8848", self} {
			n.assign(owner)
			time.Sleep(time.Second)
		}
		time.Sleep(unhealthyAfter - time.Second)
		require.Equal(t, "healthy", n.state(80))
		time.Sleep(2 * liveness.CheckInterval)
		require.NotEqual(t, "healthy", n.state(80))
	})
}

func TestNacosCapsEveryLease(t *testing.T) {
	for _, c := range []struct {
		profile registry.Profile
		imitate imitation.Set
		left    int
	}{
		{registry.Nacos2, nil, 1},
		{registry.Nacos2, imitation.Set{imitation.CapsLeases}, 0},
		{registry.Nacos1, imitation.Set{imitation.CapsLeases}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &node{registry: registry.New(registry.Options{
				KeepSilent: true, Ages: registry.Ages{Copy: 40 * time.Second}, Imitate: c.imitate, Profile: c.profile,
			})}
			go liveness.New(liveness.Options{Registry: n.registry, Log: slog.New(slog.DiscardHandler)}).Run(t.Context())
			n.register(t, 80, map[string]string{registry.DeleteTimeoutKey: "900000"})
			time.Sleep(39 * time.Second)
			ids := n.registry.EphemeralClients()
			require.Len(t, ids, 1)
			require.False(t, n.registry.AppendPublications(nil, ids[0])[0].Healthy)
			time.Sleep(7 * time.Second)
			require.Len(t, n.registry.AppendPublications(nil, ids[0]), c.left, "%+v", c)
		})
	}
}
