package findings_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// Any two features of a server occur together, alone and not at all.
func TestStoresDrawFeaturesIndependently(t *testing.T) {
	slow.Test(t, "it draws 15,000 scenarios")
	for name, features := range map[string][]string{
		"etcd": {"transactions", "defragmentation", "transfers", "removal", "logins", "rot"},
		"nats": {"transactions", "transfers", "removal", "logins", "rot"},
		"raft": {"transfers", "removal", "rot"},
		"serf": nil,

		"consul": {"transactions", "removal"},
	} {
		store, err := findings.Find(name)
		require.NoError(t, err)
		seen := map[[4]any]bool{}
		for seed := range uint64(3000) {
			s := store.Drawn(seed)
			uses := s.Load.StoreFeatures
			has := map[string]bool{
				"transactions": uses.Transactions, "defragmentation": uses.DefragmentInterval > 0,
				"transfers": uses.TransferInterval > 0, "removal": uses.RemoveAt > 0,
				"logins": len(s.Cluster.Arguments) > 0, "rot": slices.Contains(s.Plan.Kinds(), run.KindBitRot),
			}
			require.False(t, has["rot"] && has["removal"] && s.Cluster.Nodes < 4, "a majority must remain")
			for a := range has {
				require.False(t, has[a] && !slices.Contains(features, a), "%s has no %s", name, a)
				for _, b := range features {
					if a < b && slices.Contains(features, a) {
						seen[[4]any{a, has[a], b, has[b]}] = true
					}
				}
			}
		}
		require.Len(t, seen, 2*len(features)*(len(features)-1), name)
	}
}

// Without faults, every feature works, and violates nothing.
func TestFeaturesOfReleasedServers(t *testing.T) {
	slow.Test(t, "it builds released servers")
	for name, test := range map[string]struct {
		calls     []model.Call
		arguments []string
	}{
		"etcd": {[]model.Call{model.Transact, model.Defragment, model.RequireLogins}, []string{"--bcrypt-cost", "4"}},
		"nats": {[]model.Call{model.PublishBatch}, []string{"--user", model.StoreUser, "--pass", model.StorePassword}},
		"raft": {},

		"consul": {calls: []model.Call{model.Transact, model.Swap, model.Delete}},
	} {
		t.Run(name, func(t *testing.T) {
			store, err := findings.Find(name)
			require.NoError(t, err)
			s := store.Scenario
			s.Cluster, s.Lasts = scenarios.Cluster{Nodes: 4, Arguments: test.arguments}, 2*time.Minute
			s.Load.OperationsPerSecond, s.Load.ReadShare, s.Load.Stop = 10, 0.1, 30*time.Second
			if name == "nats" { // the seed draws its kind of store, and a bucket takes no batches
				s.Load.Store = model.Streams
			}
			s.Load.StoreFeatures = model.StoreFeatures{
				Transactions: name != "raft", DefragmentInterval: 2 * time.Second, TransferInterval: 4 * time.Second,
				LoginsAt: 10 * time.Second, RemoveAt: 15 * time.Second,
			}
			folder, _ := drive(t, store, store.Has, s)
			in, expected, err := checker.ReadInput(folder)
			require.NoError(t, err)
			for _, v := range checker.Judge(t.Context(), in, expected) {
				require.Equal(t, verdict.Holds, v.Outcome, v.String())
			}
			if name != "consul" {
				test.calls = append(test.calls, model.TransferLeader)
			}
			for _, call := range append(test.calls, model.RemoveMember) {
				require.True(t, slices.ContainsFunc(in.History.Records, func(r model.Record) bool {
					// A member that removes itself may stop before it answers.
					unanswered := (name == "etcd" || name == "consul") && call == model.RemoveMember &&
						r.Phase == model.Unknown
					return r.Call == call && (r.Phase == model.OK || unanswered)
				}), call)
			}
		})
	}
}
