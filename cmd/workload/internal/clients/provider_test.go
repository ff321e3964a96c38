package clients

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
)

func TestAProviderSkipsHeartbeatsUnlessItsDriverRenewsItself(t *testing.T) {
	for _, renews := range []bool{false, true} {
		p := provider{Worker: &worker.Worker{Client: &protocol.Client{Driven: &protocol.Driven{RenewsItself: renews}}}}
		require.Equal(t, !renews, p.canSkipHeartbeats())
	}
}
