package protocol

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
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
		f := &Driven{Client: answering{err: c.err}, timeout: time.Second}
		for call, want := range map[model.Call]model.Phase{
			model.Register: c.write, model.Update: c.write, model.Deregister: c.write, model.Heartbeat: c.write,
			model.Query: c.read, model.Observe: c.read,
		} {
			_, answer := f.Do(t.Context(), 2, model.Record{Call: call, Instance: &model.Instance{}})
			require.Equal(t, want, answer.Outcome, "%s that ends with %v", call, c.err)
			require.Equal(t, 2, answer.Node)
			require.Equal(t, c.registersAnewAfter, errors.Is(answer.Err, client.ErrNotRegistered))
		}
	}
}

// suspending is an adapter that has only the optional method Suspend.
type suspending struct{ registries.Adapter }

func (suspending) Suspend() {}

func TestOnlyAClientThatRenewsOnRequestSkipsHeartbeats(t *testing.T) {
	for name, test := range map[string]struct {
		client    registries.Client
		onRequest bool
		want      bool
	}{
		"a plain adapter":            {completed{}, false, true},
		"an adapter with Suspend":    {completed{suspending{}}, false, false},
		"a client with all methods":  {answering{}, false, false},
		"one that renews on request": {answering{}, true, true},
	} {
		renews := mayRenewItself(test.client, registries.Promises{RenewsOnRequest: test.onRequest})
		assert.Equal(t, test.want, !renews, name)
	}
}
