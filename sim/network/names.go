package network

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// maxAddresses limits a name's addresses, so that an answer fits into one datagram.
const maxAddresses = 32

// Names is a world's DNS server (RFC 1035), which Go's own resolver in the guests queries over UDP. It maps names to
// addresses. The zero value is empty. Copy it with Clone.
type Names struct {
	entries []entry // in the order of names
}

// entry is a name with its addresses, which are immutable.
type entry struct {
	name      string // in lower case, without the dot at the end
	addresses []netip.Addr
}

// Clone returns an independent copy.
func (t *Names) Clone() Names { return Names{slices.Clone(t.entries)} }

func (t *Names) find(name string) (int, bool) {
	return slices.BinarySearchFunc(t.entries, name, func(e entry, name string) int { return cmp.Compare(e.name, name) })
}

// Set replaces a name's addresses, or removes the name if there are none. Names are case-insensitive. It fails for an
// invalid host name, an address that is not IPv4, or more than 32 addresses.
func (t *Names) Set(name string, addresses ...netip.Addr) error {
	name, err := canonicalName(name)
	if err != nil {
		return err
	}
	if len(addresses) > maxAddresses {
		return fmt.Errorf("name %s has %d addresses, but the limit is %d", name, len(addresses), maxAddresses)
	}
	for _, a := range addresses {
		if !a.Is4() || a.IsUnspecified() {
			return fmt.Errorf("name %s: address %s must be a specific IPv4 address, such as 10.0.0.1",
				name, a)
		}
	}
	i, found := t.find(name)
	switch {
	case len(addresses) == 0 && found:
		t.entries = slices.Delete(t.entries, i, i+1)
	case len(addresses) == 0:
	case found:
		t.entries[i].addresses = slices.Clone(addresses)
	default:
		t.entries = slices.Insert(t.entries, i, entry{name, slices.Clone(addresses)})
	}
	return nil
}

// Addresses returns a name's addresses, or nil.
func (t *Names) Addresses(name string) []netip.Addr {
	name, err := canonicalName(name)
	if err != nil {
		return nil
	}
	i, found := t.find(name)
	if !found {
		return nil
	}
	return slices.Clone(t.entries[i].addresses)
}

// Names returns the names that have an address, sorted.
func (t *Names) Names(address netip.Addr) (names []string) {
	for _, e := range t.entries {
		if slices.Contains(e.addresses, address) {
			names = append(names, e.name)
		}
	}
	return names
}

// canonicalName validates and normalizes a host name (RFC 1123, section 2.1). It also allows underscores, for service
// names.
func canonicalName(name string) (string, error) {
	lower := strings.ToLower(strings.TrimSuffix(name, "."))
	if len(lower) == 0 || len(lower) > 253 {
		return "", fmt.Errorf("name %q: must have 1 to 253 characters", name)
	}
	for label := range strings.SplitSeq(lower, ".") {
		if len(label) == 0 || len(label) > 63 {
			return "", fmt.Errorf("name %q: each label between dots must have 1 to 63 characters", name)
		}
		for _, c := range label {
			if !(c == '-' || c == '_' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z') {
				return "", fmt.Errorf("name %q: labels must contain only letters, digits, hyphens and underscores",
					name)
			}
		}
	}
	return lower, nil
}
