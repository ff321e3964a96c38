package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/testing/slow"
)

// promisedBy lists the properties that the histories of each dialect have.
var promisedBy = map[dialect][]Property{
	etcdRecords:    {Stored, KeysLinearizable, Fresh, Watched, Leased, Alike},
	oldEtcdRecords: {Stored, KeysLinearizable, Fresh, Watched, Leased, Alike},
	oldRaftRecords: {Stored, KeysLinearizable, Fresh, Alike},
	natsRecords:    {Stored, KeysLinearizable, Fresh},
	serfRecords:    {Stored},
	streamRecords:  {Stored},
}

func TestCorrectStoresHold(t *testing.T) {
	for d, properties := range promisedBy {
		for seed := range uint64(30) {
			recorded := newReferenceStore(d, seed).sketch()
			for _, property := range properties {
				verdict := recorded.judged(t, property)
				require.Equal(t, Holds, verdict.Outcome, "%s, seed %d: %v %v", d, seed, verdict, verdict.Evidence)
			}
		}
	}
}

// storeCorruption changes a history at an operation, so that it breaks a guarantee. It reports whether it could.
type storeCorruption struct {
	property Property
	name     string
	dialects []dialect
	apply    func(s *referenceStore, o *storeOp) bool
}

// Every corruption is tried at some operations of each history, and must be found every time.
func TestCorruptedStoresAreViolations(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	const seeds, places = 4, 2
	for _, c := range slices.Concat(
		keyCorruptions(), storedCorruptions(), freshCorruptions(), watchCorruptions(), leaseCorruptions(),
		replicaCorruptions(),
	) {
		for _, d := range c.dialects {
			t.Run(fmt.Sprintf("%s/%s/%s", c.property, c.name, d), func(t *testing.T) {
				all := 0
				for seed := range uint64(seeds) {
					correct, done := newReferenceStore(d, seed), 0
					s := correct.clone()
					for _, i := range correct.random.Perm(len(correct.ops)) {
						if done == places || !c.apply(s, &s.ops[i]) {
							continue
						}
						verdict := s.sketch().judged(t, c.property)
						require.Equal(t, Violated, verdict.Outcome, "seed %d, %+v: %v", seed, s.ops[i], verdict)
						require.NotEmpty(t, verdict.Evidence)
						s, done, all = correct.clone(), done+1, all+1
					}
				}
				require.Positive(t, all, "no history has a place for this corruption")
			})
		}
	}
}

var (
	bothEtcd     = []dialect{etcdRecords, oldEtcdRecords}
	linearStores = []dialect{etcdRecords, oldEtcdRecords, oldRaftRecords}
)

// onEntry returns a corruption of an entry in the answers that are chosen.
func onEntry(
	chosen func(*referenceStore, *storeOp) bool, change func(*referenceStore, *storeOp, *kv.Entry) bool,
) func(*referenceStore, *storeOp) bool {
	return func(s *referenceStore, o *storeOp) bool {
		e := o.entry(referenceKeys...)
		return e != nil && chosen(s, o) && change(s, o, e)
	}
}

// entryCorruptions returns the ways to corrupt an entry in the answers that are chosen, except for those named.
func entryCorruptions(
	property Property, of string, dialects []dialect, chosen func(*referenceStore, *storeOp) bool, except ...string,
) (all []storeCorruption) {
	for _, c := range []struct {
		name   string
		change func(*referenceStore, *storeOp, *kv.Entry) bool
	}{
		{"dropped", func(s *referenceStore, o *storeOp, e *kv.Entry) bool {
			gone := *e
			if !s.unambiguous(o, e.Key) {
				return false
			}
			o.answer.Entries = slices.DeleteFunc(o.answer.Entries, func(e kv.Entry) bool { return e == gone })
			if o.call == model.Get {
				o.answer.Revision = 0
			}
			return true
		}},
		{"duplicated", func(_ *referenceStore, o *storeOp, e *kv.Entry) bool {
			o.answer.Entries = append(o.answer.Entries, *e)
			return true
		}},
		{"older", func(s *referenceStore, o *storeOp, e *kv.Entry) bool {
			older, there := s.states[e.Revision-1][e.Key]
			if !there || !s.unambiguous(o, e.Key) {
				return false
			}
			*e = older
			if o.call == model.Get {
				o.answer.Revision = e.Revision
			}
			return true
		}},
		{"leaked", func(_ *referenceStore, o *storeOp, e *kv.Entry) bool {
			o.answer.Entries = append(o.answer.Entries, kv.Entry{Key: "z", Value: e.Value, Revision: e.Revision})
			return true
		}},
		{"refused", func(s *referenceStore, o *storeOp, e *kv.Entry) bool {
			write := s.last(func(w *storeOp) bool { return w.wrote() && w.answer.Revision == e.Revision })
			write.phase, write.err = model.Fail, "refused: node is not the leader"
			return true
		}},
		{"key", func(_ *referenceStore, _ *storeOp, e *kv.Entry) bool { e.Key = "z"; return true }},
		{"value", func(_ *referenceStore, _ *storeOp, e *kv.Entry) bool { e.Value += "'"; return true }},
		{"revision", func(_ *referenceStore, o *storeOp, e *kv.Entry) bool {
			e.Revision++
			if o.call == model.Get {
				o.answer.Revision++
			}
			return true
		}},
	} {
		if !slices.Contains(except, c.name) {
			all = append(all, storeCorruption{property, of + " " + c.name, dialects, onEntry(chosen, c.change)})
		}
	}
	return all
}

// unambiguous reports whether the records determine a key's state at an operation. Where answers lack the store's
// revision, that takes writes of the key that overlap neither the operation nor the last write before it.
func (s *referenceStore) unambiguous(o *storeOp, key string) bool {
	if s.dialect == etcdRecords || o.call == model.Inspect || o.call == model.Watched || o.call == model.Consume {
		return true
	}
	alone := func(o *storeOp) bool {
		return o == nil || nil == s.last(func(w *storeOp) bool {
			return w != o && w.asked.Key == key && w.is(model.Put, model.Swap, model.Delete) &&
				w.from <= o.to+0.002 && o.from <= w.to+0.002
		})
	}
	return alone(o) && alone(s.lastWrite(key, o.revision))
}

// lastWrite returns the last change of a key up to a revision, or nil.
func (s *referenceStore) lastWrite(key string, revision uint64) *storeOp {
	return s.last(func(w *storeOp) bool { return w.wrote() && w.asked.Key == key && w.answer.Revision <= revision })
}

// writeBefore returns the last write that was acknowledged before an operation began, or nil.
func (s *referenceStore) writeBefore(o *storeOp) *storeOp {
	return s.last(func(w *storeOp) bool { return w.wrote() && w.to+0.002 < o.from })
}

func anyCallOf(calls ...model.Call) func(*referenceStore, *storeOp) bool {
	return func(_ *referenceStore, o *storeOp) bool { return o.is(calls...) }
}

// revisionCorruptions returns the ways to give a write a wrong revision.
func revisionCorruptions(property Property, dialects []dialect) []storeCorruption {
	onPair := func(change func(earlier, later *uint64)) func(*referenceStore, *storeOp) bool {
		return func(s *referenceStore, o *storeOp) bool {
			before := s.writeBefore(o)
			if !o.wrote() || before == nil || o.call == model.Delete || before.call == model.Delete {
				return false
			}
			change(&before.answer.Revision, &o.answer.Revision)
			return true
		}
	}
	return []storeCorruption{
		{property, "a revision is used twice", dialects, onPair(func(a, b *uint64) { *b = *a })},
		{property, "two revisions are reordered", dialects, onPair(func(a, b *uint64) { *a, *b = *b, *a })},
		{property, "a revision goes back", dialects, onPair(func(_, b *uint64) { *b = 1 })},
	}
}

func keyCorruptions() []storeCorruption {
	const p = KeysLinearizable
	return slices.Concat(
		entryCorruptions(p, "get", linearStores, anyCallOf(model.Get)),
		entryCorruptions(p, "range", linearStores, anyCallOf(model.Range)),
		revisionCorruptions(p, linearStores),
		[]storeCorruption{
			{p, "a range is an old snapshot", linearStores, func(s *referenceStore, o *storeOp) bool {
				before := s.writeBefore(o)
				if !o.is(model.Range) || before == nil {
					return false
				}
				o.answer = s.snapshot(before.revision)
				return true
			}},
			{p, "a range is from the future", linearStores, func(s *referenceStore, o *storeOp) bool {
				after := s.last(func(w *storeOp) bool { return w.wrote() && w.from > o.to+0.002 })
				if !o.is(model.Range) || after == nil {
					return false
				}
				o.answer.Revision = after.answer.Revision
				return true
			}},
			{p, "a get's revision goes back", []dialect{etcdRecords}, func(s *referenceStore, o *storeOp) bool {
				before := s.writeBefore(o)
				if !o.is(model.Get) || before == nil {
					return false
				}
				o.answer.Current = before.revision
				return true
			}},
			{p, "a deleted key is read", linearStores, func(s *referenceStore, o *storeOp) bool {
				deleted := s.lastWrite(o.asked.Key, o.revision)
				if !o.is(model.Get) || deleted == nil || !deleted.answer.Found || !s.unambiguous(o, o.asked.Key) {
					return false
				}
				e := s.states[deleted.revision][o.asked.Key]
				o.answer.Revision, o.answer.Entries = e.Revision, []kv.Entry{e}
				return true
			}},
			{p, "a right compare fails", linearStores, func(s *referenceStore, o *storeOp) bool {
				key := o.asked.Key
				if !o.answer.Mismatch || key == lossyKey || !s.unambiguous(o, key) {
					return false
				}
				right := s.states[o.revision][key].Revision
				o.asked.Expect = &right
				return true
			}},
			{p, "a wrong compare succeeds", linearStores, func(s *referenceStore, o *storeOp) bool {
				if !o.is(model.Swap) || *o.asked.Expect == 0 {
					return false
				}
				stale := s.states[*o.asked.Expect-1][o.asked.Key].Revision
				o.asked.Expect = &stale
				return true
			}},
			{p, "a delete misses its key", bothEtcd, func(s *referenceStore, o *storeOp) bool {
				if !o.is(model.Delete) || !o.answer.Found || !s.unambiguous(o, o.asked.Key) {
					return false
				}
				o.answer = kv.Data{Current: o.revision}
				return true
			}},
			{p, "a delete finds an absent key", bothEtcd, func(s *referenceStore, o *storeOp) bool {
				if !o.is(model.Delete) || o.answer.Found || !s.unambiguous(o, o.asked.Key) {
					return false
				}
				o.answer = kv.Data{Revision: o.revision + 1, Found: true}
				return true
			}},
		},
	)
}

func storedCorruptions() []storeCorruption {
	lastRead := func(s *referenceStore, o *storeOp) bool {
		return o == s.last(func(r *storeOp) bool { return r.is(model.Range, model.Consume) })
	}
	streams := []dialect{streamRecords}
	return slices.Concat(
		entryCorruptions(Stored, "key", linearStores, lastRead),
		entryCorruptions(Stored, "key", []dialect{natsRecords}, lastRead, "duplicated"),
		entryCorruptions(Stored, "key", []dialect{serfRecords}, lastRead, "duplicated", "revision"),
		entryCorruptions(Stored, "message", streams, lastRead, "older"),
		revisionCorruptions(Stored, slices.Concat(linearStores, streams, []dialect{natsRecords})),
		[]storeCorruption{
			{Stored, "messages are reordered", streams, func(s *referenceStore, o *storeOp) bool {
				if !lastRead(s, o) {
					return false
				}
				slices.Reverse(o.answer.Entries[3:5])
				return true
			}},
			{Stored, "the store is gone", streams, func(s *referenceStore, o *storeOp) bool {
				if !lastRead(s, o) {
					return false
				}
				o.answer = kv.Data{Absent: true}
				return true
			}},
		},
	)
}

func freshCorruptions() []storeCorruption {
	dialects := []dialect{etcdRecords, natsRecords}
	// past makes a get show its key as it was before a write that is older than the bound.
	past := func(chosen func(missed *storeOp, there bool) bool) func(*referenceStore, *storeOp) bool {
		return func(s *referenceStore, o *storeOp) bool {
			key := o.asked.Key
			missed := s.last(func(w *storeOp) bool { return w.wrote() && w.asked.Key == key && w.to+5.01 < o.from })
			if !o.is(model.Get) || missed == nil {
				return false
			}
			e, there := s.states[missed.revision][key]
			deleted := s.last(func(w *storeOp) bool {
				return w.is(model.Delete) && w.asked.Key == key && w.to+0.002 >= missed.from && w.from <= o.to+0.002
			})
			if !chosen(missed, there) || !there && deleted != nil || !s.unambiguous(missed, key) {
				return false
			}
			o.answer = kv.Data{}
			if there {
				o.answer = kv.Data{Revision: e.Revision, Entries: []kv.Entry{e}}
			}
			return true
		}
	}
	return slices.Concat(
		entryCorruptions(Fresh, "get", dialects, anyCallOf(model.Get),
			"dropped", "older", "duplicated", "leaked", "key"),
		[]storeCorruption{
			{Fresh, "an old value", dialects,
				past(func(w *storeOp, there bool) bool { return there && !w.answer.Found })},
			{Fresh, "a deleted value", dialects, past(func(w *storeOp, _ bool) bool { return w.answer.Found })},
			{Fresh, "no value", dialects, past(func(_ *storeOp, there bool) bool { return !there })},
		},
	)
}

func watchCorruptions() []storeCorruption {
	const p = Watched
	// next returns the following response of the same watch, or nil.
	next := func(s *referenceStore, o *storeOp) *storeOp {
		found := s.find(func(n *storeOp) bool { return n.client == o.client && n.to > o.to })
		if o.call != model.Watched || len(found) == 0 {
			return nil
		}
		return &s.ops[found[0]]
	}
	// A change of a key that the watch has seen before, so that its past is known.
	changed := func(s *referenceStore, o *storeOp) bool {
		e := o.entry(referenceKeys...)
		return o.call == model.Watched && !e.Deleted && s.lastWrite(e.Key, e.Revision-1) != nil
	}
	field := func(name string, change func(*kv.Entry)) storeCorruption {
		return storeCorruption{p, "change " + name, bothEtcd,
			onEntry(changed, func(_ *referenceStore, _ *storeOp, e *kv.Entry) bool { change(e); return true })}
	}
	onPair := func(name string, change func(a, b *storeOp) bool) storeCorruption {
		return storeCorruption{p, name, bothEtcd, func(s *referenceStore, o *storeOp) bool {
			n := next(s, o)
			return n != nil && change(o, n)
		}}
	}
	return slices.Concat(entryCorruptions(p, "change", bothEtcd, changed), []storeCorruption{
		field("created", func(e *kv.Entry) { e.Created = !e.Created }),
		field("deleted", func(e *kv.Entry) { e.Deleted = true }),
		field("previous", func(e *kv.Entry) { e.Previous += "'" }),
		onPair("responses are reordered", func(a, b *storeOp) bool {
			if len(a.answer.Entries) == 0 || len(b.answer.Entries) == 0 {
				return false
			}
			a.answer, b.answer = b.answer, a.answer
			return true
		}),
		onPair("a response comes twice", func(a, b *storeOp) bool {
			b.answer.Entries = slices.Concat(a.answer.Entries, b.answer.Entries)
			return len(a.answer.Entries) > 0
		}),
		onPair("a revision is split", func(a, b *storeOp) bool {
			n := len(a.answer.Entries)
			if n < 2 || a.answer.Entries[n-1].Revision != a.answer.Entries[n-2].Revision {
				return false
			}
			b.answer.Entries = slices.Concat(a.answer.Entries[n-1:], b.answer.Entries)
			a.answer.Entries = a.answer.Entries[:n-1]
			return true
		}),
		onPair("progress is early", func(a, b *storeOp) bool {
			if len(a.answer.Entries) > 0 || len(b.answer.Entries) == 0 {
				return false
			}
			a.answer.Revision = b.answer.Entries[0].Revision
			return true
		}),
		onPair("progress goes back", func(a, b *storeOp) bool {
			if len(a.answer.Entries)+len(b.answer.Entries) > 0 || a.answer.Revision < 2 {
				return false
			}
			b.answer.Revision = a.answer.Revision - 1
			return true
		}),
		{p, "a watch falls silent", bothEtcd, func(s *referenceStore, o *storeOp) bool {
			if o.call != model.Watched || o.entry(referenceKeys...) == nil {
				return false
			}
			for _, i := range s.find(func(n *storeOp) bool { return n.client == o.client && n.to >= o.to }) {
				s.ops[i].dropped = true
			}
			return true
		}},
	})
}

func leaseCorruptions() []storeCorruption {
	const p = Leased
	// The lease of holder0 has a late renewal at 13 s, and is renewed in time again from 14 s to 18 s.
	lose := func(holder string, from, to float64, keys ...string) func(*referenceStore, *storeOp) bool {
		return func(_ *referenceStore, o *storeOp) bool {
			if !o.is(model.Range) || o.from < from || o.to > to {
				return false
			}
			o.answer.Entries = slices.DeleteFunc(o.answer.Entries, func(e kv.Entry) bool {
				return slices.Contains(keys, strings.TrimPrefix(e.Key, holder+"."))
			})
			return true
		}
	}
	linger := func(from, to float64) func(*referenceStore, *storeOp) bool {
		return func(_ *referenceStore, o *storeOp) bool {
			if !o.is(model.Range) || o.from < from || o.to > to {
				return false
			}
			o.answer.Entries = append(o.answer.Entries,
				kv.Entry{Key: "holder0.address"}, kv.Entry{Key: "holder0.version"})
			return true
		}
	}
	return []storeCorruption{
		{p, "keys go early", bothEtcd, lose("holder1", 10, 27, "address", "version")},
		{p, "one key goes early", bothEtcd, lose("holder1", 10, 27, "address")},
		{p, "one key goes first", bothEtcd, lose("holder0", 5, 23.5, "version")},
		{p, "keys go after a late renewal and timely ones", bothEtcd, lose("holder0", 15, 22, "address", "version")},
		{p, "keys stay", bothEtcd, linger(29, 100)},
		{p, "keys come back", bothEtcd, linger(25.2, 28)},
		{p, "a revoked lease is renewed", bothEtcd, func(_ *referenceStore, o *storeOp) bool {
			if o.call != model.Renew || o.phase != model.Fail {
				return false
			}
			o.phase, o.err = model.OK, ""
			return true
		}},
		{p, "a living lease is not found", bothEtcd, func(_ *referenceStore, o *storeOp) bool {
			if !o.is(model.Renew) {
				return false
			}
			o.phase, o.err = model.Fail, "refused: etcdserver: requested lease not found"
			return true
		}},
	}
}

func replicaCorruptions() []storeCorruption {
	return append(entryCorruptions(Alike, "replica", linearStores, anyCallOf(model.Inspect)),
		storeCorruption{Alike, "a replica stays behind", linearStores, func(s *referenceStore, o *storeOp) bool {
			if !o.is(model.Inspect) || o.from < 70 {
				return false
			}
			o.answer = s.snapshot(o.revision - 1)
			return true
		}},
		storeCorruption{Alike, "a replica's revision is ahead", linearStores, func(s *referenceStore, o *storeOp) bool {
			put := s.last(func(w *storeOp) bool { return w.is(model.Put) && w.answer.Revision > o.revision })
			if !o.is(model.Inspect) || put == nil {
				return false
			}
			o.answer.Revision = put.answer.Revision
			return true
		}},
	)
}
