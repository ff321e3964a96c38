package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/registries"
)

// newWorker returns a worker for that many nodes, which prints to output. driver may be nil.
func newWorker(t *testing.T, nodes int, driver protocol.Driver, output io.Writer) *Worker {
	cluster := protocol.Cluster{Driver: driver}
	for i := range nodes {
		cluster.Nodes = append(cluster.Nodes, protocol.Node{Name: fmt.Sprint("n", i+1), URL: "http://127.0.0.1:1"})
	}
	printer := history.NewPrinter(output, cluster.Redact, func(err error) { t.Error(err) })
	w, err := Config{Cluster: cluster}.NewWorker(printer, time.Now(), "c", time.Minute)
	require.NoError(t, err)
	return w
}

// driverOf returns a driver with only one client.
func driverOf(client registries.Client, promises registries.Promises) protocol.Driver {
	connect := func(registries.Options) (registries.Client, error) { return client, nil }
	return protocol.Adapt(registries.Facts{Promises: promises}, connect)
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
	w := newWorker(t, 3, driverOf(driver, registries.Promises{Sessions: true}), io.Discard)
	w.Preferred = 1
	for range 12 {
		w.Query(t.Context(), model.Service{Name: "orders"}, true, model.ReadLocal)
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
		subscription *Subscription
		last         int
		down         time.Duration
		want         string
	}{
		"steady": {&Subscription{}, 1, 0, "subscribed, n1 0, n1 1, unsubscribed"},
		"behind": {&Subscription{Stalls: []time.Duration{
			2500 * time.Millisecond,
		}}, 4, 0, "subscribed, unsubscribed, subscribed, n1 3, n1 4, unsubscribed"},
		"failover": {&Subscription{}, 0, 5 * time.Second, "subscribed, unserved, n2 0, unsubscribed"},
		"return": {
			&Subscription{Returns: true}, 0, 5 * time.Second, "subscribed, unserved, n2 0, n1 0, unsubscribed",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			var output bytes.Buffer
			driven := counting{last: test.last, up: time.Now().Add(test.down)}
			w := newWorker(t, 2, driverOf(driven, registries.Promises{}), &output)
			w.Subscribe(t.Context(), test.subscription)
			time.Sleep(time.Minute)
			w.Unsubscribe(t.Context(), test.subscription, true)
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
