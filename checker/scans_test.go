package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
				node: fmt.Sprintf("n%d", random.IntN(3)), asked: time.Duration(random.Int64N(int64(90 * time.Second))),
			}
			v.answered = v.asked + time.Duration(random.Int64N(int64(time.Second)))

			gone := absent.expired(v, 0) || len(absent.deregistrations(v)) > 0
			require.Equal(t, scannedGone(actions, v, bounds), gone, "seed %d: %+v", seed, v)
			b, beating := heard[v.node].before(v)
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
		a := action{call: model.Heartbeat, node: fmt.Sprintf("n%d", random.IntN(2)), invoked: now, phase: model.OK}
		a.returned = now + time.Duration(random.Int64N(int64(2*time.Second)))
		switch random.IntN(12) {
		case 0:
			a.call = model.Deregister
		case 1, 2:
			a.call = model.Register
		}
		if random.IntN(20) == 0 {
			a.phase = model.Unknown
		}
		actions = append(actions, a)
	}
	return actions
}

func scannedGone(actions []action, v view, bounds Bounds) bool {
	heard, last := false, time.Duration(0)
	for _, a := range actions {
		if signOfLife(a) && a.invoked <= v.answered {
			heard, last = true, max(last, a.returned)
		}
	}
	return !heard || v.asked > last+bounds.RemovedAfter+bounds.ExpirySlack ||
		slices.ContainsFunc(actions, func(off action) bool {
			return off.call == model.Deregister && off.acknowledged() && v.asked > off.returned+bounds.Sync &&
				!slices.ContainsFunc(actions, func(a action) bool {
					return a.call == model.Register && a.invoked <= v.answered && a.effective() >= off.invoked
				})
		})
}

func scannedBeats(actions []action, v view, bounds Bounds) (b heartbeats, beating bool) {
	for _, a := range actions {
		switch {
		case a.invoked > v.answered:
		case a.call == model.Deregister:
			b, beating = heartbeats{}, false
			if a.effective() > v.asked {
				return b, false
			}
		case !signOfLife(a) || !a.acknowledged() || a.node != v.node || a.returned > v.asked:
		case beating && a.invoked-b.last < soonest(bounds.UnhealthyAfter):
			b.last = a.invoked
		default:
			b, beating = heartbeats{from: a.returned, last: a.invoked}, true
		}
	}
	return b, beating && v.answered-b.last < soonest(bounds.RemovedAfter)
}

func TestIndexesOfSpansFindWhatScansFind(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() span {
		from := time.Duration(random.IntN(40))
		return span{from, from + time.Duration(random.IntN(6))}
	}
	for range 2000 {
		spans := make([]span, random.IntN(8))
		for i := range spans {
			spans[i] = draw()
		}
		asked, after := draw(), time.Duration(random.IntN(3))
		overlapping := func(spans []span) []span {
			return slices.DeleteFunc(append([]span{}, spans...), func(s span) bool { return !s.overlaps(asked) })
		}
		touches := slices.ContainsFunc(spans,
			func(s span) bool { return s.from <= asked.to && asked.from < s.to+after })
		require.Equal(t, touches, periodsOf(spans, after).touch(asked.from, asked.to), "%v in %v", asked, spans)
		window := windowOver(spans, func(s span) span { return s })
		require.Equal(t, overlapping(spans), overlapping(near(spans, window, asked)), "%v in %v", asked, spans)
		require.Equal(t, overlapping(joined(spans)), append([]span{}, asked.among(joined(spans))...))
	}
}

func TestAWindowSkipsWhatIsFarAway(t *testing.T) {
	spans := []span{{0, 1}, {2, 5}, {3, 4}, {6, 7}, {8, 9}}
	require.Equal(t, spans[1:4], near(spans, windowOver(spans, func(s span) span { return s }), span{5, 6}))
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
				node: "n1", asked: asked, answered: asked + time.Duration(random.IntN(3)),
				listed: lists[random.IntN(1+random.IntN(len(lists)))],
			}
		}
		changes, _ := changesByNode(views)
		sortByRequest(views)
		require.Equal(t, stretchesOf(views, describing(key, look)), stretchesOf(changes["n1"], describing(key, look)))
	}
}
