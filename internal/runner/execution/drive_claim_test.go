package execution

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	. "muster/scenarios"
)

func TestALiveRunClaimsOnlyWhatItInjects(t *testing.T) {
	storm, err := Find("clock-storm")
	require.NoError(t, err)
	for refused, claim := range map[run.Kind]string{
		run.KindCrash:     storm.Claim,
		run.KindClockJump: "",
	} {
		stage := &fakeStage{
			name: StageLive, script: []scripted{leads(0, "n1", 1)}, refuse: map[run.Kind]error{refused: ErrUnsupported},
		}
		folder := run.Folder(t.TempDir())
		ran, err := Drive(t.Context(), stage, resolved(t, storm, 1), folder)
		require.NoError(t, err)
		require.Equal(t, claim, ran.Claim, refused)
		plan, err := folder.ReadPlan()
		require.NoError(t, err)
		require.Len(t, plan.Injections, len(storm.Plan))
	}
}
