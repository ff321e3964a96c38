package clients

import (
	"fmt"
	"io"
	"strings"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// A stand-in is one of muster's own clients in the place of a team's provider or consumer. Like these, it prints no
// history.

// standInConsumer is the value of --stand-in for a consumer. Any other value is a provider's IP address.
const standInConsumer = "consumer"

// joinStandIn adds the only client of a stand-in. A consumer prints each list.
func (r *roster) joinStandIn() {
	r.printer.Replace(func(output io.Writer, record model.Record) {
		if r.StandIn == standInConsumer && record.Call == model.Pushed {
			fmt.Fprintln(output, "providers:", strings.Join(callable(record.Instances), " "))
		}
	})
	service := r.Applications.Scoped()
	r.join(r.StandIn, draw.Stream(r.Seed, r.StandIn).IntN(r.Cluster.Members()), func(w *worker.Worker) (actor, error) {
		if r.StandIn == standInConsumer {
			return newSubscriber(w, service)
		}
		c := newEphemeralClient(w, 1, 1, []model.Service{service})
		c.instance.IP = r.StandIn
		return c, w.Connect(service.Namespace, c.recordRedo)
	})
}
