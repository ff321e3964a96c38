// Package run reads and writes the run folder: the files that one run of a scenario leaves. Stages write it, and
// checkers and reports read it, so none of them depends on another.
//
//	run.json         what ran: versions, guest hashes, options, the command that replays it, checksums of the others
//	plan.json        the injected faults: when, on which machines, and whether they had an effect
//	history.jsonl    what clients did and saw (model.History)
//	trace.jsonl      what the world did (simulated stage only; written by package sim/trace);
//	                 trace.zst instead if the full trace was requested
//	logs/<machine>.jsonl   what each program printed, stamped with true time
//	clocks.jsonl     how far each machine's clock was off, sampled
//	delays.jsonl     the goroutines that faults delayed, if there were any
//	assertions.jsonl   the assertions that programs made with the Antithesis SDK, if any
//	verdicts.json    what the checkers said (package checker)
//	figures.json     measured figures: latencies, unavailability, failover, convergence (package checker)
//	checkpoints/     snapshots from which the same build can resume a simulated run
//	report.html      the report (package reports); plots/ holds its pictures
//
// The package also defines the kinds of faults ([Kind]) that plans, traces, reports and stages share.
//
// Files appear by atomic rename or grow line by line, so an interrupted run keeps what it had. The package must not
// import a stage, the simulator or a node.
package run
