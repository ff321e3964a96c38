package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/account"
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

	// Baselines and reports rely on the names.
	require.Subset(t, s.values(), map[string]float64{
		"persistent_write_ok_count": 100, "persistent_write_refused_count": 2, "persistent_write_latency_p50_ms": 50,
		"persistent_write_latency_p95_ms": 95, "persistent_write_latency_p99_ms": 99,
		"persistent_write_latency_max_ms": 100,
	})
}

func TestUnavailability(t *testing.T) {
	a := instance(1, "1")
	refused := func(s *sketch, from, to float64) *sketch {
		return s.writes("c2", model.Register, a, from, to, model.Unknown)
	}
	tests := []struct {
		name   string
		sketch *sketch
		want   []window
	}{
		// ok  [-] [-] [-]
		{"all is well",
			persistentSketch().registers("c1", a, 1, 1.1).registers("c1", a, 2, 2.1).registers("c1", a, 3, 3.1), nil},
		// ok  [-]            [-]
		//         [--- given up
		//           [--- given up
		{"from the first that was given up to the last, since nobody called for two seconds",
			refused(refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5), 3, 6).registers("c1", a, 8, 8.5),
			[]window{{2000, 6000}}},
		// ok  [-]   [-]      [-]
		//         [--- given up
		{"given up while others succeeded", refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5).
			registers("c1", a, 2.5, 2.6).registers("c1", a, 8, 8.5), nil},
		// ok  [-] [------------]
		{"a success that took long was waiting", persistentSketch().registers("c1", a, 1, 1.1).registers("c1", a, 2, 8),
			[]window{{2000, 8000}}},
		// ok  [------------]
		// ok          [-]
		{"waiting while others succeeded", persistentSketch().registers("c1", a, 1, 4.9).registers("c2", a, 4, 4.1),
			[]window{{1000, 4100}}},
		// ok  [-]
		//         [--- given up (the end)
		{"to the end", refused(persistentSketch().registers("c1", a, 1, 1.1), 2, 5),
			[]window{{2000, 5000}}},
		{"never available", refused(persistentSketch(), 2, 5), []window{{2000, 5000}}},
		{"twice", refused(refused(persistentSketch(), 2, 3).registers("c1", a, 4, 4.1), 5, 6).registers("c1", a, 7,
			7.1),
			[]window{{2000, 4100}, {5000, 7100}}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			require.Equal(t, test.want, test.sketch.windowsAt(account.AtClients))
			var total, longest float64
			for _, w := range test.want {
				total, longest = total+float64(w[1]-w[0]), max(longest, float64(w[1]-w[0]))
			}
			require.InDelta(t, total, test.sketch.values()["persistent_write_unavailable_total_ms"], 0.001)
			require.InDelta(t, longest, test.sketch.values()["persistent_write_unavailable_longest_ms"], 0.001)
		})
	}
}

func TestUnavailabilityByNode(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 1.1).registers("c1", instance(1, "2"), 2.5, 2.6)
	s.does("c2", model.Register, "n2", 2, 5, model.Unknown, func(invoked, _ *model.Record) {
		i := instance(1, "3")
		invoked.Instance = &i
	})
	require.Empty(t, s.windowsAt(account.AtClients), "the cluster was available")
	require.Equal(t, []window{{2000, 5000}}, s.windowsAt(account.AtNode))
	require.Equal(t, 3000.0, s.values()["persistent_write_unavailable_nodes_ms"])
}

func TestFailovers(t *testing.T) {
	leads := map[string]any{"state": "leader", "term": 2.0}
	follows := map[string]any{"state": "follower", "term": 3.0}
	a := instance(1, "1")
	s := persistentSketch().
		logs(1, "n1", run.EventRaftState, leads).
		registers("c1", a, 9.9, 10.3). // invoked before the fault
		fault("isolate", 10, 40).
		failsWrites("n2", 10.5, 16.1).
		logs(15.5, "n2", run.EventRaftState, leads).
		acceptsWrites("n2", 16.15, 17).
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
	registered := func() *sketch {
		return ephemeralSketch(160).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 70).
			registers("c2", b, 1, 1.1).heartbeats("c2", b, 5, 160)
	}
	s := registered().fault("isolate", 10, 40).event("c1", model.ClientSilent, 70.5).
		observes("n1", 2, 86, a, b).observes("n2", 2, 86, a, b).observes("n3", 2, 47, b).observes("n3", 47, 87, a, b).
		observes("n1", 86, 101, sick(a), b).observes("n2", 86, 101, sick(a), b).observes("n3", 87, 102, sick(a), b).
		observes("n1", 101, 160, b).observes("n2", 101, 160, b).observes("n3", 102, 160, b)
	for name, want := range map[string]float64{
		"convergence_ms": 7010, "expiry_unhealthy_max_ms": 16_510, "expiry_removed_max_ms": 31_510,
	} {
		require.InDelta(t, want, s.values()[name], 0.01, name)
	}
	require.Contains(t, tableOf(s), "| up to date after 7.0 s", "the table has the same figure")

	require.NotContains(t, registered().allObserve(2, 160, a, b).values(), "convergence_ms", "no fault")
	apart := registered().fault("isolate", 10, 40).observes("n1", 2, 160, a, b).observes("n3", 2, 160, b)
	require.NotContains(t, apart.values(), "convergence_ms", "n3 never caught up")
}

func TestFiguresOfLivingInstancesThatAreMissing(t *testing.T) {
	one := instance(1, "1")
	healthy := ephemeralSketch(60).registers("e1", one, 1, 1.1).heartbeats("e1", one, 5, 60).allObserve(2, 60, one)
	figures := Measure(healthy.input())
	require.Empty(t, figures.Account.Harms)
	require.Equal(t, 1, figures.Living)

	lossy := ephemeralSketch(60).registers("e1", one, 1, 1.1).heartbeats("e1", one, 5, 60).
		observes("n1", 2, 60, one).observes("n2", 2, 60, one).observes("n3", 2, 20, one).observes("n3", 20, 30).
		observes("n3", 30, 60, one)
	require.Contains(t, harmsOf(lossy), "at n3: 1 live instance was missing for up to 10 s, from 20.0 s")
}
