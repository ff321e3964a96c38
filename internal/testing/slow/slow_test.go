package slow

import (
	"flag"
	"strconv"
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

func TestShortSkipsLongTests(t *testing.T) {
	defer flag.Set("test.short", strconv.FormatBool(testing.Short()))
	for _, short := range []bool{false, true} {
		require.NoError(t, flag.Set("test.short", strconv.FormatBool(short)))
		ran := false
		t.Run("short="+strconv.FormatBool(short), func(t *testing.T) {
			Long(t)
			ran = true
		})
		require.Equal(t, !short, ran)
	}
}
