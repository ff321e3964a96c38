package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/exit"
	"muster/internal/runs"
	"muster/reports"
)

func newServeCommand() *cobra.Command {
	var port int
	var futures string
	command := &cobra.Command{
		Use:   "serve [FOLDER]",
		Short: "Open runs in a browser, and run them again from any moment",
		Long: `Serves the reports of the runs in a folder (./runs by default) and prints the address. The timeline of a
simulated run gains buttons that decode its messages, fork it at the chosen moment, trace one second in full, and show
the state of the world. Each runs a muster command that you could also type. A sweep's folder opens with its summary.

It listens on 127.0.0.1 only, and refuses requests that name another host or come from another site. It has no
password: every user of this computer can reach it. From another computer, forward the port with ssh -L.`,
		Example: `  muster serve
  muster serve runs/leader-isolated-seed7 --port 8080`,
		Args: needs(0, 1, "one folder: a run, or one that holds runs"),
		RunE: func(command *cobra.Command, arguments []string) error {
			folder := append(arguments, "runs")[0]
			if info, err := os.Stat(folder); err == nil && !info.IsDir() {
				return fmt.Errorf("%s is a file: want a run's folder, or one that holds runs", folder)
			}
			if _, err := runs.Find([]string{folder}); err != nil && reports.ServedSweep(os.DirFS(folder), ".") == nil {
				return err
			}
			listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				return fmt.Errorf("--port %d: %w; want a free one up to 65535, or 0 for any", port, err)
			}
			fmt.Fprintf(command.OutOrStdout(), "serving %s at http://%s/ until Ctrl-C\n", folder, listener.Addr())
			return serveSite(command.Context(), listener, newSite(folder, futures, executeInChild))
		},
	}
	command.Flags().IntVar(&port, "port", 0, "port `number` to listen on (default: any free port)")
	command.Flags().StringVarP(&futures, "out", "o", "futures", "`folder` for forked runs")
	return command
}

// serveSite serves until ctx ends, then waits for the interrupted commands to exit.
func serveSite(ctx context.Context, listener net.Listener, site http.Handler) error {
	server := &http.Server{
		Handler: site, ReadHeaderTimeout: time.Minute, BaseContext: func(net.Listener) context.Context { return ctx },
	}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	patience, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*timeToEnd)
	defer cancel()
	if server.Shutdown(patience) != nil {
		return server.Close()
	}
	return nil
}

// timeToEnd is how long an interrupted command may take before it is killed.
const timeToEnd = 5 * time.Second

// executeInChild is like execute, but uses a child process so that the server does not retain simulation memory.
func executeInChild(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	program, err := os.Executable()
	if err == nil {
		child := exec.CommandContext(ctx, program, arguments...)
		child.Stdout, child.Stderr, child.WaitDelay = stdout, stderr, timeToEnd
		child.Cancel = func() error { return child.Process.Signal(os.Interrupt) }
		if err = child.Run(); err == nil {
			return exit.OK
		}
	}
	if ended, is := errors.AsType[*exec.ExitError](err); is && ended.Exited() {
		return ended.ExitCode()
	}
	fmt.Fprintf(stderr, "muster: %v\n", err)
	return exit.Failed
}
