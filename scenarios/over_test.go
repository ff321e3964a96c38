package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestOver(t *testing.T) {
	killed, err := Find("leader-killed")
	require.NoError(t, err)
	require.NotContains(t, ReplayCommand(StageSimulated, killed, 7), "--protocol")
	stored := killed
	stored.Command = "find"
	require.Contains(t, ReplayCommand(StageSimulated, stored, 7), "muster simulate ")

	over := killed.Over(model.GRPC)
	require.NoError(t, over.Validate())
	require.Equal(t, model.GRPC, over.Load.Protocol)
	require.Positive(t, over.Load.Subscribers)
	require.Equal(t, over.Bounds.UnhealthyAfter, over.Bounds.RemovedAfter, "its instances are never unhealthy: they go")
	require.Equal(t, tightBounds.Converge, over.Bounds.Converge)
	require.Equal(t, killed.Plan[0], over.Plan[0])
	require.Greater(t, over.Plan[1].At, over.Plan[0].At+over.Bounds.Converge+over.Bounds.RemovedAfter,
		"a connection can expire after the takeover")
	require.Contains(t, ReplayCommand(StageSimulated, over, 7), "leader-killed --seed 7 --protocol grpc")
	for protocol, want := range map[model.Protocol]string{"": "", model.HTTP: "", model.GRPC: "grpc"} {
		require.Equal(t, want, resolved(t, killed.Over(protocol), 7).Run(StageSimulated).Protocol)
	}
	details, err := over.JSON()
	require.NoError(t, err)
	again, err := Parse(details)
	require.NoError(t, err)
	requireSameFields(t, []Scenario{over}, []Scenario{again})

	over.Profiles = []Profile{Nacos1}
	require.ErrorContains(t, over.Validate(), "protocol grpc is not supported by the profile nacos1")

	back := over.Over(model.HTTP)
	require.Equal(t, 30*time.Second, back.Bounds.OrDefaults().RemovedAfter)
	require.Equal(t, killed.Bounds, back.Bounds)

	silent, err := Find("connections-silent")
	require.NoError(t, err)
	require.Equal(t, silent, silent.Over(model.GRPC), "it is so already")
	require.Equal(t, verdict.Holds, silent.Expect[verdict.Expiry])

	udp, err := Find("datagrams")
	require.NoError(t, err)
	require.Equal(t, []run.Kind{run.KindLossyLink, run.KindHeal}, udp.Over(model.GRPC).Plan.Kinds(),
		"there are no datagrams over connections")
	for _, name := range []string{"power-cut", "lying-disks"} {
		all, err := Find(name)
		require.NoError(t, err)
		require.Contains(t, all.Over(model.GRPC).Expect, verdict.NoGhost, "the steady visitors deregister")
	}
	require.Contains(t, killed.Over(model.GRPC).Expect, verdict.NoGhost)
}
