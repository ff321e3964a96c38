package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestACanceledCallHasFailedOnlyIfItWasSlow(t *testing.T) {
	for took, want := range map[float64]int{0.1: 0, 2: 1} {
		s := persistentSketch().lists("c1", 1, 1.1)
		s.does("c1", model.Query, "n1", 5, 5+took, model.Fail, func(invoked, completed *model.Record) {
			invoked.Read = model.ReadLinearizable
			completed.Canceled = true
		})
		require.Equal(t, float64(want), s.values()["linearizable_read_refused_count"], took)
	}
}
