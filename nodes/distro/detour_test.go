package distro

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/liveness"
	"muster/nodes/membership"
	"muster/nodes/registry"
)

// cutBoth makes the messages between two nodes vanish.
func (c *cluster) cutBoth(one, other string, lost bool) {
	c.cut(one+">"+other, lost)
	c.cut(other+">"+one, lost)
}

// checkHeartbeats lets all nodes expire silent instances.
func (c *cluster) checkHeartbeats() {
	for _, n := range c.nodes {
		checks := liveness.New(liveness.Options{
			Registry: n.registry, Log: slog.New(slog.DiscardHandler), Reassigned: n.membership.Reassigned(),
			ConfirmSilence: n.distro.ConfirmSilence,
		})
		go checks.Run(c.t.Context())
	}
}

func (c *cluster) disputes() (all [3]bool) {
	for i, name := range names {
		all[i] = c.nodes[name].membership.Disputed()
	}
	return all
}

func TestChangesGoAroundABrokenLink(t *testing.T) {
	for name, c := range map[string]struct {
		start func(*testing.T) *cluster
		// after is the time from the cut to the registration.
		after time.Duration
		known string
	}{
		"while the peer is UP": {settled, 0, "a:1 b:2 c:3"},
		"once it is DOWN":      {settled, time.Minute, "a:1 b:2 c:3"},
		"not in Nacos":         {settledWithoutDetours, time.Minute, "a:1 c:3"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := c.start(t)
				instance := owned("a:1", 1)
				cluster.cutBoth("a:1", "b:2", true)
				time.Sleep(c.after)
				cluster.register("a:1", instance)
				time.Sleep(8 * time.Second)
				cluster.requireKnown(instance, c.known)
				cluster.nodes["a:1"].registry.DeregisterEphemeral(orders, instance.IP, instance.Port)
				time.Sleep(2 * time.Second)
				cluster.requireKnown(instance, "")
			})
		})
	}
}

func TestADetourEndsAfterTheHeal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := settled(t)
		c.cutBoth("a:1", "b:2", true)
		time.Sleep(time.Minute)
		require.Equal(t, [3]bool{true, true, true}, c.disputes())
		c.cutBoth("a:1", "b:2", false)
		time.Sleep(15*time.Second + detourFor)
		require.Equal(t, [3]bool{}, c.disputes())
		began := time.Now()
		time.Sleep(10 * time.Second)
		direct, _ := c.sent("a:1>b:2", Verify, began)
		require.NotEmpty(t, direct)
	})
}

func TestACleanPartitionIsNoDispute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := settled(t)
		c.lose("a:1", true)
		time.Sleep(30 * time.Second)
		require.Equal(t, [3]bool{}, c.disputes())
	})
}

// The nodes learn one by one that the link is back. The phase decides who checks in the meantime.
func TestShortLeasesSurviveAHeal(t *testing.T) {
	for phase := time.Duration(0); phase < 10*time.Second; phase += 700 * time.Millisecond {
		t.Run(fmt.Sprint(phase), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := settled(t)
				time.Sleep(phase * 3)
				c.checkHeartbeats()
				c.cutBoth("a:1", "b:2", true)
				time.Sleep(40*time.Second + phase)
				var instances []registry.Published
				for _, name := range names {
					instance := owned(name, 1)
					instance.Metadata = map[string]string{registry.DeleteTimeoutKey: "3000"}
					c.register(name, instance)
					instances = append(instances, instance)
				}
				for second := range 40 {
					c.cutBoth("a:1", "b:2", second < 10)
					time.Sleep(time.Second)
					for i, instance := range instances {
						id := registry.ClientID(instance.IP, instance.Port, true)
						require.True(t, c.nodes[names[i]].registry.Beat(orders, id))
						if second > 1 {
							c.requireHealthy(instance)
						}
					}
				}
			})
		})
	}
}

// b:2 takes the heartbeats that it cannot forward to their owner, and the cut ends before anyone has noticed it.
func TestShortLeasesSurviveAShortCut(t *testing.T) {
	for phase := time.Duration(0); phase < 5*time.Second; phase += 300 * time.Millisecond {
		t.Run(fmt.Sprint(phase), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := settled(t)
				c.checkHeartbeats()
				time.Sleep(phase)
				instance := owned("a:1", 1)
				instance.Metadata = map[string]string{registry.DeleteTimeoutKey: "3000"}
				id := registry.ClientID(instance.IP, instance.Port, true)
				c.register("a:1", instance)
				for second := range 40 {
					isCut := 15 <= second && second < 19
					c.cutBoth("a:1", "b:2", isCut)
					time.Sleep(time.Second)
					receiver := "a:1"
					if isCut {
						receiver = "b:2"
					}
					require.True(t, c.nodes[receiver].registry.Beat(orders, id))
					if second > 1 {
						c.requireHealthy(instance)
					}
				}
			})
		})
	}
}

// Only a:1 can open connections between it and the others.
func TestAHalfOpenLinkCountsAsCutAtBothEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := settled(t)
		c.checkHeartbeats()
		instance := owned("b:2", 1)
		c.register("b:2", instance)
		time.Sleep(2 * time.Second)
		c.cut("b:2>a:1", true)
		c.cut("c:3>a:1", true)
		time.Sleep(25 * time.Second)
		for range 30 {
			require.Equal(t, names[:1], c.nodes["a:1"].membership.Living())
			require.Equal(t, names[1:], c.nodes["b:2"].membership.Living())
			time.Sleep(time.Second)
		}
		c.requireKnown(instance, "")
		c.lose("a:1", false)
		time.Sleep(12 * time.Second)
		for _, name := range names {
			require.Equal(t, names, c.nodes[name].membership.Living(), name)
		}
	})
}

// Between a:1 and b:2, each view gives some instances another owner, and some have none at all.
func TestInstancesLiveAndDieUnderABrokenLink(t *testing.T) {
	for _, at := range [][]string{{"a:1"}, {"b:2"}, {"c:3"}, {"a:1", "a:1", "c:3", "b:2"}} {
		t.Run(fmt.Sprint("with heartbeats at ", at), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := settled(t)
				c.checkHeartbeats()
				c.cutBoth("a:1", "b:2", true)
				time.Sleep(30 * time.Second)
				instances := make([]registry.Published, 12)
				hasOrphan := false
				for i := range instances {
					instances[i] = owned(names[i%3], 1+i/3)
					id := registry.ClientID(instances[i].IP, instances[i].Port, true)
					isOwner := func(name string) bool { return c.nodes[name].registry.Responsible(id) }
					hasOrphan = hasOrphan || !slices.ContainsFunc(names, isOwner)
					go func() {
						for turn := range 48 {
							c.beat(at[turn%len(at)], instances[i], time.Second)
						}
					}()
				}
				require.True(t, hasOrphan, "some instance must have no owner")
				for range 230 {
					time.Sleep(time.Second + time.Millisecond)
					for _, instance := range instances {
						c.requireHealthy(instance)
					}
				}
				time.Sleep(42 * time.Second) // 37 s after the last heartbeat
				for _, instance := range instances {
					c.requireKnown(instance, "")
				}
			})
		})
	}
}

func (c *cluster) requireHealthy(instance registry.Published) {
	c.t.Helper()
	for _, name := range names {
		p, known := c.nodes[name].registry.Published(orders, registry.ClientID(instance.IP, instance.Port, true))
		require.Truef(c.t, known && p.Healthy, "port %d at %s", instance.Port, name)
	}
}

// The copy comes from a node whose own check is still to come.
func TestACopyDoesNotUndoACheckInADispute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := registry.New(registry.Options{Disputed: func() bool { return true }})
		instance := owned("a:1", 1)
		id := registry.ClientID(instance.IP, instance.Port, true)
		require.NoError(t, state.RegisterEphemeral(orders, instance))
		theirs, _ := state.Snapshot(id)
		beat := time.Now()
		apply := func(silent time.Duration) (healthy, known bool) {
			theirs.Silent = silent
			_ = state.ApplySync(theirs)
			p, known := state.Published(orders, id)
			return p.Healthy, known
		}
		time.Sleep(16 * time.Second)
		require.True(t, state.MarkUnhealthy(orders, id, beat))
		healthy, _ := apply(16 * time.Second)
		require.False(t, healthy)
		time.Sleep(15 * time.Second)
		require.True(t, state.Expire(orders, id, beat))
		_, known := apply(31 * time.Second)
		require.False(t, known)
		healthy, _ = apply(time.Second)
		require.True(t, healthy, "a later heartbeat counts")
	})
}

// Nodes take heartbeats before they have learned of a second registration, with other values.
func TestAHeartbeatDoesNotUndoARegistration(t *testing.T) {
	const ms = time.Millisecond
	type heartbeat struct {
		after time.Duration
		at    string
	}
	shortLease := map[string]string{registry.DeleteTimeoutKey: "5000"}
	for name, c := range map[string]struct {
		// The first registration is at first, and the second follows after a gap, at a:1.
		first      string
		gap        time.Duration
		metadata   map[string]string
		cutsLink   bool
		heartbeats []heartbeat
	}{
		"at a third node": {first: "c:3", gap: 3000 * ms, heartbeats: []heartbeat{{500 * ms, "b:2"}}},
		"with a short lease": {
			first: "c:3", gap: 2000 * ms, metadata: shortLease, heartbeats: []heartbeat{{500 * ms, "b:2"}},
		},
		"all within a second": {first: "c:3", gap: 500 * ms, heartbeats: []heartbeat{{300 * ms, "c:3"}}},
		"behind a broken link": {
			first: "b:2", gap: 3000 * ms, cutsLink: true,
			heartbeats: []heartbeat{{1500 * ms, "c:3"}, {800 * ms, "b:2"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := settled(t)
				instance := owned("b:2", 1)
				instance.Metadata = c.metadata
				id := registry.ClientID(instance.IP, instance.Port, true)
				cluster.register(c.first, instance)
				time.Sleep(c.gap)
				cluster.cutBoth("a:1", "b:2", c.cutsLink)
				instance.Weight = 7
				cluster.register("a:1", instance)
				for _, h := range c.heartbeats {
					time.Sleep(h.after)
					require.True(t, cluster.nodes[h.at].registry.Beat(orders, id))
				}
				time.Sleep(20 * time.Second)
				for _, name := range names {
					p, _ := cluster.nodes[name].registry.Published(orders, id)
					require.Equal(t, instance.Weight, p.Weight, name)
				}
			})
		})
	}
}

func TestADetourIsRefusedWithoutALink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := settled(t)
		c.lose("b:2", true)
		time.Sleep(30 * time.Second)
		for _, to := range []string{"b:2", "c:3", "stranger:4", ""} {
			request := DistroDetourRequest{To: to, Message: DistroDataRequest{DataOperation: Verify, Source: "a:1"}}
			err := wire{c, "a:1"}.Call(t.Context(), "c:3", request, &DistroDataResponse{})
			require.ErrorContains(t, err, "is not a peer that is "+string(membership.Up))
		}
	})
}
