// Package explore searches for runs in which a registry breaks a guarantee.
//
// It plans and runs the rounds of package search, for scenarios (schedule.go, guide.go, run.go). A round runs a trial
// of the catalog's families (trials.go), draws a new case, or varies one from the corpus. A drawn case has a load
// (draw.go, usage.go, choices.go, store.go), settings (settings.go), and faults (plan.go, background.go, preemption.go)
// that are chosen for what they have not tried (worth.go). Some have clients that no family has (special.go,
// store_special.go), and none has the trigger of a known bug (avoid.go). A variation replays a case up to a moment,
// forks the world, and injects a fault there (aims.go). A case enters the corpus if its run reached a new feature
// (features.go, coverage.go, corpus.go). Features decide what is repeated and shared, and when a search ends, but not
// what it draws or varies.
//
// A case is an ordinary scenario and a seed. It needs no triggers: runs repeat exactly, so the time of an event in one
// run is its time in every run with the same beginning.
//
// # What a search leaves out
//
// docs/limits.md has the main gaps, and Space.planner says which faults suit a case. Further gaps:
//   - Drawn settings raise bounds and never tighten them, so short timers do not shorten a run.
//   - The intervals at which muster's node checks heartbeats and idle connections are not drawn. Nor is the number of
//     concurrent health checks, which no case reaches. A node's file of members is always readable and complete.
//   - Only trials have faults at call sites and messages, so a drawn load never meets one. No trial stalls a call, or
//     has a second fault in the error path of its first.
//   - Clusters begin with at most five nodes. Only a store's faults are drawn to end near a timer.
//   - A variation of a trial with the smallest sizes gets no slow link.
//   - Upgrades, bridges, rings and failing resolvers occur only in the catalog. Only stores have bit rot.
//   - Nodes are preempted, but clients are not. A store's clients do not act in lockstep.
//   - A node that has just resumed need not answer. A program that hangs in its shutdown is killed at its restart, and
//     only the trace shows that.
package explore
