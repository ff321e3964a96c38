package checker

import (
	"context"
	"slices"

	"muster/model/run"
)

// running judges whether the servers kept running. The first unexpected exit ends the run.
func running(_ context.Context, in Input) Verdict {
	verdict := Verdict{
		Property: Running, Guarantee: "No server exits unexpectedly, and each restarts from what it left on its disk.",
	}
	if end := in.Run.Ending(); serverExited(in) {
		verdict.Evidence = []Evidence{{T: endOf(in), Node: end.Machine, Text: in.Run.Interrupted}}
		return verdict.violated("the server on %s exited unexpectedly: %s", end.Machine, end.Reason)
	}
	return verdict.holds("none of %s exited unexpectedly", counted(len(in.History.Header.Nodes), "server"))
}

// serverExited reports whether the run ended because a node exited, as opposed to the clients.
func serverExited(in Input) bool {
	end := in.Run.Ending()
	return end.Kind == run.Exited &&
		slices.Contains(slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), nodes(in)), end.Machine)
}
