// Package stores judges stores of keys and streams: their writes, reads, revisions, watches, leases and replicas.
package stores
