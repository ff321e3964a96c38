// Command muster runs scenarios on the simulated and the live stage, judges the runs and writes reports.
//
// It only connects the other packages. Each subcommand is documented in its help, such as muster help simulate.
package main
