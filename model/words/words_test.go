package words

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestABoundHasAtMostThreeDecimals(t *testing.T) {
	for d := time.Second; d < 20*time.Second; d += time.Millisecond + time.Nanosecond {
		require.Regexp(t, `^\d+(\.\d{1,3})? s$`, Bound(d))
	}
	require.Equal(t, "14.524 s", Bound(14524*time.Millisecond))
	require.Equal(t, "0.0005 s", Bound(500*time.Microsecond))
}
