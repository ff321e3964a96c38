package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// The links fail from linksFailAt to linksHealAt. That leaves time for the bound and an expiry.
const (
	linksFailAt = 20 * time.Second
	linksHealAt = 105 * time.Second
)

// expiresWithin allows for a lease, a takeover and two checks. No checker requires an expiry while a link flaps.
const expiresWithin = 55 * time.Second

// graphsOfThree returns each set of cut directions between three nodes, up to a renaming of the nodes.
func graphsOfThree() (graphs [][][2]int) {
	directions := [][2]int{{0, 1}, {0, 2}, {1, 0}, {1, 2}, {2, 0}, {2, 1}}
	renamings := [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}}
	seen := map[int]bool{}
	for set := range 1 << len(directions) {
		if seen[set] {
			continue
		}
		var cuts [][2]int
		for i, direction := range directions {
			if set&(1<<i) != 0 {
				cuts = append(cuts, direction)
			}
		}
		for _, name := range renamings {
			renamed := 0
			for _, cut := range cuts {
				renamed |= 1 << slices.Index(directions, [2]int{name[cut[0]], name[cut[1]]})
			}
			seen[renamed] = true
		}
		graphs = append(graphs, cuts)
	}
	return graphs
}

// withFailingLinks returns a scenario with some faults, each given as the fields of a YAML mapping.
func withFailingLinks(t *testing.T, nodes int, protocol model.Protocol, faults ...string) scenarios.Scenario {
	text := fmt.Sprintf("cluster: {nodes: %d}\nload: {protocol: %s}\nplan:\n", nodes, protocol)
	for _, fault := range faults {
		text += fmt.Sprintf("  - {at: %s, fault: {%s}}\n", linksFailAt, fault)
	}
	text += fmt.Sprintf("  - {at: %s, fault: {kind: heal}}\n", linksHealAt)
	path := filepath.Join(t.TempDir(), "links.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	return read[0]
}

// requireAvailable runs a scenario. Besides its verdicts, it reads the calls of Distro, the expiries and the elections
// itself. isTight is set if the leader keeps a majority, and no node is more than two working links from another.
// Otherwise there may be an election, and a node may ask the client of an instance that it lacks to register again.
func requireAvailable(t *testing.T, s scenarios.Scenario, seed uint64, isTight bool) {
	_, folder := runOnce(t, s, seed, trace.None)
	verdicts := verdictsOn(t, s, seed, folder)
	for _, v := range verdicts {
		require.True(t, v.AsExpected(), "%s", v)
	}
	require.Equal(t, verdict.Holds, verdicts[verdict.Available].Outcome)

	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	// A node keeps the connections of a peer that it no longer hears from for three minutes, since they may be alive.
	mayKeepConnections := !isTight && s.Load.Protocol == model.GRPC
	served := map[string]bool{}
	silentSince := map[string]time.Duration{} // by address
	for _, o := range in.History.Operations() {
		call := o.Invoked
		if strings.Contains(call.Client, "-mortal-") && call.Instance != nil {
			silentSince[call.Instance.IP] = o.Completed.T
		}
		for _, listed := range o.Completed.Instances {
			since, isSilent := silentSince[listed.IP]
			isOverdue := isSilent && since+expiresWithin < call.T && call.T < linksHealAt
			require.False(t, isOverdue && !mayKeepConnections,
				"%s still lists %s at %s", o.Completed.Node, listed.IP, call.T)
		}
		isWrite := slices.Contains([]model.Call{model.Register, model.Heartbeat, model.Deregister}, call.Call)
		duringFault := linksFailAt <= call.T && o.Completed.T <= linksHealAt
		if !isWrite || !call.Ephemeral || !duringFault || o.Completed.Error == model.ClosedConnection {
			continue
		}
		isRightlyUnknown := !isTight && facts.FoundNoInstance(&o)
		require.True(t, o.Completed.Phase == model.OK || isRightlyUnknown,
			"%s at %s: %s", call.Call, call.T, o.Completed.Error)
		served[o.Completed.Node] = true
	}
	require.Len(t, served, s.Cluster.Nodes, "every node has served")
	require.NotEmpty(t, silentSince)
	for _, e := range in.Events {
		isElection := e.Name == run.EventRaftState && e.Text("state") == "leader"
		require.False(t, isTight && isElection && e.T > linksFailAt, "%s was elected at %s", e.Machine, e.T)
	}
}

func TestEveryGraphOfLinksBetweenThreeNodes(t *testing.T) {
	graphs := graphsOfThree()
	require.Len(t, graphs, 16) // OEIS A000273
	slow.Test(t, "it makes a run for each graph and protocol")
	t.Parallel()
	// Each rotation gives the leader another place in the graph.
	for rotation := range slow.Size(1, 3) {
		for _, cuts := range graphs[1:] {
			var faults, names []string
			links := map[[2]int]bool{}
			for _, cut := range cuts {
				links[[2]int{min(cut[0], cut[1]), max(cut[0], cut[1])}] = true
				from, to := 1+(cut[0]+rotation)%3, 1+(cut[1]+rotation)%3
				faults = append(faults, fmt.Sprintf("kind: cut, sides: [[n%d], [n%d]]", from, to))
				names = append(names, fmt.Sprintf("n%d>n%d", from, to))
			}
			for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
				t.Run(fmt.Sprint(strings.Join(names, ","), " ", protocol), func(t *testing.T) {
					t.Parallel()
					requireAvailable(t, withFailingLinks(t, 3, protocol, faults...), 1, len(links) == 1)
				})
			}
		}
	}
}

func TestShapesOfPartialPartitions(t *testing.T) {
	const oneLink = "kind: partition, sides: [[leader], [follower]]"
	const halfOpen = "kind: cut, half_open: true, sides: "
	var chain []string // each of five nodes reaches only the next and the previous one
	for _, far := range []string{"[n1], [n3, n4, n5]", "[n2], [n4, n5]", "[n3], [n5]"} {
		chain = append(chain, "kind: partition, sides: ["+far+"]")
	}
	t.Parallel()
	for _, c := range []struct {
		name     string
		nodes    int
		protocol model.Protocol
		faults   []string
		isTight  bool
	}{
		{"one link", 3, model.HTTP, []string{oneLink}, true},
		{"a link that flaps", 3, model.HTTP, []string{oneLink + ", period: 7s"}, true},
		{"a link that flaps slowly", 3, model.HTTP, []string{oneLink + ", period: 36s"}, true},
		{"a link that rejects", 4, model.HTTP, []string{oneLink + ", rejects: true"}, true},
		{"a node that flaps", 3, model.HTTP, []string{"kind: isolate, on: [follower], period: 9s"}, false},
		{"only the port of HTTP", 3, model.HTTP, []string{"kind: isolate, on: [all], port: 8848"}, true},
		{"a half-open leader", 3, model.HTTP, []string{halfOpen + "[[followers], [leader]]"}, false},
		{"a half-open link", 5, model.GRPC, []string{halfOpen + "[[leader], [follower]]"}, true},
		{"a chain", 5, model.HTTP, chain, false},
		{"a bridge", 6, model.GRPC, []string{"kind: bridge, on: [leader]"}, true},
		{"a ring", 7, model.HTTP, []string{"kind: majority-ring"}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			slow.Test(t, "it makes a run for each shape")
			t.Parallel()
			for seed := range slow.Size[uint64](1, 8) {
				requireAvailable(t, withFailingLinks(t, c.nodes, c.protocol, c.faults...), seed+1, c.isTight)
			}
		})
	}
}
