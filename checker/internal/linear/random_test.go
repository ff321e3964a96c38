package linear

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model"
)

// drawn says what a random history is like.
type drawn struct {
	services, keys, clients, operations int
	// unknown is the share of writes without an answer, half of which take effect all the same, some of them much
	// later.
	unknown float64
}

// linearizableHistory is right by construction: every operation takes effect at one moment between its invocation and
// its answer, on one machine.
func linearizableHistory(random *rand.Rand, d drawn) model.History {
	type effect struct {
		moment  time.Duration
		invoked model.Record
	}
	var effects []effect
	var records []model.Record
	free := make([]time.Duration, d.clients)
	for op := range d.operations {
		client := random.IntN(d.clients)
		from := free[client] + time.Duration(random.Int64N(int64(20*time.Millisecond)))
		moment := from + time.Duration(random.Int64N(int64(10*time.Millisecond)))
		to := moment + time.Duration(random.Int64N(int64(10*time.Millisecond)))
		invoked := model.Record{
			T: from, Client: fmt.Sprintf("c%d", client), Op: int64(op + 1), Phase: model.Invoke, Node: "n1",
			Service: model.Service{Namespace: "public", Group: "g", Name: strconv.Itoa(client % d.services)},
		}
		answer := invoked
		answer.T, answer.Phase = to, model.OK
		i := versioned(1+random.IntN(d.keys), strconv.Itoa(op))
		lost := false
		switch draw := random.Float64(); {
		case draw < 0.5:
			invoked.Call, invoked.Read = model.Query, model.ReadLinearizable
		case draw < 0.8:
			invoked.Call, invoked.Instance, lost = model.Register, &i, random.Float64() < d.unknown
		default:
			invoked.Call, invoked.Instance, lost = model.Deregister, &i, random.Float64() < d.unknown
		}
		answer.Call = invoked.Call
		if lost {
			to = from + 200*time.Millisecond
			answer.T, answer.Phase = to, model.Unknown
			moment += time.Duration(random.Int64N(int64(2 * time.Second)))
		}
		free[client] = to
		records = append(records, invoked, answer)
		if !lost || random.IntN(2) == 0 {
			effects = append(effects, effect{moment, invoked})
		}
	}
	answers := map[int64]*model.Record{}
	for i := range records {
		if records[i].Phase != model.Invoke {
			answers[records[i].Op] = &records[i]
		}
	}
	slices.SortStableFunc(effects, func(a, b effect) int { return cmp.Compare(a.moment, b.moment) })
	state := map[model.Service]map[model.InstanceKey]model.Instance{}
	for _, e := range effects {
		of := state[e.invoked.Service]
		if of == nil {
			of = map[model.InstanceKey]model.Instance{}
			state[e.invoked.Service] = of
		}
		switch e.invoked.Call {
		case model.Register:
			of[e.invoked.Instance.Key()] = *e.invoked.Instance
		case model.Deregister:
			delete(of, e.invoked.Instance.Key())
		case model.Query:
			answers[e.invoked.Op].Instances = []model.Instance{}
			for _, key := range facts.SortedKeys(of, func(a, b model.InstanceKey) int {
				return cmp.Compare(a.String(), b.String())
			}) {
				answers[e.invoked.Op].Instances = append(answers[e.invoked.Op].Instances, of[key])
			}
		}
	}
	slices.SortStableFunc(records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	return model.History{Header: model.Header{Format: model.HistoryFormat, Nodes: []string{"n1"}}, Records: records}
}

// withStaleList ages one list: it shows of one instance what an acknowledged write had replaced before the list began.
// ok is false if the history has no list that can be aged so.
func withStaleList(random *rand.Rand, h model.History) (stale model.History, ok bool) {
	operations := h.Operations()
	of := func(call model.Call) (found []model.Operation) {
		for _, o := range operations {
			if o.Invoked.Call == call && o.Completed.Phase == model.OK {
				found = append(found, o)
			}
		}
		random.Shuffle(len(found), func(i, j int) { found[i], found[j] = found[j], found[i] })
		return found
	}
	registered, lists := of(model.Register), of(model.Query)
	var list, old model.Operation
	found := slices.ContainsFunc(registered, func(first model.Operation) bool {
		return slices.ContainsFunc(registered, func(second model.Operation) bool {
			replaced := second.Invoked.Service == first.Invoked.Service &&
				second.Invoked.Instance.Key() == first.Invoked.Instance.Key() &&
				second.Invoked.T > first.Completed.T
			at := slices.IndexFunc(lists, func(o model.Operation) bool {
				return replaced && o.Invoked.Service == first.Invoked.Service && o.Invoked.T > second.Completed.T
			})
			if at >= 0 {
				list, old = lists[at], first
			}
			return at >= 0
		})
	})
	if !found {
		return h, false
	}
	stale = model.History{Header: h.Header, Records: slices.Clone(h.Records)}
	for i, r := range stale.Records {
		if r.Op == list.Invoked.Op && r.Phase == model.OK {
			replaced := old.Invoked.Instance.Key()
			listed := slices.DeleteFunc(slices.Clone(r.Instances), func(i model.Instance) bool {
				return i.Key() == replaced
			})
			stale.Records[i].Instances = append(listed, *old.Invoked.Instance)
		}
	}
	return stale, true
}

// TestLinearizableRandomly never accuses a history that is right by construction, and always finds a list that was
// aged.
func TestLinearizableRandomly(t *testing.T) {
	aged := 0
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 1))
		d := drawn{
			services: 1 + random.IntN(2), keys: 1 + random.IntN(6), clients: 2 + random.IntN(6),
			operations: 20 + random.IntN(200), unknown: random.Float64() / 4,
		}
		h := linearizableHistory(random, d)
		result := Linearizable(context.Background(),
			history.Input{History: h}.Indexed())
		require.Equal(t, verdict.Holds, result.Outcome, "seed %d, %+v: %s %+v", seed, d, result, result.Evidence)

		stale, ok := withStaleList(random, h)
		if !ok {
			continue
		}
		aged++
		result = Linearizable(context.Background(),
			history.Input{History: stale}.Indexed())
		require.Equal(t, verdict.Violated, result.Outcome, "seed %d, %+v: %s", seed, d, result)
		require.NotEmpty(t, result.Evidence)
	}
	require.Greater(t, aged, 40, "most histories can be made stale")
}

// TestNarrowingChangesNothing holds the shortcut against the plain search, on histories small enough for it, right and
// wrong.
func TestNarrowingChangesNothing(t *testing.T) {
	wrong := 0
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 2))
		h := linearizableHistory(random, drawn{
			services: 1, keys: 1 + random.IntN(2), clients: 3, operations: 14, unknown: 0.4,
		})
		steps := stepsOf(history.Input{History: h}.Indexed().Record(false),
			model.Service{Namespace: "public", Group: "g", Name: "0"}, func(facts.View) bool {
				return true
			})
		for i := range steps { // swap what two lists showed: sometimes right, mostly wrong
			if j := random.IntN(len(steps)); steps[i].reads && steps[j].reads && random.IntN(2) == 0 {
				steps[i].listing, steps[j].listing = steps[j].listing, steps[i].listing
			}
		}
		unlimited := func() *linearizability.Budget {
			return linearizability.NewBudget(context.Background(), 1<<40, time.Now().Add(time.Hour))
		}
		plain := plainSearch(steps, unlimited())
		require.Equal(t, plain, search(steps, unlimited()), "seed %d", seed)
		if found := contradictionsWithin(narrow(steps)); len(found) > 0 {
			require.Equal(t, linearizability.Unordered, plain, "seed %d: %s", seed, found[0].why)
		}
		for _, key := range keysOf(steps) {
			if search(only(steps, key), unlimited()) == linearizability.Unordered {
				require.Equal(t, linearizability.Unordered, plain, "seed %d: %s", seed, key)
			}
		}
		if plain == linearizability.Unordered {
			wrong++
			culprit, ok := unexplained(steps, unlimited())
			require.True(t, ok)
			require.Equal(t, linearizability.Unordered, plainSearch(until(steps, culprit.returned), unlimited()),
				"seed %d", seed)
			require.Equal(t, linearizability.Ordered, plainSearch(until(steps, culprit.returned-1), unlimited()),
				"seed %d", seed)
		}
	}
	require.Greater(t, wrong, 60)
	require.Less(t, wrong, 240)
}

func BenchmarkLinearizable(b *testing.B) {
	benchmarks := []struct {
		name  string
		drawn drawn
		stale bool
	}{
		{"3000 operations", drawn{services: 5, keys: 20, clients: 10, operations: 3000}, false},
		{"3000 operations, 2 % unknown",
			drawn{services: 5, keys: 20, clients: 10, operations: 3000, unknown: 0.02}, false},
		{"3000 operations, 20 % unknown",
			drawn{services: 5, keys: 20, clients: 10, operations: 3000, unknown: 0.2}, false},
		{"3000 operations, 20 % unknown, one stale list",
			drawn{services: 5, keys: 20, clients: 10, operations: 3000, unknown: 0.2}, true},
		{"3000 operations on one service, 2 % unknown",
			drawn{services: 1, keys: 20, clients: 10, operations: 3000, unknown: 0.02}, false},
		{"3000 operations on one service, 2 % unknown, one stale list",
			drawn{services: 1, keys: 20, clients: 10, operations: 3000, unknown: 0.02}, true},
		{"100000 operations, one stale list", drawn{services: 5, keys: 5, clients: 10, operations: 100_000}, true},
	}
	for _, benchmark := range benchmarks {
		b.Run(benchmark.name, func(b *testing.B) {
			random := rand.New(rand.NewPCG(1, 1))
			in := history.Input{History: linearizableHistory(random, benchmark.drawn), Bounds: history.DefaultBounds()}
			want := verdict.Holds
			if benchmark.stale {
				in.History, _ = withStaleList(random, in.History)
				want = verdict.Violated
			}
			for b.Loop() {
				require.Equal(b, want, Linearizable(context.Background(), in.Indexed()).Outcome)
			}
		})
	}
}

// plainSearch gives porcupine every step as it is, with model.PersistentService alone as the model.
func plainSearch(steps []step, b *linearizability.Budget) linearizability.Result {
	return linearizability.Search(porcupine.Model{
		Init: func() any { return model.PersistentService{} },
		Step: func(state, input, _ any) (bool, any) {
			service := state.(model.PersistentService)
			s := input.(*step)
			if s.reads {
				return service.Allows(s.listing), service
			}
			return true, service.After(s.write)
		},
		Equal: func(a, b any) bool { return a.(model.PersistentService).Equal(b.(model.PersistentService)) },
		Hash:  func(state any) uint64 { return state.(model.PersistentService).Hash() },
	}, operations(steps), b)
}

// TestFewOperationsProveAViolation damages one list of a correct history. The few operations must have no order, must
// need each of their lists, and must include the damaged one: leaving out made no violation up.
func TestFewOperationsProveAViolation(t *testing.T) {
	ample := func() *linearizability.Budget {
		return history.SearchBudget(t.Context(), history.Bounds{Linearize: time.Hour})
	}
	violated, explained := 0, 0
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 3))
		d := drawn{services: 1, keys: 1 + random.IntN(3), clients: 2 + random.IntN(4), operations: 80, unknown: 0.05}
		persistent := history.Input{History: linearizableHistory(random, d)}.Indexed().Record(false)
		steps := stepsOf(persistent, persistent.Services()[0], func(facts.View) bool { return true })
		var lists []*step
		for i := range steps {
			if steps[i].reads {
				lists = append(lists, &steps[i])
			}
		}
		at := 3 + random.IntN(len(lists)-3)
		right := *lists[at]
		lists[at].listing = lists[at-1-random.IntN(3)].listing
		if search(steps, ample()) != linearizability.Unordered {
			continue
		}
		violated++
		few := smallest(steps, ample())
		require.Equal(t, linearizability.Unordered, plainSearch(few, ample()), "seed %d", seed)
		require.True(t, slices.ContainsFunc(few, func(s step) bool { return s.op == right.op }), "seed %d", seed)
		for i, s := range few {
			if s.reads {
				require.Equal(t, linearizability.Ordered, plainSearch(slices.Concat(few[:i], few[i+1:]), ample()),
					"seed %d", seed)
			}
		}
		if whyNoOrder(smallest(steps, ample())) != "" {
			explained++
		}
	}
	t.Logf("%d of %d violations are explained", explained, violated)
	require.Greater(t, violated, 40)
	require.Greater(t, explained, violated*9/10)
}

// TestSearchStopsByItsSteps shows that what explodes is stopped the same way on any machine.
func TestSearchStopsByItsSteps(t *testing.T) {
	i := versioned(1, "1")
	var steps []step
	for number := range 14 {
		steps = append(steps, step{write: model.NewWrite(model.Register, versioned(number, "1")), returned: 100})
	}
	steps = append(steps, step{
		reads: true, listing: model.NewListing([]model.Instance{i, i}), invoked: 200, returned: 210,
	},
		step{reads: true, invoked: 220, returned: 230})
	small := linearizability.NewBudget(context.Background(), 1000, time.Now().Add(time.Hour))
	require.Equal(t, linearizability.GaveUp, searchNarrowed(narrow(steps), small))
	require.False(t, small.Spend(1))
}

func versioned(number int, version string) model.Instance {
	return model.Instance{
		IP: fmt.Sprint("10.0.0.", number), Port: 80, Cluster: model.DefaultCluster, Weight: 1, Healthy: true,
		Enabled: true, Metadata: map[string]string{"version": version},
	}
}
