package runner

import (
	"context"

	"muster/internal/runner/revision"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/reports/brief"
)

// shortHash is the length of a commit's hash in a command.
const shortHash = 12

// RefreshEdits keeps the next command of a stored run right. Once the edits in the run's sources are committed, HEAD no
// longer lacks them, so the command names the earlier commit by its hash. It reports whether the command has changed.
func RefreshEdits(ctx context.Context, folder run.Folder) (changed bool, _ error) {
	edits, found := brief.ReadEdits(folder)
	if !found || edits.Against != open.LastCommit || len(edits.Commit) < shortHash {
		return false, nil
	}
	if last, err := revision.Find(ctx, edits.Folder, open.LastCommit); err != nil || last.Commit == edits.Commit {
		return false, nil // the repository may be on another computer
	}
	edits.Against = edits.Commit[:shortHash]
	return true, brief.RecordEdits(folder, edits)
}
