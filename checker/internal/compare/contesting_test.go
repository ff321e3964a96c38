package compare

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// Among many viewers, differences must find all that it finds in each pair of them alone.
func TestManyViewersHideNoDifference(t *testing.T) {
	const viewers, brief = 12, 3 * time.Second
	long := func(views []*facts.View) []Difference {
		return slices.DeleteFunc(Differences(facts.ObservationsOf(views), nil, brief, history.Look),
			func(d Difference) bool { return d.Span.Length() <= brief })
	}
	random, total := rand.New(rand.NewPCG(1, 2)), 0
	for range 30 {
		views := make([][]*facts.View, viewers)
		for i := range views {
			changes := time.Duration(8+random.IntN(3)+5*(random.IntN(12)/11)) * time.Second
			for at := time.Duration(0); at < 20*time.Second; at += time.Second {
				instance := model.Instance{IP: "10.1.0.1", Weight: float64(min(at/changes, 1))}
				views[i] = append(views[i],
					&facts.View{Node: fmt.Sprint("s", i), Asked: at, Answered: at, Listed: []model.Instance{instance}})
			}
		}
		want := 0
		for i := range views {
			for _, other := range views[:i] {
				want += len(long(slices.Concat(views[i], other)))
			}
		}
		require.Len(t, long(slices.Concat(views...)), want)
		total += want
	}
	require.Positive(t, total)
}

func TestRepeatedListsDoNotChangeStretches(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	a, heavier, b := model.Instance{IP: "a"}, model.Instance{IP: "a", Weight: 2}, model.Instance{IP: "b"}
	key, lists := a.Key(), [][]model.Instance{nil, {a}, {heavier}, {a, b}}
	for range 500 {
		views := make([]*facts.View, 1+random.IntN(12))
		for i := range views {
			asked := time.Duration(random.IntN(30))
			views[i] = &facts.View{
				Node: "n1", Asked: asked, Answered: asked + time.Duration(random.IntN(3)),
				Listed: lists[random.IntN(1+random.IntN(len(lists)))],
			}
		}
		changes := changesByNode(map[string][]*facts.View{"n1": views})
		facts.SortByRequest(views)
		require.Equal(t, facts.StretchesOf(views, describing(key, history.Look)),
			facts.StretchesOf(changes["n1"], describing(key, history.Look)))
	}
}
