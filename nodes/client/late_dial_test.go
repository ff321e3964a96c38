package client_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
)

const (
	idleTimeout = 15 * time.Second
	// tick is the unit of these tests. A request times out after 100.
	tick = timeout / 100
)

// slowNode accepts connections slowly. It answers each request after the duration in its query.
type slowNode struct {
	// delays holds how long each dial takes. The last one applies to all further dials.
	delays         []time.Duration
	ignoresContext bool
	// refusesFirst makes the first dial fail, and dropsSecond closes the connection of the second request.
	refusesFirst, dropsSecond bool

	dials, dialing, open, requests atomic.Int64
}

func (n *slowNode) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	number := int(n.dials.Add(1))
	n.dialing.Add(1)
	defer n.dialing.Add(-1)
	if n.ignoresContext {
		ctx = context.Background()
	}
	select {
	case <-time.After(n.delays[min(number, len(n.delays))-1]):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if n.refusesFirst && number == 1 {
		return nil, errors.New("refused")
	}
	near, far := net.Pipe()
	n.open.Add(1)
	go n.serve(far)
	return near, nil
}

func (n *slowNode) serve(connection net.Conn) {
	defer n.open.Add(-1)
	defer connection.Close()
	for reader := bufio.NewReader(connection); ; {
		request, err := http.ReadRequest(reader)
		if err != nil {
			return
		}
		if n.requests.Add(1) == 2 && n.dropsSecond {
			return
		}
		delay, _ := time.ParseDuration(request.URL.RawQuery)
		time.Sleep(delay)
		io.WriteString(connection, okAnswer)
	}
}

// writeWithin sends a write whose caller gives up after a time.
func writeWithin(t *testing.T, registry *client.Client, patience time.Duration) model.Phase {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	return registry.Send(ctx, client.Only(0), "POST", "/", "").Outcome
}

// settle lets a time pass, and all that is due by then happen.
func settle(length time.Duration) {
	time.Sleep(length)
	synctest.Wait()
}

func TestALateConnectionServesTheNextRequest(t *testing.T) {
	for _, c := range []struct {
		name           string
		dial, patience time.Duration
		ignoresContext bool
	}{
		{"the dial honours its context", 30 * tick, 10 * tick, false},
		{"the dial ignores its context", 30 * tick, 10 * tick, true},
		{"it arrives at the caller's deadline", 10 * tick, 10 * tick, false},
		{"it arrives at the timeout", timeout, time.Hour, true},
		{"it arrives after the timeout", 2 * timeout, time.Hour, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := &slowNode{delays: []time.Duration{c.dial}, ignoresContext: c.ignoresContext}
				registry := newClient(t, node.dial)
				require.Equal(t, model.Fail, writeWithin(t, registry, c.patience))
				settle(c.dial)
				require.Zero(t, node.requests.Load(), "a write that has failed is never sent")
				require.Equal(t, model.OK, writeWithin(t, registry, c.patience))
				require.EqualValues(t, 1, node.dials.Load())
			})
		})
	}
}

func TestARequestTakesTheFirstConnectionThatIsFree(t *testing.T) {
	abandons := func(t *testing.T, registry *client.Client) { writeWithin(t, registry, 10*tick) }
	occupies := func(t *testing.T, registry *client.Client) {
		go registry.Send(t.Context(), client.Only(0), "POST", "/?"+(30*tick).String(), "")
		settle(10 * tick)
	}
	for _, c := range []struct {
		name   string
		node   *slowNode
		before func(*testing.T, *client.Client)
		want   time.Duration
	}{
		{"that of an earlier dial", &slowNode{delays: []time.Duration{30 * tick, 50 * tick}}, abandons, 30 * tick},
		{"its own", &slowNode{delays: []time.Duration{90 * tick, 5 * tick}}, abandons, 15 * tick},
		{"that of an answered request", &slowNode{delays: []time.Duration{0, 50 * tick}}, occupies, 30 * tick},
		{"its own, if the earlier dial fails",
			&slowNode{delays: []time.Duration{30 * tick, 50 * tick}, refusesFirst: true}, abandons, 60 * tick},
		{"another, if the first is broken",
			&slowNode{delays: []time.Duration{0, 50 * tick}, dropsSecond: true}, occupies, 60 * tick},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				registry := newClient(t, c.node.dial)
				began := time.Now()
				c.before(t, registry)
				require.NoError(t, registry.Send(t.Context(), client.Only(0), "GET", "/", "").Err)
				require.Equal(t, c.want, time.Since(began))
			})
		})
	}
}

func TestWaitingRequestsAreServedInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &slowNode{delays: []time.Duration{10 * tick, time.Hour}}
		registry := newClient(t, node.dial)
		began := time.Now()
		var callers sync.WaitGroup
		for i := range time.Duration(4) {
			callers.Go(func() {
				assert.NoError(t, registry.Send(t.Context(), client.Only(0), "POST", "/?"+tick.String(), "").Err)
				assert.Equal(t, (11+i)*tick, time.Since(began))
			})
			settle(tick)
		}
		callers.Wait()
	})
}

func TestADialKeepsTheValuesOfItsRequestUntilTheTimeout(t *testing.T) {
	type key struct{}
	synctest.Test(t, func(t *testing.T) {
		ended := make(chan any)
		registry := newClient(t, func(ctx context.Context, _, _ string) (net.Conn, error) {
			<-ctx.Done()
			ended <- ctx.Value(key{})
			return nil, ctx.Err()
		})
		began := time.Now()
		ctx, cancel := context.WithTimeout(context.WithValue(t.Context(), key{}, "value"), tick)
		defer cancel()
		require.ErrorIs(t, registry.Send(ctx, client.Only(0), "GET", "/", "").Err, context.DeadlineExceeded)
		require.Equal(t, "value", <-ended)
		require.Equal(t, timeout, time.Since(began))
	})
}

func TestLateConnectionsDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &slowNode{delays: []time.Duration{50 * tick}}
		registry := newClient(t, node.dial)
		for range 20 {
			require.Equal(t, model.Fail, writeWithin(t, registry, tick))
		}
		settle(timeout)
		require.EqualValues(t, 2, node.open.Load())
		settle(idleTimeout)
		require.Zero(t, node.open.Load())
	})
}

func TestHangUpLeavesNoLateConnection(t *testing.T) {
	for _, c := range []struct {
		name           string
		ignoresContext bool
		patience       time.Duration
		// dialing counts the dials just after the hang-up, which comes after 10 ticks.
		dialing int64
		want    model.Phase
	}{
		{"an abandoned dial is canceled", false, 5 * tick, 0, model.Fail},
		{"it ignores that", true, 5 * tick, 1, model.Fail},
		{"a dial is abandoned afterwards", false, 20 * tick, 1, model.Fail},
		{"a request that waits gets its answer", false, timeout, 1, model.OK},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := &slowNode{delays: []time.Duration{30 * tick}, ignoresContext: c.ignoresContext}
				registry := newClient(t, node.dial)
				outcome := make(chan model.Phase, 1)
				go func() { outcome <- writeWithin(t, registry, c.patience) }()
				settle(10 * tick)
				require.EqualValues(t, 1, node.dialing.Load())
				registry.HangUp()
				synctest.Wait()
				require.Equal(t, c.dialing, node.dialing.Load())
				settle(20 * tick)
				require.Equal(t, c.want, <-outcome)
				require.Zero(t, node.open.Load())
			})
		})
	}
}
