package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/facts"
	"muster/model"
)

// TestIndexesFindWhatScansFind asks the indexes that judging is fast by, and plain scans of all that clients did, the
// same of random lists.
func TestIndexesFindWhatScansFind(t *testing.T) {
	answers := map[string]int{}
	bounds := Bounds{
		Sync: time.Second, UnhealthyAfter: 5 * time.Second, RemovedAfter: 10 * time.Second, ExpirySlack: time.Second,
	}
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 4))
		actions := randomActions(random)
		absent, heard := absencesOf(actions, times{}, bounds), heartbeatsOf(actions, bounds)
		for range 100 {
			v := view{
				Node: fmt.Sprintf("n%d", random.IntN(3)), Asked: time.Duration(random.Int64N(int64(90 * time.Second))),
			}
			v.Answered = v.Asked + time.Duration(random.Int64N(int64(time.Second)))

			gone := absent.expired(v, 0) || len(absent.deregistrations(v)) > 0
			require.Equal(t, scannedGone(actions, v, bounds), gone, "seed %d: %+v", seed, v)
			b, beating := heard[v.Node].before(v)
			wanted, wantBeating := scannedBeats(actions, v, bounds)
			require.Equal(t, wantBeating, beating, "seed %d: %+v", seed, v)
			if beating {
				require.Equal(t, wanted, b, "seed %d: %+v", seed, v)
			}
			answers[fmt.Sprintf("gone %v, beating %v", gone, beating)]++
		}
	}
	for answer, times := range answers {
		require.Greater(t, times, 100, answer)
	}
	require.Len(t, answers, 4, "each way it may be came up")
}

// randomActions of several clients on one instance, some at the same time, one in twenty without an answer.
func randomActions(random *rand.Rand) []action {
	var actions []action
	for now := time.Duration(0); now < time.Minute; now += time.Duration(random.Int64N(int64(3 * time.Second))) {
		a := action{Call: model.Heartbeat, Node: fmt.Sprintf("n%d", random.IntN(2)), Invoked: now, Phase: model.OK}
		a.Returned = now + time.Duration(random.Int64N(int64(2*time.Second)))
		switch random.IntN(12) {
		case 0:
			a.Call = model.Deregister
		case 1, 2:
			a.Call = model.Register
		}
		if random.IntN(20) == 0 {
			a.Phase = model.Unknown
		}
		actions = append(actions, a)
	}
	return actions
}

func scannedGone(actions []action, v view, bounds Bounds) bool {
	heard, last := false, time.Duration(0)
	for _, a := range actions {
		if facts.SignOfLife(a) && a.Invoked <= v.Answered {
			heard, last = true, max(last, a.Returned)
		}
	}
	return !heard || v.Asked > last+bounds.RemovedAfter+bounds.ExpirySlack ||
		slices.ContainsFunc(actions, func(off action) bool {
			return off.Call == model.Deregister && off.Acknowledged() && v.Asked > off.Returned+bounds.Sync &&
				!slices.ContainsFunc(actions, func(a action) bool {
					return a.Call == model.Register && a.Invoked <= v.Answered && a.Effective() >= off.Invoked
				})
		})
}

func scannedBeats(actions []action, v view, bounds Bounds) (b heartbeats, beating bool) {
	for _, a := range actions {
		switch {
		case a.Invoked > v.Answered:
		case a.Call == model.Deregister:
			b, beating = heartbeats{}, false
			if a.Effective() > v.Asked {
				return b, false
			}
		case !facts.SignOfLife(a) || !a.Acknowledged() || a.Node != v.Node || a.Returned > v.Asked:
		case beating && a.Invoked-b.last < soonest(bounds.UnhealthyAfter):
			b.last = a.Invoked
		default:
			b, beating = heartbeats{from: a.Returned, last: a.Invoked}, true
		}
	}
	return b, beating && v.Answered-b.last < soonest(bounds.RemovedAfter)
}

func TestIndexesOfSpansFindWhatScansFind(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() span {
		from := time.Duration(random.IntN(40))
		return span{From: from, To: from + time.Duration(random.IntN(6))}
	}
	for range 2000 {
		spans := make([]span, random.IntN(8))
		for i := range spans {
			spans[i] = draw()
		}
		asked, after := draw(), time.Duration(random.IntN(3))
		overlapping := func(spans []span) []span {
			return slices.DeleteFunc(append([]span{}, spans...), func(s span) bool { return !s.Overlaps(asked) })
		}
		touches := slices.ContainsFunc(spans,
			func(s span) bool { return s.From <= asked.To && asked.From < s.To+after })
		require.Equal(t, touches, periodsOf(spans, after).touch(asked.From, asked.To), "%v in %v", asked, spans)
		window := windowOver(spans, func(s span) span { return s })
		require.Equal(t, overlapping(spans), overlapping(near(spans, window, asked)), "%v in %v", asked, spans)
		require.Equal(t, overlapping(joined(spans)), append([]span{}, asked.Among(joined(spans))...))
	}
}

func TestAWindowSkipsWhatIsFarAway(t *testing.T) {
	spans := []span{{From: 0, To: 1}, {From: 2, To: 5}, {From: 3, To: 4}, {From: 6, To: 7}, {From: 8, To: 9}}
	require.Equal(t, spans[1:4], near(spans, windowOver(spans, func(s span) span { return s }), span{From: 5, To: 6}))
}

func TestRepeatedListsDoNotChangeStretches(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	key := instance(1, "1").Key()
	lists := [][]model.Instance{nil, {instance(1, "1")}, {instance(1, "2")}, {instance(1, "1"), instance(2, "1")}}
	for range 500 {
		views := make([]view, 1+random.IntN(12))
		for i := range views {
			asked := time.Duration(random.IntN(30))
			views[i] = view{
				Node: "n1", Asked: asked, Answered: asked + time.Duration(random.IntN(3)),
				Listed: lists[random.IntN(1+random.IntN(len(lists)))],
			}
		}
		changes, _ := changesByNode(views)
		facts.SortByRequest(views)
		require.Equal(t, facts.StretchesOf(views, describing(key, look)),
			facts.StretchesOf(changes["n1"], describing(key, look)))
	}
}
