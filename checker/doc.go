// Package checker judges runs. A checker is a pure function of a run's history, faults and
// node events, and of the scenario's bounds. It therefore works on both simulated and live runs, and can judge an old
// run folder again. Start with [JudgeFolder] or [Judge]. [Tell] and [Advise] explain verdicts in words; they are
// implemented in internal/story.
//
// A verdict is Holds, Violated or Undecided, quotes the guarantee in one sentence, and carries evidence. A checker that
// found nothing to check says Undecided, never Holds.
//
// Faults switch no property off. One table says which nodes reach each other at each moment (groups.go), and one
// model says what a list may then show of an instance (allowed.go). Seven properties are names for mismatches with that
// model (list_properties.go), and each of the others has its own file. [Coverage] counts what was constrained.
//
// A subscriber's last push is judged like a node's list, so a lost push counts like a stale node. The package must not
// import the simulator, the node or scenarios.
package checker
