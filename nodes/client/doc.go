// Package client calls a Nacos registry over HTTP, like the 1.x SDKs. Every call ends as OK, Fail or Unknown.
//
// Checkers depend on that distinction: a "failed" write that is applied a minute later would be a false violation. A
// write is Fail only if no byte of it was sent or the registry refused it (4xx). A timeout, a connection that breaks
// after sending, and any 5xx are Unknown. A write that may have been applied is never retried, on any node.
//
// The package knows the wire format and package model. It must not know the node's internals or the simulator.
package client
