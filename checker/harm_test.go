package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/story"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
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

func TestStoryOfWhatClientsSuffered(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	both := func() *sketch { return ephemeralSketch(60).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1) }
	expires := func(s *sketch, t float64, node string, i model.Instance) *sketch {
		return s.logs(t, node, run.EventInstanceExpired, map[string]any{
			"service": s.service.String(), "instance": i.Key().String(), "silent_ms": 31_000.0,
		})
	}
	paused := expires(expires(both(), 45, "n1", a), 45, "n2", b).pausesClients(15, 55).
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
			`No observer's poll of n3 succeeded from 30.0 s to 59.0 s (never recovered): ` +
				`the error at n3 was "no reason given" (30 calls).`,
		},
		"a member that never answers": {
			silent("n2").hasSpare(),
			`No observer's poll of n2 succeeded from 2.0 s to 59.0 s (never recovered): ` +
				`the error at n2 was "no reason given" (58 calls).`,
		},
		"clients that were paused": {
			paused,
			"2 instances expired at 45.0 s on n1 and n2, after up to 31.0 s without a heartbeat. " +
				"All were back by 56.0 s. " +
				"From 55.0 s to 56.0 s, both live instances were missing at n1, n2 and n3, for up to 1.0 s. " +
				"Clients were given empty lists at 55.3 s, in 1 look-up. 1 look-up by e1 got such a list. " +
				"3 of 9 calls succeeded.",
		},
		"an empty push": {
			subscribed,
			"From 20.0 s to 24.0 s, both live instances were missing at subscriber s1, for up to 4.0 s. " +
				"Clients were given empty lists at 20.0 s, in 1 push. Every call succeeded (2 in total).",
		},
		"nodes that lack different instances": {
			both().allObserve(2, 20, a, b).observes("n1", 20, 23).observes("n2", 20, 22, a).observes("n3", 20, 60, b).
				observes("n1", 23, 60, a, b).observes("n2", 22, 60, a, b),
			"From 20.0 s until the end, both live instances were missing, for up to 39.5 s: 2 at n1; " +
				"1 each at n2 and n3. At the end, 1 was still affected. Every call succeeded (2 in total).",
		},
		"a client that tried to leave": {
			both().writes("e2", model.Deregister, b, 19, 19.1, model.Fail).allObserve(2, 20, a, b).allObserve(20, 60,
				a),
			"No list lacked a live ephemeral instance (of 2). 2 of 3 calls succeeded.",
		},
		"an instance that outlives its deregistration": {
			both().deregisters("e2", b, 19, 19.1).allObserve(2, 20, a, b).observes("n2", 20, 30, a, b).
				observes("n2", 30, 60, a),
			"From 19.1 s to 30.0 s, 1 deregistered instance was still listed at n2, for up to 10.9 s. " +
				"It belongs to e2. No list lacked a live ephemeral instance (of 2). Every call succeeded (3 in total).",
		},
		"a gap without lists": {
			both().observes("n1", 2, 10, a, b).observes("n1", 10, 12, a).observes("n1", 40, 60, a, b),
			"From 10.0 s to 11.5 s, 1 of 2 live instances was missing at n1, for up to 1.5 s. It belongs to e2. " +
				"Every call succeeded (2 in total).",
		},
		"many episodes": {
			flapping,
			"From 25.0 s to 29.0 s, 1 live instance was missing at n1, for up to 4.0 s. It belongs to e1. " +
				"From 55.0 s to 58.0 s, 1 live instance was missing at n1, for up to 3.0 s. It belongs to e1. " +
				"From 70.0 s to 72.0 s, 1 live instance was missing at n1, for up to 2.0 s. It belongs to e1. " +
				"Live instances were also missing in 2 lesser episodes between 10.0 s and 41.0 s. " +
				"Every call succeeded (1 in total).",
		},
		"an outage that only polls show": {
			ephemeralSketch(60).allObserve(2, 20).observes("n1", 20, 60).rejectsPolls("n2", 20, 30, 0.5).observes("n2",
				30, 60),
			`No observer's poll of n2 succeeded from 20.0 s to 30.0 s (10.0 s): ` +
				`the error at n2 was "no reason given" (20 calls).`,
		},
		"an outage of all nodes": {
			ephemeralSketch(60).rejectsPolls("n1", 20, 30, 1).rejectsPolls("n2", 20, 30, 1).allObserve(30, 60),
			`No observer's poll succeeded from 20.0 s to 30.0 s (10.0 s): ` +
				`the error at n1 and n2 was "no reason given" (20 calls).`,
		},
		"hardly any calls": {
			ephemeralSketch(60).observes("n1", 2, 60).rejectsPolls("n2", 20, 22, 1).observes("n2", 22, 60), "",
		},
		"a burst of failures, and then no calls": {
			ephemeralSketch(60).observes("n1", 2, 60).rejectsPolls("n2", 20, 20.1, 0.01).observes("n2", 24, 60), "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want,
				partOf(c.sketch, OneLeader, func(s story.Sentence) bool { return s.About == story.AboutClients }))
		})
	}
	figures := Measure(paused.input())
	require.Empty(t, figures.Silent, "nobody called while the clients were paused")
	for _, kind := range figures.Operations {
		require.Zero(t, kind.Unavailable.Total, kind.Kind)
	}
}
