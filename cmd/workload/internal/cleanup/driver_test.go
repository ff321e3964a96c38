//go:build !wasip1

package cleanup_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/cleanup"
	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/trial"
	"muster/model"
	"muster/registries"
)

// storingDriver is a registry whose first nodes are down.
type storingDriver struct {
	registries.Connector
	registries.Client
	down   int
	stored map[model.Service][]model.Instance
}

func (d *storingDriver) Facts() registries.Facts                               { return registries.Facts{} }
func (d *storingDriver) Connect(registries.Options) (registries.Client, error) { return d, nil }
func (d *storingDriver) Close()                                                {}

func (d *storingDriver) List(_ context.Context, node int, s model.Service, _ model.ReadMode) ([]model.Instance, error) {
	if node < d.down {
		return nil, errors.New("connection refused")
	}
	return slices.Clone(d.stored[s]), nil
}

func (d *storingDriver) Deregister(ctx context.Context, _ int, s model.Service, i model.Instance) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	d.stored[s] = slices.DeleteFunc(d.stored[s], func(other model.Instance) bool { return other.Port == i.Port })
	return nil
}

func threeNodesOf(driver protocol.Driver) protocol.Cluster {
	return protocol.Cluster{Nodes: make([]protocol.Node, 3), Driver: driver}
}

func TestCleanWithDriver(t *testing.T) {
	for down, failure := range []string{"", "", "instances without a lease may be left"} {
		synctest.Test(t, func(t *testing.T) {
			mine := model.Service{Namespace: "mine", Group: model.DefaultGroup, Name: "persistent-2"}
			theirs := model.Service{Namespace: "theirs", Group: model.DefaultGroup, Name: "persistent-2"}
			leased := model.Service{Namespace: "mine", Group: model.DefaultGroup, Name: "ephemeral-1"}
			driver := &storingDriver{down: down, stored: map[model.Service][]model.Instance{
				mine: {{Port: 1}, {Port: 2}}, theirs: {{Port: 1}}, leased: {{Port: 1, Ephemeral: true}},
			}}
			load := model.Load{PersistentClients: 1, PersistentServices: 2, EphemeralServices: 1}
			job := cleanup.Job{Cluster: threeNodesOf(driver), Load: load, Log: noLog}
			if err := job.Run(t.Context(), "mine"); failure == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, failure)
			}
			require.Empty(t, driver.stored[mine])
			require.Empty(t, driver.stored[leased])
			require.Len(t, driver.stored[theirs], 1)
		})
	}
}

func TestCleanWithDriverLetsUnreachableLeasesExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		job := cleanup.Job{
			Cluster: threeNodesOf(&storingDriver{down: 3}), Load: model.Load{EphemeralServices: 1}, Log: noLog,
		}
		require.NoError(t, job.Run(t.Context(), "mine"))
	})
}

// interruptedDriver stores a registration, but loses the answer while the user presses Ctrl-C.
type interruptedDriver struct {
	*storingDriver
	interrupt func()
}

func (d interruptedDriver) Connect(registries.Options) (registries.Client, error) { return d, nil }

func (d interruptedDriver) Register(_ context.Context, _ int, s model.Service, i model.Instance) error {
	d.stored[s] = append(d.stored[s], i)
	d.interrupt()
	return errors.New("connection reset")
}

func TestAnInterruptedCheckRemovesItsInstanceOrFails(t *testing.T) {
	for down := range 2 {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			stored := map[model.Service][]model.Instance{}
			driver := interruptedDriver{&storingDriver{down: down, stored: stored}, interrupt}
			cluster := protocol.Cluster{Nodes: []protocol.Node{{Name: "n1", URL: "http://127.0.0.1:1"}}, Driver: driver}
			persistent := trial.CheckOptions{Persistent: true}
			err := trial.Check(ctx, cluster, model.HTTP, persistent, io.Discard, noLog)
			require.Len(t, stored, 1)
			for service, left := range stored {
				if down > 0 {
					require.ErrorContains(t, err, service.Namespace+": instances without a lease may be left")
				} else {
					require.NoError(t, err)
					require.Empty(t, left)
				}
			}
		})
	}
}
