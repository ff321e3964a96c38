package clients

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/naming"
	"muster/model"
	"muster/nodes/client/clienttest"
	"muster/nodes/membership"
)

func byClient(history model.History, client string, call model.Call) (all []model.Operation) {
	for _, o := range history.Operations() {
		if o.Invoked.Client == client && o.Invoked.Call == call {
			all = append(all, o)
		}
	}
	return all
}

func TestScript(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := model.Load{Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, Scripted: []model.Scripted{
			{Name: "web", Node: 2, Owner: 3, Number: 1, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: 2 * time.Second, Do: model.Register}, {At: 20 * time.Second, Do: model.ClientSilent}}},
			{Name: "brief", Node: 1, Number: 2, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: 3 * time.Second, Do: model.Register}, {At: 9 * time.Second, Do: model.Deregister}}},
			{Name: "writer", Node: 3, Owner: 1, Number: 3, Service: "durable", Actions: []model.Action{
				{At: time.Second, Do: model.Register, Every: time.Second, Until: 6 * time.Second}}},
			{Name: "poll", Node: 1, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: 1500 * time.Millisecond, Do: model.Observe, Every: time.Second, Until: 30 * time.Second}}},
		}}
		require.NoError(t, load.Validate())
		history := newStage(t).run(t, load, 7, 40*time.Second)

		register := byClient(history, "web", model.Register)
		require.Len(t, register, 1)
		require.Equal(t, 2*time.Second, register[0].Invoked.T)
		require.Equal(t, "n2", register[0].Invoked.Node)
		members := []string{nodeAddress(0), nodeAddress(1), nodeAddress(2)}
		require.Equal(t, nodeAddress(2), membership.OwnerAmong(register[0].Invoked.Instance.Address(), members))
		var beats []time.Duration
		for _, o := range byClient(history, "web", model.Heartbeat) {
			beats = append(beats, o.Invoked.T)
		}
		require.Equal(t, []time.Duration{7 * time.Second, 12 * time.Second, 17 * time.Second}, beats)
		require.Equal(t, []string{"web"}, clientsOf(history, model.ClientSilent))
		require.Len(t, byClient(history, "brief", model.Deregister), 1)
		require.Len(t, byClient(history, "brief", model.Heartbeat), 1)

		written := map[string]bool{}
		for i, o := range byClient(history, "writer", model.Register) {
			require.Equal(t, time.Duration(i+1)*time.Second, o.Invoked.T)
			require.False(t, o.Invoked.Ephemeral)
			require.Equal(t, nodeAddress(0), membership.OwnerAmong(o.Invoked.Instance.Address(), members))
			written[o.Invoked.Instance.Address()] = true
		}
		require.Len(t, written, 5, "each write is about another instance")
		require.Len(t, byClient(history, "poll", model.Observe), 29)
	})
}

// A write that waits holds up none of those that come after it.
func TestScriptedWritesDoNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if r.Method == http.MethodPost {
				return clienttest.DoneAndHung
			}
			return clienttest.Nothing
		})
		load := model.Load{Timeout: 3 * time.Second,
			Scripted: []model.Scripted{{Name: "writer", Node: 1, Number: 1, Service: "durable", Actions: []model.Action{
				{At: time.Second, Do: model.Register, Every: time.Second, Until: 6 * time.Second}}}}}
		writes := byClient(s.run(t, load, 7, 20*time.Second), "writer", model.Register)
		require.Len(t, writes, 5)
		for i, o := range writes {
			require.Equal(t, time.Duration(i+1)*time.Second, o.Invoked.T)
			require.Equal(t, model.Unknown, o.Completed.Phase)
			require.Equal(t, 3*time.Second, o.Completed.T-o.Invoked.T)
		}
	})
}

func TestOnlyAScriptThatOnlyObservesHasAShortTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.registry.Disturb(func(int, *http.Request) clienttest.Disturbance { return clienttest.DoneAndHung })
		observe := model.Action{At: 5 * time.Second, Do: model.Observe}
		history := s.run(t, model.Load{Timeout: 3 * time.Second, Scripted: []model.Scripted{
			{Name: "poll", Node: 1, Service: "durable", Actions: []model.Action{observe}},
			{Name: "writer", Node: 1, Number: 1, Service: "durable",
				Actions: []model.Action{{At: time.Second, Do: model.Register}, observe}},
		}}, 7, 20*time.Second)
		poll, write := byClient(history, "poll", model.Observe)[0], byClient(history, "writer", model.Register)[0]
		require.Equal(t, 500*time.Millisecond, poll.Completed.T-poll.Invoked.T)
		require.Equal(t, 3*time.Second, write.Completed.T-write.Invoked.T)
	})
}

// What the registry has forgotten is registered again at the next heartbeat, and what it refuses is tried again with
// each.
func TestScriptedClientComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		began := time.Now()
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if r.Method == http.MethodPost && time.Since(began) < 9*time.Second {
				return clienttest.NotDone
			}
			return clienttest.Nothing
		})
		load := model.Load{Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, Scripted: []model.Scripted{{
			Name: "web", Node: 1, Number: 1, Service: "web", Ephemeral: true,
			Actions: []model.Action{{At: time.Second, Do: model.Register}}}}}
		var came []time.Duration
		for _, o := range byClient(s.run(t, load, 7, 20*time.Second), "web", model.Register) {
			came = append(came, o.Invoked.T)
		}
		require.Equal(t, []time.Duration{time.Second, 6 * time.Second, 11 * time.Second}, came)
	})
}

// A second registration replaces the instance's content and its heartbeats.
func TestScriptedChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := model.Load{Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, Scripted: []model.Scripted{{
			Name: "web", Node: 1, Number: 1, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: time.Second, Do: model.Register},
				{At: 3 * time.Second, Do: model.Register, Weight: 2, Version: "new", Disabled: true},
				{At: 4 * time.Second, Do: model.Heartbeat},
			}}}}
		history := newStage(t).run(t, load, 7, 10*time.Second)
		changed := byClient(history, "web", model.Register)[1].Invoked.Instance
		require.Equal(t, 2.0, changed.Weight)
		require.Equal(t, map[string]string{naming.VersionKey: "new"}, changed.Metadata)
		require.False(t, changed.Enabled)
		var beats []time.Duration
		for _, o := range byClient(history, "web", model.Heartbeat) {
			beats = append(beats, o.Invoked.T)
		}
		require.Equal(t, []time.Duration{4 * time.Second, 8 * time.Second}, beats)
	})
}

func TestScriptsThatCannotRun(t *testing.T) {
	for want, script := range map[string]model.Scripted{
		"the cluster has only 3 nodes": {Name: "far", Node: 4, Service: "web"},
		"owner 9":                      {Name: "far", Node: 1, Owner: 9, Service: "web"},
		"found": {Name: "busy", Node: 1, Owner: 1, Number: 1, Service: "web", Actions: []model.Action{
			{Do: model.Register, Every: time.Millisecond, Until: 100 * time.Second}}},
	} {
		load := model.Load{Timeout: time.Second, Scripted: []model.Scripted{script}}
		_, err := processOn(3, load).newActors(history.Discard())
		require.ErrorContains(t, err, want)
	}
}

func TestAPinnedScriptAdministersAtItsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := model.Load{Timeout: time.Second, Scripted: []model.Scripted{{
			Name: "operator", Node: 2, Protocol: model.GRPC, Pinned: true, Service: "web", Ephemeral: true,
			Actions: []model.Action{{At: 2 * time.Second, Do: model.ListNamespaces}},
		}}}
		s := newStage(t)
		s.Stop(nodeAddress(0))
		listed := byClient(s.run(t, load, 1, 5*time.Second), "operator", model.ListNamespaces)
		require.Len(t, listed, 1)
		require.Equal(t, "n2", listed[0].Invoked.Node)
		require.NotZero(t, listed[0].Completed.Status, "n2 has answered: %s", listed[0].Completed.Error)
	})
}
