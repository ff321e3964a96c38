package clients

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestClientsCallASpareOnlyOnceItHasStarted(t *testing.T) {
	const starts = 20 * time.Second
	load := standard()
	load.Subscribers, load.FailoverProbe, load.OperationsPerSecond = 3, time.Second, 10
	onBothProtocols(t, load, func(t *testing.T, s *stage, load model.Load) {
		s.spares = 1
		s.Stop(nodeAddress(2))
		s.injections[10*time.Second] = func() { // whoever fails over from n2 must skip n3
			s.Stop(nodeAddress(1))
			s.Stop("10.0.0.2:9848")
		}
		s.injections[starts] = func() { s.Serve(nodeAddress(2), s.registry.Node(2)) }
		first := map[model.Call]time.Duration{}
		for _, r := range s.run(t, load, 7, 30*time.Second).Records {
			if r.Node == "n3" && first[r.Call] == 0 {
				require.GreaterOrEqual(t, r.T, starts, "%+v", r)
				first[r.Call] = r.T
			}
		}
		require.InDelta(t, starts, first[model.Observe], float64(100*time.Millisecond))
		require.Contains(t, first, model.ProbeWrite)
		if load.Protocol == model.HTTP {
			require.Contains(t, first, model.Query)
		}
	})
}
