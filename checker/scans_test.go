package checker

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/base/facts"
	"muster/model"
)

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
			func(s span) bool { return s.From <= asked.To && asked.From <= s.To+after })
		require.Equal(t, touches, len(asked.Among(extended(spans, after))) > 0, "%v in %v", asked, spans)
		require.Equal(t, overlapping(joined(spans)), append([]span{}, asked.Among(joined(spans))...))
	}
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
