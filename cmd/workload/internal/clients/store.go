package clients

import (
	"context"

	"muster/cmd/workload/internal/stores"
	"muster/cmd/workload/internal/worker"
)

// storeClients are all clients of a load that uses the registry as a store.
type storeClients struct {
	*worker.Worker
	config stores.Config
}

// joinStoreClients adds those clients. It fails unless the driver's adapter offers a store.
func (r *roster) joinStoreClients() {
	r.join("store", 0, func(w *worker.Worker) (actor, error) {
		connect, err := w.StoreConnector()
		return storeClients{w, stores.Config{
			Nodes: w.Nodes, Addresses: r.Cluster.Hosts(), Connect: connect, Load: r.Load, Seed: r.Seed,
			History: r.printer,
		}}, err
	})
}

func (s storeClients) work(ctx context.Context) {
	if err := s.config.Run(ctx); err != nil {
		s.History.Abort(err)
	}
}
