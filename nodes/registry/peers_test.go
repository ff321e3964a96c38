package registry_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/registry"
)

const (
	nodeA = "10.0.0.1:8848"
	nodeB = "10.0.0.2:8848"
)

var orders = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

// client is the client that publishes instance.
const client = "10.1.0.1:80#true"

func instance() registry.Published {
	return registry.Published{IP: "10.1.0.1", Port: 80, Cluster: "DEFAULT", Healthy: true, Weight: 1, Enabled: true}
}

// changes counts the changes and removals of clients that a registry reports for replication.
type changes struct{ changed, removed int }

func (c *changes) of(r *registry.Registry) {
	r.OnClientChange(func(_ string, removed bool) {
		if removed {
			c.removed++
		} else {
			c.changed++
		}
	})
}

// replicate sends one node's state of the client, or its removal, to another node, as Distro does.
func replicate(t *testing.T, from, to *registry.Registry) error {
	data, known := from.Snapshot(client)
	if !known {
		return to.RemoveSynced(client, from.Silent(client))
	}
	text, err := json.Marshal(data)
	require.NoError(t, err)
	var received registry.ClientData
	require.NoError(t, json.Unmarshal(text, &received))
	return to.ApplySync(received)
}

// verify sends one node's revision of the client to another node, and reports whether that node has the same one.
func verify(t *testing.T, from, to *registry.Registry) bool {
	revision, known := from.Revision(client)
	require.True(t, known)
	return to.Renew(client, revision, from.Silent(client))
}

func hosts(r *registry.Registry) []*registry.Host { return r.FreshView(orders).Hosts }

// twoNodes returns a node a at which the client has registered, and a node b that has a copy of the client.
func twoNodes(t *testing.T) (a, b *registry.Registry) {
	a = registry.New(registry.Options{Self: nodeA})
	b = registry.New(registry.Options{Self: nodeB})
	require.NoError(t, a.RegisterEphemeral(orders, instance()))
	require.NoError(t, replicate(t, a, b))
	require.Len(t, hosts(b), 1)
	return a, b
}

func TestPeersAgree(t *testing.T) {
	a, b := twoNodes(t)
	require.True(t, verify(t, a, b))
	require.Equal(t, hosts(a), hosts(b))

	moved := instance()
	moved.Cluster = "other"
	require.NoError(t, a.RegisterEphemeral(orders, moved))
	require.False(t, verify(t, a, b), "a change of the cluster alone changes the revision")
	require.NoError(t, replicate(t, a, b))
	require.Equal(t, hosts(a), hosts(b))

	require.True(t, a.DeregisterEphemeral(orders, "10.1.0.1", 80))
	require.NoError(t, replicate(t, a, b))
	require.Empty(t, hosts(b))
}

// While the nodes are partitioned, the client sends its heartbeats to b, and a receives none. After the heal, b's state
// must win. In Nacos, a's does.
func TestLatestHeartbeatWins(t *testing.T) {
	cases := map[string]struct {
		// giveUp is what a does after it has received no heartbeat for the length of silence.
		silence time.Duration
		giveUp  func(*registry.Registry, registry.Publication) bool
	}{
		"a has removed the instance": {31 * time.Second, func(a *registry.Registry, p registry.Publication) bool {
			return a.Expire(orders, client, p.Beat)
		}},
		"a has marked the instance unhealthy": {16 * time.Second,
			func(a *registry.Registry, p registry.Publication) bool {
				return a.MarkUnhealthy(orders, client, p.Beat)
			}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := twoNodes(t)
				time.Sleep(c.silence)
				require.True(t, b.Beat(orders, registry.ClientID("10.1.0.1", 80, true)))
				require.True(t, c.giveUp(a, a.Publications(client)[0]))
				var atB changes
				atB.of(b)

				require.ErrorIs(t, replicate(t, a, b), registry.ErrStale)
				require.Equal(t, changes{changed: 1}, atB, "b replicates its newer state")
				require.NoError(t, replicate(t, b, a))
				require.Len(t, hosts(a), 1)
				require.True(t, hosts(a)[0].Healthy)
				require.True(t, verify(t, a, b))
			})
		})
	}
}

func TestAFormerOwnerReportsAHeartbeatThatTheNewOneLacks(t *testing.T) {
	for silence, reports := range map[time.Duration]int{registry.Untold - time.Second: 0, 4 * registry.Untold: 1} {
		synctest.Test(t, func(t *testing.T) {
			a, b := twoNodes(t)
			time.Sleep(silence)
			require.True(t, a.Beat(orders, client))
			var reported changes
			reported.of(a)
			require.True(t, verify(t, b, a))
			require.Equal(t, reports, reported.changed, "after %s", silence)

			require.NoError(t, replicate(t, a, b))
			require.Zero(t, b.Silent(client))
			require.True(t, verify(t, b, a))
			require.Equal(t, reports, reported.changed, "once is enough")
		})
	}
}

// The last heartbeat of one instance reached only node a. Since then, b has received one for the client's other
// instance.
func TestAFormerOwnerReportsTheHeartbeatOfOneInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stock := model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "stock"}
		a, b := twoNodes(t)
		require.NoError(t, a.RegisterEphemeral(stock, instance()))
		require.NoError(t, replicate(t, a, b))
		time.Sleep(10 * time.Second)
		require.True(t, a.Beat(orders, client))
		time.Sleep(3 * time.Second)
		require.True(t, b.Beat(stock, client))

		var reported changes
		reported.of(a)
		summary, _ := b.Summary(client)
		require.True(t, a.ApplySummary(client, summary))
		require.Equal(t, 1, reported.changed)

		_ = replicate(t, a, b) // b merges the copy, whether or not it calls it stale
		summary, _ = b.Summary(client)
		require.Equal(t, []time.Duration{3 * time.Second, 0}, summary.Lags)
		require.True(t, a.ApplySummary(client, summary))
		require.Equal(t, 1, reported.changed, "once is enough")
	})
}

// Node b accepted a heartbeat while it wrongly considered itself responsible. The responsible node, a, never learned of
// that heartbeat.
func TestAnOverdueHeartbeatHealsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		// age is the heartbeat's age when a marks the instance unhealthy. With secondHand, b learned of the heartbeat
		// from a peer, so a later one may exist that b does not know of yet.
		age                 time.Duration
		secondHand, healthy bool
	}{
		"in time":                    {14 * time.Second, false, true},
		"overdue":                    {16 * time.Second, false, false},
		"a later one may exist":      {19 * time.Second, true, true},
		"a later one is overdue too": {21 * time.Second, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := twoNodes(t)
				time.Sleep(4 * time.Second)
				if c.secondHand {
					require.True(t, b.Renew(client, 0, 0))
				} else {
					require.True(t, b.Beat(orders, client))
				}
				time.Sleep(c.age)
				require.True(t, a.MarkUnhealthy(orders, client, a.Publications(client)[0].Beat))

				require.ErrorIs(t, replicate(t, a, b), registry.ErrStale)
				require.NoError(t, replicate(t, b, a))
				require.Equal(t, c.healthy, hosts(a)[0].Healthy)
				require.Equal(t, hosts(a), hosts(b))
				require.Equal(t, c.age, a.Silent(client))
			})
		})
	}
}

// A third node has just verified the copy at b. Node a was cut off from the third node and has expired the client, but
// that must not remove the copy.
func TestFreshCopiesOutliveStaleNews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := twoNodes(t)
		third := registry.New(registry.Options{Self: "10.0.0.3:8848"})
		require.NoError(t, replicate(t, a, third))
		time.Sleep(31 * time.Second)
		require.True(t, third.Beat(orders, registry.ClientID("10.1.0.1", 80, true)))
		require.True(t, verify(t, third, b))
		require.True(t, a.Expire(orders, client, a.Publications(client)[0].Beat))
		require.ErrorIs(t, replicate(t, a, b), registry.ErrStale)
		require.Len(t, hosts(b), 1)
	})
}

func TestDeregisteredStaysGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := twoNodes(t)
		late, known := b.Snapshot(client)
		require.True(t, known)
		time.Sleep(time.Second)
		require.True(t, a.DeregisterEphemeral(orders, "10.1.0.1", 80))
		var atA changes
		atA.of(a)
		late.Silent += time.Second
		require.ErrorIs(t, a.ApplySync(late), registry.ErrStale, "a copy from before the deregistration")
		require.Equal(t, changes{removed: 1}, atA)
		require.Empty(t, hosts(a))

		require.NoError(t, replicate(t, a, b))
		require.Empty(t, hosts(b))
		require.NoError(t, b.RegisterEphemeral(orders, instance()))
		require.NoError(t, replicate(t, b, a), "a registration after it")
		require.Len(t, hosts(a), 1)
	})
}

func TestExpiryIsRefusedAfterAHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := twoNodes(t)
		judged := a.Publications(client)[0].Beat
		time.Sleep(time.Second)
		require.True(t, a.Beat(orders, registry.ClientID("10.1.0.1", 80, true)))
		require.False(t, a.MarkUnhealthy(orders, client, judged))
		require.False(t, a.Expire(orders, client, judged))
		require.Len(t, hosts(a), 1)
	})
}

// Node b has a copy of a client for which a is responsible. When a reports its clients without that one, b drops the
// copy, but only once the client must have expired.
func TestDropUnlisted(t *testing.T) {
	const grace = 15 * time.Second
	synctest.Test(t, func(t *testing.T) {
		b := registry.New(registry.Options{Self: nodeB, Owner: func(string) string { return nodeA }})
		a, _ := twoNodes(t)
		require.NoError(t, replicate(t, a, b))
		// droppedAfter gives b a peer's report, which covers a range of client ids and lists some of them.
		droppedAfter := func(peer string, listed map[string]bool, covers func(id string) bool) []string {
			dropped, _ := b.DropUnlisted(peer, listed, covers, grace)
			return dropped
		}
		allIDs := func(string) bool { return true }
		laterIDs := func(id string) bool { return id > client }

		require.Empty(t, droppedAfter(nodeA, nil, allIDs), "the copy has just arrived")
		time.Sleep(grace + time.Second)
		require.Empty(t, droppedAfter(nodeA, nil, allIDs), "the client has not expired")
		time.Sleep(grace)
		require.Empty(t, droppedAfter(nodeA, nil, allIDs), "the client may have sent one more heartbeat")
		time.Sleep(registry.Untold)
		require.Empty(t, droppedAfter(nodeA, map[string]bool{client: true}, allIDs), "the report lists the client")
		require.Empty(t, droppedAfter("10.0.0.3:8848", nil, allIDs), "this peer is not responsible for the client")
		require.Empty(t, droppedAfter(nodeA, nil, laterIDs), "the report does not cover the client's id")
		require.Equal(t, []string{client}, droppedAfter(nodeA, nil, allIDs))
		require.Empty(t, hosts(b))
	})
}

func TestPersistentClientsAreNotForDistro(t *testing.T) {
	r := registry.New(registry.Options{Self: nodeA})
	require.ErrorContains(t, r.ApplySync(registry.ClientData{ID: "10.1.0.1:80#false"}), "persistent")
	apply(t, r, registry.Command{Kind: registry.RegisterPersistent, Service: orders, Instance: new(instance())})
	require.NoError(t, r.RemoveSynced("10.1.0.1:80#false", 0))
	require.Len(t, hosts(r), 1)
	require.Empty(t, r.EphemeralClients())
}

func TestClientDataJSON(t *testing.T) {
	p := instance()
	p.Weight = 2.5
	p.Enabled = false
	p.InstanceID = "id"
	p.Metadata = map[string]string{"customInstanceId": "mine", "é": `"`}
	data := registry.ClientData{
		ID: client, Revision: 7, Silent: 1500 * time.Millisecond,
		Published: []registry.ServicePublished{{Service: orders, Published: p}},
	}
	text, err := json.Marshal(data)
	require.NoError(t, err)
	require.JSONEq(t, `{"clientId":"10.1.0.1:80#true",
		"attributes":{"clientAttributes":{"revision":7,"silentMillis":1500}},
		"namespaces":["public"],"groupNames":["DEFAULT_GROUP"],"serviceNames":["orders"],
		"instancePublishInfos":[{"ip":"10.1.0.1","port":80,"healthy":true,"cluster":"DEFAULT","weight":2.5,
		"enabled":false,"instanceId":"id",
		"extendDatum":{"customInstanceId":"mine","é":"\""}}]}`, string(text))
	var back registry.ClientData
	require.NoError(t, json.Unmarshal(text, &back))
	require.Equal(t, data, back)

	for name, text := range map[string]string{
		"no object": `[]`,
		"uneven": `{"clientId":"x#true","namespaces":["a"],"groupNames":[],"serviceNames":[],` +
			`"instancePublishInfos":[]}`,
		"port a string": `{"instancePublishInfos":[{"port":"80"}]}`,
		// A time.Duration holds 9223372036854 ms.
		"silent for longer than can be": `{"attributes":{"clientAttributes":{"silentMillis":9223372036855}}}`,
		"silent for ever":               `{"attributes":{"clientAttributes":{"silentMillis":9223372036854775807}}}`,
		"heard from in the future":      `{"attributes":{"clientAttributes":{"silentMillis":-1}}}`,
	} {
		require.Error(t, json.Unmarshal([]byte(text), &back), name)
	}
	require.ErrorContains(t,
		json.Unmarshal([]byte(`{"clientId":"x#true","attributes":{"clientAttributes":{"silentMillis":9223372036855}}}`),
			&back),
		`client data of "x#true": silentMillis is 9223372036855, must be between 0 and 9223372036854`)
	require.NoError(t,
		json.Unmarshal([]byte(`{"attributes":{"clientAttributes":{"silentMillis":9223372036854}}}`), &back))
	require.Greater(t, back.Silent, 292*365*24*time.Hour)
}

func FuzzApplySync(f *testing.F) {
	r := registry.New(registry.Options{Self: nodeA})
	if err := r.RegisterEphemeral(orders, instance()); err != nil {
		f.Fatal(err)
	}
	for _, id := range r.Clients() {
		data, _ := r.Snapshot(id)
		text, err := json.Marshal(data)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Add([]byte(`{}`))
	f.Add([]byte(`null`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var data registry.ClientData
		if json.Unmarshal(text, &data) != nil {
			return
		}
		r := registry.New(registry.Options{Self: nodeB, Owner: func(string) string { return nodeA }})
		if r.ApplySync(data) == nil {
			_, err := json.Marshal(data)
			require.NoError(t, err)
		}
	})
}

// After clocks have drifted, two nodes disagree on the time of a heartbeat.
func TestAnExpiryIsTakenDespiteDrift(t *testing.T) {
	for name, c := range map[string]struct {
		here, there time.Duration // the silence, as this node and its peer know it
		want        error
	}{
		"the same heartbeat":   {29800 * time.Millisecond, 30100 * time.Millisecond, nil},
		"previous heartbeat":   {26 * time.Second, 31 * time.Second, registry.ErrStale},
		"a fresh registration": {time.Second, 1300 * time.Millisecond, registry.ErrStale},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := registry.New(registry.Options{Self: nodeA})
			require.NoError(t, r.RegisterEphemeral(orders, instance()))
			time.Sleep(c.here)
			require.ErrorIs(t, r.RemoveSynced(client, c.there), c.want, name)
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

// A copy is renewed every 5 s only, which can be longer than its client's timeout.
func TestAnOldRemovalSparesACopyThatMayLive(t *testing.T) {
	for age, want := range map[time.Duration]error{4 * time.Second: registry.ErrStale, 9 * time.Second: nil} {
		synctest.Test(t, func(t *testing.T) {
			owner := registry.New(registry.Options{Self: nodeA})
			peer := registry.New(registry.Options{Self: nodeB})
			hasty := instance()
			hasty.Metadata = map[string]string{registry.DeleteTimeoutKey: "3000"}
			require.NoError(t, owner.RegisterEphemeral(orders, hasty))
			require.NoError(t, replicate(t, owner, peer))
			time.Sleep(age)
			require.ErrorIs(t, peer.RemoveSynced(client, time.Minute), want, "a copy of %v ago", age)
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

func TestAnOldRemovalSparesAClientWithALongTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := registry.New(registry.Options{Self: nodeA})
		patient := instance()
		patient.Metadata = map[string]string{registry.DeleteTimeoutKey: "3600000"}
		require.NoError(t, r.RegisterEphemeral(orders, patient))
		time.Sleep(20 * time.Minute)
		require.ErrorIs(t, r.RemoveSynced(client, 50*time.Minute), registry.ErrStale)
	})
}

func TestAnExpiryKeepsLaterNewsAgainstOldCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		owner := registry.New(registry.Options{Self: nodeA})
		peer := registry.New(registry.Options{Self: nodeB})
		require.NoError(t, owner.RegisterEphemeral(orders, instance()))
		require.NoError(t, replicate(t, owner, peer))
		old, _ := owner.Snapshot(client)
		time.Sleep(38 * time.Second)
		require.NoError(t, peer.RemoveSynced(client, 46*time.Second))
		old.Silent = 43 * time.Second
		require.ErrorIs(t, peer.ApplySync(old), registry.ErrStale)
		time.Sleep(time.Second) // for the view's timer
	})
}

// A subscriber is replicated although it sends no heartbeats. If its copy survived a removal, the copy would be sent
// back to the responsible node after each one.
func TestTheCopyOfAClientWithoutInstancesIsRemoved(t *testing.T) {
	a := registry.New(registry.Options{Self: nodeA})
	b := registry.New(registry.Options{Self: nodeB})
	require.NoError(t, b.ApplySync(registry.ClientData{ID: client, Revision: 1, Silent: time.Hour}))
	require.NoError(t, replicate(t, a, b))
	clients, _ := b.Entries()
	require.Zero(t, clients)
}
