// Package timings repeats experiments that timed a real Nacos cluster: how soon a registration is visible, how soon a
// dead leader is replaced, and what a cut does before and after it heals.
//
// An [Experiment] is a scenario with scripted clients, and a function that measures the run folder as the real cluster
// was measured: same intervals, nodes and polling rate. [Table] compares the results and gives the reasons for
// differences.
//
// cmd/muster runs the experiments and package reports shows them. This package must not import a stage, and gives no
// verdicts.
package timings
