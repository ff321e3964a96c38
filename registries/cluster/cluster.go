// Package cluster runs real clusters at loopback addresses, without faults, for muster up and for tests. Some servers
// also listen on other interfaces; see registries.Facts.Exposed.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"muster/model/host"
	"muster/model/serverlog"
	"muster/model/sleep"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/leftovers"
)

const (
	// askEvery is how often nodes are polled for readiness, and askTimeout how long they may take to answer.
	askEvery   = 100 * time.Millisecond
	askTimeout = 2 * time.Second
	// shutdownTimeout is how long a node may take to exit after SIGTERM before it is killed.
	shutdownTimeout = 10 * time.Second
	// outputTail is roughly how many bytes from the end of a node's output are shown if it fails.
	outputTail = 1000
)

// Cluster is a running cluster.
type Cluster struct {
	// Members are its nodes.
	Members []registries.Member
	mark    *leftovers.Mark
	nodes   []*node
	// Ended receives an error for each node that exits before Close is called.
	Ended chan error
}

// node is one process.
type node struct {
	command *exec.Cmd
	done    chan struct{}
	// output is the file with what it prints, and log is its Command.Log.
	output, log string
}

// Start starts the nodes and waits until all are ready. Their data and output are in a folder that Close removes.
// If this process ends without Close, the nodes are killed.
func Start(ctx context.Context, registry registries.Registry, fetched string,
	members []registries.Member) (*Cluster, error) {
	mark, err := leftovers.New()
	if err != nil {
		return nil, err
	}
	c := &Cluster{Members: members, mark: mark, Ended: make(chan error, len(members))}
	for self := range members {
		if self > 0 {
			sleep.For(ctx, registry.Facts().StartInterval)
		}
		if err := c.start(registry, fetched, self); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	if err := c.await(ctx, registry); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// start starts one node.
func (c *Cluster) start(registry registries.Registry, fetched string, self int) error {
	name := c.Members[self].Name
	data := filepath.Join(c.mark.Folder, name)
	if err := os.Mkdir(data, 0o777); err != nil {
		return err
	}
	started, err := registry.Command(fetched, c.Members, self, data)
	if err == nil {
		err = started.WriteFiles()
	}
	if err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	printed, err := os.Create(data + ".log")
	if err != nil {
		return err
	}
	defer printed.Close()
	command := exec.Command(started.Arguments[0], started.Arguments[1:]...)
	command.Env = append(append(access.Without(os.Environ()), c.mark.Environment()), started.Environment...)
	command.Dir = started.Folder
	command.Stdout, command.Stderr = printed, printed
	// Keep the terminal's Ctrl-C from the nodes: muster stops them itself.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Credential: inGroup(c.Members[self].Group)}
	release, err := host.StartGuarded(command)
	if err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	n := &node{command: command, done: make(chan struct{}), output: printed.Name(), log: started.Log}
	c.nodes = append(c.nodes, n)
	go func() {
		defer close(n.done)
		_ = command.Wait() // ProcessState has the result
		release()
		status, _ := command.ProcessState.Sys().(syscall.WaitStatus)
		if status.Signal() == syscall.SIGKILL { // its log cannot explain that
			c.Ended <- fmt.Errorf("%s exited (%v)", name, command.ProcessState)
			return
		}
		c.Ended <- fmt.Errorf("%s exited (%v); %s", name, command.ProcessState, n.explain())
	}()
	return nil
}

// inGroup returns this process's credential with another group ID, or nil for 0.
func inGroup(group int) *syscall.Credential {
	if group == 0 {
		return nil
	}
	return &syscall.Credential{Uid: uint32(os.Getuid()), Gid: uint32(group), NoSetGroups: true}
}

// MaySetGroup reports whether nodes can have a Member.Group. That needs root, and a user namespace must map the ID.
func MaySetGroup(group int) bool {
	trial := exec.Command("/bin/sh", "-c", "")
	trial.SysProcAttr = &syscall.SysProcAttr{Credential: inGroup(group)}
	return trial.Run() == nil
}

// await waits until all nodes are ready.
func (c *Cluster) await(ctx context.Context, registry registries.Registry) error {
	ctx, cancel := context.WithTimeoutCause(ctx, registry.Facts().Starts, errors.New("startup timed out"))
	defer cancel()
	for i, member := range c.Members {
		for {
			asked, answered := context.WithTimeout(ctx, askTimeout)
			state, err := registry.Ask(asked, new(net.Dialer).DialContext, member)
			answered()
			if err == nil && state.Serves {
				break
			}
			select {
			case err := <-c.Ended:
				return err
			case <-ctx.Done():
				return fmt.Errorf("%s is not ready: %w (status request: %v); %s",
					member.Name, context.Cause(ctx), err, c.nodes[i].explain())
			case <-time.After(askEvery):
			}
		}
	}
	return nil
}

// PID returns the process ID of the member with an index.
func (c *Cluster) PID(member int) int { return c.nodes[member].command.Process.Pid }

// explain returns the cause of a node's failure, or else the end of its log.
func (n *node) explain() string {
	logged, printed := serverlog.Tail(n.log, 0), serverlog.Tail(n.output, 0)
	if cause := cmp.Or(serverlog.Cause(logged), serverlog.Cause(printed)); cause != "" {
		return "cause: " + cause
	}
	text := strings.TrimSpace(cmp.Or(logged, printed))
	lineStart := strings.LastIndexByte(text[:max(0, len(text)-outputTail)], '\n') + 1
	return "last output: " + strings.ReplaceAll(text[lineStart:], "\n", "\n    ") // so that no line looks like muster's
}

// Close stops all nodes and removes their files.
func (c *Cluster) Close() error {
	var ending sync.WaitGroup
	for _, n := range c.nodes {
		ending.Go(func() {
			_ = n.command.Process.Signal(syscall.SIGTERM) // it may have exited already
			select {
			case <-n.done:
			case <-time.After(shutdownTimeout):
				_ = n.command.Process.Kill()
				<-n.done
			}
		})
	}
	ending.Wait()
	return c.mark.Close()
}
