package simtest

import (
	"fmt"
	"sync/atomic"
	"time"

	"muster/simtest/simtestcore"
)

// pollEvery is the interval at which Always and Sometimes call their conditions.
const pollEvery = 100 * time.Millisecond

// Eventually waits until condition returns true, and ends the test with a failure if that takes longer than d. It calls
// condition about a hundred times in that period, but at least once a second.
func (w *World) Eventually(d time.Duration, condition func() bool) {
	w.Helper()
	end, interval := w.Now()+d, min(max(d/100, time.Millisecond), time.Second)
	for w.Sim(); !condition(); w.Run(min(interval, end-w.Now())) {
		if w.Now() >= end {
			w.Fatal(violated(simtestcore.Eventually, "A condition of the test becomes true in time.",
				testLine(), w.Now(), fmt.Sprintf("the condition is still false after %v", d)))
		}
	}
}

// Always fails the test if condition ever returns false. It calls condition in the background: now, then every 100 ms,
// and when the test ends. A condition that asks a program must return true if it gets no answer.
func (w *World) Always(name string, condition func() bool) {
	w.watch(name, func() bool {
		if condition() {
			return true
		}
		w.Error(violated(simtestcore.Always, "A condition of the test is always true.", "always "+name, w.Now(),
			fmt.Sprintf("%q must always be true, but is false at %v", name, w.Now().Round(time.Microsecond))))
		return false
	})
}

// Sometimes states that condition must return true in at least one seed, to show that the test reaches what it is meant
// to test. It calls condition as [World.Always] does. A search (-muster.for) aims faults at the moment it turns true.
//
// If no seed meets it, the test fails. That is only logged if -short or -run limits the seeds.
func (w *World) Sometimes(name string, condition func() bool) {
	w.Sim()
	if _, known := w.record.Sometimes[name]; !known {
		w.record.Sometimes[name] = simtestcore.Never
	}
	w.watch(name, func() bool {
		met := condition()
		if met && w.scheduler.wait(turn{what: "met " + name}) == nil {
			w.record.Sometimes[name] = min(w.record.Sometimes[name], w.Now())
		}
		return !met
	})
}

// watcher calls a condition in the background.
type watcher struct {
	last bool // it is to make its last call
	done atomic.Bool
}

// watch calls check again and again in the background, until it returns false.
func (w *World) watch(name string, check func() bool) {
	w.Sim()
	this := &watcher{}
	w.watchers = append(w.watchers, this)
	what := fmt.Sprintf("watch %09d", len(w.watchers))
	w.drive(w.Now())
	w.Go(func() {
		defer w.scheduler.poke()
		defer this.done.Store(true)
		early := func() bool { return this.last || w.ending.Load() }
		for next := w.Now(); w.until(what, next, early) && w.inBackground(fmt.Sprintf("the check of %q", name)); {
			if last := this.last; !check() || last {
				return
			}
			next = w.Now() + pollEvery
		}
	})
}

// stopWatchers has the conditions checked once more.
func (w *World) stopWatchers() {
	for _, this := range w.watchers {
		w.Sim()
		this.last = true
		w.until("stop", w.Now()+lastCall, this.done.Load)
	}
}
