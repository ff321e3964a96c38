package auth

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/crypto/bcrypt"

	"muster/model/document"
	"muster/model/text"
)

// AdminRole may do everything (Nacos: AuthConstants.GLOBAL_ADMIN_ROLE).
const AdminRole = "ROLE_ADMIN"

// DefaultTokenSeconds is the default lifetime of a token (Nacos: nacos.core.auth.plugin.nacos.token.expire.seconds).
const DefaultTokenSeconds = 18000

// maxTokenSeconds keeps a token's lifetime within the range of time.Duration.
const maxTokenSeconds = 100 * 365 * 24 * 60 * 60

// minKeyBytes is the minimum length of the signing key (RFC 7518, section 3.2).
const minKeyBytes = 32

// Accounts is the content of the accounts file.
type Accounts struct {
	// SecretKey signs tokens: at least 32 random bytes in Base64 (nacos.core.auth.plugin.nacos.token.secret.key).
	SecretKey string `json:"secret_key"`
	// TokenSeconds is a token's lifetime; 0 stands for DefaultTokenSeconds.
	TokenSeconds int `json:"token_seconds"`
	// Identity authenticates members (nacos.core.auth.server.identity.key and .value).
	Identity Identity `json:"identity"`
	// Users and Roles seed an empty cluster. Without users, the first administrator is created through the API.
	Users []User `json:"users"`
	Roles []Role `json:"roles"`
}

// Identity is the name and secret value of a header on requests between members.
type Identity struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// User is an initial user.
type User struct {
	Name string `json:"name"`
	// Password is the bcrypt hash of the password, for example from `htpasswd -nbB NAME PASSWORD`.
	Password string `json:"password"`
	// Roles are names of roles, or AdminRole.
	Roles []string `json:"roles"`
}

// Role is a named set of permissions.
type Role struct {
	Name        string       `json:"name"`
	Permissions []Permission `json:"permissions"`
}

// Permission allows an action.
type Permission struct {
	// Resource is a pattern; see the package documentation.
	Resource string `json:"resource"`
	// Action is "r", "w" or "rw".
	Action string `json:"action"`
}

// ReadAccounts reads and validates the accounts file: YAML, or JSON with comments. Errors name the line.
func ReadAccounts(path string) (Accounts, error) {
	content, err := text.ReadAtMost(path, document.MaxSize)
	if err != nil {
		return Accounts{}, fmt.Errorf("read the accounts: %w", err)
	}
	accounts, err := parseAccounts(path, content)
	if err != nil {
		return Accounts{}, fmt.Errorf("accounts file %s: %w", path, err)
	}
	return accounts, nil
}

// ParseAccounts decodes and validates accounts. Unknown fields are an error, so that a typo cannot weaken security.
func ParseAccounts(content []byte) (accounts Accounts, err error) { return parseAccounts("", content) }

func parseAccounts(path string, content []byte) (accounts Accounts, err error) {
	d, err := document.Parse(path, content)
	if errors.Is(err, document.ErrEmpty) {
		err = fmt.Errorf("%w; it must have secret_key and identity, and may have users and roles", err)
	}
	if err != nil {
		return accounts, err
	}
	d.Secret = true
	if d.Decode(&accounts) == nil {
		accounts.validate(d.Errorf)
	}
	if all, several := d.Err().(interface{ Unwrap() []error }); several {
		return accounts, all.Unwrap()[0] // the node says in one line why it does not start
	}
	return accounts, d.Err()
}

// check returns the first problem of accounts that come from no file.
func (a Accounts) check() (first error) {
	a.validate(func(field, format string, arguments ...any) {
		if first == nil {
			if first = fmt.Errorf(format, arguments...); !strings.Contains(field, "[") {
				first = fmt.Errorf("%s: %w", field, first)
			}
		}
	})
	return first
}

// validate reports each invalid field with its path.
func (a Accounts) validate(complain func(field, format string, arguments ...any)) {
	if _, err := a.key(); err != nil {
		complain("secret_key", "%w", err)
	}
	if a.Identity.Key == "" || a.Identity.Value == "" {
		complain("identity", "must have a key and a value, which members use to authenticate each other")
	}
	if a.TokenSeconds < 0 {
		complain("token_seconds", "must be positive, got %d", a.TokenSeconds)
	}
	if int64(a.TokenSeconds) > maxTokenSeconds {
		complain("token_seconds", "must be at most %d (100 years), got %d", int64(maxTokenSeconds), a.TokenSeconds)
	}
	roles := map[string]bool{AdminRole: true}
	for i, role := range a.Roles {
		if role.Name == "" || roles[role.Name] {
			complain(fmt.Sprintf("roles[%d].name", i), "role %q: the name must be non-empty, unique and not %s",
				role.Name, AdminRole)
		}
		roles[role.Name] = true
		for j, p := range role.Permissions {
			if strings.Trim(p.Action, "rw") != "" || p.Action == "" {
				complain(fmt.Sprintf("roles[%d].permissions[%d].action", i, j),
					"role %q: action %q: must be r, w or rw",
					role.Name, p.Action)
			}
		}
	}
	users, admin := map[string]bool{"": true}, len(a.Users) == 0
	for i, user := range a.Users {
		if users[user.Name] {
			complain(fmt.Sprintf("users[%d].name", i), "user %q: the name must be non-empty and unique", user.Name)
		}
		users[user.Name] = true
		if _, err := bcrypt.Cost([]byte(user.Password)); err != nil { // the error may quote the password
			complain(fmt.Sprintf("users[%d].password", i), "user %q: password: must be a bcrypt hash, for example "+
				"from `htpasswd -nbB %[1]s PASSWORD`", user.Name)
		}
		for j, role := range user.Roles {
			if !roles[role] {
				complain(fmt.Sprintf("users[%d].roles[%d]", i, j),
					"user %q: role %q: must be %s or be defined in roles",
					user.Name, role, AdminRole)
			}
			admin = admin || role == AdminRole
		}
	}
	if !admin {
		complain("users", "must be empty or include a user with %s, because without an administrator anyone "+
			"can become one", AdminRole)
	}
}

// key returns the secret key's bytes.
func (a Accounts) key() ([]byte, error) {
	key, err := base64.StdEncoding.DecodeString(a.SecretKey)
	if err != nil || len(key) < minKeyBytes {
		return nil, fmt.Errorf("must be at least %d random bytes in Base64, for example from `openssl rand -base64 "+
			"%[1]d`", minKeyBytes)
	}
	return key, nil
}

// life returns the lifetime of tokens.
func (a Accounts) life() time.Duration {
	return time.Duration(cmp.Or(a.TokenSeconds, DefaultTokenSeconds)) * time.Second
}

// Seed returns the command that loads the file's users and roles into an empty cluster.
func (a Accounts) Seed() Command {
	book := Book{Users: []Account{}}
	for _, user := range a.Users {
		book.Users = append(book.Users, Account{Name: user.Name, Hash: user.Password})
		for _, role := range user.Roles {
			book.Grants = append(book.Grants, Grant{Role: role, User: user.Name})
		}
	}
	for _, role := range a.Roles {
		for _, p := range role.Permissions {
			book.Rights = append(book.Rights, Right{Role: role.Name, Resource: p.Resource, Action: p.Action})
		}
	}
	return Command{Kind: SeedAccounts, Book: &book}
}
