// Package beating is a Nacos 1.x client. It uses HTTP and keeps its instances alive with heartbeats.
//
// It follows Nacos's Java client (client/naming/beat/BeatReactor, client/naming/core/HostReactor and PushReceiver):
//   - It sends heartbeats at the interval that the nodes ask for, and registers again if they have lost an instance.
//   - It polls subscribed services every ten seconds, with backoff, and receives UDP pushes in between.
//   - Each request starts at a random node and fails over while that is safe.
//
// Unlike the Java client, it sends only light heartbeats, so a late one cannot revive a deregistered instance.
//
// The workload uses it for HTTP subscribers. It is built on package client and must not know how a node works.
package beating
