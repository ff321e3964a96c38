package auth

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"
)

// queue tracks the callers that wait for their turn.
type queue struct {
	*turns
	// work lets one running check finish; results receives each caller's result.
	work    chan struct{}
	results chan string
}

func newQueue() queue {
	return queue{newTurns(1), make(chan struct{}), make(chan string, 4*maxWaiting)}
}

func (q queue) ask(ctx context.Context, from string) {
	go func() {
		err := q.do(ctx, from, func() error { <-q.work; return nil })
		if errors.Is(err, ErrBusy) {
			from = "refused " + from
		}
		q.results <- from
	}()
}

// Guessing passwords from one address does not delay other addresses, because addresses take turns.
func TestAddressesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue()
		for _, from := range []string{"guesser", "guesser", "guesser", "guesser", "shop", "orders", "orders"} {
			q.ask(t.Context(), from)
			synctest.Wait()
		}
		left, leave := context.WithCancel(t.Context())
		q.ask(left, "impatient")
		synctest.Wait()
		leave()
		require.Equal(t, "refused impatient", <-q.results)
		for _, next := range []string{"guesser", "guesser", "shop", "orders", "guesser", "orders", "guesser"} {
			q.work <- struct{}{}
			require.Equal(t, next, <-q.results)
		}
		q.ask(t.Context(), "late")
		q.work <- struct{}{}
		require.Equal(t, "late", <-q.results)
		require.Zero(t, q.waiting+q.working+len(q.lines)+len(q.next), "all have gone")
	})
}

// The queue holds thousands of checks, and one address cannot fill it.
func TestQueueLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue()
		ctx, leave := context.WithCancel(t.Context())
		q.ask(ctx, "works")
		synctest.Wait()
		for range maxWaitingPerAddress {
			q.ask(ctx, "10.0.0.1")
		}
		synctest.Wait()
		q.ask(ctx, "10.0.0.1")
		require.Equal(t, "refused 10.0.0.1", <-q.results)
		for i := range maxWaiting - maxWaitingPerAddress {
			q.ask(ctx, fmt.Sprint(i))
		}
		synctest.Wait()
		require.Empty(t, q.results)
		q.ask(ctx, "last")
		require.Equal(t, "refused last", <-q.results)
		leave()
		synctest.Wait()
		close(q.work)
		synctest.Wait()
		require.Zero(t, q.waiting+q.working+len(q.lines)+len(q.next), "all have gone")
	})
}

// Thousands of clients that start at once with the same user cost one check. A wrong password is never accepted, and
// neither is the old one after a change.
func TestManyOfOneUser(t *testing.T) {
	hashed := func(password string) string {
		text, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
		require.NoError(t, err)
		return string(text)
	}
	synctest.Test(t, func(t *testing.T) {
		d := NewDirectory()
		d.use(Book{Seeded: true, Users: []Account{{Name: "shop", Hash: hashed("secret")}}})
		ask := func(password string) error {
			return d.compare(t.Context(), Credentials{Name: "shop", Password: password, From: "10.0.0.1"})
		}
		d.passwords.turns.atOnce = 1
		busy := make(chan struct{})
		go func() { _ = d.passwords.turns.do(t.Context(), "", func() error { <-busy; return nil }) }()
		synctest.Wait()
		answers := make(chan error, 5000)
		for range cap(answers) {
			go func() { answers <- ask("secret") }()
		}
		synctest.Wait()
		require.Equal(t, 1, d.passwords.turns.waiting, "all wait for one check")
		close(busy)
		for range cap(answers) {
			require.NoError(t, <-answers)
		}

		d.passwords.turns.working = 1 // no turn is free any more
		require.NoError(t, ask("secret"), "it is remembered")
		require.ErrorIs(t, ask("guess"), ErrBusy)
		time.Sleep(rememberedFor)
		require.ErrorIs(t, ask("secret"), ErrBusy, "but not forever")
		d.passwords.turns.working = 0
		require.NoError(t, ask("secret"))
		require.Equal(t, Unknown, ask("guess"))
		d.use(Book{Seeded: true, Users: []Account{{Name: "shop", Hash: hashed("changed")}}})
		require.Equal(t, Unknown, ask("secret"))
		require.NoError(t, ask("changed"))
		d.use(Book{Seeded: true})
		require.Equal(t, Unknown, ask("changed"), "the user is gone")
	})
}
