package history

import (
	"regexp"

	"muster/model"
)

// This file holds what checkers know about the names of muster's clients.

// observers matches the clients that only poll the nodes for the checkers, in the loads of registries and of stores.
var observers = regexp.MustCompile(`^(observer|auditor|reader|inspector)`)

// Observes reports whether an operation is one of those polls.
func Observes(o *model.Operation) bool {
	return o.Invoked.Call == model.Observe || observers.MatchString(o.Invoked.Client)
}

// PollsOneNode reports whether an operation is a poll that waits only until the next one is due.
func PollsOneNode(o *model.Operation) bool {
	return o.Invoked.Call == model.Observe || o.Invoked.Client == "auditor-"+NodeOf(o)
}
