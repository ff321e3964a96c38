package auth

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/crypto/bcrypt"

	"muster/model"
)

// Account is a user with a bcrypt password hash.
type Account struct {
	Name string `json:"name"`
	Hash string `json:"hash"`
}

// Grant assigns a role to a user. A role exists as long as it is granted.
type Grant struct {
	Role string `json:"role"`
	User string `json:"user"`
}

// Right is a permission of a role.
type Right struct {
	Role string `json:"role"`
	// Resource may hold *, for any text.
	Resource string `json:"resource"`
	// Action is "r", "w" or both.
	Action string `json:"action"`
}

// Book holds all accounts in order of creation.
type Book struct {
	// Seeded is set once SeedAccounts was applied, even without users.
	Seeded bool      `json:"seeded,omitempty"`
	Users  []Account `json:"users"`
	Grants []Grant   `json:"grants,omitempty"`
	Rights []Right   `json:"rights,omitempty"`
}

func (b Book) clone() Book {
	b.Users, b.Grants, b.Rights = slices.Clone(b.Users), slices.Clone(b.Grants), slices.Clone(b.Rights)
	return b
}

func (b Book) empty() bool { return !b.Seeded && len(b.Users)+len(b.Grants)+len(b.Rights) == 0 }

// Directory is the replicated state machine of users, roles and permissions. Only ApplyCommand and Restore change it.
// It is safe for concurrent use.
type Directory struct {
	passwords *passwords

	mu   sync.RWMutex
	book Book
	// The remaining fields are derived from book.
	hashes map[string]string
	// roles is keyed by user, rights by role.
	roles  map[string][]string
	rights map[string][]permission
	// strongest is the greatest cost of the passwords' hashes.
	strongest int
}

type permission struct {
	resource *regexp.Regexp
	action   string
}

// NewDirectory returns an empty directory.
func NewDirectory() *Directory {
	d := &Directory{passwords: newPasswords()}
	d.use(Book{})
	return d
}

// use replaces the accounts and rebuilds the indexes. The caller holds the lock.
func (d *Directory) use(book Book) {
	d.book = book
	d.hashes, d.roles, d.rights = map[string]string{}, map[string][]string{}, map[string][]permission{}
	d.strongest = bcrypt.MinCost
	for _, user := range book.Users {
		d.hashes[user.Name] = user.Hash
		if cost, err := bcrypt.Cost([]byte(user.Hash)); err == nil {
			d.strongest = max(d.strongest, cost)
		}
	}
	for _, grant := range book.Grants {
		d.roles[grant.User] = append(d.roles[grant.User], grant.Role)
	}
	for _, right := range book.Rights {
		d.rights[right.Role] = append(d.rights[right.Role], permission{patternOf(right.Resource), right.Action})
	}
}

// Seeded reports whether this node has applied the cluster's initial accounts.
func (d *Directory) Seeded() bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.book.Seeded
}

// Book returns a copy of all accounts.
func (d *Directory) Book() Book {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.book.clone()
}

// IsAdmin reports whether a user may do everything.
func (d *Directory) IsAdmin(name string) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.isAdmin(name)
}

// HasAdmin reports whether there is an administrator.
func (d *Directory) HasAdmin() bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.book.hasAdmin()
}

func (d *Directory) isAdmin(name string) bool {
	_, known := d.hashes[name]
	return known && slices.Contains(d.roles[name], AdminRole)
}

func (d *Directory) knows(name string) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	_, known := d.hashes[name]
	return known
}

func (d *Directory) may(name string, action Action, resource Resource) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if _, known := d.hashes[name]; !known {
		return false
	}
	if d.isAdmin(name) {
		return true
	}
	if resource.Accounts {
		return false
	}
	text := resource.String()
	for _, role := range d.roles[name] {
		for _, p := range d.rights[role] {
			if strings.Contains(p.action, string(action)) && p.resource.MatchString(text) {
				return true
			}
		}
	}
	return false
}

// Resource is the object of an action: a service, an operator's command, or the accounts.
type Resource struct {
	// Namespace, Group and Service name a service. An empty namespace is the public one; an empty group or service
	// means all.
	Namespace, Group, Service string
	// Command is the path of an operator's command.
	Command string
	// Accounts are for administrators only, whatever others are permitted (Nacos: resources that begin with console/).
	Accounts bool
}

// String returns the resource as permissions name it.
func (r Resource) String() string {
	if r.Command != "" {
		return r.Command
	}
	return escaped(cmp.Or(r.Namespace, model.DefaultNamespace)) + ":" + escaped(cmp.Or(r.Group, "*")) + ":naming/" +
		escaped(cmp.Or(r.Service, "*"))
}

// escaped escapes colons, so that a name cannot span two parts of a resource.
func escaped(name string) string { return colons.Replace(name) }

var colons = strings.NewReplacer("%", "%25", ":", "%3A")

// patternOf compiles a permission's resource into an anchored regular expression.
func patternOf(resource string) *regexp.Regexp {
	if strings.HasPrefix(resource, ":") {
		resource = model.DefaultNamespace + resource
	}
	parts := strings.Split(resource, "*")
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return regexp.MustCompile("^(?s:" + strings.Join(parts, ".*") + ")$")
}
