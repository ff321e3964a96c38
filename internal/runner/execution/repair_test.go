package execution

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
	. "muster/scenarios"
)

func TestAnExitAfterARepairIsCounted(t *testing.T) {
	for name, c := range map[string]struct {
		exit scripted
		want verdict.Outcome
	}{
		"just after it":   {exits(4*time.Second, "n1", "exit status 1", false), verdict.Holds},
		"too late":        {exits(9*time.Second, "n1", "exit status 1", false), verdict.Violated},
		"on a sound disk": {exits(4*time.Second, "n3", "exit status 1", false), verdict.Violated},
	} {
		scenario, folder := small(), run.Folder(t.TempDir())
		scenario.Plan = Plan{At(2*time.Second, DiskErrors(Node(1), 1)), At(3*time.Second, DiskRepair(Node(1)))}
		scenario.Lasts, scenario.Expect = 20*time.Second, Expect{verdict.Running: verdict.Holds}
		_, _ = Drive(t.Context(), &fakeStage{name: StageSimulated, script: []scripted{c.exit}},
			resolved(t, scenario, 7), folder)
		verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
		require.NoError(t, err)
		at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Running })
		require.Equal(t, c.want, verdicts[at].Outcome, "%s: %s", name, verdicts[at])
		require.Equal(t, c.want == verdict.Holds, len(verdicts[at].Excused) == 1, name)
	}
}
