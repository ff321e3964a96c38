package history

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// OperatorCalls returns the calls of some kinds that may have had an effect.
func OperatorCalls(in Input, calls ...model.Call) []model.Operation {
	var own model.History
	for i := range in.History.Records {
		if r := &in.History.Records[i]; slices.Contains(calls, r.Call) {
			own.Records = append(own.Records, *r)
		}
	}
	return slices.DeleteFunc(own.Operations(), func(o model.Operation) bool { return o.Completed.Phase == model.Fail })
}

// Handovers returns the periods in which an operator's call may have brought a new leader. Each includes the time
// for an election.
func Handovers(in Input, election time.Duration) (periods []facts.Span) {
	for _, o := range OperatorCalls(in, model.TransferLeader, model.RemoveMember) {
		periods = append(periods, facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T) + election})
	}
	return facts.Joined(periods)
}
