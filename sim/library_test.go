package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
)

func TestIntrinsicsAgreeWithPlainLoops(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	l.boot("n1", load(t, "probe"), "intrinsics")
	l.run(time.Minute)
	require.Equal(t, "all agree\n", l.said("n1"))
}
