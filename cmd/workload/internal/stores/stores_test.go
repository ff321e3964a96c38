package stores

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/history"
	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
	"muster/registries/store"
)

// server is a store of keys in memory. Every tenth operation gets no answer.
type server struct {
	keys     map[string]kv.Entry
	revision uint64
	calls    int
}

func (*server) Prepare(context.Context, string) error { return nil }

func (s *server) Do(ctx context.Context, call model.Call, asked kv.Data) (kv.Data, string, error) {
	if s.calls++; s.calls%10 == 0 {
		<-ctx.Done()
		return kv.Data{}, "", ctx.Err()
	}
	entry := s.keys[asked.Key]
	switch call {
	case model.Get:
		return kv.Data{Revision: entry.Revision}, "n1", nil
	case model.Delete:
		delete(s.keys, asked.Key)
		return kv.Data{}, "n1", nil
	case model.Swap:
		if entry.Revision != *asked.Expect {
			return kv.Data{Current: s.revision}, "n1", fmt.Errorf("%w: it is at %d", store.ErrMismatch, entry.Revision)
		}
	}
	s.revision++
	s.keys[asked.Key] = kv.Entry{Key: asked.Key, Value: asked.Value, Revision: s.revision}
	return kv.Data{Revision: s.revision}, "n1", nil
}

// What clients did and saw becomes a history: each value is written once, and what got no answer stays open.
func TestClientsRecordTheirOperations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var output bytes.Buffer
		load := model.Load{
			Store: model.Keys, PersistentClients: 1, PersistentServices: 3, OperationsPerSecond: 10, ReadShare: 0.3,
			Timeout: time.Second, WarmUp: 2 * time.Second, Stop: time.Minute,
		}
		require.NoError(t, load.Validate())
		began := time.Now()
		p := &workload{Config: oneNode(load, &output), began: began, prepared: make(chan struct{})}
		w := p.newWorker("c", 0)
		w.client = &server{keys: map[string]kv.Entry{}}
		w.write(t.Context())
		require.InDelta(t, 60, time.Since(began).Seconds(), 2)

		header := "{\"format\":1}\n"
		recorded, err := model.ReadHistory(bytes.NewReader(append([]byte(header), output.Bytes()...)))
		require.NoError(t, err)
		ended, written := map[model.Phase]int{}, map[string]bool{}
		for _, o := range recorded.Operations() {
			ended[o.Completed.Phase]++
			if value := o.Invoked.Data.Value; value != "" {
				require.False(t, written[value], "%s is written twice", value)
				written[value] = true
			}
			require.Equal(t, o.Completed.Phase == model.Fail,
				strings.HasPrefix(o.Completed.Error, store.ErrRefused.Error()))
		}
		require.Zero(t, ended[model.Fail], "a client that is alone wins every swap")
		require.Greater(t, ended[model.OK], 150)
		require.InDelta(t, len(recorded.Operations())/10, ended[model.Unknown], 1)
	})
}

// A failed compare is a read, so its record keeps the answer.
func TestFailedCompareIsRecorded(t *testing.T) {
	var output bytes.Buffer
	p := &workload{Config: oneNode(model.Load{Timeout: time.Minute}, &output)}
	w := p.newWorker("c", 0)
	w.client = &server{keys: map[string]kv.Entry{}}
	w.do(t.Context(), model.Put, kv.Data{Key: "k", Value: "a"})
	_, phase := w.do(t.Context(), model.Swap, kv.Data{Key: "k", Value: "b", Expect: new(uint64)})
	require.Equal(t, model.Fail, phase)
	require.Contains(t, output.String(), `"data":{"current":1,"mismatch":true}`)
}

func oneNode(load model.Load, output *bytes.Buffer) Config {
	printer := history.NewPrinter(output, func(text string) string { return text }, func(error) {})
	return Config{Nodes: []string{"n1"}, Addresses: []string{"n1:1"}, Load: load, History: printer}
}

// feed is a server that has a change for its watch every 100 ms.
type feed struct {
	server
	longestWait time.Duration
}

func (f *feed) Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (uint64, error) {
	for revision := asked.Revision; sleep.For(ctx, time.Second/10); revision++ {
		began := time.Now()
		notify(kv.Data{Entries: []kv.Entry{{Key: "k", Revision: revision}}})
		f.longestWait = max(f.longestWait, time.Since(began))
	}
	return 0, ctx.Err()
}

func TestWatchersStallOnlyIfAsked(t *testing.T) {
	for _, stall := range []time.Duration{0, 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			var output bytes.Buffer
			config := oneNode(model.Load{
				Store: model.Keys, PersistentClients: 1, PersistentServices: 1, Subscribers: 1, Timeout: time.Second,
				StoreFeatures: model.StoreFeatures{WatchStall: stall},
			}, &output)
			watched := &feed{}
			config.Connect = func(string, []string, model.Load) (store.Client, error) { return watched, nil }
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			require.NoError(t, config.Run(ctx))
			require.InDelta(t, stall, watched.longestWait, float64(stall/2))
			require.Contains(t, output.String(), `"revision":100}`, "it must keep reading")
		})
	}
}
