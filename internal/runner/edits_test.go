package runner

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/reports/brief"
)

func TestCommittedEditsAreComparedWithTheEarlierCommit(t *testing.T) {
	repository, folder := t.TempDir(), run.Folder(t.TempDir())
	commit := func() string {
		c := exec.CommandContext(t.Context(), "sh", "-ec", `git init -q
			git -c user.name=a -c user.email=a@b -c commit.gpgSign=false commit -qm a --allow-empty
			git rev-parse HEAD`)
		c.Dir = repository
		hash, err := c.Output()
		require.NoError(t, err)
		return strings.TrimSpace(string(hash))
	}
	refresh := func(wantChange bool) string {
		changed, err := RefreshEdits(t.Context(), folder)
		require.NoError(t, err)
		require.Equal(t, wantChange, changed)
		edits, _ := brief.ReadEdits(folder)
		return edits.Against
	}
	require.Empty(t, refresh(false), "the run had no edits")

	first := commit()
	require.NoError(t, brief.RecordEdits(folder, brief.Edits{Against: "HEAD", Commit: first, Folder: repository}))
	require.Equal(t, "HEAD", refresh(false))
	commit()
	require.Equal(t, first[:shortHash], refresh(true))
	require.Equal(t, first[:shortHash], refresh(false))

	require.NoError(t, brief.RecordEdits(folder, brief.Edits{Against: "HEAD"}))
	require.Equal(t, "HEAD", refresh(false), "an older build has recorded no commit")
}
