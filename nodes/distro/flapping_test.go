package distro

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestVerificationsLeaveTheRhythmOfAFlappingLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := settled(t)
		target := newTarget(c.nodes["a:1"].distro, "b:2")
		pauses := map[time.Duration]bool{}
		for range 20 { // as after that many failures
			pause := target.verifyPause()
			require.True(t, 0 < pause && pause <= 5*time.Second)
			pauses[pause] = true
		}
		require.Greater(t, len(pauses), 10)
		target.verify(t.Context())
		require.Equal(t, 5*time.Second, target.verifyPause())
	})
}
