// Command muster runs scenarios on the simulated and the live stage, judges the runs and writes reports.
//
// It only connects the other packages. Each subcommand is documented in its help, such as muster help simulate.
//
// With the build tag lean, it has only the commands of a first verdict, and so compiles neither the searches nor gRPC
// and NATS. For any other command line, that program builds the whole muster and runs it.
package main
