// Package explore searches for runs in which a registry breaks a guarantee.
//
// It plans and runs the rounds of the engine's guided search, for scenarios. A round
// either runs a new case (case.go, hunt.go, plan.go) or varies one from the
// corpus: it replays that case up to a moment at which a node logged something, forks the world, and injects a fault
// there (guide.go, run.go). A case enters the corpus if its run reached a new feature (features.go, corpus.go).
// Some cases have preemption, and can also be forked where a goroutine was delayed (preemption.go).
//
// A case is an ordinary scenario and a seed. It needs no triggers: runs repeat exactly, so the time of an event in one
// run is its time in every run with the same beginning.
package explore
