package live

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/runbook"
	"muster/model/run"
)

// abandon leaves the journal of a fault on the cluster a:1. Its undo creates the returned file.
func abandon(t *testing.T) (undone string) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	path, target := filepath.Join(t.TempDir(), "commands.yaml"), []string{"a:1"}
	text := "nodes: [address: 'a:1']\nfaults: {pause: {run: [stop], undo: [touch, undone]}}"
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	file, err := runbook.Read(path, target)
	require.NoError(t, err)
	journal, err := runbook.NewJournal(target)
	require.NoError(t, err)
	in := runbook.Injector{File: file, Journal: journal,
		Run: func(context.Context, runbook.Command) error { return nil }}
	require.NoError(t, in.Inject(t.Context(), execution.Injection{Kind: run.KindPause, Machines: []string{"n1"}}))
	require.NoError(t, journal.Close())
	return filepath.Join(filepath.Dir(path), "undone")
}

func TestOffer(t *testing.T) {
	typed := strings.NewReader
	for name, c := range map[string]struct {
		offer      UndoOffer
		runs, kept bool
	}{
		"nobody to ask":   {UndoOffer{}, false, true},
		"yes":             {UndoOffer{Answers: typed("Y\n")}, true, false},
		"only Enter":      {UndoOffer{Answers: typed("\n")}, false, true},
		"end of input":    {UndoOffer{Answers: typed("")}, false, true},
		"discard":         {UndoOffer{Answers: typed("d\n")}, false, false},
		"--undo run":      {UndoOffer{Choice: UndoRun, Target: []string{"b:1", "a:1"}}, true, false},
		"--undo list":     {UndoOffer{Choice: UndoList, Answers: typed("y\n")}, false, true},
		"--undo discard":  {UndoOffer{Choice: UndoDiscard}, false, false},
		"another cluster": {UndoOffer{Choice: UndoRun, Target: []string{"b:1"}}, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			undone := abandon(t)
			var output strings.Builder
			c.offer.Output = &output
			found, _, err := c.offer.Make(t.Context())
			require.NoError(t, err)
			require.Equal(t, 1, found)
			require.Contains(t, output.String(),
				"on a:1 did not undo its faults. These commands are left:\n  touch undone")
			_, err = os.Stat(undone)
			require.Equal(t, c.runs, err == nil)
			_, left, err := UndoOffer{Output: io.Discard}.Make(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.kept, left == 1)
		})
	}
}
