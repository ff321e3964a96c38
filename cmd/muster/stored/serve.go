package stored

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/runs"
	"muster/reports"
)

// This file implements muster serve. It shows run folders in a browser, and runs the muster commands that their
// timelines request.

// Server serves a folder on 127.0.0.1, below a random path.
type Server struct {
	// Folder is a run, a folder of runs, or the folder of a sweep.
	Folder string
	// Forks receives the runs that users fork.
	Forks string
	// Port is the TCP port; 0 means any free one.
	Port   int
	Stdout io.Writer
}

// Run prints the server's address and serves until ctx ends.
func (s Server) Run(ctx context.Context) error {
	if info, err := os.Stat(s.Folder); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a file; give a run folder, or a folder of runs", s.Folder)
	}
	if _, err := runs.Find([]string{s.Folder}); err != nil && reports.ServedSweep(os.DirFS(s.Folder), ".") == nil {
		return err
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", s.Port))
	if err != nil {
		return fmt.Errorf("--port %d: %w; choose a free port up to 65535, or leave out --port", s.Port, err)
	}
	// Every user of the computer can connect. A cookie would not do, because browsers send it to all ports of a host.
	root := "/" + rand.Text()
	fmt.Fprintf(s.Stdout, "serving %s at http://%s%s/ until Ctrl-C\n", s.Folder, listener.Addr(), root)
	return serve(ctx, listener, Handler(root, s.Folder, s.Forks, executeInChild))
}

// serve serves until ctx ends, then waits for the interrupted commands to exit.
func serve(ctx context.Context, listener net.Listener, site http.Handler) error {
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
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*exitTimeout)
	defer cancel()
	if server.Shutdown(grace) != nil {
		return server.Close()
	}
	return nil
}

// exitTimeout is how long an interrupted command may take to exit before it is killed.
const exitTimeout = 5 * time.Second

// executeInChild is an Executor that starts this program again, so that the server does not retain simulation memory.
func executeInChild(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	program, err := os.Executable()
	if err == nil {
		child := exec.CommandContext(ctx, program, arguments...)
		child.Stdout, child.Stderr, child.WaitDelay = stdout, stderr, exitTimeout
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
