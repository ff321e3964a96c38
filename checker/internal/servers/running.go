package servers

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Running judges whether the servers kept running. The first unexpected exit ends the run, unless it is one of those in
// DataLoss.
func Running(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.Running,
		Guarantee: "No server exits unexpectedly, and each restarts from what it left on its disk.",
	}
	if in.HasApplications() {
		result.Guarantee += " No provider or consumer exits unexpectedly either."
	}
	excused := tolerance.Running.For(in, "exit")
	excused.Subject = "An exit"
	var wrong []history.Exit
	for _, exit := range in.DataLoss.All() {
		evidence := verdict.Evidence{T: exit.At, Node: exit.Machine,
			Text: fmt.Sprintf("%s exited after a fault of its disk: %s", exit.Machine, exit.Reason)}
		if exit.WatchedCalls && exit.FailedCallAt == 0 {
			evidence.Text = fmt.Sprintf("%s exited after a fault of its disk, which had failed no call of that "+
				"process: %s", exit.Machine, exit.Reason)
		}
		if !excused.Excuse(exit, tolerance.Case{Client: exit.Machine, Op: int64(exit.At)}, evidence) {
			wrong = append(wrong, exit)
			result.Evidence = append(result.Evidence, evidence)
		}
	}
	end := in.Run.Ending()
	if ExitEndedRun(in) {
		wrong = append(wrong, history.Exit{Exit: run.Exit{Machine: end.Machine}, Reason: end.Reason})
		result.Evidence = append(result.Evidence,
			verdict.Evidence{T: in.End(), Node: end.Machine, Text: in.Run.Interrupted})
	}
	for n, exit := range wrong {
		i := incident.About(words.Generalized(exit.Reason), verdict.Wrong, result.Evidence[n])
		for _, m := range in.Run.Applications() {
			if m.Name == exit.Machine {
				i.AtFault, i.Because = verdict.Party(m.Role), "the "+m.Role+" gave up, or crashed"
			}
		}
		result.Incidents = append(result.Incidents, i)
	}
	if len(wrong) > 0 {
		reason := "the server on %s exited unexpectedly: %s"
		if in.Run.HasApplication(wrong[0].Machine) {
			reason = "the application on %s exited unexpectedly: %s"
		}
		result = conclude.Violated(result, verdict.CauseExited, reason, wrong[0].Machine, wrong[0].Reason)
		return excused.AddTo(conclude.About(result, wrong[0].Reason))
	}
	return excused.AddTo(
		conclude.Holds(result, "none of %s exited unexpectedly", words.Counted(len(in.History.Header.Nodes), "server")))
}

// ExitEndedRun reports whether the run ended because a node or an application exited, as opposed to muster's clients.
func ExitEndedRun(in history.Input) bool {
	end := in.Run.Ending()
	isNode := slices.Contains(slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), in.LastMembers()), end.Machine)
	isUnderTest := isNode || in.Run.HasApplication(end.Machine)
	return end.Kind == run.Exited && isUnderTest
}
