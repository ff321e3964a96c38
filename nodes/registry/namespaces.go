package registry

import (
	"cmp"
	"errors"
	"maps"
	"slices"
)

// Namespace is a namespace created by an operator. Services can use any namespace id; creating one only names it
// (Nacos: core/namespace, table tenant_info).
type Namespace struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// Description is nil where none was given.
	Description *string `json:"description,omitempty"`
}

// The commands about namespaces, each with {Namespace}.
const (
	// CreateNamespace creates a namespace, or fails with ErrNamespaceExists.
	CreateNamespace CommandKind = "namespace-create"
	// UpdateNamespace sets the name and description of a namespace, if it exists.
	UpdateNamespace CommandKind = "namespace-update"
	// DeleteNamespace deletes a namespace. Its services stay.
	DeleteNamespace CommandKind = "namespace-delete"
)

// ErrNamespaceExists means that the namespace id is taken.
var ErrNamespaceExists = errors.New("the namespace already exists")

// Namespace returns a namespace, or false if it was never created.
func (r *Registry) Namespace(id string) (Namespace, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	n, made := r.namespaces[id]
	return n, made
}

// Namespaces returns the created namespaces, sorted by id.
func (r *Registry) Namespaces() []Namespace {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.sortedNamespaces()
}

func (r *Registry) sortedNamespaces() []Namespace {
	return slices.SortedFunc(maps.Values(r.namespaces), func(a, b Namespace) int { return cmp.Compare(a.ID, b.ID) })
}

func (r *Registry) applyNamespace(kind CommandKind, n Namespace) error {
	_, made := r.namespaces[n.ID]
	switch {
	case kind == DeleteNamespace:
		delete(r.namespaces, n.ID)
	case kind == CreateNamespace && made:
		return ErrNamespaceExists
	case kind == CreateNamespace, made:
		r.namespaces[n.ID] = n
	}
	return nil
}
