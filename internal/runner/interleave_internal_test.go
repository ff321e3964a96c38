package runner

import (
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestTheLaneWithTheLeastCPUTimeIsNext(t *testing.T) {
	ended := 0
	lane := func(name string, cost time.Duration, count int) iter.Seq[Result] {
		return func(yield func(Result) bool) {
			defer func() { ended++ }()
			for range count {
				if !yield(Result{Run: run.Run{Scenario: name, Cost: run.Cost{CPU: cost}}}) {
					return
				}
			}
		}
	}
	first := func(limit int) string {
		var order strings.Builder
		for result := range takeTurns([]iter.Seq[Result]{lane("A", 3, 3), lane("b", 1, 5)}) {
			if order.WriteString(result.Run.Scenario); order.Len() == limit {
				break
			}
		}
		return order.String()
	}
	require.Equal(t, "AbbbAbbA", first(100))
	require.Equal(t, "Ab", first(2))
	require.Equal(t, 4, ended, "a lane that is stopped may clean up")
}
