package clients

import (
	"time"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// roster collects the clients that one process runs.
type roster struct {
	Process
	printer   *history.Printer
	began     time.Time
	placement model.Placement
	// drained is what the clients behind the load balancer avoid, and owners holds those that operations can name. Both
	// are nil if the plan has no operations.
	drained worker.Drained
	owners  map[string]*owner

	actors []actor
	// joined counts the clients of all parts.
	joined int
	// err is the first error, after which no client joins.
	err error
}

// newActors creates the clients of the process. The caller must close them, even after an error.
func (p Process) newActors(printer *history.Printer) ([]actor, error) {
	r := &roster{Process: p, printer: printer, began: time.Now(), placement: p.Load.Place(p.Cluster.Members())}
	r.joinAll()
	return r.actors, r.err
}

// become turns a new worker into a client of some kind.
type become func(*worker.Worker) (actor, error)

// join adds a client that prefers the node with an index, and has the timeout that the load gives it.
func (r *roster) join(name string, preferred int, as become) {
	r.add(name, preferred, r.Load.TimeoutOf(name), as)
}

// joinAtEachNode adds a client for each node, whose name follows the prefix.
func (r *roster) joinAtEachNode(prefix string, timeout time.Duration, as become) {
	for i, n := range r.Cluster.Nodes {
		r.add(prefix+n.Name, i, timeout, as)
	}
}

// add adds a client, unless another process runs it.
func (r *roster) add(name string, preferred int, timeout time.Duration, as become) {
	if !r.takes(preferred) {
		return
	}
	var w *worker.Worker
	if w, r.err = r.newWorker(name, timeout); r.err != nil {
		return
	}
	w.Preferred = preferred
	if r.Load.Variety.Timeouts && !model.IsSteady(name) {
		r.Log.Info("workload.client", "name", name, "grpc", w.UsesGRPC(), "timeout", timeout.String())
	}
	var a actor
	a, r.err = as(w)
	r.enlist(a, preferred)
}

// takes counts a client that prefers a node, and reports whether this process runs it.
func (r *roster) takes(preferred int) bool {
	if r.err != nil || !r.runsClientsOf(preferred) {
		return false
	}
	r.joined++
	return r.Part.has(r.joined - 1)
}

// enlist adds an actor. One that prefers a spare waits until that has started.
func (r *roster) enlist(a actor, preferred int) {
	if preferred >= r.Cluster.Members() {
		a = deferred{a, r.Cluster.Spares.Started(preferred)}
	}
	r.actors = append(r.actors, a)
}

func (r *roster) newWorker(name string, timeout time.Duration) (*worker.Worker, error) {
	return r.NewWorker(r.printer, r.began, name, timeout)
}

// runsClientsOf reports whether this process runs the clients that prefer the node with this index.
func (r *roster) runsClientsOf(node int) bool {
	return r.Beside == "" || r.Cluster.Nodes[node].Name == r.Beside
}
