package distro

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestClaimsWaitForWholeVerificationsOfAllPeers(t *testing.T) {
	var c claims
	for second, step := range []struct {
		why, from, after, until string
		since                   int64
	}{
		{"b has said nothing", "a", "", "", -1},
		{"b is not through", "b", "", "k", -1},
		{"a message of b is missing", "b", "p", "", -1},
		{"b begins again", "b", "", "k", -1},
		{"that of a is the older", "b", "k", "", 0},
		{"that of b counts from its beginning", "a", "", "", 3},
	} {
		since, spared, complete := c.note(&DistroDataRequest{Source: step.from, After: step.after, Until: step.until},
			time.Unix(int64(second), 0), []string{step.from + step.until}, []string{"a", "b"})
		require.Equal(t, step.since >= 0, complete, step.why)
		if complete {
			require.Equal(t, step.since, since.Unix(), step.why)
			require.Equal(t, map[string]bool{"a": true, "bk": true, "b": true}, spared, step.why)
		}
	}
}
