// Package trace looks inside finished simulated runs. Where a run folder lacks the detail, it repeats the run.
//
// [Trace] prints trace records or decoded messages. [Visit] repeats a run up to a moment, and prints its state there or
// its full trace from there on. [Diff] explains the first difference between two runs.
package trace
