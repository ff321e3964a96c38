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

// Limits of the passwords that are hashed, each of which takes a processor for a twentieth of a second.
const (
	// mostWaiting is how many passwords may wait for their turn, mostWaitingPerAddress how many of them from one
	// address, so that whoever guesses there does not keep all others out.
	mostWaiting           = 8192
	mostWaitingPerAddress = mostWaiting / 2
	// patience is how long one waits at most: clients do not wait longer for an answer.
	patience = 20 * time.Second
)

// hashedAtOnce is how many passwords are hashed at the same time: half of the processors go on with other work.
func hashedAtOnce() int { return max(runtime.GOMAXPROCS(0)/2, 1) }

// DescribeLimits says in words how passwords are checked.
func DescribeLimits() string {
	return fmt.Sprintf("passwords are hashed on half of the processors; %d wait up to %v, %d from one address, and addresses take turns; "+
		"one that was right is known for %v", mostWaiting, patience, mostWaitingPerAddress, rememberedFor)
}

// ErrBusy refuses to check a password because too many are being checked.
var ErrBusy = errors.New("too many passwords are being checked: want a token, or another try in a second")

// turns lets few work at a time. Addresses take turns, and at each address who came first is first.
type turns struct {
	atOnce int

	mu      sync.Mutex
	working int
	// waiting is how many wait in all the lines, by address; next are the addresses in the order of their turns.
	waiting int
	lines   map[string][]chan struct{}
	next    []string
}

func newTurns(atOnce int) *turns { return &turns{atOnce: atOnce, lines: map[string][]chan struct{}{}} }

// do does something when its turn comes, or returns ErrBusy. from is the address that it is done for.
func (t *turns) do(ctx context.Context, from string, work func() error) error {
	turn, err := t.enter(from)
	if err != nil {
		return err
	}
	select {
	case <-turn:
	case <-ctx.Done():
		if !t.giveUp(from, turn) {
			t.leave() // the turn has come in this very moment
		}
		return fmt.Errorf("%w: %w", ErrBusy, ctx.Err())
	}
	defer t.leave()
	return work()
}

// enter returns what is closed when the turn comes.
func (t *turns) enter(from string) (turn chan struct{}, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	turn = make(chan struct{})
	if t.working < t.atOnce {
		t.working++
		close(turn)
		return turn, nil
	}
	if t.waiting >= mostWaiting || len(t.lines[from]) >= mostWaitingPerAddress {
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

// giveUp takes somebody out of the line; false if the turn has come.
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

// shorten takes one out of a line. The lock is held.
func (t *turns) shorten(from string, at int) {
	t.waiting--
	if t.lines[from] = slices.Delete(t.lines[from], at, at+1); len(t.lines[from]) == 0 {
		delete(t.lines, from)
	}
}
