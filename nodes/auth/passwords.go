package auth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"sync"
	"time"

	"golang.org/x/crypto/bcrypt"
	"golang.org/x/sync/singleflight"
)

const (
	// longestPassword is bcrypt's input limit in bytes.
	longestPassword = 72
	// rememberedFor is how long a successful check is cached.
	rememberedFor = 10 * time.Minute
)

// passwords checks and hashes passwords with bounded concurrency. Clients that start together often share a user, so
// equal checks are merged and cached.
type passwords struct {
	turns  *turns
	checks singleflight.Group
	// key is the random HMAC key of mark.
	key [sha256.Size]byte

	mu sync.Mutex
	// right holds the time of each successful check, by its mark.
	right map[string]time.Time
}

func newPasswords() *passwords {
	p := &passwords{turns: newTurns(hashedAtOnce()), right: map[string]time.Time{}}
	_, _ = rand.Read(p.key[:]) // it never fails
	return p
}

// mark returns the cache key of a check. It covers the hash, so changing the password invalidates it.
func (p *passwords) mark(hash, password string) string {
	mac := hmac.New(sha256.New, p.key[:])
	fmt.Fprintf(mac, "%d %s%s", len(hash), hash, password)
	return string(mac.Sum(nil))
}

// match reports whether a password matches a hash, or returns ErrBusy. from is the client's address.
func (p *passwords) match(ctx context.Context, from, hash, password string) (bool, error) {
	mark := p.mark(hash, password)
	if p.remembers(mark) {
		return true, nil
	}
	check := p.checks.DoChan(mark, func() (any, error) {
		// Other requests share this check, so it outlives the first.
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxWait)
		defer cancel()
		right := false
		err := p.turns.do(limited, from, func() error {
			right = bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
			return nil
		})
		if right {
			p.remember(mark)
		}
		return right, err
	})
	select {
	case checked := <-check:
		return checked.Val.(bool), checked.Err
	case <-ctx.Done():
		return false, fmt.Errorf("%w: %w", ErrBusy, ctx.Err())
	}
}

func (p *passwords) remembers(mark string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	at, known := p.right[mark]
	return known && time.Since(at) < rememberedFor
}

// remember caches a successful check and evicts expired ones.
func (p *passwords) remember(mark string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.right, func(_ string, at time.Time) bool { return time.Since(at) >= rememberedFor })
	p.right[mark] = time.Now()
}

// compare returns Unknown if the user is unknown or the password wrong.
func (d *Directory) compare(ctx context.Context, who Credentials) error {
	if who.Name == "" || who.Password == "" {
		return Unknown
	}
	d.mu.RLock()
	hash, known := d.hashes[who.Name]
	if !known {
		hash = dummyHash(d.strongest)
	}
	d.mu.RUnlock()
	right, err := d.passwords.match(ctx, who.From, hash, who.Password)
	if err == nil && !(right && known) {
		return Unknown
	}
	return err
}

// dummyHash returns a dummy hash of the given cost, so that timing does not reveal which users exist.
func dummyHash(cost int) string {
	return fmt.Sprintf("$2a$%02d$%s", cost, "abcdefghijklmnopqrstuuABCDEFGHIJKLMNOPQRSTUVWXYZ01234")
}

// hash hashes a new password (Nacos: BCryptPasswordEncoder). All callers share one queue.
func (d *Directory) hash(ctx context.Context, password string) (hash string, err error) {
	if len(password) > longestPassword {
		return "", rejected("password has %d bytes, but at most %d are allowed because bcrypt ignores the rest",
			len(password),
			longestPassword)
	}
	err = d.passwords.turns.do(ctx, "", func() error {
		text, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.DefaultCost)
		hash = string(text)
		return err
	})
	return hash, err
}
