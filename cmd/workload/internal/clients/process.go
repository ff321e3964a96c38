package clients

import (
	"context"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/sleep"
)

// Process is the configuration of one workload process. Only Config is required.
type Process struct {
	worker.Config
	// Beside, if not empty, limits the workload to the clients that prefer the node of this name.
	Beside string
	// Part limits it further, if there are too many for one process.
	Part Part
	// Balanced puts the ephemeral and persistent clients behind a load balancer.
	Balanced bool
	// Operations is the file of routine operations, or empty if the plan has none.
	Operations string
	// Withdraws makes a driver's clients deregister their instances at the end.
	Withdraws bool
	// Applications are observed besides the load. Consumers holds the URLs at which they serve their lists, if they do.
	Applications model.Applications
	Consumers    []protocol.Node
	// Requested holds the URL of Applications.Request at each consumer.
	Requested []protocol.Node
	// Secrets are those that a consumer may repeat in a response.
	Secrets *secret.Set
	// Providers are the machines whose listed ports are probed.
	Providers []run.Machine
	// StandIn, if not empty, makes the process one of the applications instead: "consumer", or a provider's IP address.
	StandIn string
	// Log gets what Operations and Applications report, and the habits of clients that differ.
	Log *slog.Logger

	// listen opens a port for a server; nil means listenFor.
	listen func(ctx context.Context, node string, port int) (net.Listener, error)
}

// Run runs the clients until parent ends, prints their history to output, and returns the number of operations invoked.
// It returns only its own errors; the registry's errors go into the history.
func (p Process) Run(parent context.Context, output io.Writer) (operations int, err error) {
	ctx, fail := context.WithCancelCause(parent)
	defer fail(nil)
	printer := history.NewPrinter(output, p.Cluster.Redact, fail)
	printer.Lifetime = ctx
	p.Load = p.Load.Migrated()
	if p.listen == nil {
		p.listen = listenFor
	}
	if p.Cluster.Access.API != "" {
		// Checking a password is expensive. If all clients log in at once, and again after each timeout, they can
		// overload a real server for the whole run.
		if err := p.Cluster.ShareLogin(ctx); err != nil {
			return 0, err
		}
	}
	actors, err := p.newActors(printer)
	defer func() {
		for _, a := range actors {
			a.Close()
		}
		operations = printer.Operations() // connections redo until they are closed
	}()
	if err != nil {
		return 0, err
	}
	var working sync.WaitGroup
	p.Cluster.WatchSpares(ctx, working.Go)
	for _, a := range actors {
		working.Go(func() { a.work(ctx) })
	}
	// The stage expects this process to live until the end. A guest waits for no signal, so without a timer the Go
	// runtime would report a deadlock once all clients are done or silent.
	for ctx.Err() == nil {
		sleep.For(ctx, time.Hour)
	}
	working.Wait()
	if p.Withdraws {
		withdraw(actors)
		p.Cluster.RevokeLeases(p.Load)
	}
	if cause := context.Cause(ctx); cause != context.Cause(parent) {
		err = cause
	}
	return operations, err
}
