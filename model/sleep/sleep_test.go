package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestASleepEndsWithItsTimeOrItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		require.True(t, For(ctx, time.Second))
		require.True(t, Until(ctx, began))
		require.Equal(t, time.Second, time.Since(began))
		require.True(t, Until(ctx, began.Add(3*time.Second)))
		require.Equal(t, 3*time.Second, time.Since(began))
		require.False(t, For(ctx, time.Hour))
		require.False(t, For(ctx, 0))
		require.Equal(t, 5*time.Second, time.Since(began))
	})
}
