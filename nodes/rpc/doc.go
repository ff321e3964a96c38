// Package rpc implements the gRPC protocol of Nacos 2.x, between nodes and from SDKs to nodes. One unary method,
// /Request/request, carries every request as a [Payload]: a type name and a JSON body.
//
// A [Server] dispatches requests by type name. A [Pool] calls peers over one connection each. Its errors show whether a
// failed request may have reached the peer.
//
// An [SDK] is a Server for SDK clients. Each client opens one stream, /BiRequestStream/requestBiStream, and sets up its
// connection there. The server sends its own requests on that stream. An idle client is probed, and disconnected if it
// does not answer.
//
// A server limits the total size of partly received messages. Beyond the limit it closes the connection that holds the
// most (inflow.go, unfinished.go).
//
// Packages membership, distro, consensus, grpcapi and push define the requests. This package must not know what they
// mean.
package rpc

//go:generate protoc --go_out=. --go_opt=paths=source_relative payload.proto
