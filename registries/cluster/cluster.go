// Package cluster runs real clusters on the loopback interface, without faults, for muster up and for tests.
package cluster

import (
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
	// outputTail is how many bytes from the end of a node's output are shown if it fails.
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
}

// Start starts the nodes and waits until all are ready. Their data and output are in a folder that Close removes.
func Start(ctx context.Context, registry registries.Registry, fetched string,
	members []registries.Member) (*Cluster, error) {
	mark, err := leftovers.New()
	if err != nil {
		return nil, err
	}
	c := &Cluster{Members: members, mark: mark, Ended: make(chan error, len(members))}
	for self := range members {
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
	printed, err := os.Create(c.log(name))
	if err != nil {
		return err
	}
	defer printed.Close()
	command := exec.Command(started.Arguments[0], started.Arguments[1:]...)
	command.Env = append(append(access.Without(os.Environ()), c.mark.Environment()), started.Environment...)
	command.Stdout, command.Stderr = printed, printed
	// Keep the terminal's Ctrl-C from the nodes: muster stops them itself.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := command.Start(); err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	n := &node{command, make(chan struct{})}
	c.nodes = append(c.nodes, n)
	go func() {
		defer close(n.done)
		err := command.Wait()
		c.Ended <- fmt.Errorf("%s exited (%v); last output: %s", name, err, c.last(name))
	}()
	return nil
}

// await waits until all nodes are ready.
func (c *Cluster) await(ctx context.Context, registry registries.Registry) error {
	ctx, cancel := context.WithTimeoutCause(ctx, registry.Facts().Starts, errors.New("startup timed out"))
	defer cancel()
	for _, member := range c.Members {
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
				return fmt.Errorf("%s is not ready: %w (status request: %v); last output: %s",
					member.Name, context.Cause(ctx), err, c.last(member.Name))
			case <-time.After(askEvery):
			}
		}
	}
	return nil
}

// PID returns the process ID of the member with an index.
func (c *Cluster) PID(member int) int { return c.nodes[member].command.Process.Pid }

func (c *Cluster) log(name string) string { return filepath.Join(c.mark.Folder, name+".log") }

// last returns the end of a node's output.
func (c *Cluster) last(name string) string {
	text, err := os.ReadFile(c.log(name))
	if err != nil {
		return err.Error()
	}
	tail := strings.TrimSpace(strings.ToValidUTF8(string(text[max(0, len(text)-outputTail):]), ""))
	return strings.ReplaceAll(tail, "\n", "\n    ") // so that no line looks like muster's own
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
