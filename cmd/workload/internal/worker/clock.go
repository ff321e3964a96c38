package worker

import (
	"context"
	"time"

	"muster/model"
	"muster/model/sleep"
)

// At converts an offset from the start of the workload to a time.
func (w *Worker) At(since time.Duration) time.Time { return w.began.Add(since) }

// Elapsed returns the time since the start of the workload.
func (w *Worker) Elapsed() time.Duration { return time.Since(w.began) }

// Until sleeps until moment, or in lockstep until the next step from then on. It returns false if ctx ends first.
func (w *Worker) Until(ctx context.Context, moment time.Time) bool {
	if w.Lockstep > 0 {
		moment = w.At((moment.Sub(w.began) + w.Lockstep - 1).Truncate(w.Lockstep))
	}
	return sleep.Until(ctx, moment)
}

// MustStop reports whether the clients were asked to stop now, as they do at Load.Stop.
func (w *Worker) MustStop() bool { return w.stopped != nil && w.stopped.Load() }

// Jitter returns a random duration between 0.5 and 1.5 times mean.
func (w *Worker) Jitter(mean time.Duration) time.Duration {
	return time.Duration((0.5 + w.Random.Float64()) * float64(mean))
}

// Active returns the first time at or after at that is outside the quiet phase, and reports whether clients still work
// then. Both times count from the start of the workload.
func Active(load model.Load, at time.Duration) (time.Duration, bool) {
	if v := load.Variety; v.QuietFrom <= at && at < v.QuietFrom+v.QuietFor {
		at = v.QuietFrom + v.QuietFor
	}
	return at, load.Stop == 0 || at < load.Stop
}

// IsWorking reports whether the clients have not stopped, and are not in their quiet phase.
func (w *Worker) IsWorking() bool {
	now := w.Elapsed()
	at, working := Active(w.Load, now)
	return working && at == now && !w.MustStop()
}

// Every calls act after random pauses of a mean length, from the end of the warm-up until the clients stop. It leaves
// out the quiet phase.
func (w *Worker) Every(ctx context.Context, mean time.Duration, act func()) {
	for {
		at, working := Active(w.Load, max(w.Elapsed(), w.Load.WarmUp)+w.Jitter(mean))
		if !working || !w.Until(ctx, w.At(at)) || w.MustStop() {
			return
		}
		act()
	}
}

// Repeat calls do in rounds, from a time after the start on. It skips the rounds that it misses because of a slow node.
func (w *Worker) Repeat(ctx context.Context, from, interval time.Duration, do func(context.Context)) {
	for round := from; w.Until(ctx, w.At(round)); {
		do(ctx)
		for now := w.Elapsed(); round <= now; {
			round += interval
		}
	}
}
