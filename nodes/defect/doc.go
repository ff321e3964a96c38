// Package defect switches on deliberate bugs in nodes and clients, to show that the checkers catch them. Defects are
// always compiled in and off by default. They are failpoints (github.com/pingcap/failpoint), enabled by the
// environment:
//
//	GO_FAILPOINTS='muster/nodes/liveness/neverExpire=return(true)' registry …
//
// A [File] can switch them while the node runs.
//
// Each package defines its own defects. This package must not know what they do.
package defect
