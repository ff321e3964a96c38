package effect

import (
	"fmt"
	"slices"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// examineStop looks for a node that answers its observer while it should not run. A supervisor may restart a node that
// was killed, so such a node must also never have failed to answer.
func examineStop(in history.Input, s run.Injection, during facts.Span) finding {
	for _, node := range s.Machines {
		var answer *model.Operation
		wasAway := false
		for _, o := range in.Operations() {
			overlaps := o.Completed.T >= s.At && o.Invoked.T < during.To
			if o.Invoked.Call != model.Observe || history.NodeOf(o) != node || !overlaps {
				continue
			}
			isAnswered := o.Completed.Phase == model.OK
			wasAway = wasAway || !isAnswered
			if answer == nil && isAnswered && o.Invoked.T >= during.From && o.Completed.T < during.To {
				answer = o
			}
		}
		mayHaveRestarted := facts.NeedsBoot(s.Kind) && (wasAway || restarted(in, node, s, during))
		if answer != nil && !mayHaveRestarted {
			return finding{refutation: fmt.Sprintf("%s answered a call at %s", node, words.Tenths(answer.Completed.T))}
		}
	}
	return finding{}
}

// restarted reports whether the stage's polls found a node back after it had not answered.
func restarted(in history.Input, node string, s run.Injection, during facts.Span) bool {
	return slices.ContainsFunc(in.Events, func(e run.NodeEvent) bool {
		return e.Name == run.EventNodeReady && e.Machine == node && s.At < e.T && e.T < during.To
	})
}
