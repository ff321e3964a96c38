package clients

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client/clienttest"
)

// stage runs a process on three nodes in memory, and stamps what it prints as a stage does. It must run in a synctest
// bubble.
type stage struct {
	*clienttest.Network
	registry *clienttest.Registry
	// injection is called at its time with the network, to break it.
	injections map[time.Duration]func()
	// listen is that of the process.
	listen func(ctx context.Context, node string, port int) (net.Listener, error)
	// stopped is that of the process.
	stopped atomic.Bool
	// spares is the number of nodes, from the last, that the process takes for spares.
	spares int
}

func newStage(t *testing.T) *stage {
	s := &stage{
		Network: clienttest.New(t), registry: clienttest.NewRegistry(),
		injections: map[time.Duration]func(){},
	}
	for number := range 3 {
		s.Serve(nodeAddress(number), s.registry.Node(number))
	}
	return s
}

func nodeAddress(number int) string { return fmt.Sprintf("10.0.0.%d:8848", number+1) }

// processOn returns the process of a load on that many nodes.
func processOn(nodes int, load model.Load) Process {
	p := Process{Config: worker.Config{Load: load}}
	for number := range nodes {
		n := protocol.Node{Name: fmt.Sprintf("n%d", number+1), URL: "http://" + nodeAddress(number)}
		p.Cluster.Nodes = append(p.Cluster.Nodes, n)
	}
	return p
}

// run runs the workload for the given time and returns the history.
func (s *stage) run(t *testing.T, load model.Load, seed uint64, length time.Duration) model.History {
	t.Helper()
	p := processOn(3, load)
	p.Seed = seed
	p.Stopped = &s.stopped
	p.Cluster.Dial = s.Dial
	p.Cluster.Spares = protocol.NewSpares(3-s.spares, s.spares)
	p.listen = s.listen
	header := model.Header{Format: model.HistoryFormat, End: length}
	for _, n := range p.Cluster.Nodes {
		header.Nodes = append(header.Nodes, n.Name)
	}
	require.NoError(t, load.Validate())
	ctx, cancel := context.WithTimeout(t.Context(), length)
	defer cancel()
	for at, injection := range s.injections {
		time.AfterFunc(at, injection)
	}
	var printed stamping
	printed.began = time.Now()
	operations, err := p.Run(ctx, &printed)
	require.NoError(t, err)

	// What was printed reads as a history once a header stands before it.
	first, err := json.Marshal(header)
	require.NoError(t, err)
	history, err := model.ReadHistory(io.MultiReader(bytes.NewReader(append(first, '\n')), &printed.lines))
	require.NoError(t, err)
	require.Len(t, printed.times, len(history.Records), "one write, one line")
	for i := range history.Records {
		require.Zero(t, history.Records[i].T)
		history.Records[i].T = printed.times[i]
	}
	require.Equal(t, operations, len(history.Operations()))
	// Connections do again in the background what was lost, and scripted writers do not wait.
	if load.Protocol != model.GRPC && len(load.Scripted) == 0 {
		requirePaired(t, history)
	}
	return history
}

// stamping is a standard output that notes when each line came.
type stamping struct {
	began time.Time
	lines bytes.Buffer
	times []time.Duration
}

func (s *stamping) Write(line []byte) (int, error) {
	if bytes.IndexByte(line, '\n') != len(line)-1 {
		return 0, fmt.Errorf("want one whole line a write, got %q", line)
	}
	s.times = append(s.times, time.Since(s.began))
	return s.lines.Write(line)
}

// requirePaired checks what holds for every history of the workload: each client does one thing at a time, numbers its
// operations from 1, and completes each.
func requirePaired(t *testing.T, history model.History) {
	t.Helper()
	type progress struct {
		op   int64
		open bool
	}
	clients := map[string]*progress{}
	for _, r := range history.Records {
		if r.Call == model.ProbeWrite { // its writes overlap, so each counts as a client of its own
			r.Client, r.Op = fmt.Sprint(r.Client, "/", r.Op), 1
		}
		c := clients[r.Client]
		if c == nil {
			c = &progress{}
			clients[r.Client] = c
		}
		switch r.Phase {
		case model.Invoke:
			require.False(t, c.open, "%s invokes %d before %d has ended", r.Client, r.Op, c.op)
			require.Equal(t, c.op+1, r.Op, r.Client)
			c.op, c.open = r.Op, true
		case model.Event:
			require.False(t, c.open, "%s: %s in the middle of an operation", r.Client, r.Call)
		default:
			require.True(t, c.open && r.Op == c.op, "%s completes %d, which is not open", r.Client, r.Op)
			require.Equal(t, r.Phase == model.OK, r.Error == "", "%s %d", r.Client, r.Op)
			c.open = false
		}
	}
	for name, c := range clients {
		require.False(t, c.open, "%s leaves %d open", name, c.op)
	}
}
