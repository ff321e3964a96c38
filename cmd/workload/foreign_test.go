package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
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

// counting is a registry's client whose watches get a list with the next weight each second, until a last one. A list
// waits for a subscriber that is busy. Node 0 is down until a time.
type counting struct {
	registries.Client
	last int
	up   time.Time
}

func (c counting) List(_ context.Context, node int, _ model.Service, _ model.ReadMode) ([]model.Instance, error) {
	if node == 0 && time.Now().Before(c.up) {
		return nil, io.EOF
	}
	return nil, nil
}

func (c counting) Watch(ctx context.Context, node int, s model.Service, learned func([]model.Instance)) error {
	if _, err := c.List(ctx, node, s, model.ReadLocal); err != nil {
		return err
	}
	for n, began := 0, time.Now(); n <= c.last; n++ {
		time.Sleep(time.Until(began.Add(time.Duration(n) * time.Second)))
		learned([]model.Instance{{IP: "10.0.0.1", Port: 80, Weight: float64(n)}})
	}
	<-ctx.Done()
	return ctx.Err()
}

func TestWatchesOfADriver(t *testing.T) {
	for name, test := range map[string]struct {
		following *following
		last      int
		down      time.Duration
		want      string
	}{
		"steady": {&following{}, 1, 0, "subscribed, n1 0, n1 1, unsubscribed"},
		"behind": {&following{stalls: []time.Duration{
			2500 * time.Millisecond,
		}}, 4, 0, "subscribed, unsubscribed, subscribed, n1 3, n1 4, unsubscribed"},
		"failover": {&following{}, 0, 5 * time.Second, "subscribed, unserved, n2 0, unsubscribed"},
		"return":   {&following{returns: true}, 0, 5 * time.Second, "subscribed, unserved, n2 0, n1 0, unsubscribed"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var output bytes.Buffer
			w := &worker{
				name: "c", nodes: []string{"n1", "n2"}, history: newHistory(&output, nil),
				foreign: &foreign{Client: counting{
					last: test.last, up: time.Now().Add(test.down),
				}, timeout: time.Second},
			}
			w.subscribe(t.Context(), test.following)
			time.Sleep(time.Minute)
			w.unsubscribe(t.Context(), test.following, true)
			var events []string
			for line := range bytes.Lines(output.Bytes()) {
				var r model.Record
				require.NoError(t, json.Unmarshal(line, &r))
				if r.Call == model.Pushed {
					events = append(events, fmt.Sprint(r.Node, " ", r.Instances[0].Weight))
				} else {
					events = append(events, string(r.Call))
				}
			}
			assert.Equal(t, test.want, strings.Join(events, ", "), name)
		})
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
		"a client with all methods":  {counting{}, false, false},
		"one that renews on request": {counting{}, true, true},
	} {
		renews := mayRenewItself(test.client, registries.Promises{RenewsOnRequest: test.onRequest})
		p := provider{worker: &worker{foreign: &foreign{renewsItself: renews}}}
		assert.Equal(t, test.want, p.canSkipHeartbeats(), name)
	}
}
