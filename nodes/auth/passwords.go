package auth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"golang.org/x/crypto/bcrypt"
	"golang.org/x/sync/singleflight"
)

const (
	// longestPassword is how many bytes of a password bcrypt looks at.
	longestPassword = 72
	// rememberedFor is how long a password that was right is known without being hashed again.
	rememberedFor = 10 * time.Minute
)

// passwords checks passwords and hashes new ones, few at a time. Clients that start together often share a user: those
// who show the same wait for one check, and the next ones for none.
type passwords struct {
	turns  *turns
	checks singleflight.Group
	// key makes marks of passwords that nobody can make elsewhere.
	key [sha256.Size]byte

	mu sync.Mutex
	// right are the marks of passwords that were right, and when that was.
	right map[string]time.Time
}

func newPasswords() *passwords {
	p := &passwords{turns: newTurns(hashedAtOnce()), right: map[string]time.Time{}}
	_, _ = rand.Read(p.key[:]) // it never fails
	return p
}

// mark stands for a password that was tried on a hash. It is of no use for another hash, so one for a password that was
// changed.
func (p *passwords) mark(hash, password string) string {
	mac := hmac.New(sha256.New, p.key[:])
	fmt.Fprintf(mac, "%d %s%s", len(hash), hash, password)
	return string(mac.Sum(nil))
}

// match reports whether a hash is that of a password, or returns ErrBusy. from is the address that it is asked for.
func (p *passwords) match(ctx context.Context, from, hash, password string) (bool, error) {
	mark := p.mark(hash, password)
	if p.remembers(mark) {
		return true, nil
	}
	check := p.checks.DoChan(mark, func() (any, error) {
		// Others wait for it too, so it does not end with the request that began it.
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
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

// remember notes a right password, and forgets those of long ago.
func (p *passwords) remember(mark string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for old, at := range p.right {
		if time.Since(at) >= rememberedFor {
			delete(p.right, old)
		}
	}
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
		hash = nobody(d.strongest)
	}
	d.mu.RUnlock()
	right, err := d.passwords.match(ctx, who.From, hash, who.Password)
	if err == nil && !(right && known) {
		return Unknown
	}
	return err
}

// nobody is a hash of no known password, as costly as that of a user: how long an answer takes must not tell which
// users there are.
func nobody(cost int) string {
	return fmt.Sprintf("$2a$%02d$%s", cost, "abcdefghijklmnopqrstuuABCDEFGHIJKLMNOPQRSTUVWXYZ01234")
}

// hash is a password as it is kept (Nacos: BCryptPasswordEncoder). Those who may set one share the places of one
// address.
func (d *Directory) hash(ctx context.Context, password string) (hash string, err error) {
	if len(password) > longestPassword {
		return "", rejected("password: %d bytes; want at most %d, for the others would not count", len(password), longestPassword)
	}
	err = d.passwords.turns.do(ctx, "", func() error {
		text, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.DefaultCost)
		hash = string(text)
		return err
	})
	return hash, err
}
