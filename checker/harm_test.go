package checker

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/reports/opening"
)

// rejectsPolls adds polls of a node, one in each interval, that are refused at once.
func (s *sketch) rejectsPolls(node string, from, to, interval float64) *sketch {
	for t := from; t < to; t += interval {
		s.does("observer-"+node, model.Observe, node, t, t+0.01, model.Fail, func(_, _ *model.Record) {})
	}
	return s
}

func (s *sketch) pausesClients(from, to float64) *sketch {
	s.in.Run.Machines = []run.Machine{{Name: "clients", Role: "workload"}}
	s.in.Plan.Injections = append(s.in.Plan.Injections, run.Injection{
		At: at(from), Until: at(to), Kind: run.KindPause, Text: "pause clients", Machines: []string{"clients"},
		HadEffect: true,
	})
	return s
}

// hasSpare makes n3 a spare of a cluster of two nodes, with the given changes of membership.
func (s *sketch) hasSpare(changes ...run.Injection) *sketch {
	for _, name := range s.in.History.Header.Nodes {
		s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: name, Role: "node"})
	}
	s.in.Run.Details, s.in.Plan.Injections = []byte(`{"cluster": {"nodes": 2, "spares": 1}}`), changes
	return s
}

// harmsOf judges some properties, and returns a line for each harm.
func harmsOf(s *sketch, properties ...Property) string {
	expected := map[Property]Outcome{}
	for _, p := range properties {
		expected[p] = Holds
	}
	var lines []string
	for _, h := range derive(context.Background(), s.input(), expected).Figures.Account.Harms {
		lines = append(lines, opening.Harm(h))
	}
	return strings.Join(lines, "\n")
}

func TestWhatClientsSuffered(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	both := func() *sketch { return ephemeralSketch(60).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1) }
	paused := both().pausesClients(15, 55).
		allObserve(2, 15, a, b).allObserve(55, 56).allObserve(56, 60, a, b).
		reads("e1", "n1", model.ReadLocal, 55.2, 55.3)
	for range 6 { // in flight when the pause began
		paused.does("e1", model.Query, "n1", 14.9, 55, model.Unknown, func(_, _ *model.Record) {})
	}
	subscribed := both().allObserve(2, 60, a, b)
	for when, listed := range map[float64][]model.Instance{2: {a, b}, 20: {}, 22: {a}, 24: {a, b}} {
		subscribed.records = append(subscribed.records, model.Record{
			T: at(when), Client: "s1", Phase: model.Event, Call: model.Pushed, Node: "n1", Ephemeral: true,
			Service: subscribed.service, Instances: listed,
		})
	}
	flapping := ephemeralSketch(100).registers("e1", a, 1, 1.1).observes("n1", 2, 10, a)
	for i, length := range []float64{1, 4, 1, 3, 2} {
		from := 10 + 15*float64(i)
		flapping.observes("n1", from, from+length).observes("n1", from+length, from+15, a)
	}
	silent := func(node string) *sketch {
		return ephemeralSketch(60).observes("n1", 2, 60).rejectsPolls(node, 2, 60, 1)
	}
	for name, c := range map[string]struct {
		sketch *sketch
		want   string
	}{
		"a spare that is never added": {silent("n3").hasSpare(), ""},
		"a spare whose addition was skipped": {
			silent("n3").hasSpare(run.Injection{
				At: at(30), Kind: run.KindAddNode, Machines: []string{"n3"}, Skipped: "unsupported",
			}), "",
		},
		"a spare that does not answer once it is added": {
			silent("n3").hasSpare(run.Injection{At: at(30), Kind: run.KindAddNode, Machines: []string{"n3"}}),
			"Distro at n3: 30 lists failed within 29 s, from 30.0 s to the end (not allowed).",
		},
		"a member that never answers": {
			silent("n2").hasSpare(),
			"Distro at n2: 58 lists failed within 57 s, from 2.0 s to the end (not allowed).",
		},
		"clients that were paused": {
			paused,
			"Distro at all nodes: 2 live instances were missing for up to 1.0 s, from 55.0 s to 56.0 s",
		},
		"an empty push": {
			subscribed,
			"Distro at subscriber s1: 2 live instances were missing for up to 4.0 s, from 20.0 s to 24.0 s",
		},
		"nodes that lack different instances": {
			both().allObserve(2, 20, a, b).observes("n1", 20, 23).observes("n2", 20, 22, a).observes("n3", 20, 60, b).
				observes("n1", 23, 60, a, b).observes("n2", 22, 60, a, b),
			"Distro at n3: 1 live instance was missing for up to 40 s, from 20.0 s to the end\n" +
				"Distro at n1, n2: 2 live instances were missing for up to 3.0 s, from 20.0 s to 23.0 s",
		},
		"a client that tried to leave": {
			both().writes("e2", model.Deregister, b, 19, 19.1, model.Fail).allObserve(2, 20, a, b).allObserve(20, 60,
				a),
			"Distro at n1: 1 write failed within 0.1 s, from 19.0 s to 19.1 s",
		},
		"an instance that outlives its deregistration": {
			both().deregisters("e2", b, 19, 19.1).allObserve(2, 20, a, b).observes("n2", 20, 30, a, b).
				observes("n2", 30, 60, a),
			"Distro at n2: 1 dead instance was still listed for up to 11 s, from 19.1 s to 30.0 s",
		},
		"a gap without lists": {
			both().observes("n1", 2, 10, a, b).observes("n1", 10, 12, a).observes("n1", 40, 60, a, b),
			"Distro at n1: 1 live instance was missing for up to 1.5 s, from 10.0 s to 11.5 s",
		},
		"many episodes": {
			flapping,
			"Distro at n1: 1 live instance was missing for up to 4.0 s, from 25.0 s to 29.0 s\n" +
				"Distro at n1: 1 live instance was missing for up to 3.0 s, from 55.0 s to 58.0 s\n" +
				"Distro at n1: 1 live instance was missing for up to 2.0 s, from 70.0 s to 72.0 s\n" +
				"Distro at n1: 1 live instance was missing for up to 1.0 s, from 10.0 s to 11.0 s\n" +
				"Distro at n1: 1 live instance was missing for up to 1.0 s, from 40.0 s to 41.0 s",
		},
		"an outage that only polls show": {
			ephemeralSketch(60).allObserve(2, 20).observes("n1", 20, 60).rejectsPolls("n2", 20, 30, 0.5).observes("n2",
				30, 60),
			"Distro at n2: 20 lists failed within 10 s, from 20.0 s to 30.0 s",
		},
		"an outage of all nodes": {
			ephemeralSketch(60).rejectsPolls("n1", 20, 30, 1).rejectsPolls("n2", 20, 30, 1).allObserve(30, 60),
			"Distro at n1, n2: 20 lists failed within 10 s, from 20.0 s to 30.0 s",
		},
		"hardly any calls": {
			ephemeralSketch(60).observes("n1", 2, 60).rejectsPolls("n2", 20, 22, 1).observes("n2", 22, 60),
			"Distro at n2: 2 lists failed within 2.0 s, from 20.0 s to 22.0 s",
		},
		"a burst of failures, and then no calls": {
			ephemeralSketch(60).observes("n1", 2, 60).rejectsPolls("n2", 20, 20.1, 0.01).observes("n2", 24, 60),
			"Distro at n2: 10 lists failed within 0.1 s, from 20.0 s to 20.1 s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, strings.ReplaceAll(harmsOf(c.sketch), " (not checked).", ""))
		})
	}
	require.Empty(t, callLapses(Measure(paused.input())), "nobody called while the clients were paused")
}

func TestACellHidesNoOtherTimeOfItsFlaw(t *testing.T) {
	a := instance(1, "1")
	s := ephemeralSketch(100).registers("e1", a, 1, 1.1).observes("n1", 2, 10, a).observes("n1", 10, 30).
		observes("n1", 30, 50, a).observes("n1", 50, 60).observes("n1", 60, 100, a)
	require.Regexp(t, `(?s)1 missing instance for up to 20 s\n.*missing for up to 10 s, from 50.0 s to 60.0 s`,
		tableOf(s))
}

func TestFailuresThatNothingPromisesAreCounted(t *testing.T) {
	s := oneLinkCut(persistentSketch()).leadsTerm("n1", 0.5, 2).failsWrites("n2", 50, 60).acceptsWrites("n2", 60, 61)
	require.Equal(t, "Raft for the clients: no write succeeded for 10 s, from 50.0 s to 60.1 s (not checked).",
		harmsOf(s, Available))
}
