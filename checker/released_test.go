package checker_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestReleased(t *testing.T) {
	cluster := func() (nodes []run.Resources) {
		for _, name := range []string{"n1", "n2", "n3"} {
			nodes = append(nodes, run.Resources{
				Node: name, Goroutines: 50, PeerSockets: 8, PeerLinks: 8, Descriptors: 7, Stored: 500, Heap: 2 << 20,
				Entries: map[string]int{"subscriptions": 0},
			})
		}
		return nodes
	}
	type input = checker.Input
	left := func(change func(*run.Resources)) func(*input) {
		return func(in *input) { change(&in.Run.Drain.Left[1]) }
	}
	// ended leaves a megabyte of heap and some descriptors of goroutines.
	ended := func(count int, tolerances ...verdict.Tolerance) func(*input) {
		return func(in *input) {
			in.Run.Drain.Left[1].Heap, in.Run.Drain.Left[1].Ended = 3<<20, count
			history.RecordTolerances(&in.Run, tolerances)
		}
	}
	fault := func(s run.Injection) func(*input) { return func(in *input) { in.Plan.Injections = []run.Injection{s} } }
	for _, c := range []struct {
		name    string
		change  func(*input)
		outcome verdict.Outcome
		reason  string
	}{
		{"at the level", func(*input) {}, verdict.Holds, "goroutines and memory"},
		{"goroutines", left(func(u *run.Resources) { u.Goroutines += 10 }), verdict.Violated, "goroutines"},
		{"sockets", left(func(u *run.Resources) { u.Descriptors += 7 }), verdict.Violated, "sockets and files"},
		{"sockets to peers", left(func(u *run.Resources) { u.PeerSockets += 37 }), verdict.Violated, "between nodes"},
		{"heap", left(func(u *run.Resources) { u.Heap += 2 << 20 }), verdict.Violated, "heap"},
		{"ended goroutines", ended(500, verdict.EndedGoroutines), verdict.Holds, "allowed: ended-goroutines"},
		{"too few ended goroutines", ended(300, verdict.EndedGoroutines), verdict.Violated, "heap"},
		{"ended goroutines without the tolerance", ended(500), verdict.Violated, "heap"},
		{"one entry", left(func(u *run.Resources) { u.Entries["subscriptions"]++ }), verdict.Violated, "subscriptions"},
		{
			"a pool", left(func(u *run.Resources) { u.Goroutines, u.PeerSockets, u.PeerLinks = 62, 20, 20 }),
			verdict.Holds, "",
		},
		{
			"goroutines of dead sockets", left(func(u *run.Resources) { u.Goroutines, u.PeerSockets = 62, 20 }),
			verdict.Violated, "goroutines",
		},
		{"health checks", left(func(u *run.Resources) { u.Goroutines, u.Persistent = 80, 30 }), verdict.Holds, ""},
		{"health checks and a leak", left(func(u *run.Resources) { u.Goroutines, u.Persistent = 90, 30 }),
			verdict.Violated, "goroutines"},
		{"health checks without a figure", func(in *input) {
			in.Run.Drain.Left[1].Goroutines, in.Run.Drain.Left[1].Heap = 80, 0
			for port := range 10 {
				in.History.Records = append(in.History.Records, model.Record{
					Client: "c", Op: int64(port), Phase: model.Invoke, Call: model.Register,
					Instance: &model.Instance{Port: port},
				})
			}
		}, verdict.Holds, "memory is not checked"},
		{"data", left(func(u *run.Resources) { u.Heap, u.Stored = 4<<20, 1<<20 }), verdict.Holds, ""},
		{
			"no figure", left(func(u *run.Resources) { u.Heap, u.Entries = 0, nil }),
			verdict.Holds, "memory is not checked",
		},
		{
			"no figure and a leak", left(func(u *run.Resources) { u.Heap, u.Goroutines = 0, 100 }),
			verdict.Violated, "goroutines",
		},
		{
			"an exit", func(in *input) { in.Run.Drain.Exited = map[string]string{"n2": "panic"} },
			verdict.Violated, "exited",
		},
		{"no samples", func(in *input) { in.Run.Drain = nil }, verdict.Undecided, "no node was sampled"},
		{"a lasting fault", fault(run.Injection{Kind: run.KindPause}), verdict.Undecided, "still active"},
		{"a past fault", fault(run.Injection{Kind: run.KindPause, Until: time.Second}), verdict.Holds, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := input{Run: run.Run{Drain: &run.Drain{Idle: cluster(), Left: cluster(), After: time.Minute}}}
			c.change(&in)
			v := checker.Judge(t.Context(), in, map[verdict.Property]verdict.Outcome{verdict.Released: ""})[0]
			require.Equal(t, c.outcome, v.Outcome, v.Reason)
			require.Contains(t, v.Reason, c.reason)
			if c.outcome == verdict.Violated {
				require.Equal(t, "n2", v.Evidence[0].Node)
			}
		})
	}
}
