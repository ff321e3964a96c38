package client

import (
	"context"
	"slices"
	"time"
)

// A dial is independent of the request that starts it, as in http.Transport. Otherwise a caller whose deadline is
// shorter than a dial would never get a connection:
//
//	request 1   |--- gives up
//	its dial    |-------------|
//	request 2           |-----|== answer
//	its dial            |-------------| idle

// pendingDial is a dial in progress.
type pendingDial struct {
	cancel context.CancelFunc
	// waiter is the request that started it. It is nil once that has a grant. The endpoint's mutex guards it.
	waiter *waiter
}

// waiter is a request that has no connection yet.
type waiter struct {
	// ctx ends at deadline, or earlier if the caller gives up.
	ctx      context.Context
	method   string
	deadline time.Time
	// granted gets at most one value.
	granted chan grant
}

// grant is a connection that awaits the reply to a request, or the reason why the request has none.
type grant struct {
	connection *connection
	// isFresh is set if the connection was dialed for this request.
	isFresh bool
	err     error
}

// isAwaited reports whether the dial's request still needs a connection. It asks the clock too, so that the result at
// the moment of a deadline does not depend on which timer fires first. The caller holds the endpoint's mutex.
func (d *pendingDial) isAwaited() bool {
	if d.waiter == nil || d.waiter.ctx.Err() != nil {
		return false
	}
	givesUpAt, _ := d.waiter.ctx.Deadline()
	return time.Now().Before(givesUpAt)
}

// deliver ends the wait of the dial's request, unless the connection has timed out. It reports whether it did. The
// caller holds the endpoint's mutex.
func (d *pendingDial) deliver(g grant) bool {
	if c := g.connection; c != nil {
		if !c.timer.Reset(time.Until(d.waiter.deadline)) {
			return false
		}
		c.awaited = d.waiter.method
	}
	d.waiter.granted <- g
	d.waiter = nil
	return true
}

// startDial starts a dial for a request. The caller holds the mutex.
func (e *endpoint) startDial(w *waiter) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(w.ctx), e.timeout)
	d := &pendingDial{cancel: cancel, waiter: w}
	e.dials = append(e.dials, d)
	go e.runDial(ctx, d)
}

// runDial dials, and then reads the connection until it ends.
func (e *endpoint) runDial(ctx context.Context, d *pendingDial) {
	dialed, err := e.dial(ctx)
	d.cancel()
	if err != nil {
		e.finishDial(d, grant{err: err})
		return
	}
	c := &connection{Conn: dialed, replies: make(chan reply, 1)}
	c.timer = time.AfterFunc(idleTimeout, func() { e.close(c) })
	if !e.finishDial(d, grant{connection: c, isFresh: true}) && !e.keep(c) {
		c.timer.Stop()
		e.close(c)
		return
	}
	e.readReplies(c)
}

// finishDial removes a dial, and reports whether its request has taken the result.
func (e *endpoint) finishDial(d *pendingDial, result grant) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.dials = slices.DeleteFunc(e.dials, func(other *pendingDial) bool { return other == d })
	return d.isAwaited() && d.deliver(result)
}

// await returns the grant of a request that has started a dial, or an error once the request has ended.
func (e *endpoint) await(w *waiter) grant {
	select {
	case g := <-w.granted:
		return g
	case <-w.ctx.Done():
	}
	e.mutex.Lock() // a delivery may be under way, but no further one can begin
	defer e.mutex.Unlock()
	select {
	case g := <-w.granted:
		return g
	default:
		return grant{err: w.ctx.Err()}
	}
}
