package clients

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestEachStepRemovesOneDifference(t *testing.T) {
	from := model.Instance{Weight: 1, Metadata: map[string]string{"same": "a", "changed": "a", "removed": ""}}
	goal := model.Instance{
		Weight: 2, Enabled: true, Healthy: true, Metadata: map[string]string{"same": "a", "changed": "b", "added": ""},
	}
	const differences = 6
	random, original, firsts := rand.New(rand.NewPCG(1, 1)), maps.Clone(from.Metadata), map[string]bool{}
	for range 200 {
		now := stepTowards(random, from, goal)
		firsts[fmt.Sprintf("%#v", now)] = true
		for range differences - 1 {
			require.NotEqual(t, goal, now)
			now = stepTowards(random, now, goal)
		}
		require.Equal(t, goal, now)
		require.Equal(t, goal, stepTowards(random, now, goal))
	}
	require.Len(t, firsts, differences)
	require.Equal(t, original, from.Metadata, "the history still refers to it")
}

func TestSmallChangesOfABatchTouchOneInstance(t *testing.T) {
	singles := func(small bool) (count int) {
		load := model.Load{Variety: model.Variety{SmallChanges: small}}
		b := newBatcher(unconnected(load), 1, model.Service{})
		for range 1000 {
			before, touched := b.batch, map[int]bool{}
			after := b.redraw()
			require.NotEmpty(t, after)
			for _, i := range slices.Concat(before, after) {
				same := func(other model.Instance) bool { return reflect.DeepEqual(i, other) }
				if !slices.ContainsFunc(before, same) || !slices.ContainsFunc(after, same) {
					touched[i.Port] = true
				}
			}
			if len(touched) == 1 {
				count++
			}
		}
		return count
	}
	require.Greater(t, singles(true), 3*singles(false)/2)
}
