package minimize

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestListKeepsExactlyWhatIsNeeded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 500 {
		items := random.Perm(random.IntN(40))
		needed := slices.DeleteFunc(slices.Clone(items), func(int) bool { return random.IntN(5) > 0 })
		kept := List(items, func(fewer []int) bool {
			return !slices.ContainsFunc(needed, func(item int) bool { return !slices.Contains(fewer, item) })
		})
		require.True(t, slices.Equal(needed, kept), "%v of %v are needed, but %v were kept", needed, items, kept)
	}
}
