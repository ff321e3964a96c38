package execution

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	. "muster/scenarios"
)

// muster may be killed at any time, and the folder is then judged as it is.
func TestAFolderNeverHasRecordsOfAFaultThatItLacks(t *testing.T) {
	const steps, pace = 200, tick
	for name, maxVersions := range map[string]int{StageSimulated: steps / 3, StageLive: steps} {
		folder, stage, scenario := run.Folder(t.TempDir()), &fakeStage{name: name}, small()
		versions := map[int]bool{}
		look := func(*fakeStage) {
			plan, err := folder.ReadPlan()
			require.NoError(t, err)
			history, err := folder.ReadHistory()
			require.NoError(t, err)
			require.LessOrEqual(t, len(history.Records), len(plan.Injections), "a record follows each step")
			require.GreaterOrEqual(t, len(history.Records)+1, len(stage.injections)*15/16, "only a share waits")
			versions[len(plan.Injections)] = true
		}
		for i := range time.Duration(steps) {
			at := pace + i*pace - 2
			scenario.Plan = append(scenario.Plan, At(at, []Fault{Isolate(Node(1)), Heal()}[i%2]))
			stage.script = append(stage.script,
				prints(at+1, "w1", 1, `{"client":"c1","phase":"event","call":"resumed"}`),
				scripted{at + pace - 1, look})
		}
		scenario.Lasts = steps*pace + time.Minute
		stage.script = append(stage.script, scripted{scenario.Lasts - time.Second, look})
		_, err := Drive(t.Context(), stage, resolved(t, scenario, 1), folder)
		require.NoError(t, err)
		require.LessOrEqual(t, len(versions), maxVersions)
		require.True(t, versions[steps])
		require.Equal(t, name == StageLive, len(versions) == steps, "a live run cannot be repeated")
	}
}
