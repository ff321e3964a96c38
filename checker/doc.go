// Package checker judges runs, with one file per property. A checker is a pure function of a run's history, faults and
// node events, and of the scenario's bounds. So it judges simulated and live runs alike, and old run folders again.
// Start with [JudgeFolder] or [Judge].
//
// A verdict is Holds, Violated or Undecided, quotes the guarantee in one sentence, and carries evidence. A checker that
// found nothing to check says Undecided, never Holds.
//
// A subscriber's last push is judged like a node's list, so a lost push counts like a stale node. The package imports
// model, and must not import the simulator, the node or scenarios.
package checker
