// Package login keeps a Nacos client logged in. It obtains a token and renews it before it expires or when a node
// refuses it (SecurityProxy, HttpLoginProcessor).
//
// A token is valid at every node of a cluster.
//
// The HTTP and gRPC clients share this package. It must not know what tokens are used for.
package login
