package linear

import (
	"cmp"
	"hash/crc32"
	"math/big"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// reserve holds the writes of unknown outcome. As operations of a search, each would double the number of orders. So
// they stay out of it, and one takes effect only when a list needs it:
//
//	register 7  [- - - - - - - - - - - - - - - -
//	register 7       [- - - - - - - - - - - - - -
//	list 6                [----]                    needs none
//	list 7                         [----]           takes the first
//
// This loses no order. In a valid order, an unknown write that no list needs can be dropped. Any other can be delayed
// until just before the first list that needs it, since it has no deadline and commutes with the writes of other
// instances. Of the writes that would satisfy a list, the earliest is as good as any: later lists can use the rest.
type reserve struct {
	// instances are those that have such writes, sorted by key.
	instances []uncertainInstance
	// repeatable lets each write take effect any number of times, which allows more orders than the specification.
	repeatable bool
	// parts caches the result of partsOf.
	parts map[*step][]model.Listing
}

// uncertainInstance is an instance with writes of unknown outcome.
type uncertainInstance struct {
	key model.InstanceKey
	// writes are in the order of invocation. The bit of writes[i] in state.used is firstBit+i.
	writes   []*step
	firstBit int
	// isUpdated is set if it has an Update, after which a list may show other content than the last write's.
	isUpdated bool
}

// state is the result of the beginning of an order. It is immutable.
type state struct {
	service model.PersistentService
	// parts[i] is the service restricted to the reserve's instances[i].
	parts []model.PersistentService
	// used is the set of the reserve's writes that have taken effect.
	used *big.Int
	// now is the latest invocation in the order. A step that had returned before cannot follow.
	now time.Duration
}

// setAside splits steps into those that a search must order, and a reserve.
func setAside(steps []step) (ordered []step, r reserve) {
	writes := writesIn(steps)
	unknown := map[model.InstanceKey][]*step{}
	for i, s := range steps {
		key := s.write.Key()
		switch {
		case s.reads, s.returned != facts.Never:
			ordered = append(ordered, s)
		case !s.write.Known():
			// An Update only allows more lists, and for good, so it is never better to apply it later.
			s.returned = s.invoked
			ordered = append(ordered, s)
		case deregisters(s.write) && writes[key].removalsDiffer():
			ordered = append(ordered, s)
		default:
			unknown[key] = append(unknown[key], &steps[i])
		}
	}
	bits := 0
	for _, key := range facts.SortedKeys(unknown, model.InstanceKey.Compare) {
		slices.SortStableFunc(unknown[key], func(a, b *step) int { return cmp.Compare(a.invoked, b.invoked) })
		r.instances = append(r.instances,
			uncertainInstance{key: key, writes: unknown[key], firstBit: bits, isUpdated: writes[key].updated})
		bits += len(unknown[key])
	}
	r.parts = map[*step][]model.Listing{}
	return ordered, r
}

// removalsDiffer reports whether it matters which unknown write removes the instance from a list. A registration as
// disabled does so like a deregistration, but lets the instance return after an Update.
func (of *writesOn) removalsDiffer() bool {
	return of.updated && slices.ContainsFunc(of.showing[""].open, func(w *step) bool {
		return w.write.Known() && !deregisters(w.write)
	})
}

func deregisters(w model.Write) bool {
	var empty model.PersistentService
	return empty.After(w).Equal(empty)
}

func (r reserve) initial() state {
	return state{parts: make([]model.PersistentService, len(r.instances)), used: new(big.Int)}
}

// after returns the state after a step. ok is false if the step cannot come next.
func (r reserve) after(before state, s *step) (next state, ok bool) {
	if s.returned < before.now {
		return before, false
	}
	if !s.reads {
		return r.written(before, s), true
	}
	next = before
	next.now = max(next.now, s.invoked)
	if next.service.Allows(s.listing) {
		return next, true
	}
	for i, part := range r.partsOf(s) {
		if next.parts[i].Allows(part) {
			continue
		}
		w, bit := r.instances[i].firstExplaining(part, next.parts[i], next.used, s.returned)
		if w == nil {
			return before, false
		}
		next = r.written(next, w)
		if !r.repeatable {
			next.used = new(big.Int).SetBit(next.used, bit, 1)
		}
	}
	return next, next.service.Allows(s.listing)
}

// firstExplaining returns the earliest unused write, invoked by a deadline, after which the instance's current state
// allows a listing of it. w is nil if there is none.
func (u uncertainInstance) firstExplaining(
	listing model.Listing, current model.PersistentService, used *big.Int, deadline time.Duration,
) (w *step, bit int) {
	shows := listing.Shows(u.key)
	for i, w := range u.writes {
		available := w.invoked <= deadline && used.Bit(u.firstBit+i) == 0
		plausible := u.isUpdated || w.write.Shows() == shows
		if available && plausible && current.After(w.write).Allows(listing) {
			return w, u.firstBit + i
		}
	}
	return nil, 0
}

// written returns the state after a write.
func (r reserve) written(s state, w *step) state {
	s.service = s.service.After(w.write)
	s.now = max(s.now, w.invoked)
	byKey := func(u uncertainInstance, key model.InstanceKey) int { return u.key.Compare(key) }
	if i, found := slices.BinarySearchFunc(r.instances, w.write.Key(), byKey); found {
		s.parts = slices.Clone(s.parts)
		s.parts[i] = s.parts[i].After(w.write)
	}
	return s
}

// partsOf returns a list restricted to each of the reserve's instances.
func (r reserve) partsOf(list *step) []model.Listing {
	if r.parts[list] == nil {
		for _, u := range r.instances {
			r.parts[list] = append(r.parts[list], list.listing.Only(u.key))
		}
	}
	return r.parts[list]
}

func (s state) equal(other state) bool {
	return s.now == other.now && s.used.Cmp(other.used) == 0 && s.service.Equal(other.service)
}

func (s state) hash() uint64 { return s.service.Hash() ^ uint64(crc32.ChecksumIEEE(s.used.Bytes())) }
