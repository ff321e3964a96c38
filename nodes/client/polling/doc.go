// Package polling is the subscriber of a Nacos 1.x client. It uses HTTP.
//
// It follows Nacos's Java client (client/naming/core/HostReactor and PushReceiver):
//   - It polls subscribed services every ten seconds, with backoff, and receives UDP pushes in between.
//   - Each request starts at a random node and fails over while that is safe.
//
// The workload uses it for HTTP subscribers. It is built on package client and must not know how a node works.
package polling
