// Package cmd holds muster's programs, in its subfolders. Users run muster, which starts the others.
//
//	muster    the command line
//	registry  one node of muster's own registry; its logic is in nodes
//	workload  the clients of a run, which print its history
//	settings  reads a server's settings from its own file, a compose file, a manifest or a unit
//	decode    turns the packets of a trace into messages
//	queue     the NATS server of a sweep
//
// Start reading at cmd/muster/simulate.go. Like each command's file, it parses the flags, and leaves the work to a
// package in cmd/muster.
//
// # Where to change what
//
//	a new command                                  the steps in cmd/muster/commands.go
//	the flags or the help of a command             the file of its name, such as cmd/muster/live.go
//	a flag that selects the system under test      cmd/muster/flags_system.go
//	an exit code                                   checker/exit/exit.go
//	a flag of the node                             cmd/registry/flags.go
//	a new kind of client                           the steps in cmd/workload/internal/clients/kinds.go
//	a new registry for --registry                  the steps in registries/doc.go
//
// After a change of a flag or a help text, run make generate.
package cmd
