package loopback

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"muster/model/sleep"
)

// This file runs servers as processes of this computer, for tests and for the maintainers' measurements.

// Server is a started process.
type Server struct {
	Command *exec.Cmd
	log     string
	// ended is closed when the process has exited. exit may be read from then on.
	ended chan struct{}
	exit  error
}

// StartNode starts muster's node, with its data and its log in folder. Without members it runs alone.
func StartNode(program, folder, address string, members []string, flags ...string) (*Server, error) {
	arguments := []string{"--addr", address, "--data", filepath.Join(folder, "data")}
	if len(members) > 0 {
		arguments = append(arguments, "--members", strings.Join(members, ","))
	}
	return Start(exec.Command(program, append(arguments, flags...)...), folder)
}

// Start starts a command. Its output goes to PROGRAM.log in folder, which is created if necessary.
func Start(command *exec.Cmd, folder string) (*Server, error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(folder, filepath.Base(command.Path)+".log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", command.Path, err)
	}
	s := &Server{Command: command, log: log.Name(), ended: make(chan struct{})}
	go func() {
		defer close(s.ended)
		s.exit = command.Wait()
	}()
	return s, nil
}

// Await calls ready at an interval until it succeeds. It fails after limit, or as soon as one of the servers exits.
func Await(ctx context.Context, limit, interval time.Duration, ready func(context.Context) error, of ...*Server) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		err := ready(ctx)
		if err == nil {
			return nil
		}
		var logs string
		for _, s := range of {
			select {
			case <-s.ended:
				return fmt.Errorf("%s exited:\n%s", s.Command, s.Log())
			default:
				logs += "; see " + s.log
			}
		}
		if !sleep.For(ctx, interval) {
			return fmt.Errorf("%w: %w%s", ctx.Err(), err, logs)
		}
	}
}

// Stop sends SIGTERM, and kills the process after limit. It returns nil if the exit status is 0.
func (s *Server) Stop(limit time.Duration) error {
	_ = s.Command.Process.Signal(syscall.SIGTERM) // it may have exited already
	defer time.AfterFunc(limit, func() { _ = s.Command.Process.Kill() }).Stop()
	<-s.ended
	return s.exit
}

// Log returns what the process has printed, or "" if its log cannot be read.
func (s *Server) Log() string {
	text, _ := os.ReadFile(s.log)
	return string(text)
}
