// Package speed holds the benchmarks of simulated worlds. They measure CPU time, so other load on the computer matters
// little. Each optimization of guests (sim/guest/restructure, memory without bounds checks) is compared with the same
// world without it, in one process. Such ratios carry over to other computers; absolute figures do not. The standing
// baseline is the same programs as real processes on the loopback interface.
//
// `make bench` runs them, prints the results beside their targets, and writes build/bench.json. ONLY selects some:
// Speed, Native, Scale, Preemption or Probes, among others. `make bench-waiting` measures whole commands.
package speed
