package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
	"muster/model/run"
)

// running judges whether the servers kept running. The first unexpected exit ends the run, unless it is one of those in
// DataLoss.
func running(_ context.Context, in runInput) Verdict {
	verdict := Verdict{
		Property: Running, Guarantee: "No server exits unexpectedly, and each restarts from what it left on its disk.",
	}
	lost, all := in.DataLoss.Exits, slices.Concat(in.DataLoss.Exits, in.DataLoss.AfterRepair)
	excused := newExcuses[Exit](in, Running, "exit")
	excused.subject = "An exit"
	var wrong []Exit
	for i, exit := range all {
		after := "it had lost its data"
		if i >= len(lost) {
			after = "the repair of its disk"
		}
		evidence := Evidence{T: exit.At, Node: exit.Machine,
			Text: fmt.Sprintf("%s exited after %s: %s", exit.Machine, after, exit.Reason)}
		if excused.excuse(exit, excusedCase{op: int64(i)}, evidence) {
			continue
		}
		wrong, verdict.Evidence = append(wrong, exit), append(verdict.Evidence, evidence)
	}
	if end := in.Run.Ending(); serverExited(in) {
		wrong = append(wrong, Exit{run.Exit{Machine: end.Machine}, end.Reason})
		verdict.Evidence = append(verdict.Evidence, Evidence{T: in.end(), Node: end.Machine, Text: in.Run.Interrupted})
	}
	if len(wrong) > 0 {
		verdict = verdict.violated(CauseExited, "the server on %s exited unexpectedly: %s",
			wrong[0].Machine, wrong[0].Reason)
		return excused.addTo(verdict.about(wrong[0].Reason))
	}
	return excused.addTo(
		verdict.holds("none of %s exited unexpectedly", words.Counted(len(in.History.Header.Nodes), "server")))
}

// serverExited reports whether the run ended because a node exited, as opposed to the clients.
func serverExited(in runInput) bool {
	end := in.Run.Ending()
	return end.Kind == run.Exited &&
		slices.Contains(slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), in.lastMembers()), end.Machine)
}
