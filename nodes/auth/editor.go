package auth

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"
)

// FirstAdmin is the name of the user that CreateAdmin creates (Nacos: AuthConstants.DEFAULT_USER).
const FirstAdmin = "nacos"

// Maximum lengths in characters, from the columns of Nacos's tables.
const (
	longestName     = 50
	longestResource = 255
	longestAction   = 8
)

// Editor changes the cluster's accounts. After any error but a Rejection or ErrBusy, the change may still be applied.
type Editor struct {
	*Directory
	// Propose submits a command and returns when it is applied, or with a Rejection.
	Propose func(context.Context, Command) error
	// Barrier returns when this node's directory holds all that the cluster agreed on before the call.
	Barrier func(context.Context) error
}

// visibleTimeout bounds the wait for a committed change to show at this node. A timeout is not an error.
const visibleTimeout = time.Second

// change proposes a command and waits until it is visible here.
func (e *Editor) change(ctx context.Context, c Command) error {
	if err := c.check(); err != nil {
		return err
	}
	if err := e.Propose(ctx, c); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, visibleTimeout)
	defer cancel()
	_ = e.Barrier(limited) // see visibleTimeout
	return nil
}

// check rejects overlong fields.
func (c Command) check() error {
	for _, field := range []struct {
		name, value string
		longest     int
	}{
		{"username", c.User, longestName}, {"role", c.Role, longestName},
		{"resource", c.Resource, longestResource}, {"action", c.Action, longestAction},
	} {
		if n := utf8.RuneCountInString(field.value); n > field.longest {
			return rejected("%s has %d characters, but at most %d are allowed", field.name, n, field.longest)
		}
	}
	return nil
}

// withPassword proposes a command with a password's hash.
func (e *Editor) withPassword(ctx context.Context, kind CommandKind, name, password string) error {
	hash, err := e.hash(ctx, password)
	if err != nil {
		return err
	}
	return e.change(ctx, Command{Kind: kind, User: name, Hash: hash})
}

// CreateUser creates a user.
func (e *Editor) CreateUser(ctx context.Context, name, password string) error {
	return e.withPassword(ctx, CreateUser, name, password)
}

// CreateAdmin creates FirstAdmin and returns the password, which is random if none is given. It returns ErrAdminExists
// if there is an administrator.
func (e *Editor) CreateAdmin(ctx context.Context, password string) (string, error) {
	if e.HasAdmin() { // before hashing, which is costly and needs no login here
		return "", ErrAdminExists
	}
	if strings.TrimSpace(password) == "" {
		password = rand.Text()
	}
	return password, e.withPassword(ctx, CreateAdmin, FirstAdmin, password)
}

// SetPassword changes a user's password.
func (e *Editor) SetPassword(ctx context.Context, name, password string) error {
	return e.withPassword(ctx, SetPassword, name, password)
}

// DeleteUser deletes a user.
func (e *Editor) DeleteUser(ctx context.Context, name string) error {
	return e.change(ctx, Command{Kind: DeleteUser, User: name})
}

// GrantRole gives a user a role.
func (e *Editor) GrantRole(ctx context.Context, role, user string) error {
	return e.change(ctx, Command{Kind: GrantRole, Role: role, User: user})
}

// RevokeRole revokes a role from a user, or from all if user is "".
func (e *Editor) RevokeRole(ctx context.Context, role, user string) error {
	return e.change(ctx, Command{Kind: RevokeRole, Role: role, User: user})
}

// AddRight adds a permission to a role.
func (e *Editor) AddRight(ctx context.Context, right Right) error {
	return e.change(ctx, Command{Kind: AddRight, Role: right.Role, Resource: right.Resource, Action: right.Action})
}

// DropRight removes a permission from a role.
func (e *Editor) DropRight(ctx context.Context, right Right) error {
	return e.change(ctx, Command{Kind: DropRight, Role: right.Role, Resource: right.Resource, Action: right.Action})
}

// seedRetry is the pause between attempts of Seed.
const seedRetry = 250 * time.Millisecond

// Seed blocks until this node has the cluster's initial accounts. It proposes the given ones if there are none.
func (e *Editor) Seed(ctx context.Context, accounts Accounts) error {
	for !e.Seeded() {
		err := e.Barrier(ctx)
		if err == nil && !e.Seeded() {
			err = e.Propose(ctx, accounts.Seed())
		}
		if err == nil && e.Seeded() {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("seed the accounts: %w", cmp.Or(err, ctx.Err()))
		case <-time.After(seedRetry):
		}
	}
	return nil
}
