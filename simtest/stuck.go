package simtest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// Limits in real time.
const (
	// stallLimit is how long a mutex or real I/O may stop the world's time, and how long a goroutine may go on running
	// after its test.
	stallLimit = 5 * time.Second
	// foreignLimit is the same for other waits, such as for a channel from outside, which another test may end.
	foreignLimit = 20 * time.Second
	// lastMoment is how long before go test's timeout an execution is given up, so that its seed can be saved.
	lastMoment = 3 * time.Second
)

// quietLimit is how much simulated time the test's function may be blocked while nothing uses the world. It may be
// waiting for a timer, which no stack shows. If programs are running, so much time is expensive, and waitLimit applies.
const quietLimit = 30 * 24 * time.Hour

// watch serves outsideCalls, and is the real-time watchdog outside the bubble. It returns when ended is closed, or
// after it has complained that the bubble is stuck. Nothing can end such a bubble; it stays behind with its world.
func (b *bubble) watch(ended <-chan struct{}) {
	const interval = time.Second
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	deadline, limited := b.outer.Deadline()
	var rounds int64
	var ran, stalled time.Duration // counted in ticks, so that a suspended process is not stuck
	for {
		select {
		case <-ended:
			return
		case call := <-b.outsideCalls:
			go call()
			continue
		case <-ticker.C:
		}
		if b.runningOutside.Load() > 0 {
			stalled = 0
			continue
		}
		ran += interval
		var culprit goroutine
		if before := rounds; b.rounds.Load() == before {
			culprit = b.stalling()
		}
		rounds, stalled = b.rounds.Load(), stalled+interval
		if culprit.id == 0 {
			stalled = 0
		}
		switch hint, limit := stallHint(culprit); {
		case stalled >= limit:
			if culprit.isSubtest() { // if it is parallel, package testing ends the process, and the log is lost
				fmt.Fprintf(os.Stderr, "simtest: %s: %s %s\n", b.Name(), culprit.name(), hint)
			}
			b.complain(fmt.Sprintf("the world is stalled: a goroutine of %s %s\n\n%s is the cause:\n%s",
				b.outer.Name(), hint, culprit.name(), culprit.stack))
		case limited && ran >= stallLimit && time.Until(deadline) < lastMoment:
			b.complain(fmt.Sprintf("go test's -timeout is about to end this seed after %v of real time. Unless it is "+
				"merely slow, a loop never ends, or polls without sleeping.\n\n%s", ran, stacks(b.goroutines())))
		default:
			continue
		}
		b.abandon(ended)
		return
	}
}

// abandon serves an outside call that was requested just as watch gave up.
func (b *bubble) abandon(ended <-chan struct{}) {
	go func() {
		for {
			select {
			case <-ended:
				return
			case call := <-b.outsideCalls:
				call()
			}
		}
	}()
}

// stalling returns a goroutine that keeps simulated time from passing, or the zero goroutine. One that computes does so
// rightly, unless the test's function has returned and no cleanup is at work.
func (b *bubble) stalling() goroutine {
	all := b.goroutines()
	// The simulator may be waiting for machine code that another test's world compiles.
	simulates := func(g goroutine) bool {
		return g.calls("/sim/machine.") || g.calls("(*scheduler).run(") && g.isActive()
	}
	cleans := func(g goroutine) bool { return g.id == b.current.Load() && !g.calls("(*scheduler).") }
	active := slices.IndexFunc(all, goroutine.isActive)
	blocked := slices.IndexFunc(all, func(g goroutine) bool { return !g.isDurable() })
	switch {
	case slices.ContainsFunc(all, simulates):
	case active >= 0 && b.returned.Load() && !slices.ContainsFunc(all, cleans):
		return all[active]
	case active < 0 && blocked >= 0:
		return all[blocked]
	}
	return goroutine{}
}

// await waits in simulated time until done is closed, or complains that the current goroutine is blocked for good.
func (b *bubble) await(done <-chan struct{}) {
	ticker := time.NewTicker(waitLimit)
	defer ticker.Stop()
	for quiet := time.Duration(0); ; {
		waits, rounds := b.endedWaits.Load(), b.rounds.Load()
		select {
		case <-done:
			return
		case <-ticker.C:
		}
		quiet += waitLimit
		if b.openWaits.Load() > 0 || b.endedWaits.Load() != waits {
			quiet = 0
			continue
		}
		const few = 60 // rounds in waitLimit that cost next to nothing
		if quiet < quietLimit && b.rounds.Load()-rounds <= few {
			continue
		}
		all := b.goroutines()
		i := slices.IndexFunc(all, func(g goroutine) bool { return g.id == b.current.Load() })
		if i < 0 || all[i].isSleeping() || !all[i].isDurable() {
			quiet = 0
		} else if quiet >= quietLimit || !slices.ContainsFunc(all, goroutine.isSleeping) {
			b.complain(fmt.Sprintf("the test is blocked: %s has waited in %s for %v of simulated time, in which "+
				"nothing used the world. The goroutine that it waits for has ended or is blocked too; w.Fatal ends "+
				"only the goroutine that calls it. For a long pause, use w.Run.\n\n%s",
				all[i].name(), strings.TrimSuffix(all[i].state, " (durable)"), quiet, stacks(all)))
			return
		}
	}
}

// complainOfLeftovers names the goroutines that remain after the test. After a failure or a skip they are expected.
func (b *bubble) complainOfLeftovers() {
	if b.Failed() || b.Skipped() {
		return
	}
	all := b.goroutines()
	var hints []string
	for _, g := range all {
		if hint := b.leftoverHint(g); hint != "" {
			hints = append(hints, g.name()+" "+hint)
		}
	}
	b.complain(fmt.Sprintf("the test has ended, but not all of its goroutines:\n%s\n\n%s",
		strings.Join(hints[:min(len(hints), maxShown)], "\n"), stacks(all)))
}

// maxShown limits the goroutines in a message.
const maxShown = 8

// stacks formats the stacks of the test's goroutines.
func stacks(all []goroutine) string {
	var shown []string
	for _, g := range all {
		if !g.calls("(*scheduler).run(") || g.isActive() {
			shown = append(shown, g.String())
		}
	}
	if more := len(shown) - maxShown; more > 0 {
		shown = append(shown[:maxShown], fmt.Sprintf("and %d more goroutines", more))
	}
	return strings.Join(shown, "\n\n")
}
