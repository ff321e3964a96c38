package registries

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRangeYieldsEveryValueAndNoOther(t *testing.T) {
	for _, c := range []struct {
		Range
		want, large []string
	}{
		{Range{Min: 1, Max: 4}, []string{"1", "2", "3", "4"}, []string{"3", "4"}},
		{Range{Min: 99, Max: 100, Unit: "ms"}, []string{"99ms", "100ms"}, []string{"100ms"}},
		{Range{Min: 7, Max: 7}, []string{"7"}, []string{"7"}},
		{Range{Values: []string{"on", "off"}}, []string{"on", "off"}, []string{"on", "off"}},
	} {
		random, seen := rand.New(rand.NewPCG(1, 1)), map[string]int{}
		for range 1000 {
			seen[c.Draw(random)]++
			require.Contains(t, c.large, c.DrawLarge(random))
		}
		require.Len(t, seen, len(c.want), seen)
		for _, value := range c.want {
			require.Greater(t, seen[value], 50, value)
		}
	}
}
