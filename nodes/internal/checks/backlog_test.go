package checks

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestATaskIsOverdueOnlyIfItIsStuckWhileTheNodeRuns(t *testing.T) {
	task := func(step int) []Task { return []Task{{Name: "a", Step: int64(step), Limit: 3 * time.Second}} }
	for name, test := range map[string]struct {
		open func(audit int) []Task
		// overdue is the first audit that reports the task, or 0 for none.
		overdue int
	}{
		"it is stuck":       {func(int) []Task { return task(0) }, 5},
		"it makes progress": {func(audit int) []Task { return task(audit / 5) }, 0},
		"it stops later":    {func(audit int) []Task { return task(min(audit, 3)) }, 8},
		"it is done in between": {func(audit int) []Task {
			return task(0)[:min(audit%5, 1)]
		}, 0},
		"the node is paused": {func(audit int) []Task {
			if audit == 3 {
				time.Sleep(time.Minute)
			}
			return task(0)
		}, 8},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var b Backlog
				for audit := range 20 {
					if late := b.Overdue(test.open(audit)); late != nil {
						require.Equal(t, test.overdue, audit)
						require.Equal(t, map[string]any{"task": "a", "waited_ms": int64(10_000)}, late)
						return
					}
					time.Sleep(Interval)
				}
				require.Zero(t, test.overdue)
			})
		})
	}
}
