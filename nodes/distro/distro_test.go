package distro

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pingcap/failpoint"
	"github.com/stretchr/testify/require"

	"muster/nodes/defect"
	"muster/nodes/imitation"
	"muster/nodes/membership"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

const all = "a:1 b:2 c:3"

func TestChangesReachAllAfterASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		time.Sleep(990 * time.Millisecond)
		c.requireKnown(instance, "a:1")
		time.Sleep(20 * time.Millisecond)
		c.requireKnown(instance, all)

		before := c.delivered(Change)
		for weight := range 20 {
			instance.Weight = float64(weight)
			c.register("a:1", instance)
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(time.Second)
		got, _ := c.nodes["c:3"].registry.Published(orders, registry.ClientID(instance.IP, instance.Port, true))
		require.EqualValues(t, 19, got.Weight)
		require.Equal(t, 2, c.delivered(Change)-before, "a burst costs one message to each peer")

		before = c.delivered(Change)
		for n := range 100 {
			c.register("a:1", owned("a:1", n+2))
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(1100 * time.Millisecond)
		c.requireKnown(owned("a:1", 101), all)
		require.LessOrEqual(t, c.delivered(Change)-before, 2*11,
			"what changes within a second costs ten messages to each peer")

		c.nodes["a:1"].registry.DeregisterEphemeral(orders, instance.IP, instance.Port)
		time.Sleep(1100 * time.Millisecond)
		c.requireKnown(instance, "")
	})
}

func TestLostMessagesAreResent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		c.cut("a:1>b:2", true)
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		time.Sleep(3 * time.Second) // sent after 1 s; the time-out is 3 s
		c.requireKnown(instance, "a:1 c:3")
		c.cut("a:1>b:2", false)
		time.Sleep(4100 * time.Millisecond)
		c.requireKnown(instance, all)
		require.Contains(t, c.nodes["a:1"].log.String(),
			`"msg":"distro.sync.failed","target":"b:2","client":"`+registry.ClientID(instance.IP, instance.Port, true)+
				`","clients":1,"error":"context deadline exceeded"`)
	})
}

func TestVerificationRepairsBothWays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		kept, gone := owned("a:1", 1), owned("a:1", 2)
		c.register("a:1", kept)
		c.register("a:1", gone)
		time.Sleep(2 * time.Second)
		c.requireKnown(gone, all)

		// The copies at b are spoilt behind everybody's back: one is lost, and a removes the other silently.
		b, a := c.nodes["b:2"].registry, c.nodes["a:1"].registry
		require.NoError(t, b.RemoveSynced(registry.ClientID(kept.IP, kept.Port, true), 0))
		require.NoError(t, a.RemoveSynced(registry.ClientID(gone.IP, gone.Port, true), 0))
		time.Sleep(5100 * time.Millisecond)
		c.requireKnown(kept, all)
		require.Contains(t, c.nodes["a:1"].log.String(), `"msg":"distro.verify.failed","target":"b:2"`)
		time.Sleep(15 * time.Second)
		c.requireKnown(gone, "")
	})
}

func TestStartingNodeLoadsWhatPeersKnow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		time.Sleep(2 * time.Second)
		instances := []registry.Published{owned("a:1", 1), owned("b:2", 1), owned("c:3", 1)}
		for _, instance := range instances {
			c.register("a:1", instance)
		}
		time.Sleep(40 * time.Second)
		n := c.start("c:3")
		synctest.Wait()
		for _, instance := range instances {
			c.requireKnown(instance, all)
		}
		require.True(t, n.distro.hasLoaded())
		require.Contains(t, n.log.String(), `"msg":"distro.loaded","from":"a:1","clients":3`)
	})
}

func TestLoadAtOnceEndsWhenAllHaveAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1")
		time.Sleep(500 * time.Millisecond)
		c.start("b:2")
		time.Sleep(5 * time.Second)
		require.False(t, c.nodes["a:1"].distro.hasLoaded(), "c may know more")
		c.start("c:3")
		time.Sleep(5 * time.Second)
		for _, n := range c.nodes {
			require.True(t, n.distro.hasLoaded(), n.name)
		}
	})
}

func TestLoadContinuesWithoutAnAbsentMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		time.Sleep(70 * time.Second)
		require.True(t, c.nodes["a:1"].distro.hasLoaded())
		require.True(t, c.nodes["b:2"].distro.hasLoaded())
	})
}

func TestNodesVerifyEachOtherWhileTheyWaitForAnAbsentMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		time.Sleep(2 * time.Second)
		require.NoError(t, c.nodes["b:2"].registry.RemoveSynced(registry.ClientID(instance.IP, instance.Port, true), 0))
		time.Sleep(absencePatience + 6*time.Second)
		c.requireKnown(instance, "a:1 b:2")
		require.False(t, c.nodes["a:1"].distro.hasLoaded(), "c may still know more")
		require.False(t, c.nodes["a:1"].distro.mayVerify("c:3"), "c would drop what a does not know")
	})
}

func TestSilentPeerHoldsUpNoLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		time.Sleep(41 * time.Second)
		instance := owned("b:2", 1)
		c.register("b:2", instance)
		c.cut("c:3>a:1", true)
		late := c.start("c:3")
		time.Sleep(loadPatience - time.Millisecond)
		synctest.Wait()
		require.False(t, late.distro.hasLoaded())
		time.Sleep(time.Millisecond)
		synctest.Wait()
		require.True(t, late.distro.hasLoaded(), "b was asked when a had been silent for a while")
		c.requireKnown(instance, "b:2 c:3")
	})
}

func TestSnapshotComesInPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1")
		synctest.Wait() // it has asked, and nobody was there
		for port := range 2*batch + 7 {
			c.register("a:1", registry.Published{
				IP: "10.0.0.9", Port: port, Cluster: "DEFAULT", Healthy: true, Weight: 1, Enabled: true,
			})
		}
		n := c.start("b:2")
		synctest.Wait()
		require.Len(t, n.registry.EphemeralClients(), 2*batch+7)
		require.Equal(t, 3, c.delivered(Snapshot))
	})
}

func TestSnapshotWithoutConnectionsLeavesThemToTheVerification(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		enable(t, SnapshotWithoutConnections)
		c := newCluster(t, "a:1")
		synctest.Wait()
		beating, connection := owned("a:1", 1), registry.Connection{ID: "1_10.1.0.1_1000"}
		c.register("a:1", beating)
		c.nodes["a:1"].registry.Connect(connection)
		require.NoError(t, c.nodes["a:1"].registry.PublishConnected(connection.ID, orders, owned("b:2", 1)))
		time.Sleep(2 * time.Second)
		n := c.start("b:2")
		synctest.Wait()
		_, hasBeating := n.registry.Published(orders, registry.ClientID(beating.IP, beating.Port, true))
		require.True(t, hasBeating)
		_, hasConnected := n.registry.Published(orders, connection.ID)
		require.False(t, hasConnected)
		time.Sleep(12 * time.Second)
		_, hasConnected = n.registry.Published(orders, connection.ID)
		require.True(t, hasConnected)
	})
}

// Connections that have published nothing are skipped, however many there are; the clients after them are sent.
func TestSnapshotContinuesAfterIdleConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		time.Sleep(41 * time.Second)
		for port := range 2*batch + 7 {
			// These ids sort before all others.
			c.nodes["a:1"].registry.Connect(registry.Connection{ID: fmt.Sprintf("0_10.9.0.1_%d", port)})
		}
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		n := c.start("c:3")
		synctest.Wait()
		require.True(t, n.distro.hasLoaded())
		c.requireKnown(instance, "a:1 c:3")
	})
}

func TestPeerThatNamesNoFurtherClientsHasNotAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		rpc.Handle(c.nodes["a:1"].server, func(context.Context, *DistroDataRequest) (DistroDataResponse, error) {
			return DistroDataResponse{Result: rpc.OK(), More: true, Loaded: true}, nil
		})
		sent := c.nodes["b:2"].distro.loadFrom(t.Context(), "a:1")
		require.ErrorContains(t, sent.err, `a:1 reports more clients after ""`)
		require.False(t, sent.complete)
	})
}

func TestSnapshotOfAPeerThatLoadsMeanwhileIsIncomplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		peer := c.nodes["a:1"]
		rpc.Handle(peer.server, func(_ context.Context, request *DistroDataRequest) (DistroDataResponse, error) {
			page, first := peer.distro.page(request), request.After == ""
			page.Result, page.More, page.Loaded = rpc.OK(), first, !first
			return page, nil
		})
		sent := c.nodes["b:2"].distro.loadFrom(t.Context(), "a:1")
		require.NoError(t, sent.err)
		require.False(t, sent.complete)
	})
}

func TestDeadPeerHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		c.lose("b:2", true)
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		time.Sleep(1100 * time.Millisecond)
		c.requireKnown(instance, "a:1 c:3")
		time.Sleep(60 * time.Second)
		state, _ := c.nodes["a:1"].membership.State("b:2")
		require.Equal(t, membership.Down, state)
		c.lose("b:2", false)
		time.Sleep(10 * time.Second)
		c.requireKnown(instance, all)
	})
}

// While a node is cut off, its peers take over its clients, get no heartbeats, and mark them unhealthy, then dead. When
// the cut heals, that must not reach the node where the client beats all the time; with the defects it does.
func TestOneQueueHasADeadPeerHoldUpAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		enable(t, OneQueue)
		c := withoutDetours(t) // a detour that is refused at once would change the order in the queue
		time.Sleep(6 * time.Second)
		c.lose("b:2", true)
		c.register("a:1", owned("a:1", 1))
		time.Sleep(500 * time.Millisecond)
		late := owned("a:1", 2)
		c.register("a:1", late)
		time.Sleep(3 * time.Second)
		c.requireKnown(late, "a:1")
		time.Sleep(600 * time.Millisecond)
		c.requireKnown(late, "a:1 c:3")
	})
}

func TestHealedCutSparesLiveInstances(t *testing.T) {
	for _, test := range []struct {
		name   string
		defect defect.Name
		judge  func(r *registry.Registry, id string) bool
	}{
		{"judged dead", defect.Name(imitation.DeleteFromAnyone), func(r *registry.Registry, id string) bool {
			return r.Expire(orders, id, time.Now())
		}},
		{"judged unhealthy", defect.Name(imitation.ChangeFromAnyone), func(r *registry.Registry, id string) bool {
			return r.MarkUnhealthy(orders, id, time.Now())
		}},
	} {
		for _, broken := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, defect %v", test.name, broken), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					if broken {
						enable(t, test.defect)
					}
					c := newCluster(t, names...)
					time.Sleep(6 * time.Second)
					instance := owned("a:1", 1)
					id := registry.ClientID(instance.IP, instance.Port, true)
					c.register("a:1", instance)
					time.Sleep(2 * time.Second)
					c.lose("a:1", true)
					c.beat("a:1", instance, 60*time.Second)
					judged := 0
					for _, at := range []string{"b:2", "c:3"} {
						if r := c.nodes[at].registry; r.Responsible(id) && test.judge(r, id) {
							judged++
						}
					}
					require.Equal(t, 1, judged, "one of the two took over")
					// The way to a heals first, or a might correct the others before they have spoken.
					c.cut("b:2>a:1", false)
					c.cut("c:3>a:1", false)
					harmed := false
					for i := range 200 {
						if i == 100 {
							c.lose("a:1", false)
						}
						if i%50 == 0 { // after 15 s of silence, the instance would rightly turn unhealthy
							c.nodes["a:1"].registry.Beat(orders, id)
						}
						time.Sleep(100 * time.Millisecond)
						synctest.Wait()
						got, known := c.nodes["a:1"].registry.Published(orders, id)
						harmed = harmed || !known || !got.Healthy
					}
					require.Equal(t, broken, harmed, "at the node that receives its heartbeats")
					if !broken {
						c.requireKnown(instance, all)
					}
				})
			})
		}
	}
}

// To b, which a cut separates from a, c is responsible for some of a's clients. c, which sees both, takes a for it, and
// says nothing of them.
func TestPeerThatSeesOtherMembersIsSilentWithoutMeaningIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		number := 1
		for membership.OwnerAmong(registry.Tag(owned("a:1", number).IP, owned("a:1", number).Port),
			[]string{"b:2", "c:3"}) != "c:3" {
			number++
		}
		instance := owned("a:1", number)
		c.register("a:1", instance)
		time.Sleep(2 * time.Second)
		c.cut("a:1>b:2", true)
		c.cut("b:2>a:1", true)
		c.beat("a:1", instance, 60*time.Second)
		require.Equal(t, "c:3", c.nodes["b:2"].membership.Owner(registry.Tag(instance.IP, instance.Port)))
		c.requireKnown(instance, all)
		c.cut("a:1>b:2", false)
		c.cut("b:2>a:1", false)
		c.beat("a:1", instance, 20*time.Second)
		c.requireKnown(instance, all)
	})
}

func enable(t *testing.T, name defect.Name) {
	require.NoError(t, failpoint.Enable("muster/nodes/"+string(name), "return(true)"))
	t.Cleanup(func() { failpoint.Disable("muster/nodes/" + string(name)) })
}

func TestSkipSyncKeepsThePeerIgnorant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		enable(t, SkipSync)
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		instance := owned("a:1", 1)
		c.register("a:1", instance)
		time.Sleep(30 * time.Second)
		c.requireKnown(instance, "a:1 c:3")
	})
}

func TestSnapshotKeepsNewerClientWrites(t *testing.T) {
	for _, broken := range []bool{false, true} {
		t.Run(fmt.Sprintf("defect %v", broken), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if broken {
					enable(t, defect.Name(imitation.SnapshotOverNative))
				}
				c := newCluster(t, "a:1", "b:2")
				time.Sleep(2 * time.Second)
				old := owned("c:3", 1)
				c.register("a:1", old)
				time.Sleep(40 * time.Second)
				c.syncDelay = 10 * time.Second // c shall not correct the others before it has loaded
				c.lose("c:3", true)
				n := c.start("c:3")
				synctest.Wait()
				fresh := old
				fresh.Weight = 7
				c.register("c:3", fresh)
				c.lose("c:3", false)
				time.Sleep(3500 * time.Millisecond) // the first message is lost; the snapshot comes with the second
				require.True(t, n.distro.hasLoaded())
				got, _ := n.registry.Published(orders, registry.ClientID(old.IP, old.Port, true))
				require.Equal(t, map[bool]float64{false: 7, true: 1}[broken], got.Weight)
			})
		})
	}
}

func TestNewsFromStrangersIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		for _, request := range []DistroDataRequest{
			{DataOperation: Verify, Source: "x:9"}, {DataOperation: Verify, Source: "a:1"},
			{DataOperation: "NONSENSE", Source: "b:2"},
		} {
			payload, err := rpc.Encode(request)
			require.NoError(t, err)
			answer, err := c.nodes["a:1"].server.Answer(t.Context(), payload)
			require.NoError(t, err)
			require.Contains(t, string(answer.GetBody().GetValue()), `"errorCode":400`)
		}
	})
}

// A message that waited during a partition presents an old state as if it were new: only its delay gives it away.
func TestLateMessageIsNotTreatedAsFresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		instance := owned("a:1", 1)
		id := registry.ClientID(instance.IP, instance.Port, true)
		c.register("a:1", instance)
		time.Sleep(2 * time.Second)
		a := c.nodes["a:1"]
		old, _ := a.registry.Snapshot(id)
		late := DistroDataRequest{DataOperation: Change, Source: "a:1", Boot: a.distro.delays.began.UnixNano(),
			RunningMillis: time.Since(a.distro.delays.began).Milliseconds(), Changed: []registry.ClientData{old}}

		c.lose("a:1", true)
		time.Sleep(30 * time.Second)
		fresh := instance
		fresh.Weight = 7
		c.register("b:2", fresh) // the client went over to b, and beats there
		time.Sleep(4 * time.Second)
		payload, err := rpc.Encode(late)
		require.NoError(t, err)
		_, err = c.nodes["b:2"].server.Answer(t.Context(), payload)
		require.NoError(t, err)
		got, _ := c.nodes["b:2"].registry.Published(orders, id)
		require.EqualValues(t, 7, got.Weight)
	})
}

// Nothing tells how late the first message of a sender is. It may have waited since before a deregistration.
func TestAFirstMessageIsNotTreatedAsFresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1")
		c.cut("a:1>b:2", true)
		c.cut("b:2>a:1", true)
		b, instance := c.start("b:2"), owned("a:1", 1)
		c.register("a:1", instance)
		held := func(sent call) bool { return sent.link == "a:1>b:2" && len(sent.request.Changed) > 0 }
		time.Sleep(1500 * time.Millisecond)
		c.mu.Lock()
		first := c.calls[slices.IndexFunc(c.calls, held)].request
		c.mu.Unlock()
		require.False(t, b.has(instance))

		time.Sleep(16 * time.Second)
		payload, err := rpc.Encode(first)
		require.NoError(t, err)
		for range 2 { // nor does one late message vouch for another
			_, err = b.server.Answer(t.Context(), payload)
			require.NoError(t, err)
			require.False(t, b.has(instance))
		}
	})
}

// A receiver forgets a sender's delay when the sender restarts, or leaves the cluster for a while.
func TestAMessageWithAnOldTicketIsNotTreatedAsFresh(t *testing.T) {
	for name, lose := range map[string]func(*delays){
		"restarted": func(d *delays) { d.of("a:1", 7, 0) },
		"removed":   func(d *delays) { d.forget("a:1") },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, names...)
			time.Sleep(6 * time.Second)
			c.lose("b:2", true)
			b, instance, began := c.nodes["b:2"], owned("a:1", 1), time.Now()
			c.register("a:1", instance)
			time.Sleep(16 * time.Second)
			held, _ := c.sent("a:1>b:2", Change, began)
			require.Positive(t, held[0].Ticket)
			lose(&b.distro.delays)
			payload, err := rpc.Encode(held[0])
			require.NoError(t, err)
			_, err = b.server.Answer(t.Context(), payload)
			require.NoError(t, err)
			require.False(t, b.has(instance), name)
		})
	}
}

// A copy that seems newer than it is can outlive its deregistration.
func TestAFirstMessageThatIsLateKeepsItsAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		a, b, instance := c.nodes["a:1"], c.nodes["b:2"], owned("a:1", 1)
		b.distro.delays.forget("a:1")
		c.mu.Lock()
		c.heldUntil = time.Now().Add(2500 * time.Millisecond)
		c.mu.Unlock()
		c.register("a:1", instance)
		time.Sleep(3 * time.Second)
		require.True(t, b.has(instance))
		id := a.registry.EphemeralClients()[0]
		require.InDelta(t, a.registry.Silent(id).Seconds(), b.registry.Silent(id).Seconds(), 0.01)
	})
}

func TestALoadDoesNotWaitOutItsPause(t *testing.T) {
	for cut := 40 * time.Second; cut < 80*time.Second; cut += 10 * time.Second {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, "a:1", "b:2")
			c.lose("c:3", true)
			late := c.start("c:3")
			time.Sleep(cut)
			require.False(t, late.distro.hasLoaded())
			c.lose("c:3", false)
			time.Sleep(12 * time.Second)
			require.True(t, late.distro.hasLoaded(), "after a cut of %v", cut)
		})
	}
}

func TestDelays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := delays{began: time.Now(), senders: map[string]sender{}}
		peerBegan := time.Now().Add(-time.Hour) // its clock does not matter
		message := func(boot int64, delay time.Duration) time.Duration {
			sent := time.Since(peerBegan)
			time.Sleep(delay)
			late, _ := d.of("b:2", boot, sent)
			return late
		}
		require.Zero(t, message(1, 20*time.Millisecond), "the first sets the measure")
		require.Zero(t, message(1, 5*time.Millisecond), "a quicker one resets it")
		require.InDelta(t, 30*time.Second, message(1, 30*time.Second+5*time.Millisecond), float64(31*time.Millisecond))
		require.Less(t, message(1, 5*time.Millisecond), time.Millisecond)
		require.Zero(t, message(2, time.Second), "another run of the process")

		time.Sleep(time.Hour)
		peerBegan = peerBegan.Add(time.Second) // its clock ran 280 ppm slow meanwhile
		require.Zero(t, message(2, time.Second))
	})
	require.Equal(t, time.Duration(1<<63-1), older(1<<63-1, time.Second))
}

func TestMentionHoldsAnySilence(t *testing.T) {
	require.Equal(t, 3*time.Millisecond, Mention{SilentMillis: 3}.silent())
	require.Zero(t, Mention{SilentMillis: -3}.silent())
	require.Positive(t, Mention{SilentMillis: 1<<63 - 1}.silent())
}

func TestNewMembersLearnAndFormerOnesAreLeftAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		atA := c.nodes["a:1"].distro
		atA.parts.add("c:3", registry.ClientData{ID: "x"}, 0, true)
		for _, name := range []string{"a:1", "b:2"} {
			require.NoError(t, c.nodes[name].membership.Set([]string{"a:1", "b:2"}))
		}
		require.False(t, atA.parts.awaits("c:3"), "the rest will not come")
		require.NotContains(t, atA.delays.senders, "c:3")
		early, late := owned("a:1", 1), owned("a:1", 2)
		for _, instance := range []registry.Published{early, late} {
			require.NoError(t, c.nodes["a:1"].registry.RegisterEphemeral(orders, instance))
			go c.beat("a:1", instance, 20*time.Second)
			time.Sleep(10 * time.Second)
			c.requireKnown(instance, "a:1 b:2")
		}

		for _, name := range []string{"a:1", "b:2"} {
			require.NoError(t, c.nodes[name].membership.Set(names))
		}
		// The first verification comes 5 s after the target starts. The peer may have to turn UP first.
		time.Sleep(12 * time.Second)
		c.requireKnown(late, all)
	})
}
