// Package checker judges runs. A checker is a pure function of a run's history, faults and
// node events, and of the scenario's bounds. It therefore works on both simulated and live runs, and can judge an old
// run folder again. Start with [JudgeFolder] or [Judge]. [Tell] and [Advise] explain verdicts in words; they are
// implemented in internal/story.
//
// A verdict is Holds, Violated or Undecided, quotes the guarantee in one sentence, and carries evidence. A checker that
// found nothing to check says Undecided, never Holds.
//
// Faults switch no property off. A run goes through these steps, each in a package below checker/internal:
//
//	history     what the run has recorded, with its bounds, tolerances and traits
//	reach       who reaches whom at each moment, and so what a node must know
//	allowed     the model: the states in which a list may show an instance
//	compare     where two viewers differ
//	tolerance   the table of tolerances, which excuse some mismatches
//	incident    whether the other mismatches are wrong, stuck or late
//	conclude    the outcome, the reason and the counts; see [Coverage]
//
// The table in property.go names the function of each guarantee. They are in the packages lists, linear, requests,
// stores, servers and exercise. Package measure uses the same model.
//
// A subscriber's last push is judged like a node's list, so a lost push counts like a stale node. The package must not
// import the simulator, the node or scenarios.
package checker
