// Package explore searches for runs in which a registry breaks a guarantee.
//
// It plans and runs the rounds of package search, for scenarios. A round either runs a new case or varies
// one from the corpus (guide.go, run.go). A new case has a drawn load (case.go, usage.go, hunt.go), drawn settings
// (settings.go), and faults (plan.go, background.go, preemption.go) that are chosen for what they have not tried
// (worth.go). A variation replays a case up to a moment, forks the world, and injects a fault there (aims.go). A case
// enters the corpus if its run reached a new feature (features.go, coverage.go, corpus.go).
//
// A case is an ordinary scenario and a seed. It needs no triggers: runs repeat exactly, so the time of an event in one
// run is its time in every run with the same beginning.
package explore
