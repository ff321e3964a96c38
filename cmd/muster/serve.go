//go:build !lean

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/stored"
)

func newServeCommand() *cobra.Command {
	var s stored.Server
	command := &cobra.Command{
		Use:   "serve [FOLDER]",
		Short: "Open runs in a browser, and inspect or fork them at any moment",
		Long: `Serves the reports of the runs in FOLDER (./runs by default) and prints the address. The timeline of a
simulated run gains buttons that decode its messages, fork it at the chosen moment, trace one second in full, and show
the state of all machines. Others show a machine's stacks at that moment, send it an HTTP request, or tell the life of
an instance. Each button runs a muster command that you could also type. The folder of a sweep opens at its summary.

The server listens on 127.0.0.1 only, and refuses requests that name another host or come from another site. Its address
has a random part, which keeps out other users. To use it from another computer, forward the port with ssh -L.`,
		Example: `  muster serve
  muster serve runs/leader-isolated-seed7 --port 8080`,
		Args: needs(0, 1, "one run folder, or one folder of runs"),
		RunE: func(command *cobra.Command, arguments []string) error {
			s.Folder, s.Stdout = append(arguments, "runs")[0], command.OutOrStdout()
			return s.Run(command.Context())
		},
	}
	command.Flags().IntVar(&s.Port, "port", 0, "port `number` to listen on (default: any free port)")
	command.Flags().StringVarP(&s.Forks, "out", "o", "futures", "`folder` for forked runs")
	return command
}
