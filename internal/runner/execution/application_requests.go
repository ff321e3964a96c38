package execution

import (
	"time"

	"muster/model"
)

// This file says when the requests to the consumers let a run go on. The checkers judge them.

// responses holds when the last successful and the last failed request to a consumer ended.
type responses struct{ Succeeded, Failed time.Duration }

// followRequests updates the responses of a consumer from a record of the history. A start counts as a failure.
func (w *applicationWatch) followRequests(r model.Record) {
	last := w.Responses[r.Client]
	switch {
	case r.Call == model.Requested && r.Error == "":
		last.Succeeded = r.T
	case r.Call == model.Requested, r.Call == model.ConsumerStarted:
		last.Failed = r.T
	default:
		return
	}
	w.Responses[r.Client] = last
}

// streak is a series of successful requests that is at least this long, both in time and in number.
type streak struct {
	lasts    time.Duration
	requests int
}

// A balancer may avoid a dead provider for some requests by chance. At the start there is no dead one.
var (
	atStart     = streak{2 * time.Second, 6}
	afterChange = streak{11 * time.Second, 11}
)

// streakTime returns how long a streak takes. It is 0 without a request.
func (w *applicationWatch) streakTime(s streak) time.Duration {
	if w.Applications.Request == nil {
		return 0
	}
	return max(s.lasts, time.Duration(s.requests)*w.Applications.Request.Interval())
}

// requiresSuccess reports whether there is a request, and a provider that could serve it.
func (w *applicationWatch) requiresSuccess() bool {
	for _, provider := range w.State.Providers {
		if provider.Runs() {
			return w.Applications.Request != nil
		}
	}
	return false
}

// hasServed reports whether each running consumer has served all requests for a time since a moment, if it must.
func (w *applicationWatch) hasServed(since, lasting time.Duration) bool {
	if !w.requiresSuccess() {
		return true
	}
	for name, consumer := range w.State.Consumers {
		if last := w.Responses[name]; consumer.Runs() && last.Succeeded-max(since, last.Failed) < lasting {
			return false
		}
	}
	return true
}

// recoveryTime returns for how long requests must succeed after a change. A request that hangs fails only at its
// timeout.
func (w *applicationWatch) recoveryTime() time.Duration {
	if w.Applications.Request == nil {
		return 0
	}
	return max(w.streakTime(afterChange), 2*w.Applications.Request.WithDefaults().Timeout)
}
