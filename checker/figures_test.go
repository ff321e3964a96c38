package checker

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/measure"
	"muster/model"
	"muster/model/run"
)

func TestLatencies(t *testing.T) {
	s := persistentSketch()
	for i := range 100 { // 1 ms, 2 ms, … 100 ms
		s.registers("c1", instance(1, "1"), float64(i), float64(i)+float64(i+1)/1000)
	}
	s.writes("c1", model.Register, instance(1, "2"), 100, 103, model.Unknown).
		writes("c1", model.Register, instance(1, "2"), 104, 104.5, model.Fail)
	s.observes("n1", 0, 10) // no load

	figures := Measure(s.input()).Operations
	require.Len(t, figures, 1)
	require.Equal(t, facts.PersistentWrite, figures[0].Kind)
	require.Equal(t, [3]int{100, 1, 1}, [3]int{figures[0].OK, figures[0].Failed, figures[0].Unknown})
	require.Equal(t, &measure.Latency{P50: 50, P95: 95, P99: 99, Max: 100}, figures[0].Latency)
}

func TestUnavailability(t *testing.T) {
	a := instance(1, "1")
	refused := func(s *sketch, from, to float64) *sketch {
		return s.writes("c2", model.Register, a, from, to, model.Unknown)
	}
	tests := []struct {
		name   string
		sketch *sketch
		want   []measure.Window
	}{
		// ok  [-] [-] [-]
		{"all is well",
			persistentSketch().registers("c1", a, 1, 1.1).registers("c1", a, 2, 2.1).registers("c1", a, 3, 3.1), nil},
		// ok  [-]            [-]
		//         [--- given up
		//           [--- given up
		{"from the first that was given up to the next success",
			refused(refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5), 3, 6).registers("c1", a, 8, 8.5),
			[]measure.Window{{From: 2000, To: 8500}}},
		// ok  [-]   [-]      [-]
		//         [--- given up
		{"given up while others succeeded", refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5).
			registers("c1", a, 2.5, 2.6).registers("c1", a, 8, 8.5), nil},
		// ok  [-] [------------]
		{"a success that took long was waiting", persistentSketch().registers("c1", a, 1, 1.1).registers("c1", a, 2, 8),
			[]measure.Window{{From: 2000, To: 8000}}},
		// ok  [------------]
		// ok          [-]
		{"waiting while others succeeded", persistentSketch().registers("c1", a, 1, 4.9).registers("c2", a, 4, 4.1),
			[]measure.Window{{From: 1000, To: 4100}}},
		// ok  [-]
		//         [--- given up (the end)
		{"to the end", refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5),
			[]measure.Window{{From: 2000, To: 5000}}},
		{"never available", refused(persistentSketch(), 2, 5), []measure.Window{{From: 2000, To: 5000}}},
		{"twice", refused(refused(persistentSketch(), 2, 3).registers("c1", a, 4, 4.1), 5, 6).registers("c1", a, 7,
			7.1),
			[]measure.Window{{From: 2000, To: 4100}, {From: 5000, To: 7100}}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got := Measure(test.sketch.input()).Operations[0].Unavailable
			require.Equal(t, test.want, got.Windows)
			var total, longest float64
			for _, w := range test.want {
				total, longest = total+w.To-w.From, max(longest, w.To-w.From)
			}
			require.InDelta(t, total, got.Total, 0.001)
			require.InDelta(t, longest, got.Longest, 0.001)
		})
	}
}

func TestUnavailabilityByNode(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 1.1).registers("c1", instance(1, "2"), 2.5, 2.6)
	s.does("c2", model.Register, "n2", 2, 5, model.Unknown, func(invoked, _ *model.Record) {
		i := instance(1, "3")
		invoked.Instance = &i
	})
	figures := Measure(s.input()).Operations[0]
	require.Empty(t, figures.Unavailable.Windows, "the cluster was available")
	require.Equal(t, []measure.NodeUnavailability{
		{Node: "n1"},
		{Node: "n2",
			Unavailability: measure.Unavailability{Total: 3000, Longest: 3000,
				Windows: []measure.Window{{From: 2000, To: 5000}}}},
	}, figures.NodesUnavailable)
}

func TestFailovers(t *testing.T) {
	leads := map[string]any{"state": "leader", "term": 2.0}
	follows := map[string]any{"state": "follower", "term": 3.0}
	a := instance(1, "1")
	s := persistentSketch().
		logs(1, "n1", run.EventRaftState, leads).
		registers("c1", a, 9.9, 10.3). // invoked before the fault
		fault("isolate", 10, 40).
		writes("c1", model.Register, a, 11, 14, model.Unknown).
		logs(15.5, "n2", run.EventRaftState, leads).
		registers("c1", a, 14, 16.25).
		logs(41, "n1", run.EventRaftState, follows).
		fault("crash", 50, 60) // n1 leads no more
	write := 6250.0
	require.Equal(t, []measure.Failover{{At: 10000, Text: "isolate n1", Elected: 5500, Write: &write}},
		Measure(s.input()).Failovers)

	none := persistentSketch().logs(1, "n1", run.EventRaftState, leads).fault("isolate", 10, 40).
		registers("c1", a, 14, 16.25)
	require.Empty(t, Measure(none.input()).Failovers, "nobody else became leader")
}

func TestConvergenceAndExpiryFigures(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	s := ephemeralSketch(160).fault("isolate", 10, 40).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 70).
		registers("c2", b, 1, 1.1).heartbeats("c2", b, 5, 160).
		observes("n1", 2, 86, a, b).observes("n2", 2, 86, a, b).observes("n3", 2, 47, b).observes("n3", 47, 87, a, b).
		observes("n1", 86, 101, sick(a), b).observes("n2", 86, 101, sick(a), b).observes("n3", 87, 102, sick(a), b).
		observes("n1", 101, 160, b).observes("n2", 101, 160, b).observes("n3", 102, 160, b)
	figures := Measure(s.input())
	require.InDelta(t, 6500, *figures.Convergence, 0.001)
	require.Len(t, figures.Expiries, 3)
	require.Equal(t, "n1", figures.Expiries[0].Node)
	require.InDelta(t, 16000, *figures.Expiries[0].Unhealthy, 0.001)
	require.InDelta(t, 31000, *figures.Expiries[0].Removed, 0.001)
	require.InDelta(t, 32000, *figures.Expiries[2].Removed, 0.001)

	require.Nil(t, Measure(ephemeralSketch(50).allObserve(0, 50, a).input()).Convergence, "no fault to converge after")
	apart := ephemeralSketch(100).fault("isolate", 10, 40).observes("n1", 0, 100, a).
		observes("n2", 0, 100, a).observes("n3", 0, 100)
	require.Nil(t, Measure(apart.input()).Convergence, "views never became identical")
}

// TestFiguresAreStable holds the names in figures.json, which baselines and reports rely on.
func TestFiguresAreStable(t *testing.T) {
	convergence, write := 6500.0, 6250.0
	figures := measure.Figures{
		Format: measure.FiguresFormat,
		Operations: []measure.OperationFigures{{
			Kind: facts.PersistentWrite, OK: 100, Failed: 1, Unknown: 2,
			Latency: &measure.Latency{P50: 1, P95: 2, P99: 3, Max: 4.5},
			Unavailable: measure.Unavailability{
				Total: 7, Longest: 5, Windows: []measure.Window{{From: 1, To: 6}, {From: 8, To: 10}},
			},
			NodesUnavailable: []measure.NodeUnavailability{{Node: "n1",
				Unavailability: measure.Unavailability{Total: 7, Longest: 5}}},
		}},
		Failovers:   []measure.Failover{{At: 10000, Text: "isolate n1 (leader)", Elected: 5500, Write: &write}},
		Convergence: &convergence,
		Expiries: []measure.ExpiryFigures{
			{Node: "n1", Service: "public/DEFAULT_GROUP/a", Instance: "10.0.0.1:80#DEFAULT",
				Unhealthy: &convergence, Removed: &write},
		},
	}
	text, err := json.MarshalIndent(figures, "", "  ")
	require.NoError(t, err)
	want, err := os.ReadFile(filepath.Join("testdata", "figures.json"))
	require.NoError(t, err)
	require.JSONEq(t, string(want), string(text))

	require.Equal(t, []measure.Figure{
		{Name: "persistent_write_latency_p50_ms", Value: 1, Unit: "ms", LowerIsBetter: true},
		{Name: "persistent_write_latency_p95_ms", Value: 2, Unit: "ms", LowerIsBetter: true},
		{Name: "persistent_write_latency_p99_ms", Value: 3, Unit: "ms", LowerIsBetter: true},
		{Name: "persistent_write_latency_max_ms", Value: 4.5, Unit: "ms", LowerIsBetter: true},
		{Name: "persistent_write_ok_count", Value: 100, Unit: "operations", LowerIsBetter: false},
		{Name: "persistent_write_refused_count", Value: 3, Unit: "operations", LowerIsBetter: true},
		{Name: "persistent_write_unavailable_total_ms", Value: 7, Unit: "ms", LowerIsBetter: true},
		{Name: "persistent_write_unavailable_longest_ms", Value: 5, Unit: "ms", LowerIsBetter: true},
		{Name: "election_ms", Value: 5500, Unit: "ms", LowerIsBetter: true},
		{Name: "failover_ms", Value: 6250, Unit: "ms", LowerIsBetter: true},
		{Name: "convergence_ms", Value: 6500, Unit: "ms", LowerIsBetter: true},
		{Name: "expiry_unhealthy_max_ms", Value: 6500, Unit: "ms", LowerIsBetter: true},
		{Name: "expiry_removed_max_ms", Value: 6250, Unit: "ms", LowerIsBetter: true},
	}, figures.Values)
	require.Empty(t, measure.Figures{}.Values)
}

func TestFiguresOfThePartitionsSides(t *testing.T) {
	s := persistentSketch()
	s.in.Plan.Injections = []run.Injection{{
		At: at(1), Kind: run.KindPartition, Text: "partition n3 (leader), n1 | n2, with resets", HadEffect: true,
		Machines: []string{"n3", "n1", "n2"},
		Sides:    [][]string{{"n1", "n3"}, {"n2"}},
	}}
	for _, node := range []string{"n1", "n2", "n3"} {
		s.reads("p1", node, model.ReadLocal, 5, 5.1)
	}
	require.Equal(t, []measure.SideFigures{
		{Nodes: []string{"n1", "n3"}, Calls: []measure.CallCount{{Kind: facts.LocalRead, OK: 2, Total: 2,
			Unavailable: 0}}},
		{Nodes: []string{"n2"}, Calls: []measure.CallCount{{Kind: facts.LocalRead, OK: 1, Total: 1, Unavailable: 0}}},
	}, Measure(s.input()).Cuts[0].Sides)
}

func TestFiguresOfEitherSideOfACut(t *testing.T) {
	s := persistentSketch().fault(run.KindIsolate, 15, 36)
	for i := range 5 {
		from := 16 + float64(i)
		s.writes("p1", model.Register, instance(1, "1"), from, from+0.5, model.Fail) // at n1
		s.reads("p2", "n2", model.ReadLinearizable, from, from+0.1)
	}
	figures := Measure(s.input())
	require.Len(t, figures.Cuts, 1)
	off, rest := figures.Cuts[0].Sides[0], figures.Cuts[0].Sides[1]
	require.True(t, off.Off)
	require.Equal(t, []string{"n1"}, off.Nodes)
	require.Equal(t, []measure.CallCount{{Kind: facts.PersistentWrite, Total: 5, Unavailable: 4500}}, off.Calls)
	require.Equal(t, []string{"n2", "n3"}, rest.Nodes)
	require.Equal(t, []measure.CallCount{{Kind: facts.LinearizableRead, OK: 5, Total: 5}}, rest.Calls)
	require.Equal(t, "n1", figures.Silent[0].Node, "it answered nobody with success")
	require.Empty(t, Measure(s.logs(30, "n1", run.EventNodeReady, nil).input()).Silent, "it was still starting")
}

func TestFiguresOfAZoneFollowItsClients(t *testing.T) {
	in := persistentSketch().fault(run.KindZone, 15, 36).
		writes("inside", model.Register, instance(1, "1"), 16, 17, model.OK).
		writes("outside", model.Register, instance(2, "1"), 18, 19, model.Fail). // both ask n1
		input()
	in.Plan.Injections[0].Machines = []string{"n1", "w1"}
	in.Run.Machines = []run.Machine{
		{Name: "w1", Role: "workload", Beside: "n1"}, {Name: "w2", Role: "workload", Beside: "n2"},
	}
	in.Run.Clients = map[string][]string{"w1": {"inside"}, "w2": {"outside"}}
	require.Equal(t, []measure.SideFigures{
		{Nodes: []string{"n1"}, Off: true, Calls: []measure.CallCount{
			{Kind: facts.PersistentWrite, OK: 1, Total: 1, Unavailable: 1000},
		}},
		{Nodes: []string{"n2", "n3"}, Calls: []measure.CallCount{{Kind: facts.PersistentWrite, OK: 0, Total: 1,
			Unavailable: 1000}}},
	}, Measure(in).Cuts[0].Sides)
}

func TestFiguresOfLivingInstancesThatAreMissing(t *testing.T) {
	one := instance(1, "1")
	healthy := ephemeralSketch(60).registers("e1", one, 1, 1.1).heartbeats("e1", one, 5, 60).allObserve(2, 60, one)
	figures := Measure(healthy.input())
	require.Empty(t, figures.Missing)
	require.Equal(t, 1, figures.Living)

	lossy := ephemeralSketch(60).registers("e1", one, 1, 1.1).heartbeats("e1", one, 5, 60).
		observes("n1", 2, 60, one).observes("n2", 2, 60, one).observes("n3", 2, 20, one).observes("n3", 20, 30).
		observes("n3", 30, 60, one)
	figures = Measure(lossy.input())
	require.Equal(t, []measure.MissingFigures{{Node: "n3", Instances: 1, Longest: 10000, From: 20010}}, figures.Missing)
}
