package brief

import (
	"slices"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/run"
)

// Edits is the content of run.EditedFile. It says that the sources of a run had uncommitted edits.
type Edits struct {
	// Against is the revision that lacks the edits.
	Against string `json:"against"`
	// Commit is the hash of that revision, in the repository that contains Folder.
	Commit string `json:"commit,omitempty"`
	Folder string `json:"folder,omitempty"`
}

// RecordEdits notes the edits in a run's folder.
func RecordEdits(folder run.Folder, e Edits) error { return folder.WriteJSON(run.EditedFile, e) }

// ReadEdits returns the edits that a run's folder records, and whether there are any.
func ReadEdits(folder run.Folder) (e Edits, found bool) {
	err := folder.ReadJSON(run.EditedFile, &e)
	return e, err == nil
}

// Explainable reports whether a run has an unexpected violation that muster explain can examine.
func Explainable(r run.Run, verdicts []verdict.Verdict) bool {
	end := r.Ending().Kind
	repeatable := r.TraceHash != "" && r.Fork == nil && (end == run.Completed || end == run.Exited)
	return repeatable && slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Outcome == verdict.Violated && !v.AsExpected()
	})
}

// Next returns the command to run after a failure: the one that looks for its cause if that is possible, and otherwise
// the one that repeats the run. It returns "" for a run that has passed. folder is empty if the run has none.
func Next(folder run.Folder, r run.Run, verdicts []verdict.Verdict) string {
	switch {
	case exit.ForRun(r, true, verdicts) == exit.OK:
		return ""
	case folder == "" || !Explainable(r, verdicts):
		return r.Replay
	}
	command := []string{"muster", "explain", string(folder)}
	if e, found := ReadEdits(folder); found {
		command = append(command, "--against", e.Against)
	}
	return run.CommandLine(command...)
}

// TraceRow returns the command that prints the life of the first instance that a failure is about. The row is empty if
// there is no such instance, or no folder.
func (b Brief) TraceRow(folder run.Folder) Row {
	for _, item := range b.Items {
		if name := item.Before.Instance; name != "" && folder != "" {
			return Row{"trace", run.CommandLine("muster", "trace", string(folder), "--instance", name)}
		}
	}
	return Row{}
}
