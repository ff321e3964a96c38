package servers

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/incident"
	"muster/checker/internal/tolerance"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/model/run"
)

// Running judges whether the servers kept running. The first unexpected exit ends the run, unless it is one of those in
// DataLoss.
func Running(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.Running,
		Guarantee: "No server exits unexpectedly, and each restarts from what it left on its disk.",
	}
	lost, all := in.DataLoss.Exits, slices.Concat(in.DataLoss.Exits, in.DataLoss.AfterRepair)
	excused := tolerance.For[history.Exit](in, verdict.Running, "exit")
	excused.Subject = "An exit"
	var wrong []history.Exit
	for i, exit := range all {
		after := "it had lost its data"
		if i >= len(lost) {
			after = "the repair of its disk"
		}
		evidence := verdict.Evidence{T: exit.At, Node: exit.Machine,
			Text: fmt.Sprintf("%s exited after %s: %s", exit.Machine, after, exit.Reason)}
		if excused.Excuse(exit, tolerance.Case{Op: int64(i)}, evidence) {
			continue
		}
		wrong, result.Evidence = append(wrong, exit), append(result.Evidence, evidence)
	}
	if end := in.Run.Ending(); ServerExited(in) {
		wrong = append(wrong, history.Exit{Exit: run.Exit{Machine: end.Machine}, Reason: end.Reason})
		result.Evidence = append(result.Evidence,
			verdict.Evidence{T: in.End(), Node: end.Machine, Text: in.Run.Interrupted})
	}
	for n, exit := range wrong {
		result.Incidents = append(result.Incidents,
			incident.About(words.Generalized(exit.Reason), verdict.Wrong, result.Evidence[n]))
	}
	if len(wrong) > 0 {
		result = conclude.Violated(result, verdict.CauseExited, "the server on %s exited unexpectedly: %s",
			wrong[0].Machine, wrong[0].Reason)
		return excused.AddTo(conclude.About(result, wrong[0].Reason))
	}
	return excused.AddTo(
		conclude.Holds(result, "none of %s exited unexpectedly", words.Counted(len(in.History.Header.Nodes), "server")))
}

// ServerExited reports whether the run ended because a node exited, as opposed to the clients.
func ServerExited(in history.Input) bool {
	end := in.Run.Ending()
	return end.Kind == run.Exited &&
		slices.Contains(slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), in.LastMembers()), end.Machine)
}
