package checker_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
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
	ended := func(count int, tolerances ...checker.Tolerance) func(*input) {
		return func(in *input) {
			in.Run.Drain.Left[1].Heap, in.Run.Drain.Left[1].Ended = 3<<20, count
			checker.RecordTolerances(&in.Run, tolerances)
		}
	}
	fault := func(s run.Injection) func(*input) { return func(in *input) { in.Plan.Strikes = []run.Injection{s} } }
	for _, c := range []struct {
		name    string
		change  func(*input)
		outcome checker.Outcome
		reason  string
	}{
		{"at the level", func(*input) {}, checker.Holds, "goroutines and memory"},
		{"goroutines", left(func(u *run.Resources) { u.Goroutines += 10 }), checker.Violated, "goroutines"},
		{"sockets", left(func(u *run.Resources) { u.Descriptors += 7 }), checker.Violated, "sockets and files"},
		{"sockets to peers", left(func(u *run.Resources) { u.PeerSockets += 37 }), checker.Violated, "between nodes"},
		{"heap", left(func(u *run.Resources) { u.Heap += 2 << 20 }), checker.Violated, "heap"},
		{"ended goroutines", ended(500, checker.EndedGoroutines), checker.Holds, "excused: ended-goroutines"},
		{"too few ended goroutines", ended(300, checker.EndedGoroutines), checker.Violated, "heap"},
		{"ended goroutines without the tolerance", ended(500), checker.Violated, "heap"},
		{"one entry", left(func(u *run.Resources) { u.Entries["subscriptions"]++ }), checker.Violated, "subscriptions"},
		{
			"a pool", left(func(u *run.Resources) { u.Goroutines, u.PeerSockets, u.PeerLinks = 62, 20, 20 }),
			checker.Holds, "",
		},
		{
			"goroutines of dead sockets", left(func(u *run.Resources) { u.Goroutines, u.PeerSockets = 62, 20 }),
			checker.Violated, "goroutines",
		},
		{"health checks", left(func(u *run.Resources) { u.Goroutines, u.Persistent = 80, 30 }), checker.Holds, ""},
		{"health checks and a leak", left(func(u *run.Resources) { u.Goroutines, u.Persistent = 90, 30 }),
			checker.Violated, "goroutines"},
		{"health checks without a figure", func(in *input) {
			in.Run.Drain.Left[1].Goroutines, in.Run.Drain.Left[1].Heap = 80, 0
			for port := range 10 {
				in.History.Records = append(in.History.Records, model.Record{
					Client: "c", Op: int64(port), Phase: model.Invoke, Call: model.Register,
					Instance: &model.Instance{Port: port},
				})
			}
		}, checker.Holds, "memory is not judged"},
		{"data", left(func(u *run.Resources) { u.Heap, u.Stored = 4<<20, 1<<20 }), checker.Holds, ""},
		{
			"no figure", left(func(u *run.Resources) { u.Heap, u.Entries = 0, nil }),
			checker.Holds, "memory is not judged",
		},
		{
			"no figure and a leak", left(func(u *run.Resources) { u.Heap, u.Goroutines = 0, 100 }),
			checker.Violated, "goroutines",
		},
		{
			"an exit", func(in *input) { in.Run.Drain.Exited = map[string]string{"n2": "panic"} },
			checker.Violated, "exited",
		},
		{"no samples", func(in *input) { in.Run.Drain = nil }, checker.Undecided, "no node was sampled"},
		{"a lasting fault", fault(run.Injection{Kind: run.KindPause}), checker.Undecided, "still active"},
		{"a past fault", fault(run.Injection{Kind: run.KindPause, Until: time.Second}), checker.Holds, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := input{Run: run.Run{Drain: &run.Drain{Idle: cluster(), Left: cluster(), After: time.Minute}}}
			c.change(&in)
			verdict := checker.Judge(t.Context(), in, map[checker.Property]checker.Outcome{checker.Released: ""})[0]
			require.Equal(t, c.outcome, verdict.Outcome, verdict.Reason)
			require.Contains(t, verdict.Reason, c.reason)
			if c.outcome == checker.Violated {
				require.Equal(t, "n2", verdict.Evidence[0].Node)
			}
		})
	}
}
