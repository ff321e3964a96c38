// Package clients plays the clients of a server of keys or streams: what a load asks for (model.Load.Store), over the
// server's official client library, which a main package for each server brings in. It prints what the clients do and
// see as the records of a history. Nothing in it knows of simulation, nor of any bug.
package clients
