package cleanup_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/cleanup"
	"muster/cmd/workload/internal/clients"
	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client/clienttest"
)

// stage is three nodes in memory.
type stage struct {
	*clienttest.Network
	registry *clienttest.Registry
}

func nodeAddress(number int) string { return fmt.Sprintf("10.0.0.%d:8848", number+1) }

// leftovers returns a stage on which a run has left something, and the job that is to clean it up.
func leftovers(t *testing.T) (stage, cleanup.Job) {
	s := stage{clienttest.New(t), clienttest.NewRegistry()}
	cluster := protocol.Cluster{Dial: s.Dial}
	for number := range 3 {
		s.Serve(nodeAddress(number), s.registry.Node(number))
		cluster.Nodes = append(cluster.Nodes, protocol.Node{Name: "n", URL: "http://" + nodeAddress(number)})
	}
	load := model.Load{
		EphemeralClients: 4, EphemeralServices: 2, PersistentClients: 6, PersistentServices: 2,
		OperationsPerSecond: 10, Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, Namespace: "a-run-of-its-own",
	}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
	defer cancel()
	_, err := clients.Process{Config: worker.Config{Cluster: cluster, Load: load, Seed: 7}}.Run(ctx, io.Discard)
	require.NoError(t, err)
	require.Equal(t, 4, s.registry.Services())
	return s, cleanup.Job{Cluster: cluster}
}

func TestClean(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, job := leftovers(t)
		failures := 5
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if failures--; failures >= 0 {
				return clienttest.NotDone
			}
			return clienttest.Nothing
		})
		require.NoError(t, job.Run(t.Context(), "a-run-of-its-own"))
		require.Zero(t, s.registry.Services(), "although the nodes fail now and then")
	})
}

func TestCleanNeedsALookAtEveryAddress(t *testing.T) {
	for want, prepare := range map[string]func(stage, *cleanup.Job){
		"at 10.0.0.3:8848: list":                  func(s stage, _ *cleanup.Job) { s.Stop(nodeAddress(2)) },
		"at the gRPC port of 10.0.0.1:8848: list": func(_ stage, j *cleanup.Job) { j.Load.Protocol = model.GRPC },
	} {
		synctest.Test(t, func(t *testing.T) {
			s, job := leftovers(t)
			prepare(s, &job)
			require.ErrorContains(t, job.Run(t.Context(), "a-run-of-its-own"), want)
			require.Zero(t, s.registry.Services())
		})
	}
}

func TestCleanSaysWhatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, job := leftovers(t)
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if r.Method == http.MethodDelete {
				return clienttest.Refused
			}
			return clienttest.Nothing
		})
		err := job.Run(t.Context(), "a-run-of-its-own")
		require.ErrorContains(t, err, "4 services are left in a-run-of-its-own")
		require.ErrorContains(t, err, "refused with status 400")
	})
}

func TestCleanKeepsOffTheDefaultNamespace(t *testing.T) {
	err := cleanup.Job{}.Run(t.Context(), "public")
	require.ErrorContains(t, err, "refusing to empty the shared default namespace")
}
