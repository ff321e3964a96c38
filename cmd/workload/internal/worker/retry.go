package worker

import (
	"cmp"
	"time"

	"muster/model"
)

const (
	// RetryDelay is the pause before an essential request is retried at the next node.
	RetryDelay = model.DefaultRetryPause
	// A write of unknown outcome is retried after FirstBackoff. The delay doubles up to MaxBackoff.
	FirstBackoff = time.Second
	MaxBackoff   = 4 * time.Second
)

// retryPolicy is when and where a client repeats a failed write or heartbeat. With the zero value, it does so at the
// next node, after the pause that is usual for its kind.
type retryPolicy struct {
	// first, if not 0, is the first pause. It doubles with each further failure, up to longest.
	first, longest time.Duration
	// attempts is how often it tries each node. 0 means once.
	attempts int
	// abandons never repeats a persistent client's write.
	abandons bool
}

// retryPolicies are what clients draw from, with model.Variety.Retries.
var retryPolicies = []retryPolicy{
	{},
	{first: time.Millisecond, longest: time.Second},
	{first: time.Millisecond, longest: time.Second, attempts: 2},
	{first: time.Second / 4, longest: MaxBackoff},
	{first: 5 * time.Second, longest: 5 * time.Second, abandons: true}, // like SDKs that wait for the next heartbeat
}

// retryPolicyOf returns the policy that a load gives all its clients.
func retryPolicyOf(r model.Retry) retryPolicy {
	if r == (model.Retry{}) {
		return retryPolicy{}
	}
	first := cmp.Or(r.Pause, model.DefaultRetryPause)
	return retryPolicy{first: first, longest: max(first, r.MaxPause), attempts: r.AttemptsPerNode}
}

// Stay makes the client never fail over, and repeat its requests after a fixed pause.
func (w *Worker) Stay(pause time.Duration) {
	w.neverMoves = true
	w.retry = retryPolicy{first: pause, longest: pause}
}

// Abandons reports whether the client never repeats a persistent write.
func (w *Worker) Abandons() bool { return w.retry.abandons }

// IsFailing reports whether a request has failed since the last successful write or heartbeat.
func (w *Worker) IsFailing() bool { return w.failures > 0 }

// Recover forgets the failures so far.
func (w *Worker) Recover() { w.failures = 0 }

// MoveOn counts a failure, and prefers the next node unless the client tries this one again.
func (w *Worker) MoveOn() {
	w.failures++
	if !w.neverMoves && w.failures%max(w.retry.attempts, 1) == 0 {
		w.Preferred = w.NodeFrom(w.Preferred + 1)
	}
}

// RetryAt returns when to repeat the request that has just failed. usual is the pause of a client without a policy.
func (w *Worker) RetryAt(usual time.Duration) time.Time {
	if w.retry.first == 0 {
		return time.Now().Add(usual)
	}
	const maxDoublings = 16
	return time.Now().Add(min(w.retry.first<<min(max(w.failures-1, 0), maxDoublings), w.retry.longest))
}
