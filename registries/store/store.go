// Package store describes the clients of a registry that also serves as a key-value store or a stream. Their answers
// carry revisions, and their watches deliver raw events, so the rules for stores can judge them.
//
// An adapter offers such clients by implementing [Opener].
package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"muster/model"
	"muster/model/kv"
)

// Opener is an adapter whose registry reports revisions.
type Opener interface {
	// OpenStore is a [Connect]. Its addresses are "host:port".
	OpenStore(name string, addresses []string, load model.Load) (Client, error)
}

// Connect creates the client with a name. That client prefers the first address, and may fail over to the others. It
// waits for a connection only if it has to log in.
type Connect func(name string, urls []string, load model.Load) (Client, error)

// Client is one client's connection. Several goroutines use a client that has only one address.
type Client interface {
	// Prepare creates the store if it does not exist.
	Prepare(ctx context.Context, store string) error
	// Do runs a call and returns the answer, with the name of the answering node if the library reports it. After an
	// error the outcome is unknown, unless the error wraps ErrRefused. Package kv describes the arguments and results.
	Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error)
}

// Inspector is a Client that can read its server's local replica.
type Inspector interface {
	// Inspect returns all keys of a store in order, and the revision that the replica has reached. Replicas are
	// compared in all fields of their entries, so it should set kv.Entry.CreateRevision if it can.
	Inspect(ctx context.Context, store string) (kv.Data, error)
}

// Watcher is a Client whose server streams changes.
type Watcher interface {
	// Watch calls notify with a store's changes, starting at a revision and in the server's order, until ctx or the
	// server ends the watch. notify may block for some seconds. If the revision has been compacted, Watch returns the
	// oldest remaining one.
	Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (oldest uint64, err error)
}

// Operator is a Client that can administer its cluster.
type Operator interface {
	// Operate sends one of the operators' calls of model.StoreFeatures to the client's server. Its errors are like
	// those of Do.
	Operate(ctx context.Context, call model.Call, store string, member Member) error
}

// Member is the node that an operator's call is about. URL is one of the addresses of Connect.
type Member struct{ Name, URL string }

// ErrRefused is the error of an operation that definitely had no effect.
var ErrRefused = errors.New("refused")

// ErrMismatch is the error of a swap whose key is not at the expected revision. It wraps ErrRefused.
var ErrMismatch = fmt.Errorf("%w: the key has another revision", ErrRefused)

// Writer begins the names of the clients that run the load's random operations. Their number follows.
const Writer = "c"

// Unprivileged reports whether the client with a name needs no right but to read and write keys.
func Unprivileged(name string) bool { return strings.TrimRight(name, "0123456789") == Writer }

// Key returns the name of a store's key or subject. Numbers run from 1 to the load's PersistentServices.
func Key(store string, number int) string { return fmt.Sprintf("%s.%d", store, number) }
