package explore

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/scenarios"
)

func TestTheBackgroundOutlastsTheStepsThatUndoOtherFaults(t *testing.T) {
	c := small(scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.Isolate(scenarios.Leader)), scenarios.At(9*time.Second, scenarios.Heal()),
	}, writers, latency, syncTime)
	jump := scenarios.ClockJump(scenarios.Node(1), time.Minute)
	c.Background = append(c.Background, scenarios.At(20*time.Second, jump))
	own := c.Scenario.Plan
	c.Scenario.Plan = c.withBackground(own)
	var steps []string
	for _, step := range c.Scenario.Plan {
		steps = append(steps, fmt.Sprint(step.At, " ", step.Fault.Kind))
	}
	require.Equal(t, []string{
		"5s slow-link", "5s slow-disk", "6s isolate", "9s heal", "9s slow-link", "14s heal", "14s disk-repair",
		"20s clock-jump", "41s clock-reset",
	}, steps)
	beginning := c.before(10 * time.Second)
	require.Equal(t, own, beginning.foreground())
}

func TestTheBackgroundExcusesNothing(t *testing.T) {
	c := small(nil, writers, providers, latency, syncTime, clockJumps)
	c.Scenario.Plan = c.withBackground(nil)
	require.Subset(t, c.Scenario.Plan.Kinds(), []run.Kind{run.KindSlowLink, run.KindSlowDisk, run.KindClockJump})
	verdicts := judged(t, c)
	for _, property := range []verdict.Property{verdict.NoLoss, verdict.Durable, verdict.Available} {
		v := verdicts[property]
		require.Equal(t, verdict.Holds, v.Outcome, v.Reason)
		require.Equal(t, v.Coverage.Total, v.Coverage.Judged, property)
	}
}
