package wire

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// ErrNotTaken means that a question had no effect: it was not sent or not admitted. After any other error the outcome
// is unknown.
var ErrNotTaken = errors.New("the request was not accepted")

// Question is a request outside the Raft protocol. Its text is opaque to this package.
type Question struct {
	raft.RPCHeader
	Text []byte
}

// GetRPCHeader implements raft.WithRPCHeader.
func (q *Question) GetRPCHeader() raft.RPCHeader { return q.RPCHeader }

// reply is the answer to a Question.
type reply struct{ text []byte }

// line is a connection for questions. A goroutine always reads it, to notice if it closes while idle. A question sent
// on a dead connection would have an unknown outcome.
type line struct {
	*connection
	// asked is true while a question is in flight.
	asked atomic.Bool
	// ended is true once the line is closed. Transport.mu guards it.
	ended bool
	// answers is closed when the connection ends. broken then holds the reason.
	answers chan answer
	broken  error
}

// answer is a received frame.
type answer struct {
	what byte
	text []byte
}

// Ask sends a question to a member and waits for the answer until ctx ends. An abandoned question is not delivered
// later, provided that the Stream's connections discard unsent data on Close.
func (t *Transport) Ask(ctx context.Context, id raft.ServerID, question *Question) ([]byte, error) {
	l, err := t.line(ctx, t.address(id, ""))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotTaken, err)
	}
	stay := context.AfterFunc(ctx, func() { l.Close() })
	defer stay()
	l.asked.Store(true)
	if err := l.write(byte(ask), question); err != nil {
		t.hangUp(l)
		return nil, fmt.Errorf("ask %s: %w", id, errors.Join(ctx.Err(), err))
	}
	came, open := <-l.answers
	if !open {
		return nil, fmt.Errorf("ask %s: %w", id, errors.Join(ctx.Err(), l.broken))
	}
	if stay() { // otherwise the line is being closed
		t.keepLine(l)
	}
	if came.what == failed {
		return nil, fmt.Errorf("%w: %s responded: %s", ErrNotTaken, id, came.text)
	}
	var told reply
	if err := decode(came.text, &told); err != nil {
		return nil, fmt.Errorf("ask %s: %w", id, err)
	}
	return told.text, nil
}

// line returns an idle line or dials a new one, with at most maxDials dials at a time.
func (t *Transport) line(ctx context.Context, to string) (*line, error) {
	kept, dials := t.idleLine(to)
	if kept != nil {
		return kept, nil
	}
	select {
	case dials <- struct{}{}:
		defer func() { <-dials }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait to connect to %s: %w", to, ctx.Err())
	case <-t.closed:
		return nil, raft.ErrTransportShutdown
	}
	if kept, _ := t.idleLine(to); kept != nil { // one became idle meanwhile
		return kept, nil
	}
	timeout := t.config.Timeout
	if end, ends := ctx.Deadline(); ends {
		timeout = min(timeout, time.Until(end))
	}
	made, err := t.config.Stream.Dial(raft.ServerAddress(to), timeout)
	if err != nil {
		return nil, err
	}
	l := &line{connection: newConnection(made, to), answers: make(chan answer, 1)}
	go t.readLoop(l)
	return l, nil
}

// idleLine takes an idle line, if there is one. It also returns the semaphore that limits dials to the address.
func (t *Transport) idleLine(to string) (kept *line, dials chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.dials[to] == nil {
		t.dials[to] = make(chan struct{}, maxDials)
	}
	kept, _ = takeLast(t.lines, to)
	return kept, t.dials[to]
}

// readLoop reads a line until it ends.
func (t *Transport) readLoop(l *line) {
	for {
		what, text, err := l.read()
		switch {
		case err != nil:
		case what != answered && what != failed:
			err = fmt.Errorf("%w: response kind is %d, must be %d or %d", errMalformed, what, answered, failed)
		case !l.asked.CompareAndSwap(true, false):
			err = fmt.Errorf("%w: response without a request", errMalformed)
		}
		if err != nil {
			l.broken = err
			t.hangUp(l)
			close(l.answers)
			return
		}
		l.answers <- answer{what, text}
	}
}

// keepLine returns a line to the pool. It closes the line if the pool is full or the line has ended.
func (t *Transport) keepLine(l *line) {
	t.mu.Lock()
	kept := t.idle != nil && !l.ended && len(t.lines[l.to]) < maxLines
	if kept {
		t.lines[l.to] = append(t.lines[l.to], l)
	}
	if len(t.lines[l.to]) > 1 && !t.trimming {
		t.trimming = true
		time.AfterFunc(linesLinger, t.trimLines)
	}
	t.mu.Unlock()
	if !kept {
		l.Close()
	}
}

// trimLines closes the idle lines to each address that has several.
func (t *Transport) trimLines() {
	var surplus []*line
	t.mu.Lock()
	t.trimming = false
	for _, to := range slices.Sorted(maps.Keys(t.lines)) {
		if len(t.lines[to]) > 1 {
			surplus = append(surplus, t.lines[to]...)
			delete(t.lines, to)
		}
	}
	t.mu.Unlock()
	for _, l := range surplus {
		l.Close()
	}
}

// hangUp closes a line and the idle lines to the same address, which are probably dead too.
func (t *Transport) hangUp(l *line) {
	t.mu.Lock()
	l.ended = true
	idle := t.lines[l.to]
	delete(t.lines, l.to)
	t.mu.Unlock()
	l.Close()
	for _, other := range idle {
		other.Close()
	}
}
