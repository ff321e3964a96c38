// Package trace implements muster trace, and the flags of muster replay that look inside finished simulated runs. Where
// a run folder lacks the detail, it repeats the run.
//
// [Trace] prints trace records, decoded messages or the life of an instance.
// [Inspection] repeats a run up to a moment, and prints its state there or its full trace from there on.
package trace
