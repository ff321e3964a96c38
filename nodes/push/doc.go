// Package push sends service changes to subscribers (Nacos: naming/push/v2). [Pusher] uses their gRPC connections, and
// [Datagrams] uses UDP for 1.x clients. The registry decides when to push and to whom. This package encodes, sends and
// retries: indefinitely over gRPC, and once over UDP, whose clients also poll.
//
// It must not know how subscriptions arrive (grpcapi, httpapi).
package push
