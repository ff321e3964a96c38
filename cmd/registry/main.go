package main

import (
	"context"
	"errors"
	"flag"
	"log/slog"
	"os"
	"time"

	"muster/model/run"
	"muster/nodes/defect"
	"muster/nodes/node"
)

// stopTimeout bounds a graceful shutdown. It outlasts a request that waits 5 s for Raft, and ends well before a
// supervisor kills the node: Docker does so after 10 s.
const stopTimeout = 7 * time.Second

func main() { os.Exit(command(os.Args[1:])) }

// command runs the node and returns its exit status: 0 after a signal, 1 if it could not start or broke, 2 for a wrong
// command line.
func command(arguments []string) int {
	caught := catchSignals()
	s, err := parseFlags(arguments, os.Stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return 2
	}
	s.Log = slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: s.level})).With("node", s.Address)
	if err := runNode(s, caught); err != nil {
		s.Log.Error("the node failed", "error", err.Error())
		return 1
	}
	return 0
}

// runNode runs the node until a signal stops it or a part of it breaks.
func runNode(s settings, caught signals) error {
	ctx := caught.stop
	s.Reload = caught.members
	if s.MembersFile == "" && s.failpoints == "" {
		caught.releaseHangup()
	}
	s.Log.Info(run.EventNodeStart, "members", s.Members, "build", version)
	if len(s.unused) > 0 {
		s.Log.Warn("ignoring unknown or unsupported settings", "names", s.unused)
	}
	if len(s.Imitate) > 0 {
		s.Log.Warn("imitating the weaknesses of Nacos", "behaviours", s.Imitate)
	}
	for _, name := range defect.Enabled() {
		s.Log.Warn(run.EventFailpointEnabled, "name", name)
	}
	if s.failpoints != "" {
		if err := followFailpoints(ctx, s.failpoints, caught.failpoints, s.Log); err != nil {
			return err
		}
	}
	n, err := node.Start(ctx, s.Options)
	if err != nil {
		return err
	}
	go reportUsage(n, caught.usage, s.Log)
	s.Log.Info(run.EventNodeReady)
	reason := "signal"
	select {
	case <-ctx.Done():
	case err = <-n.Broken():
		reason = err.Error()
	}
	s.Log.Info(run.EventNodeStop, "reason", reason)
	limited, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	return errors.Join(err, n.Stop(limited))
}
