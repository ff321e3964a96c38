package main

import (
	"cmp"
	"time"

	"muster/model"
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
	{first: time.Second / 4, longest: maxBackoff},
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

// roams draws whether a client changes its node without a failure; see model.Variety.Roaming.
func (p process) roams(w *worker) bool {
	return p.load.Variety.Roaming && !p.overGRPC(w) && p.stream("roaming of "+w.name).IntN(2) == 0
}

// moveOn counts a failure, and prefers the next node unless the client tries this one again.
func (w *worker) moveOn() {
	w.failures++
	if !w.neverMoves && w.failures%max(w.retry.attempts, 1) == 0 {
		w.preferred = w.nodeFrom(w.preferred + 1)
	}
}

// retryAt returns when to repeat the request that has just failed.
func (w *worker) retryAt(usual time.Duration) time.Time {
	if w.retry.first == 0 {
		return time.Now().Add(usual)
	}
	const maxDoublings = 16
	return time.Now().Add(min(w.retry.first<<min(max(w.failures-1, 0), maxDoublings), w.retry.longest))
}
