package clients

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"

	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/run"
)

// dispatcher performs the routine operations of a plan. The stage appends them to a file, and then sends SIGUSR2.
type dispatcher struct {
	roster *roster
	// operators holds the operator of each client that an operation has named.
	operators map[string]*planOperator
	working   sync.WaitGroup
}

// joinDispatcher adds the dispatcher, if the plan has operations.
func (r *roster) joinDispatcher() {
	if r.Operations != "" {
		r.drained = make(worker.Drained, len(r.Cluster.Nodes))
		r.owners = map[string]*owner{}
		r.actors = append(r.actors, &dispatcher{roster: r, operators: map[string]*planOperator{}})
	}
}

// balance lets a client choose its nodes as those of the load do.
func (r *roster) balance(w *worker.Worker) {
	w.Drained = r.drained
	if r.Balanced {
		w.Balance()
	}
	w.MayRoam()
}

// admit puts an ephemeral or a persistent client behind the load balancer, and lets operations name it. It returns nil
// if the plan has none.
func (r *roster) admit(w *worker.Worker) *owner {
	r.balance(w)
	if r.owners == nil {
		return nil
	}
	o := &owner{node: w.Preferred}
	r.owners[w.Name] = o
	w.OnOutcome = o.note
	return o
}

func (d *dispatcher) work(ctx context.Context) {
	defer d.working.Wait()
	appended := make(chan os.Signal, 1)
	signal.Notify(appended, syscall.SIGUSR2)
	defer signal.Stop(appended)
	// A process that has been restarted must know the drained nodes, and must not repeat any request.
	earlier := d.read()
	for _, operation := range earlier {
		d.balance(operation)
	}
	for seen := len(earlier); ; {
		select {
		case <-ctx.Done():
			return
		case <-appended:
		}
		for all := d.read(); seen < len(all); seen++ {
			d.balance(all[seen])
			d.request(ctx, all[seen])
		}
	}
}

// read returns the operations so far. After an error, which it logs, it returns those that precede it.
func (d *dispatcher) read() (all []run.Operation) {
	text, err := os.ReadFile(d.roster.Operations)
	for lines := json.NewDecoder(bytes.NewReader(text)); err == nil && lines.More(); {
		var operation run.Operation
		if err = lines.Decode(&operation); err == nil {
			all = append(all, operation)
		}
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.roster.Log.Error("workload.operations", "error", err.Error())
	}
	return all
}

// balance performs an operation if it is aimed at a node.
func (d *dispatcher) balance(operation run.Operation) {
	index := slices.IndexFunc(d.roster.Cluster.Nodes, func(n protocol.Node) bool { return n.Name == operation.Target })
	if index < 0 {
		return
	}
	drains := operation.Kind == run.KindDrainNode
	d.roster.drained[index].Store(drains)
	outcome := "the load balancer put " + operation.Target + " back"
	if drains {
		outcome = "the load balancer took " + operation.Target + " out"
	}
	d.report(operation, true, outcome)
}

// request starts an operation if it is aimed at a client of this process. It follows the earlier ones on that client.
func (d *dispatcher) request(ctx context.Context, operation run.Operation) {
	target := d.roster.owners[operation.Target]
	if target == nil {
		return
	}
	o := d.operators[operation.Target]
	if o == nil {
		w, err := d.roster.newWorker(model.OperatorOf(operation.Target), d.roster.Load.Timeout)
		if err != nil {
			d.roster.printer.Abort(err)
			return
		}
		w.Preferred = target.node
		w.Drained = d.roster.drained
		w.Lockstep = 0
		o = &planOperator{Worker: w, target: target}
		d.operators[operation.Target] = o
	}
	previous, finished := o.finished, make(chan struct{})
	o.finished = finished
	d.working.Go(func() {
		defer close(finished)
		if previous != nil {
			<-previous
		}
		done, outcome := o.perform(ctx, operation)
		d.report(operation, done, outcome)
	})
}

func (d *dispatcher) report(operation run.Operation, done bool, outcome string) {
	d.roster.Log.Info(run.EventOperation, "step", operation.Step, "target", operation.Target, "done", done,
		"outcome", d.roster.Cluster.Redact(outcome))
}

// Close does nothing: an operator has only idle HTTP connections.
func (d *dispatcher) Close() {}
