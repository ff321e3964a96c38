package slow

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSwitch(t *testing.T) {
	for value, runs := range map[string]bool{"": false, "0": false, "1": true} {
		t.Setenv("MUSTER_SLOW", value)
		ran := false
		t.Run("MUSTER_SLOW="+value, func(t *testing.T) {
			Test(t, "this tests the switch")
			ran = true
		})
		require.Equal(t, runs, ran, "MUSTER_SLOW=%s", value)
	}
}
