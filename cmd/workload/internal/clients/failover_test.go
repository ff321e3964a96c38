package clients

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

func TestFailoverProbeDoesNotWaitForAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load, s := standard(), newStage(t)
		load.FailoverProbe, load.Stop = 250*time.Millisecond, 30*time.Second
		load.Variety.QuietFrom, load.Variety.QuietFor = 20*time.Second, 5*time.Second
		s.injections[10*time.Second] = func() {
			s.registry.Disturb(func(int, *http.Request) clienttest.Disturbance { return clienttest.DoneAndHung })
		}
		var want, sent []time.Duration
		for at := load.WarmUp; at < load.Stop; at += load.FailoverProbe {
			if at < 20*time.Second || at >= 25*time.Second {
				want = append(want, at)
			}
		}
		outcomes := map[string]bool{}
		for _, o := range s.run(t, load, 1, 40*time.Second).Operations() {
			if o.Invoked.Call == model.ProbeWrite {
				sent, outcomes[o.Invoked.Node+string(o.Completed.Phase)] = append(sent, o.Invoked.T), true
			}
		}
		require.Equal(t, want, sent)
		require.Len(t, outcomes, 6, "each node answers first, and hangs later")
	})
}
