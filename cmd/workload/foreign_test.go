package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
	"muster/registries"
)

// answering is a registry's client that ends every call with one error.
type answering struct {
	registries.Client
	err error
}

func (a answering) Register(context.Context, int, model.Service, model.Instance) error { return a.err }
func (a answering) Renew(context.Context, int, model.Service, model.Instance) error    { return a.err }
func (a answering) Deregister(context.Context, int, model.Service, model.Instance) error {
	return a.err
}
func (a answering) List(context.Context, int, model.Service, model.ReadMode) ([]model.Instance, error) {
	return []model.Instance{}, a.err
}

// What a driver's error leaves open stands in the history: whether a write may have happened, and who has to register
// again.
func TestOutcomesOfDrivers(t *testing.T) {
	for _, c := range []struct {
		err                error
		write, read        model.Phase
		registersAnewAfter bool
	}{
		{nil, model.OK, model.OK, false},
		{errors.New("no answer"), model.Unknown, model.Fail, false},
		{context.DeadlineExceeded, model.Unknown, model.Fail, false},
		{fmt.Errorf("%w: connection refused", registries.ErrNotDone), model.Fail, model.Fail, false},
		{fmt.Errorf("%w: lease", registries.ErrNotRegistered), model.Fail, model.Fail, true},
	} {
		f := &foreign{Client: answering{err: c.err}, timeout: time.Second}
		for call, want := range map[model.Call]model.Phase{
			model.Register: c.write, model.Update: c.write, model.Deregister: c.write, model.Heartbeat: c.write,
			model.Query: c.read, model.Observe: c.read,
		} {
			_, answer := f.do(t.Context(), 2, model.Record{Call: call, Instance: &model.Instance{}})
			require.Equal(t, want, answer.Outcome, "%s that ends with %v", call, c.err)
			require.Equal(t, 2, answer.Node)
			require.Equal(t, c.registersAnewAfter, errors.Is(answer.Err, client.ErrNotRegistered))
		}
	}
}

// secondDown is a registry's client that records the nodes that it reads at. Node 1 does not answer.
type secondDown struct {
	registries.Client
	asked []int
}

func (s *secondDown) List(_ context.Context, node int, _ model.Service, _ model.ReadMode) ([]model.Instance, error) {
	if s.asked = append(s.asked, node); node == 1 {
		return nil, context.DeadlineExceeded
	}
	return []model.Instance{}, nil
}

func TestASessionReadsAtOneNodeUntilItFails(t *testing.T) {
	driver := &secondDown{}
	w := &worker{
		nodes: []string{"n1", "n2", "n3"}, preferred: 1, random: rand.New(rand.NewPCG(1, 1)),
		history: newHistory(io.Discard, nil), foreign: &foreign{Client: driver, timeout: time.Second, session: true},
	}
	for range 12 {
		w.query(t.Context(), model.Service{Name: "orders"}, true, model.ReadLocal)
	}
	require.Equal(t, []int{1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2}, driver.asked)
}
