// Package model defines the data that clients, nodes and checkers share: services and instances, the load that a
// scenario asks of the clients, and the history of what they did.
//
// Start reading at history.go. A [History] has a [Record] for the invocation of each [Operation], and one for its
// completion. Then read persistent.go, where [PersistentService] specifies what a correct registry may answer.
//
// # Where to change what
//
//	a new kind of fault                          the steps in run/fault.go
//	a call that clients record                   history.go
//	a field of an instance or a service          instance.go, service.go
//	a field of a scenario's load                 load.go, variety.go
//	a file of the run folder                     run/folder.go; run/doc.go lists the files
//	an event that nodes log for the checkers     run/event.go
//	how systems differ for the checkers          run/traits.go
//	the routes and limits of Nacos's API         api/routes.go, api/limits.go
//	how users' YAML and JSON files are read      document/document.go
//
// Histories and run folders are stored, so their JSON keys must stay readable.
//
// The package opens no sockets and reads no clocks. It imports nothing of this module outside model.
package model
