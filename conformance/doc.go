// Package conformance replays the recordings of package golden: against this tree's node, simulated or native, and
// against any running cluster.
//
//	go test ./conformance                                      # simulated: all recordings, in all profiles
//	make conformance                                           # natively too, case by case the same
//	muster conformance --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848
//
// Its test TestGuarantees is something else: the conformance suite, which runs scenarios with faults, as
// make test-conformance does. It takes a running cluster with -muster.target.
//
// Waiting is free on simulated machines, so cases run one by one there, as they were recorded. Each file starts in a
// fork of the same freshly booted cluster. Native cases run concurrently, because they mostly wait.
//
// The package must not know what is compared or how a node works.
package conformance
