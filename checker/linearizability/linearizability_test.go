package linearizability

import (
	"context"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
)

// counter is a model whose operations each return how many operations came before.
var counter = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, _, output any) (bool, any) { return state == output, state.(int) + 1 },
}

// sequential returns operations that do not overlap.
func sequential(outputs ...int) (operations []porcupine.Operation) {
	for i, output := range outputs {
		operations = append(operations, porcupine.Operation{Output: output, Call: int64(2 * i), Return: int64(2*i + 1)})
	}
	return operations
}

func TestSearchEndsWithItsBudget(t *testing.T) {
	steps := func(n int) *Budget { return NewBudget(t.Context(), n, time.Time{}) }
	require.Equal(t, Ordered, Search(counter, sequential(0, 1, 2), steps(3)))
	require.Equal(t, Unordered, Search(counter, sequential(0, 2, 1), steps(3)))
	require.Equal(t, GaveUp, Search(counter, sequential(0, 1, 2), steps(2)))

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	require.False(t, NewBudget(cancelled, MaxSteps, time.Time{}).Spend(2000))
	require.False(t, NewBudget(t.Context(), MaxSteps, time.Unix(1, 0)).Spend(2000))
	require.True(t, steps(MaxSteps).Spend(2000))
}

func TestAModelPanicsInTheCallersGoroutine(t *testing.T) {
	broken := counter
	broken.Step = func(_, _, _ any) (bool, any) { panic("broken") }
	require.PanicsWithValue(t, "broken", func() {
		Search(broken, sequential(0, 1), NewBudget(t.Context(), MaxSteps, time.Time{}))
	})
}

func TestCulprit(t *testing.T) {
	for _, c := range []struct {
		results []Result
		culprit int
		certain bool
	}{
		{[]Result{Ordered, Unordered, Unordered, Unordered}, 1, true},
		{[]Result{Ordered, Ordered, Ordered, Unordered}, 3, true},
		{[]Result{Ordered, GaveUp, Unordered, Unordered}, 2, false},
		{[]Result{Ordered, Ordered, Ordered, Ordered}, 3, false},
	} {
		culprit, certain := Culprit([]int{0, 1, 2, 3}, func(i int) Result { return c.results[i] })
		require.Equal(t, []any{c.culprit, c.certain}, []any{culprit, certain}, c.results)
	}
}
