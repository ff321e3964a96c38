// Package checker judges runs. Each guarantee is a [verdict.Property], and its checker is a pure function of an
// [Input]: a run's history, faults and node events, and the scenario's bounds. It therefore works on both simulated and
// live runs, and can judge an old run folder again.
//
// Call [JudgeFolder] or [Judge]. A [verdict.Verdict] is Holds, Violated or Undecided, quotes the guarantee in one
// sentence, and carries evidence. A checker that found nothing to check says Undecided, never Holds. [Measure] returns
// a run's [measure.Figures], and [Tell] and [Advise] explain verdicts in words.
//
// Start reading at property.go, whose table names the function of each guarantee, and then judge.go.
//
// # How lists are judged
//
// Faults switch no property off. A subscriber's last push is judged like a node's list. A run goes through these steps,
// each in a package below checker:
//
//	history     what the run has recorded, with its bounds, tolerances and traits
//	reach       who reaches whom at each moment, and so what a node must know
//	allowed     the model: the states in which a list may show an instance
//	compare     where two viewers differ
//	tolerance   the table of tolerances, which excuse some mismatches
//	incident    whether the other mismatches are wrong, stuck or late
//	conclude    the outcome, the reason and the counts
//
// # Where to change what
//
// A path with a folder begins at the root of the repository.
//
//	a new guarantee                              the steps in property.go
//	the rule of a guarantee                      the function that property.go names
//	linearizability, checked with porcupine      checker/internal/linear/linearizable.go
//	a default bound, such as that of converge    checker/history/bounds.go
//	a tolerance                                  checker/internal/tolerance/table.go
//	what counts as an outage                     checker/measure/outage_spans.go
//	a figure for objectives                      checker/measure/impacts.go
//	the key that sets its limit                  checker/measure/objectives.go
//	the figures in the table of a run            checker/measure/table.go
//	a new row in that table                      the steps at Rows in checker/account/design.go
//	the harms of a run                           checker/measure/harms.go
//	the advice when undecided                    checker/story/advice.go
//
// The package must not import the simulator, the node or scenarios.
package checker
