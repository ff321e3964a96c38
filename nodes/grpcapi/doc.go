// Package grpcapi handles the gRPC requests of SDKs: registrations, queries, service lists and subscriptions (Nacos:
// naming/remote/rpc/handler). Each connection is one client of the registry.
//
// Statuses, codes and messages are exactly Nacos's, including its Java runtime's messages, because clients depend on
// them.
//
// Package rpc delivers the requests, registry holds the state, and push notifies subscribers. Persistent instances go
// through Options.Propose.
package grpcapi
