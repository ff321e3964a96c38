package runner

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyANewLiveRunIsJudgedAndReportedLongAfterAnInterrupt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		interrupted, interrupt := context.WithCancel(t.Context())
		interrupt()
		usual, cancelUsual := Result{}.WithGrace(interrupted)
		defer cancelUsual()
		live, cancelLive := Result{isAwaited: true}.WithGrace(interrupted)
		defer cancelLive()
		time.Sleep(grace / 2)
		require.NoError(t, usual.Err())
		time.Sleep(grace)
		require.ErrorIs(t, usual.Err(), context.Canceled)
		require.NoError(t, live.Err())
	})
}
