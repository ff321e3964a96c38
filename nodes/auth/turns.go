package auth

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"
)

// Limits on password hashing. One hash takes about 50 ms of CPU.
const (
	// maxWaiting bounds the queue. One address may fill half, so that guessing from there cannot lock others out.
	maxWaiting           = 8192
	maxWaitingPerAddress = maxWaiting / 2
	// maxWait bounds the wait; clients time out by then.
	maxWait = 20 * time.Second
)

// hashedAtOnce returns the number of concurrent hashes. It leaves half of the processors for other work.
func hashedAtOnce() int { return max(runtime.GOMAXPROCS(0)/2, 1) }

// DescribeLimits returns the limits on logins, for --help.
func DescribeLimits() string {
	return fmt.Sprintf("password hashing uses half of the processors; up to %d checks wait for up to %v, at most %d "+
		"per address, and addresses take turns; a correct password is cached for %v",
		maxWaiting, maxWait, maxWaitingPerAddress, rememberedFor)
}

// ErrBusy is returned if the queue of password checks is full or too slow.
var ErrBusy = errors.New("too many passwords are being checked; use a token, or retry in a second")

// turns is a fair semaphore: round-robin between addresses, first in first out within one.
type turns struct {
	atOnce int

	mu      sync.Mutex
	working int
	// lines holds a queue per address, waiting their total length, and next the round-robin order.
	waiting int
	lines   map[string][]chan struct{}
	next    []string
}

func newTurns(atOnce int) *turns { return &turns{atOnce: atOnce, lines: map[string][]chan struct{}{}} }

// do runs work in the turn of the address from, or returns ErrBusy.
func (t *turns) do(ctx context.Context, from string, work func() error) error {
	turn, err := t.enter(from)
	if err != nil {
		return err
	}
	select {
	case <-turn:
	case <-ctx.Done():
		if !t.giveUp(from, turn) {
			t.leave() // the turn came at the same time
		}
		return fmt.Errorf("%w: %w", ErrBusy, ctx.Err())
	}
	defer t.leave()
	return work()
}

// enter queues a caller and returns a channel that is closed at its turn.
func (t *turns) enter(from string) (turn chan struct{}, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	turn = make(chan struct{})
	if t.working < t.atOnce {
		t.working++
		close(turn)
		return turn, nil
	}
	if t.waiting >= maxWaiting || len(t.lines[from]) >= maxWaitingPerAddress {
		return nil, ErrBusy
	}
	if len(t.lines[from]) == 0 {
		t.next = append(t.next, from)
	}
	t.lines[from] = append(t.lines[from], turn)
	t.waiting++
	return turn, nil
}

// leave passes the turn on, to the next address.
func (t *turns) leave() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.next) == 0 {
		t.working--
		return
	}
	from := t.next[0]
	t.next = t.next[1:]
	close(t.lines[from][0])
	t.shorten(from, 0)
	if len(t.lines[from]) > 0 {
		t.next = append(t.next, from)
	}
}

// giveUp dequeues a caller. It returns false if the caller already has its turn.
func (t *turns) giveUp(from string, turn chan struct{}) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	at := slices.Index(t.lines[from], turn)
	if at < 0 {
		return false
	}
	t.shorten(from, at)
	if len(t.lines[from]) == 0 {
		t.next = slices.DeleteFunc(t.next, func(address string) bool { return address == from })
	}
	return true
}

// shorten removes an entry from a queue. The caller holds the lock.
func (t *turns) shorten(from string, at int) {
	t.waiting--
	if t.lines[from] = slices.Delete(t.lines[from], at, at+1); len(t.lines[from]) == 0 {
		delete(t.lines, from)
	}
}
