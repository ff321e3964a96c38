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

func TestHeapGoal(t *testing.T) {
	for name, test := range map[string]struct {
		args, env []string
		limit     uint64
		goal      string // in MiB
	}{
		"a quiet program": {args: []string{"churn", "1"}, goal: "5"},
		"a busy program":  {args: []string{"churn", "100"}, goal: "12"},
		"little memory":   {args: []string{"churn", "100"}, limit: 32 << 20, goal: "8"},
		"GOGC":            {args: []string{"churn", "100"}, env: []string{"GOGC=100"}, goal: "4"},
		"SetGCPercent":    {args: []string{"churn", "100", "tuned"}, goal: "2"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			probe := load(t, "probe")
			probe.Env = test.env
			probe.MemoryLimit = test.limit
			l.boot("n1", probe, test.args...)
			l.run(time.Minute)
			require.Equal(t, test.goal+"\n", l.said("n1"))
		})
	}
}
