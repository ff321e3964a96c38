package main

import (
	"encoding/json"
	"flag"
	"io"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/run"
	"muster/model/stats"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

var firstSeed = flag.Uint64("seed", 1, "the first seed of the scenarios in timings.yaml")

// Where the node is meant to be as fast as Nacos, its median lies in the range that was measured on Nacos.
func TestMeasuredTimings(t *testing.T) {
	node := openNode(t)
	// The keys are "experiment: quantity, at" in nacos-timings.json.
	for scenario, figures := range map[string]map[string]figure{
		"expiry-http": {
			"expiry: HTTP beats stop unhealthy, own node":                       expiry(slices.Min, unhealthy),
			"expiry: HTTP beats stop unhealthy, other node":                     expiry(slices.Max, unhealthy),
			"expiry: HTTP beats stop removed, own node":                         expiry(slices.Min, removed),
			"expiry: HTTP beats stop removed, other node":                       expiry(slices.Max, removed),
			"visibility: HTTP register on non-owner, known service, other node": changeDelay,
		},
		"expiry-grpc": {
			"expiry: gRPC silenced removed, other node":            impact("dead_listed"),
			"visibility: gRPC register, known service, other node": changeDelay,
		},
		"expiry-nacos1": {
			"nacos1-expiry: HTTP beats stop unhealthy, own node":                       expiry(slices.Min, unhealthy),
			"nacos1-expiry: HTTP beats stop unhealthy, other node":                     expiry(slices.Max, unhealthy),
			"nacos1-expiry: HTTP beats stop removed, own node":                         expiry(slices.Min, removed),
			"nacos1-expiry: HTTP beats stop removed, other node":                       expiry(slices.Max, removed),
			"nacos1-visibility: HTTP register on non-owner, known service, other node": changeDelay,
		},
		"lists-http": {"visibility: HTTP register on owner, new service, other node": changeDelay},
		"lists-grpc": {"visibility: gRPC register, new service, other node": changeDelay},
		"push-grpc": {
			"visibility: gRPC register push, subscriber on same node":   changeDelay,
			"visibility: gRPC deregister push, subscriber on same node": impact("dead_listed"),
		},
		"push-grpc-cluster": {
			"visibility: gRPC register push, subscriber on other node":   changeDelay,
			"visibility: gRPC deregister push, subscriber on other node": impact("dead_listed"),
		},
		"push-udp":                {"udp-push: HTTP register push, subscriber at owner": changeDelay},
		"push-udp-nacos1":         {"nacos1-udp-push: HTTP register push, subscriber at owner": changeDelay},
		"push-udp-cluster-nacos1": {"nacos1-udp-push: HTTP register push, subscriber at other node": changeDelay},
		"kill-leader-as-nacos": {
			"kill-leader: new leader known, new leader":               impact("leaderless"),
			"kill-leader: first write ok own key, through new leader": impact("write_outage"),
			"kill-leader: member down, survivor":                      memberDown,
		},
		"pause-as-nacos": {"pause: member down, others of paused": memberDown},
	} {
		t.Run(scenario, func(t *testing.T) {
			t.Parallel()
			runs := simulateTimed(t, node, scenario, 8)
			for key, f := range figures {
				least, greatest := measuredRange(t, key)
				median := f.median(t, runs)
				t.Logf("%s: %.2f s; Nacos %.2f to %.2f s", key, median, least, greatest)
				// Both sides were polled, and the real cluster ran on a busy machine.
				const slack, slackShare = 0.2, 0.05
				require.GreaterOrEqual(t, median, least*(1-slackShare)-slack, key)
				require.LessOrEqual(t, median, greatest*(1+slackShare)+slack, key)
			}
		})
	}
}

// Each weakness that was measured on Nacos appears with the defects that imitate it, and not without them.
func TestMeasuredWeaknesses(t *testing.T) {
	node := openNode(t)
	disconnected := []string{"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader"}
	trusting := []string{"distro/deleteFromAnyone", "distro/changeFromAnyone", "liveness/takeOverLastBeats"}
	disagreeing := slices.Concat(trusting, []string{"openapi/refusesForwarded", "membership/trustsOwnView"})
	type weakness struct {
		what   string
		figure figure
		// The figure is at most maxWithout without the defects, and at least minWith with them.
		maxWithout, minWith float64
	}
	const cut = 60 // seconds
	lateCatchUp := weakness{"Raft catches up long after the heal", changeDelay, cut + 15, cut + 35}
	refusedApplied := weakness{"refused writes take effect", refusedButListed, 0, 10}
	for _, c := range []struct {
		scenario   string
		defects    []string
		weaknesses []weakness
	}{
		{"isolate-follower-60s", slices.Concat(disconnected, trusting), []weakness{
			lateCatchUp, refusedApplied, {"a heal removes live instances", lostAtHeal(anyHealth), 0, 1},
		}},
		{"isolate-follower-60s-nacos1", slices.Concat(disconnected, trusting), []weakness{
			lateCatchUp, refusedApplied, {"a heal harms live instances", lostAtHeal(isHealthy), 0, 1},
		}},
		// Each node receives the heartbeats of three of the nine instances.
		{"isolate-leader-20s", trusting, []weakness{{"even its own instances turn unhealthy", maxUnhealthy, 6, 7}}},
		{"isolate-leader-again", disconnected, []weakness{{"a majority has no leader", impact("leaderless"), 10, 20}}},
		{"one-way", disagreeing, []weakness{{"even the third node lacks live instances", nodesLacking, 0, 3}}},
		{"slow-restart", trusting, []weakness{{"not only the slow node lacks live instances", nodesLacking, 1, 3}}},
	} {
		t.Run(c.scenario, func(t *testing.T) {
			t.Parallel()
			without, with := simulateTimed(t, node, c.scenario, 3), simulateTimed(t, node, c.scenario, 3, c.defects...)
			for _, w := range c.weaknesses {
				sound, defective := w.figure.median(t, without), w.figure.median(t, with)
				t.Logf("%s: %.1f without the defects, %.1f with them", w.what, sound, defective)
				require.LessOrEqual(t, sound, w.maxWithout, w.what)
				require.GreaterOrEqual(t, defective, w.minWith, w.what)
			}
		})
	}
}

func openNode(t *testing.T) *open.System {
	slow.Test(t, "it makes many runs")
	node, err := open.New(t.Context(), source.Spec{}, io.Discard)
	require.NoError(t, err)
	return node
}

// timedRun is a judged run.
type timedRun struct {
	folder  run.Folder
	figures measure.Figures
}

// simulateTimed runs a scenario of timings.yaml with consecutive seeds.
func simulateTimed(t *testing.T, node *open.System, name string, seeds uint64, defects ...string) (runs []timedRun) {
	file, err := scenarios.ReadFile("testdata/timings.yaml")
	require.NoError(t, err)
	at := slices.IndexFunc(file, func(s scenarios.Scenario) bool { return s.Name == name })
	require.GreaterOrEqual(t, at, 0, "timings.yaml has no scenario %s", name)
	file[at].Cluster = file[at].Cluster.With(defects...)
	scenario, _, err := fit.Adapt(node.Description, file[at])
	require.NoError(t, err)
	r := runner.Runner{System: node, Options: simulated.Options{Trace: trace.None}}
	for i := range seeds {
		folder := run.Folder(t.TempDir())
		result := r.One(t.Context(), scenarios.Job{Scenario: scenario, Seed: *firstSeed + i, Folder: folder})
		require.NoError(t, result.Err)
		require.Empty(t, result.Run.Interrupted)
		figures, err := checker.ReadFigures(folder)
		require.NoError(t, err)
		runs = append(runs, timedRun{folder, figures})
	}
	return runs
}

// measuredRange returns the least and the greatest value of a row of nacos-timings.json.
func measuredRange(t *testing.T, key string) (least, greatest float64) {
	text, err := os.ReadFile("testdata/nacos-timings.json")
	require.NoError(t, err)
	var file struct {
		Rows []struct {
			Experiment, Quantity, At string
			// A row has either its values or their spread.
			Values []float64
			Spread struct{ Least, Greatest float64 }
		}
	}
	require.NoError(t, json.Unmarshal(text, &file))
	for _, row := range file.Rows {
		switch {
		case row.Experiment+": "+row.Quantity+", "+row.At != key:
		case len(row.Values) > 0:
			return slices.Min(row.Values), slices.Max(row.Values)
		default:
			return row.Spread.Least, row.Spread.Greatest
		}
	}
	require.Fail(t, "nacos-timings.json has no row "+key)
	return 0, 0
}

// figure reads a count, or a time in seconds, from a run.
type figure func(*testing.T, timedRun) float64

func (f figure) median(t *testing.T, runs []timedRun) float64 {
	var values []float64
	for _, r := range runs {
		values = append(values, f(t, r))
	}
	return stats.Median(values)
}

var changeDelay = impact("change_delay")

// impact is a figure that an objective can limit.
func impact(name verdict.Property) figure {
	return func(t *testing.T, r timedRun) float64 {
		at := slices.IndexFunc(r.figures.Impacts, func(i verdict.Impact) bool { return i.Name == name })
		require.GreaterOrEqual(t, at, 0, "the run has no %s", name)
		return r.figures.Impacts[at].Value / 1000
	}
}

// expiry is the time from the silent instance's last heartbeat until a list shows a change, at the node that pick
// chooses. Its owner is the first to show each change. Nacos was measured in the same way.
func expiry(pick func([]float64) float64, shows func(*model.Instance) bool) figure {
	return func(t *testing.T, r timedRun) float64 {
		var heard time.Duration
		var silent model.Record
		seen := map[string]float64{}
		for op := range model.WithRepeats(r.operations(t)) {
			switch node := op.Invoked.Node; {
			case op.Completed.Phase != model.OK:
			case op.Invoked.Call == model.Heartbeat && op.Invoked.Client == "e1":
				heard, silent = op.Completed.T, op.Invoked
				clear(seen)
			case op.Invoked.Call == model.Observe && op.Invoked.Service == silent.Service && seen[node] == 0:
				list := facts.View{Listed: op.Completed.Instances}
				if shows(list.Entry(history.InCluster(*silent.Instance).Key())) {
					seen[node] = (op.Completed.T - heard).Seconds()
				}
			}
		}
		require.Len(t, seen, 3, "each node expires the instance")
		return pick(slices.Collect(maps.Values(seen)))
	}
}

func unhealthy(listed *model.Instance) bool { return listed != nil && !listed.Healthy }
func removed(listed *model.Instance) bool   { return listed == nil }

// memberDown is the time from the first fault until the other nodes log that its target is DOWN, on average.
func memberDown(t *testing.T, r timedRun) float64 {
	fault := r.firstFault(t)
	events, err := r.folder.NodeEvents()
	require.NoError(t, err)
	var times []float64
	for _, e := range events {
		if e.Name == run.EventMemberState && e.Text("state") == "DOWN" && e.Machine != fault.Machines[0] {
			times = append(times, (e.T - fault.At).Seconds())
		}
	}
	require.Len(t, times, 2, "both other nodes log it once")
	return stats.Median(times)
}

// maxUnhealthy is the largest number of instances that one node listed as unhealthy.
func maxUnhealthy(t *testing.T, r timedRun) (count float64) {
	byNode := map[string][]model.InstanceKey{}
	for _, op := range r.operations(t) {
		for _, listed := range op.Completed.Instances {
			if node := op.Invoked.Node; !listed.Healthy && !slices.Contains(byNode[node], listed.Key()) {
				byNode[node] = append(byNode[node], listed.Key())
				count = max(count, float64(len(byNode[node])))
			}
		}
	}
	return count
}

// nodesLacking counts the nodes that failed to list a live instance.
func nodesLacking(_ *testing.T, r timedRun) float64 {
	nodes := map[string]bool{}
	for _, l := range r.figures.Account.Lapses {
		if l.Kind == account.Missing && l.Listing.IsLate {
			nodes[l.Viewer] = true
		}
	}
	return float64(len(nodes))
}

// refusedButListed counts the persistent registrations that were not acknowledged, but are in the last list.
func refusedButListed(t *testing.T, r timedRun) (count float64) {
	var refused []string
	var last []model.Instance
	for _, op := range r.operations(t) {
		switch {
		case op.Invoked.Service.Name != "durable":
		case op.Invoked.Call == model.Register && op.Completed.Phase != model.OK:
			refused = append(refused, op.Invoked.Instance.Address())
		case op.Invoked.Call == model.Observe && op.Completed.Phase == model.OK:
			last = op.Completed.Instances
		}
	}
	require.NotEmpty(t, last)
	for _, instance := range last {
		if slices.Contains(refused, instance.Address()) {
			count++
		}
	}
	return count
}

// lostAtHeal counts the ephemeral instances that were healthy at the heal, and later absent or rejected by isKept.
func lostAtHeal(isKept func(model.Instance) bool) figure {
	return func(t *testing.T, r timedRun) float64 {
		healedAt := r.firstFault(t).Until
		type list struct {
			node    string
			service model.Service
		}
		atHeal, lost := map[list][]model.Instance{}, map[string]bool{}
		for _, op := range r.operations(t) {
			if op.Invoked.Call != model.Observe || op.Completed.Phase != model.OK {
				continue
			}
			of, listed := list{op.Invoked.Node, op.Invoked.Service}, op.Completed.Instances
			if op.Completed.T <= healedAt {
				atHeal[of] = listed
				continue
			}
			for _, was := range atHeal[of] {
				remains := func(is model.Instance) bool { return is.Address() == was.Address() && isKept(is) }
				if was.Ephemeral && was.Healthy && !slices.ContainsFunc(listed, remains) {
					lost[was.Address()] = true
				}
			}
		}
		return float64(len(lost))
	}
}

func anyHealth(model.Instance) bool   { return true }
func isHealthy(i model.Instance) bool { return i.Healthy }

func (r timedRun) firstFault(t *testing.T) run.Injection {
	plan, err := r.folder.ReadPlan()
	require.NoError(t, err)
	return plan.Injections[0]
}

func (r timedRun) operations(t *testing.T) []model.Operation {
	history, err := r.folder.ReadHistory()
	require.NoError(t, err)
	return history.Operations()
}
