package stored

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestTheReplayCommandNamesTheNewKnownFailures(t *testing.T) {
	for replay, want := range map[string]string{
		"muster live calm --seed 1":                           "muster live calm --seed 1 --known 'new $1.yaml'",
		"muster simulate calm --known old.yaml --node ./n":    "muster simulate calm --node ./n --known 'new $1.yaml'",
		`muster simulate calm --known 'it'\''s a b' --seed 1`: "muster simulate calm --seed 1 --known 'new $1.yaml'",
		"muster fork runs/calm --at 1s":                       "muster fork runs/calm --at 1s",
	} {
		folder := run.Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
		require.NoError(t, folder.Seal(&run.Run{Format: run.Format, Scenario: "calm", Replay: replay}))
		require.NoError(t, recordKnown(folder, run.Known{File: "new $1.yaml"}))
		r, err := folder.ReadRun()
		require.NoError(t, err)
		require.Equal(t, want, r.Replay)
		require.NoError(t, folder.Intact(r))
	}
}
