package brief

import (
	"slices"

	"muster/checker"
	"muster/internal/results/exit"
	"muster/model/run"
)

// edited is the content of run.EditedFile.
type edited struct {
	Against string `json:"against"`
}

// RecordEdits notes in a run's folder that its sources have edits which a revision lacks.
func RecordEdits(folder run.Folder, revision string) error {
	return folder.WriteJSON(run.EditedFile, edited{revision})
}

// Explainable reports whether a run has an unexpected violation that muster explain can examine.
func Explainable(r run.Run, verdicts []checker.Verdict) bool {
	end := r.Ending().Kind
	repeatable := r.TraceHash != "" && r.Fork == nil && (end == run.Completed || end == run.Exited)
	return repeatable && slices.ContainsFunc(verdicts, func(v checker.Verdict) bool {
		return v.Outcome == checker.Violated && !v.AsExpected()
	})
}

// Next returns the command to run after a failure: the one that looks for its cause if that is possible, and otherwise
// the one that repeats the run. It returns "" for a run that has passed. folder is empty if the run has none.
func Next(folder run.Folder, r run.Run, verdicts []checker.Verdict) string {
	switch {
	case exit.ForRun(r, true, verdicts) == exit.OK:
		return ""
	case folder == "" || !Explainable(r, verdicts):
		return r.Replay
	}
	command := []string{"muster", "explain", string(folder)}
	var e edited
	if folder.ReadJSON(run.EditedFile, &e) == nil {
		command = append(command, "--against", e.Against)
	}
	return run.CommandLine(command...)
}
