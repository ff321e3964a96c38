package model

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"sort"
	"strconv"
	"strings"
)

// PersistentService is the sequential specification of one persistent service. Its state is a set of instances by key.
// Register adds or replaces an instance. Deregister removes it, and succeeds even if it is absent. A list shows every
// enabled instance with its weight and metadata. Health is not modelled, because health checks change it at any time.
//
// After an Update the specification only decides whether the instance may be listed, not its content. The operator's
// metadata overrides the published metadata and outlives the instance for a while (Nacos 2.x:
// InstanceUtil.updateInstanceMetadata, ExpiredMetadataInfo).
//
// A PersistentService is immutable. The zero value is an empty service.
type PersistentService struct {
	entries []entry // sorted by key; each key once
	hash    uint64  // of all entries, for fast comparison
}

// entry is what is known of one key.
type entry struct {
	key InstanceKey
	// content is weight and metadata in a canonical form.
	content string
	// registered: the instance exists. An unregistered entry is kept only to remember operated.
	registered bool
	// enabled: a list shows it.
	enabled bool
	// ephemeral is never set by a persistent write, but a wrong list may show it.
	ephemeral bool
	// operated: an operator updated it, so a list may show any content or hide it.
	operated bool
	// digest caches the hash of key and content. A listing has none.
	digest uint64
}

// Write is an operation that changes a PersistentService, ready to be applied any number of times.
type Write struct {
	call  Call
	entry entry
}

// NewWrite returns the Write for a Register, Deregister or Update. A Write of any other call changes nothing.
func NewWrite(call Call, instance Instance) Write {
	e, h := entryOf(instance), fnv.New64a()
	_, _ = io.WriteString(h, e.key.String()+" "+e.content) // a hash never fails to write
	e.digest = h.Sum64()
	return Write{call: call, entry: e}
}

// Key returns the key of the written instance.
func (w Write) Key() InstanceKey { return w.entry.key }

// Known reports whether the write determines what a list shows of the instance.
func (w Write) Known() bool { return w.call == Register || w.call == Deregister }

// Shows returns what a list shows of the instance right after a Known write: weight and metadata, or "" if it is not
// listed. See Listing.Shows.
func (w Write) Shows() string {
	if w.call != Register || !w.entry.enabled {
		return ""
	}
	return w.entry.content
}

// String returns "register 10.0.0.1:80#DEFAULT weight 1 {version: "2"}".
func (w Write) String() string {
	if w.call != Register {
		return fmt.Sprintf("%s %s", w.call, w.entry.key)
	}
	return fmt.Sprintf("%s %s", w.call, w.entry)
}

// After returns the service once the write has taken effect.
func (s PersistentService) After(w Write) PersistentService {
	at, found := findEntry(s.entries, w.entry.key)
	var old entry
	if found {
		old = s.entries[at]
	}
	changed := old
	switch w.call {
	case Register:
		changed = w.entry
		changed.operated = old.operated
	case Deregister:
		changed = entry{key: old.key, operated: old.operated}
	case Update:
		changed.key, changed.operated = w.entry.key, true
	default:
		return s
	}
	if found && changed == old {
		return s
	}
	keep := changed.registered || changed.operated
	next := PersistentService{hash: s.hash, entries: make([]entry, 0, len(s.entries)+1)}
	next.entries = append(next.entries, s.entries[:at]...)
	if found {
		next.hash ^= old.sum()
		at++
	}
	if keep {
		next.hash ^= changed.sum()
		next.entries = append(next.entries, changed)
	}
	next.entries = append(next.entries, s.entries[at:]...)
	return next
}

// Allows reports whether l is a valid listing of the current state.
func (s PersistentService) Allows(l Listing) bool {
	if l.twice {
		return false
	}
	listed := l.entries
	for _, e := range s.entries {
		if len(listed) > 0 && listed[0].key.Compare(e.key) < 0 {
			return false // lists what is not there
		}
		shown := len(listed) > 0 && listed[0].key == e.key
		switch {
		case shown && (!e.registered || !listed[0].enabled || listed[0].ephemeral != e.ephemeral):
			return false
		case e.operated:
		case shown != e.enabled:
			return false
		case shown && listed[0].content != e.content:
			return false
		}
		if shown {
			listed = listed[1:]
		}
	}
	return len(listed) == 0
}

// Equal reports whether two services are in the same state.
func (s PersistentService) Equal(other PersistentService) bool {
	return s.hash == other.hash && slices.Equal(s.entries, other.entries)
}

// Hash returns a hash that is equal for equal states.
func (s PersistentService) Hash() uint64 { return s.hash }

// String lists the registered instances.
func (s PersistentService) String() string {
	var texts []string
	for _, e := range s.entries {
		if e.registered {
			texts = append(texts, e.String())
		}
	}
	if len(texts) == 0 {
		return "no instances"
	}
	return strings.Join(texts, ", ")
}

// findEntry returns the first index at which key is, or would be inserted. slices.BinarySearchFunc would copy each
// entry that it compares.
func findEntry(sorted []entry, key InstanceKey) (at int, found bool) {
	return sort.Find(len(sorted), func(i int) int { return key.Compare(sorted[i].key) })
}

// Listing is the result of listing a service, in a form that is fast to compare.
type Listing struct {
	entries []entry
	twice   bool // an instance appears twice, which no state allows
}

// NewListing returns the listing of the given instances.
func NewListing(instances []Instance) Listing {
	l := Listing{entries: slices.Grow([]entry(nil), len(instances))}
	for _, instance := range instances {
		l.entries = append(l.entries, entryOf(instance))
	}
	slices.SortFunc(l.entries, func(a, b entry) int {
		return cmp.Or(a.key.Compare(b.key), strings.Compare(a.content, b.content))
	})
	for i := 1; i < len(l.entries); i++ {
		l.twice = l.twice || l.entries[i].key == l.entries[i-1].key
	}
	return l
}

// Shows returns what the listing shows of an instance: weight and metadata, or "" if it does not list it.
func (l Listing) Shows(key InstanceKey) string {
	at, found := findEntry(l.entries, key)
	if !found {
		return ""
	}
	return l.entries[at].content
}

// Only returns the listing restricted to one instance.
func (l Listing) Only(key InstanceKey) Listing { return l.part(key, true) }

// Without returns the listing with one instance removed.
func (l Listing) Without(key InstanceKey) Listing { return l.part(key, false) }

// part returns the entries with the key if have is set, and otherwise all other entries.
func (l Listing) part(key InstanceKey, have bool) (part Listing) {
	for _, e := range l.entries {
		n := len(part.entries)
		if (e.key == key) == have {
			part.twice = part.twice || n > 0 && part.entries[n-1].key == e.key
			part.entries = append(part.entries, e)
		}
	}
	return part
}

// Keys returns the keys of the listed instances, sorted.
func (l Listing) Keys() []InstanceKey {
	keys := slices.Grow([]InstanceKey(nil), len(l.entries))
	for _, e := range l.entries {
		keys = append(keys, e.key)
	}
	return slices.Compact(keys)
}

// String lists the instances.
func (l Listing) String() string {
	if len(l.entries) == 0 {
		return "nothing"
	}
	texts := make([]string, len(l.entries))
	for i, e := range l.entries {
		texts[i] = e.String()
	}
	return strings.Join(texts, ", ")
}

// entryOf returns a registered instance as an entry.
func entryOf(i Instance) entry {
	return entry{key: i.Key(), content: contentOf(i), registered: true, enabled: i.Enabled, ephemeral: i.Ephemeral}
}

// contentOf writes weight and metadata in a canonical form.
func contentOf(i Instance) string {
	text := strconv.AppendFloat(append(make([]byte, 0, 128), "weight "...), i.Weight, 'g', -1, 64)
	if len(i.Metadata) == 0 {
		return string(text)
	}
	names := make([]string, 0, 8)
	for name := range i.Metadata {
		names = append(names, name)
	}
	slices.Sort(names)
	separator := " {"
	for _, name := range names {
		text = append(append(append(text, separator...), name...), ": "...)
		text, separator = strconv.AppendQuote(text, i.Metadata[name]), ", "
	}
	return string(append(text, '}'))
}

func (e entry) String() string {
	text := e.key.String() + " " + e.content
	if !e.enabled {
		text += " disabled"
	}
	if e.ephemeral {
		text += " ephemeral"
	}
	if e.operated {
		text += " (overridden by an operator)"
	}
	return text
}

// sum returns the entry's share of a state's hash.
func (e entry) sum() uint64 {
	flags := uint64(1)
	for _, flag := range []bool{e.registered, e.enabled, e.operated} {
		flags <<= 1
		if flag {
			flags |= 1
		}
	}
	return (e.digest + flags) * 0x9e3779b97f4a7c15 // the golden ratio, to spread close sums
}
