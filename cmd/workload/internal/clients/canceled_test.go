package clients

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestOnlyTheCallsThatTheEndInterruptsAreCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const length = 15 * time.Second
		s := newStage(t)
		s.injections[10*time.Second] = func() { s.Silence(nodeAddress(0)) }
		failures := map[bool]int{}
		for _, o := range s.run(t, standard(), 7, length).Operations() {
			if r := o.Completed; r.Phase != model.OK {
				require.True(t, !r.Canceled || r.T == length, "%+v", r)
				failures[r.Canceled]++
			}
		}
		require.Len(t, failures, 2)
		time.Sleep(time.Minute) // dials outlast their calls
	})
}
