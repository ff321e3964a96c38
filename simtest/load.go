package simtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"muster/checker/consistency"
	"muster/sim/random"
	"muster/simtest/simtestcore"
)

const (
	// meanPause is the mean time between two calls of a client.
	meanPause = 100 * time.Millisecond
	// requestTimeout is the timeout of such a client's HTTP requests.
	requestTimeout = 2 * time.Second
	// lastCall is how long clients that are stopped may take to return.
	lastCall = 10 * time.Second
	// After the test's function has returned, the world runs for at least minRecovery. Clients that have not made a
	// history meaningful by then get up to maxRecovery.
	minRecovery = 2 * time.Second
	maxRecovery = time.Minute
)

// clientGroup holds the clients of one call of Clients.
type clientGroup struct {
	index int
	names []string
	began time.Duration
	// fixed is set if the calls are given, and not drawn.
	fixed    bool
	calls    []simtestcore.Call
	stopping bool
	running  atomic.Int64
}

// Clients starts n clients in the background, each on a machine of its own: c1, c2 and so on. Each calls f again and
// again, with pauses of 100 ms on average. Record what they do in a [History].
//
// f should make one or a few operations, and take its random choices from c. Then a call does not depend on the
// others, and shrinking can leave those out. It must not wait without a limit: [Client.HTTP] has a timeout of two
// seconds here, and a connection needs a deadline.
//
// The clients run until stop is called, which waits for the calls in progress. Otherwise they go on after the test's
// function has returned, so that they see the system recover: for two seconds, or up to a minute if a history needs
// more.
// If replicas converge slowly, call stop, wait, and make the last reads with World.Client.
func (w *World) Clients(n int, f func(c *Client)) (stop func()) {
	w.Helper()
	if n < 1 {
		w.Fatalf("the number of clients must be at least 1, got %d", n)
	}
	g := &clientGroup{names: w.freeNames("c", n), began: w.Now()}
	var clients []*Client
	for _, name := range g.names {
		c := w.From(name)
		c.shared = c.HTTP()
		c.shared.Timeout = requestTimeout
		clients = append(clients, c)
	}
	g.index = len(w.loads)
	if given := w.execution.given.Load; g.index < len(given) {
		g.fixed, g.calls, w.record.FixedCalls = true, given[g.index].Calls, true
	}
	w.loads = append(w.loads, g)
	w.record.Actual.Load = append(w.record.Actual.Load, simtestcore.Load{Began: g.began})
	w.drive(g.began)
	g.running.Add(int64(n))
	for _, c := range clients {
		w.Go(func() {
			defer w.scheduler.poke()
			defer g.running.Add(-1)
			g.run(c, f)
		})
	}
	return func() { w.stop(g) }
}

// run makes the calls of one client.
func (g *clientGroup) run(c *Client, f func(*Client)) {
	w, name := c.world, c.machine.Name()
	given := slices.DeleteFunc(slices.Clone(g.calls), func(call simtestcore.Call) bool { return call.Client != name })
	pauses := random.New(w.Seed()).Stream("pauses/" + name)
	stopped := func() bool { return g.stopping && !g.fixed || w.ending.Load() }
	for round := 1; !g.fixed || round <= len(given); round++ {
		call := simtestcore.Call{Client: name, Round: round}
		call.At = (w.Now() - g.began + pauses.Exponential(meanPause)).Truncate(time.Millisecond) + time.Millisecond
		if g.fixed {
			call = given[round-1]
		}
		if !w.until("call "+name, g.began+call.At, stopped) || stopped() || !w.inBackground("client "+name) {
			return
		}
		call.At = w.Now() - g.began
		actual := &w.record.Actual.Load[g.index]
		actual.Calls = append(actual.Calls, call)
		c.round, c.values, c.random = call.Round, 0, w.stream(fmt.Sprintf("call/%s/%d", name, call.Round))
		f(c)
	}
}

// stop stops a group of clients, and waits for its calls. Calls that were given are all made first.
func (w *World) stop(g *clientGroup) {
	w.Sim()
	if g.stopping {
		return
	}
	g.stopping = true
	last := w.Now()
	for _, call := range g.calls {
		last = max(last, g.began+call.At)
	}
	w.drive(last)
	done := func() bool { return g.running.Load() == 0 }
	if w.until("stop", last+lastCall, done) && !done() {
		w.note(
			fmt.Sprintf("%d clients are still in a call after %v; does it lack a timeout?", g.running.Load(), lastCall))
	}
}

// finish lets the system recover after the test's function has returned, and then stops what runs in the background.
func (w *World) finish() {
	if len(w.loads)+len(w.record.Actual.Phases)+len(w.watchers) == 0 {
		w.Sim()
		w.record.Complete = true
		return
	}
	began := w.Now()
	if len(w.loads)+len(w.record.Actual.Phases) > 0 {
		w.Run(minRecovery)
	}
	lacking := func(h *consistency.History) bool {
		h.Calm = w.calm()
		return h.Lacks(w.record.LeastSuccesses()) != ""
	}
	drawing := func(g *clientGroup) bool { return !g.fixed && !g.stopping && g.running.Load() > 0 }
	for !w.Failed() && w.Now() < began+maxRecovery && slices.ContainsFunc(w.loads, drawing) &&
		slices.ContainsFunc(w.record.Histories, lacking) {
		w.Run(time.Second)
	}
	for _, g := range w.loads {
		w.stop(g)
	}
	w.stopWatchers()
	w.record.Complete = true
}

// stream returns the generator of one purpose. What it draws does not change what others do.
func (w *World) stream(purpose string) *rand.Rand {
	stream := random.New(w.Seed()).Stream("simtest/" + purpose)
	return rand.New(&stream)
}

// until waits for a time, or until early returns true. It returns false if the test ends first. Otherwise the caller
// has its turn.
func (w *World) until(what string, at time.Duration, early func() bool) bool {
	if at <= w.Now() {
		return w.scheduler.wait(turn{what: what}) == nil
	}
	deadline := w.scheduler.began.Add(at)
	ready := func() bool { return w.scheduler.sim.Now() >= at || early != nil && early() }
	return w.scheduler.wait(turn{what: what, ready: ready, deadline: &deadline}) == nil
}

// drive records that the test means to let time pass until then.
func (w *World) drive(until time.Duration) {
	for before := w.driven.Load(); before < int64(until) && !w.driven.CompareAndSwap(before, int64(until)); {
		before = w.driven.Load()
	}
}

// inBackground reports whether something may go on in the background. It would keep a test alive for ever that waits in
// vain, so it fails the test after waitLimit.
func (w *World) inBackground(what string) bool {
	if w.Now() > time.Duration(w.driven.Load())+waitLimit && !w.ending.Swap(true) {
		w.Errorf("%s has been running for %v of simulated time while the test waited; for a long pause, use w.Run",
			what, waitLimit)
	}
	return !w.ending.Load()
}
