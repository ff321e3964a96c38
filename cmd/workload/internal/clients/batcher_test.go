package clients

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

func TestABatchNeverHasAndDropsAnInstance(t *testing.T) {
	b := newBatcher(unconnected(model.Load{}), 1, model.Service{})
	for range 100 { // none is acknowledged
		ports := map[int]bool{}
		for _, instance := range append(b.redraw(), b.dropped...) {
			require.False(t, ports[instance.Port])
			ports[instance.Port] = true
		}
	}
}

// unconnected returns a worker that can only draw.
func unconnected(load model.Load) *worker.Worker {
	return &worker.Worker{Load: load, Recorder: new(history.Recorder), Random: rand.New(rand.NewPCG(1, 1))}
}
