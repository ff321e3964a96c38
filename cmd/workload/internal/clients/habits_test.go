package clients

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestOnlyRoamingClientsLeaveAHealthyNode(t *testing.T) {
	for _, roaming := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			load := standard()
			load.EphemeralClients, load.PersistentClients, load.ObserveInterval = 24, 0, 0
			load.Variety.Roaming = roaming
			first, moved := map[string]string{}, map[string]bool{}
			for _, o := range newStage(t).run(t, load, 7, 30*time.Second).Operations() {
				if client := o.Invoked.Client; o.Invoked.Instance != nil && first[client] == "" {
					first[client] = o.Invoked.Node
				} else if o.Invoked.Instance != nil && first[client] != o.Invoked.Node {
					moved[client] = true
				}
			}
			require.Len(t, first, load.EphemeralClients)
			require.Equal(t, roaming, len(moved) > 0)
			require.Less(t, len(moved), len(first))
		})
	}
}

func TestSubscribingProvidersGetPushes(t *testing.T) {
	for subscribing, want := range map[bool]int{false: 0, true: standard().EphemeralClients} {
		synctest.Test(t, func(t *testing.T) {
			s, load := newStage(t), overGRPC()
			connectable(t, s)
			load.Variety.Subscribing = subscribing
			pushed := map[string]bool{}
			for _, r := range s.run(t, load, 7, 30*time.Second).Records {
				if r.Call == model.Pushed && strings.HasPrefix(r.Client, "e") {
					pushed[r.Client] = true
				}
			}
			require.Len(t, pushed, want)
		})
	}
}

func TestOnlyClientsThatStaySendFullHeartbeats(t *testing.T) {
	for always, want := range map[bool][]string{false: nil, true: {"e2", "e3", "e5"}} {
		synctest.Test(t, func(t *testing.T) {
			s, load := newStage(t), standard()
			load.EphemeralClients = 6
			load.Leaving = 1
			load.Silences = []model.Silence{{Client: 1, From: 20 * time.Second}}
			load.Variety.AlwaysFullHeartbeats = always
			// The fake reads no full heartbeat, so it refuses exactly those.
			var refused []string
			changes := map[string]bool{}
			for _, o := range s.run(t, load, 7, 30*time.Second).Operations() {
				switch client := o.Invoked.Client; o.Invoked.Call {
				case model.Heartbeat:
					if o.Completed.Phase == model.Fail && !slices.Contains(refused, client) {
						refused = append(refused, client)
					}
				case model.Update, model.Deregister:
					changes[client] = true
				}
			}
			require.ElementsMatch(t, want, refused)
			for _, client := range want {
				require.False(t, changes[client], client)
			}
		})
	}
}
