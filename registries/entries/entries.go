// Package entries reads what any client library has registered under a service's name. Libraries differ in how they
// store an instance, so an entry is plain text, which contains the instance's address somewhere.
//
// It uses no client library, because it is linked into users' tests and must not add to their modules.
package entries

import (
	"context"
	"strings"

	"muster/registries"
)

// Reader returns the entries of a service at the node with a client address ("ip:port"). If service is empty, it
// returns the names of all that the node has: its services, or its keys.
type Reader func(ctx context.Context, dial registries.Dial, address, service string) ([]string, error)

// Of returns the reader of the registry with a name, or nil if there is none.
//
//	etcd     the keys that have the service's name between slashes, with their values
//	consul   the instances whose checks all pass
//	nats     the keys of all buckets that have the name between dots in BUCKET.KEY, with their values
//	eureka   the instances that are UP
func Of(registry string) Reader {
	return map[string]Reader{
		"etcd": readEtcd, "consul": readConsul, "nats": readNATS, "eureka": readEureka, "eureka-preserving": readEureka,
	}[registry]
}

// HasPart reports whether part occurs in key, between separators or at its ends.
func HasPart(key, part, separator string) bool {
	return strings.Contains(separator+key+separator, separator+strings.Trim(part, separator)+separator)
}
