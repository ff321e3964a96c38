// Package scenarios defines and validates scenarios, and holds their [Catalog]. A [Scenario] is a value: a cluster, a
// load, a plan of faults and the expected verdicts. A [Fault] names its targets by [Role], such as the current leader.
//
// Start reading at scenario.go, with catalog_network.go for examples, and then resolved.go. [Resolve] turns a scenario
// and a seed into a [Resolved], which internal/runner/execution runs.
//
// # Where to change what
//
//	a new scenario of the catalog                  the steps in catalog.go
//	a new kind of fault                            the steps in model/run/fault.go
//	what a fault does to simulated machines        internal/runner/simulated/inject_*.go
//	what a fault does to real processes            internal/runner/live/inject.go
//	a new role, such as leader                     role.go, internal/runner/execution/role_targets.go
//	how a scenario file is read and checked        file.go, limits.go, plan_problems.go
//	a new field of scenario files                  scenario.go, limits.go, cmd/muster/scenarios/field_notes.go
//	the defaults of omitted fields                 defaults.go, defaults_expect.go
//	when clients work, and how long a run lasts    schedule.go, schedule_steady.go, phase.go
//	the list of the node's deliberate bugs         defects.go
//	how random faults are drawn                    planner.go, drawings.go
//	the search for failures                        internal/search/explore/search.go
package scenarios
