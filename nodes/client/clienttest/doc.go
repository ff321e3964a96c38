// Package clienttest is an in-memory network for testing registry clients. It uses no sockets, so tests can run in
// virtual time (testing/synctest).
//
// Only tests use it. It must not know what a registry is.
package clienttest
