package facts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestASummarizedViewAnswersTheSame(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() model.Instance {
		return model.Instance{
			IP: fmt.Sprint("10.1.0.", random.IntN(12)), Port: random.IntN(2), Cluster: fmt.Sprint(random.IntN(2)),
			Healthy: random.IntN(40) > 0,
		}
	}
	for length := range 60 {
		var plain View
		for range length {
			plain.Listed = append(plain.Listed, draw())
		}
		if length%3 > 0 {
			slices.SortFunc(plain.Listed, func(a, b model.Instance) int { return a.Key().Compare(b.Key()) })
		}
		summarized := plain.Summarized()
		require.Equal(t, plain.listsOnlyHealthy(), summarized.listsOnlyHealthy())
		for range 100 {
			key, from := draw().Key(), random.IntN(length+2)
			require.Equal(t, plain.Next(key, from), summarized.Next(key, from))
		}
	}
}
