package auth

import (
	"context"
	"crypto/subtle"
	"errors"
	"time"
)

// Guard authenticates and authorizes requests. It is safe for concurrent use. A nil Guard permits everything.
type Guard struct {
	key       []byte
	life      time.Duration
	identity  Identity
	directory *Directory
}

// Refusal is the error for denied access, in Nacos's wording.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// The reasons (Nacos: AbstractAuthenticationManager, NacosSignatureAlgorithm).
const (
	Unknown      Refusal = "user not found!"
	NotPermitted Refusal = "authorization failed!"
	TokenInvalid Refusal = "token invalid!"
	TokenExpired Refusal = "token expired!"
	// TokenForged means that another key signed the token.
	TokenForged Refusal = "Invalid signature"
	// TokenForeign means that the token uses another algorithm.
	TokenForeign Refusal = "unsupported signature algorithm"
)

// ErrNotReady is returned until the node has the cluster's accounts.
var ErrNotReady = errors.New("the accounts are not available yet: this node has not seen a leader since it started")

// Action is a kind of access.
type Action string

// The actions (Nacos: ActionTypes).
const (
	Read  Action = "r"
	Write Action = "w"
)

// Credentials are a token, or else a name and a password.
type Credentials struct {
	Token, Name, Password string
	// From is the client's IP address.
	From string
}

// New validates the accounts and returns a Guard for a directory.
func New(accounts Accounts, directory *Directory) (*Guard, error) {
	if err := accounts.check(); err != nil {
		return nil, err
	}
	key, err := accounts.key()
	if err != nil {
		return nil, err
	}
	return &Guard{key: key, life: accounts.life(), identity: accounts.Identity, directory: directory}, nil
}

// On reports whether authentication is on.
func (g *Guard) On() bool { return g != nil }

// Permit returns nil if the credentials allow an action, else a Refusal, ErrBusy or ErrNotReady.
func (g *Guard) Permit(ctx context.Context, who Credentials, action Action, resource Resource) error {
	name, err := g.Identify(ctx, who)
	if err != nil {
		return err
	}
	if !g.May(name, action, resource) {
		return NotPermitted
	}
	return nil
}

// Identify returns the user of the credentials, with the errors of Permit. A deleted user's token still identifies, but
// permits nothing.
func (g *Guard) Identify(ctx context.Context, who Credentials) (string, error) {
	switch {
	case g == nil:
		return who.Name, nil
	case !g.directory.Seeded():
		return "", ErrNotReady
	case who.Token == "":
		return who.Name, g.directory.compare(ctx, who)
	}
	name, _, err := g.read(who.Token)
	return name, err
}

// May reports whether an identified user may perform an action.
func (g *Guard) May(name string, action Action, resource Resource) bool {
	return g == nil || g.directory.may(name, action, resource)
}

// IsAdmin reports whether a user may do everything.
func (g *Guard) IsAdmin(name string) bool { return g == nil || g.directory.IsAdmin(name) }

// Session is the result of a login.
type Session struct {
	Token string
	// Life is the token's remaining lifetime.
	Life  time.Duration
	Name  string
	Admin bool
}

// Login issues a token for a name and password. Given a valid token, it returns that without extending it.
func (g *Guard) Login(ctx context.Context, who Credentials) (Session, error) {
	if g == nil { // clients log in even if authentication is off
		return Session{Token: "AUTH_DISABLED", Life: DefaultTokenSeconds * time.Second, Name: who.Name}, nil
	}
	name, err := g.Identify(ctx, who)
	if err != nil {
		return Session{}, err
	}
	session := Session{Token: who.Token, Life: g.life, Name: name, Admin: g.IsAdmin(name)}
	if who.Token == "" {
		session.Token, err = g.sign(name)
		return session, err
	}
	if !g.directory.knows(name) {
		return Session{}, Unknown
	}
	_, until, err := g.read(who.Token)
	session.Life = time.Until(until)
	return session, err
}

// Identity returns the header that requests between members carry; both are empty if authentication is off.
func (g *Guard) Identity() (key, value string) {
	if g == nil {
		return "", ""
	}
	return g.identity.Key, g.identity.Value
}

// FromMember reports whether a request carries the members' identity header.
func (g *Guard) FromMember(header func(name string) string) bool {
	return g != nil && subtle.ConstantTimeCompare([]byte(header(g.identity.Key)), []byte(g.identity.Value)) == 1
}
