// Package httpapi serves versions 1, 2 and 3 of Nacos's HTTP API, with the console's and the actuator's endpoints. It
// answers as a Nacos 2.5.1 cluster does, down to wording, status codes and content types, except where that loses or
// corrupts data. nodes/golden/recordings/differences-http.md lists the differences.
//
// A request under /nacos/v1/ns passes the service name filter, the routing filter (which forwards to the responsible
// node), the parameter check and the handler, in this order (dispatch.go). These are Nacos's own layers, and each has
// its own error format (see failure).
//
// Unlike Nacos, a node serves an ephemeral instance itself if the responsible node is disputed or silent (standin.go).
//
// An operation has one handler for all versions. A dialect (dialect.go) selects how parameters are read (parameters.go)
// and how results and failures are wrapped. Version 2 forwards writes to their owner, which Nacos does not. Version 3
// follows the documentation and source of Nacos 3.0; there are no recordings of it.
//
// The profile nacos1 imitates Nacos 1.4.8. It has no version 2 and no parameter check, routes requests by service name,
// and answers most errors with a 500 that begins with "caused: ". Files named nacos1_* hold what only it does.
//
// As an extension, GET /instance/list and GET /instance accept read=linearizable. The answer then includes every write
// that Raft acknowledged before the request, or is a 503.
//
// The package must not know how state is stored (registry), replicated (distro, consensus) or expired (liveness).
package httpapi
