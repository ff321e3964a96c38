package main

import (
	"context"
	"fmt"
	"net"
	"time"

	"muster/nodes/loopback"
	"muster/nodes/rpc"

	"github.com/prometheus/procfs"
)

// startTime is how long a node has to answer, and to exit.
const startTime = 60 * time.Second

// node is a node's process.
type node struct {
	// address is that of its HTTP API.
	address string
	// started is how long it took until it answered clients.
	started time.Duration
	server  *loopback.Server
}

// startNode starts a node with a data folder, alone or as one of several members, and waits until it serves clients.
func startNode(ctx context.Context, program, address, folder string, members ...string) (*node, error) {
	grpcAddress, err := rpc.Offset(address, rpc.SDKOffset)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	server, err := loopback.StartNode(program, folder, address, members, "--health-checks=false")
	if err != nil {
		return nil, err
	}
	n := &node{address: address, server: server}
	accepts := func(ctx context.Context) error { // the node opens its clients' ports last, gRPC's after HTTP's
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", grpcAddress)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	if err := loopback.Await(ctx, startTime, 5*time.Millisecond, accepts, server); err != nil {
		n.stop()
		return nil, fmt.Errorf("wait for the node at %s: %w", address, err)
	}
	n.started = time.Since(began)
	return n, nil
}

// stop ends the process. Its exit status affects no figure.
func (n *node) stop() { _ = n.server.Stop(startTime) }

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
	process, err := procfs.NewProc(n.server.Command.Process.Pid)
	if err != nil {
		return procfs.ProcStat{}, fmt.Errorf("read the node's process statistics (requires Linux): %w", err)
	}
	return process.Stat()
}
