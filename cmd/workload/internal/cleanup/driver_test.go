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
	// keeps makes it acknowledge a deregistration without an effect.
	keeps bool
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
	if err := ctx.Err(); err != nil || d.keeps {
		return err
	}
	d.stored[s] = slices.DeleteFunc(d.stored[s], func(other model.Instance) bool { return other.Port == i.Port })
	return nil
}

func threeNodesOf(driver protocol.Driver) protocol.Cluster {
	nodes := []protocol.Node{{URL: "http://a:1"}, {URL: "http://b:1"}, {URL: "http://c:1"}}
	return protocol.Cluster{Nodes: nodes, Driver: driver}
}

func TestCleanWithDriver(t *testing.T) {
	for down, failure := range []string{"", "at a:1: list", "at b:1: list"} {
		synctest.Test(t, func(t *testing.T) {
			mine := model.Service{Namespace: "mine", Group: model.DefaultGroup, Name: "persistent-2"}
			theirs := model.Service{Namespace: "theirs", Group: model.DefaultGroup, Name: "persistent-2"}
			leased := model.Service{Namespace: "mine", Group: model.DefaultGroup, Name: "ephemeral-1"}
			driver := &storingDriver{down: down, stored: map[model.Service][]model.Instance{
				mine: {{Port: 1}, {Port: 2}}, theirs: {{Port: 1}}, leased: {{Port: 1, Ephemeral: true}},
			}}
			load := model.Load{PersistentClients: 1, PersistentServices: 2, EphemeralServices: 1}
			job := cleanup.Job{Cluster: threeNodesOf(driver), Load: load}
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

func TestCleanDoesNotTrustAnAcknowledgement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leased := model.Service{Namespace: "mine", Group: model.DefaultGroup, Name: "ephemeral-1"}
		driver := &storingDriver{keeps: true, stored: map[model.Service][]model.Instance{
			leased: {{IP: "10.1.0.1", Port: 1, Ephemeral: true}},
		}}
		job := cleanup.Job{Cluster: threeNodesOf(driver), Load: model.Load{EphemeralServices: 1}}
		require.ErrorContains(t, job.Run(t.Context(), "mine"), "still listed: 10.1.0.1:1 of "+leased.String())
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
			storing := &storingDriver{stored: stored}
			driver := interruptedDriver{storing, func() {
				storing.down = down
				interrupt()
			}}
			cluster := protocol.Cluster{Nodes: []protocol.Node{{Name: "n1", URL: "http://127.0.0.1:1"}}, Driver: driver}
			persistent := trial.CheckOptions{Persistent: true}
			err := trial.Check(ctx, cluster, model.HTTP, persistent, io.Discard)
			require.Len(t, stored, 1)
			for service, left := range stored {
				if down > 0 {
					require.ErrorContains(t, err, service.Namespace+" is incomplete")
				} else {
					require.NoError(t, err)
					require.Empty(t, left)
				}
			}
		})
	}
}
