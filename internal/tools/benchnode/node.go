package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"muster/nodes/loopback"
	"muster/nodes/rpc"

	"github.com/prometheus/procfs"
)

// startTime is how long a node has to answer.
const startTime = 60 * time.Second

// node is a node's process.
type node struct {
	// address is that of its HTTP API.
	address string
	// started is how long it took until it answered clients.
	started time.Duration
	command *exec.Cmd
	// ended is closed when the process has ended.
	ended chan struct{}
	log   string
}

// startNode starts a node with a data folder, alone or as one of several members, and waits until it serves clients.
func startNode(ctx context.Context, program, address, folder string, members ...string) (*node, error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(folder, "log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	arguments := []string{"--addr", address, "--data", filepath.Join(folder, "data"), "--health-checks=false"}
	if len(members) > 0 {
		arguments = append(arguments, "--members", strings.Join(members, ","))
	}
	n := &node{
		address: address, command: exec.Command(program, arguments...), ended: make(chan struct{}), log: log.Name(),
	}
	n.command.Stderr = log
	began := time.Now()
	if err := n.command.Start(); err != nil {
		return nil, fmt.Errorf("start a node: %w", err)
	}
	go func() {
		defer close(n.ended)
		_ = n.command.Wait() // the node's log shows why it exited
	}()
	if err := n.ready(ctx); err != nil {
		return nil, errors.Join(err, n.stop())
	}
	n.started = time.Since(began)
	return n, nil
}

// ready waits until clients can connect: the node opens their ports last, gRPC's after HTTP's.
func (n *node) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	at, err := rpc.Offset(n.address, rpc.SDKOffset)
	if err != nil {
		return err
	}
	for {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", at)
		if err == nil {
			return conn.Close()
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the node at %s does not answer; see %s: %w", n.address, n.log, err)
		case <-n.ended:
			text, _ := os.ReadFile(n.log) // the message is useful even without the log
			return fmt.Errorf("the node at %s exited: %s", n.address, bytes.TrimSpace(text))
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// stop sends SIGTERM, and kills the node if it does not exit in time.
func (n *node) stop() error {
	if err := n.command.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("stop the node: %w", err)
	}
	select {
	case <-n.ended:
	case <-time.After(startTime):
		_ = n.command.Process.Kill() // this fails only if the node has just exited
		<-n.ended
	}
	return nil
}

func (n *node) processor() (time.Duration, error) {
	stat, err := n.stat()
	return time.Duration(stat.CPUTime() * float64(time.Second)), err
}

// memory returns the node's resident memory in bytes.
func (n *node) memory() (int64, error) {
	stat, err := n.stat()
	return int64(stat.ResidentMemory()), err
}

// stat reads the node's /proc/PID/stat.
func (n *node) stat() (procfs.ProcStat, error) {
	process, err := procfs.NewProc(n.command.Process.Pid)
	if err != nil {
		return procfs.ProcStat{}, fmt.Errorf("read the node's process statistics (requires Linux): %w", err)
	}
	return process.Stat()
}

// freeAddress returns where a node can listen.
func freeAddress() (string, error) {
	addresses, err := loopback.Addresses(1)
	if err != nil {
		return "", err
	}
	return addresses[0], nil
}
