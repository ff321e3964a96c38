package auth

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// CommandKind names a change of the accounts.
type CommandKind string

// The kinds of commands (Nacos: the tables users, roles and permissions).
const (
	// SeedAccounts {Book} sets the initial accounts. It does nothing after an earlier seed, or if a user exists.
	SeedAccounts CommandKind = "seed"
	// CreateUser {User, Hash} creates a user.
	CreateUser CommandKind = "user-create"
	// CreateAdmin {User, Hash} creates the first administrator. It is rejected if one exists.
	CreateAdmin CommandKind = "admin-create"
	// SetPassword {User, Hash} changes a password.
	SetPassword CommandKind = "user-password"
	// DeleteUser {User} deletes a user who is not an administrator, with the user's roles. Nacos leaves the roles to
	// the next user of that name.
	DeleteUser CommandKind = "user-delete"
	// GrantRole {User, Role} gives a user a role other than AdminRole.
	GrantRole CommandKind = "role-grant"
	// RevokeRole {Role, User} revokes a role, from all users if User is empty. The last administrator keeps AdminRole.
	RevokeRole CommandKind = "role-revoke"
	// AddRight {Role, Resource, Action} adds a permission to a granted role. It is idempotent.
	AddRight CommandKind = "right-add"
	// DropRight {Role, Resource, Action} removes a permission.
	DropRight CommandKind = "right-drop"
)

// Command is one change of the accounts, as Raft's log holds it. Its JSON form is the log's format: fields may be
// added, never renamed. Passwords are in it as bcrypt hashes only.
type Command struct {
	Kind     CommandKind `json:"kind"`
	User     string      `json:"user,omitempty"`
	Hash     string      `json:"hash,omitempty"`
	Role     string      `json:"role,omitempty"`
	Resource string      `json:"resource,omitempty"`
	Action   string      `json:"action,omitempty"`
	Book     *Book       `json:"book,omitempty"`
}

// Rejection is the error for a rejected change, in Nacos's wording.
type Rejection string

func (r Rejection) Error() string { return string(r) }

// ErrAdminExists rejects CreateAdmin if there is an administrator.
const ErrAdminExists Rejection = "have admin user cannot use it"

func rejected(format string, arguments ...any) error {
	return Rejection(fmt.Sprintf(format, arguments...))
}

// Encode returns the command's log entry.
func (c Command) Encode() ([]byte, error) {
	text, err := json.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode the accounts command %s: %w", c.Kind, err)
	}
	return text, nil
}

// ApplyCommand applies a Raft log entry deterministically. It returns nil, or an error if the command changed nothing
// because it was rejected.
func (d *Directory) ApplyCommand(text []byte) any {
	var c Command
	if err := json.Unmarshal(text, &c); err != nil {
		return fmt.Errorf("decode an accounts command: %w", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	changed := d.book.clone()
	if err := changed.apply(c); err != nil {
		return err
	}
	d.use(changed)
	return nil
}

func (b *Book) apply(c Command) error {
	switch c.Kind {
	case SeedAccounts:
		return b.seed(c.Book)
	case CreateUser, CreateAdmin, SetPassword, DeleteUser:
		return b.applyUser(c)
	case GrantRole:
		return b.grant(Grant{Role: c.Role, User: c.User})
	case RevokeRole:
		return b.revoke(c.Role, c.User)
	case AddRight:
		right := Right{Role: c.Role, Resource: c.Resource, Action: c.Action}
		if !slices.ContainsFunc(b.Grants, func(g Grant) bool { return g.Role == c.Role }) {
			return rejected("role %s not found!", c.Role)
		}
		if !slices.Contains(b.Rights, right) {
			b.Rights = append(b.Rights, right)
		}
	case DropRight:
		right := Right{Role: c.Role, Resource: c.Resource, Action: c.Action}
		b.Rights = slices.DeleteFunc(b.Rights, func(r Right) bool { return r == right })
	default:
		return fmt.Errorf("accounts command %q is unknown to this build", c.Kind)
	}
	return nil
}

func (b *Book) seed(seed *Book) error {
	if seed == nil {
		return fmt.Errorf("accounts command %s has no \"book\" field", SeedAccounts)
	}
	if !b.Seeded && len(b.Users) == 0 {
		*b = seed.clone()
	}
	b.Seeded = true
	return nil
}

func (b *Book) applyUser(c Command) error {
	at := slices.IndexFunc(b.Users, func(u Account) bool { return u.Name == c.User })
	switch {
	case c.Kind == CreateAdmin && b.hasAdmin():
		return ErrAdminExists
	case (c.Kind == CreateUser || c.Kind == CreateAdmin) && at >= 0:
		return rejected("user '%s' already exist!", c.User)
	case c.Kind == SetPassword && at < 0:
		return rejected("user %s not exist!", c.User)
	case c.Kind == DeleteUser && slices.Contains(b.Grants, Grant{AdminRole, c.User}):
		return rejected("cannot delete admin: %s", c.User)
	}
	switch c.Kind {
	case CreateAdmin:
		b.Grants = append(b.Grants, Grant{AdminRole, c.User})
		fallthrough
	case CreateUser:
		b.Users = append(b.Users, Account{c.User, c.Hash})
	case SetPassword:
		b.Users[at].Hash = c.Hash
	case DeleteUser:
		b.Users = slices.DeleteFunc(b.Users, func(u Account) bool { return u.Name == c.User })
		b.Grants = slices.DeleteFunc(b.Grants, func(g Grant) bool { return g.User == c.User })
	}
	return nil
}

func (b *Book) grant(g Grant) error {
	switch {
	case !slices.ContainsFunc(b.Users, func(u Account) bool { return u.Name == g.User }):
		return rejected("user '%s' not found!", g.User)
	case g.Role == AdminRole:
		return rejected("role '%s' is not permitted to create!", g.Role)
	case slices.Contains(b.Grants, g):
		return rejected("user '%s' already bound to the role '%s'!", g.User, g.Role)
	}
	b.Grants = append(b.Grants, g)
	return nil
}

func (b *Book) revoke(role, user string) error {
	hadAdmin := b.hasAdmin()
	b.Grants = slices.DeleteFunc(b.Grants, func(g Grant) bool {
		return g.Role == role && (user == "" || g.User == user)
	})
	if hadAdmin && !b.hasAdmin() {
		return rejected("cannot revoke role '%s' from the last administrator: nobody could grant it again", role)
	}
	return nil
}

func (b *Book) hasAdmin() bool {
	return slices.ContainsFunc(b.Grants, func(g Grant) bool { return g.Role == AdminRole })
}

// Snapshot encodes the state deterministically. It returns nil before the first command.
func (d *Directory) Snapshot() ([]byte, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if d.book.empty() {
		return nil, nil
	}
	text, err := json.Marshal(struct {
		Format int `json:"format"`
		Book
	}{bookFormat, d.book})
	if err != nil {
		return nil, fmt.Errorf("snapshot of the accounts: %w", err)
	}
	return text, nil
}

const bookFormat = 1

// Restore replaces the state with a snapshot.
func (d *Directory) Restore(from io.Reader) error {
	text, err := io.ReadAll(from)
	if err != nil {
		return fmt.Errorf("snapshot of the accounts: %w", err)
	}
	state := struct {
		Format int `json:"format"`
		Book
	}{Format: bookFormat}
	if len(text) > 0 {
		if err := json.Unmarshal(text, &state); err != nil {
			return fmt.Errorf("snapshot of the accounts: %w", err)
		}
	}
	if state.Format != bookFormat {
		return fmt.Errorf("snapshot of the accounts has format %d, but this build reads format %d",
			state.Format, bookFormat)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.use(state.Book)
	return nil
}
