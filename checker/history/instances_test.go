package history

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestNewEntriesMissesNoChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() (list []model.Instance) {
		for range random.IntN(6) {
			list = append(list, model.Instance{Port: random.IntN(4), Weight: float64(random.IntN(2))})
		}
		return list
	}
	for range 1000 {
		list, earlier := draw(), draw()
		yielded := slices.Collect(NewEntries(list, earlier))
		for i, entry := range list {
			isOld := slices.ContainsFunc(earlier, func(old model.Instance) bool { return SameInstance(old, entry) })
			require.True(t, isOld || slices.Contains(yielded, &list[i]), "%v after %v", list, earlier)
		}
		require.Empty(t, slices.Collect(NewEntries(list, slices.Clone(list))))
	}
}
