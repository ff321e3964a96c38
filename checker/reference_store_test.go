package checker

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/kv"
)

// dialect is how a store and its client record their answers.
type dialect string

const (
	etcdRecords dialect = "etcd"
	// oldEtcdRecords lack Current, Found and Mismatch.
	oldEtcdRecords dialect = "old etcd"
	// oldRaftRecords also have gaps between revisions, and a revision for every delete.
	oldRaftRecords dialect = "old raftkv"
	// natsRecords have no revisions for deletes and ranges.
	natsRecords dialect = "nats"
	// serfRecords have no revisions at all.
	serfRecords   dialect = "serf"
	streamRecords dialect = "stream"
)

// storeOp is an operation on the reference store, or one response of a watch.
type storeOp struct {
	client, node  string
	call          model.Call
	from, to      float64
	phase         model.Phase
	asked, answer kv.Data
	err           string
	revision      uint64 // the store's, just before the operation took effect
	dropped       bool
}

// referenceStore is a correct store of keys, with the operations that clients made on it. Operations overlap. Writes of
// the key "lossy" often get no answer, and then take effect at once, later or never.
type referenceStore struct {
	dialect dialect
	random  *rand.Rand
	now     float64
	states  []map[string]kv.Entry // by revision
	changes [][]kv.Entry          // by revision
	delayed []kv.Entry
	ops     []storeOp
}

const (
	lossyKey     = "lossy"
	referenceTTL = 5 * time.Second
)

var referenceKeys = []string{"a", "b", "c"}

func newReferenceStore(d dialect, seed uint64) *referenceStore {
	s := &referenceStore{
		dialect: d, random: rand.New(rand.NewPCG(seed, 0)),
		states: []map[string]kv.Entry{{}, {}}, changes: make([][]kv.Entry, 2),
	}
	isEtcd := d == etcdRecords || d == oldEtcdRecords
	recorded := map[string]uint64{"": 1, "a": 1} // by the key of the watch
	for step := range 200 {
		s.now = 2 + float64(step)/5
		s.work(fmt.Sprint("c", step%8), fmt.Sprint("v", step))
		if step%6 == 5 {
			s.readAll(step / 6)
		}
		if !isEtcd {
			continue
		}
		for number := range 3 {
			s.hold(number, step-10-25*number)
		}
		for _, key := range []string{"", "a"} {
			if step == 199 || s.random.IntN(3) == 0 {
				recorded[key] = s.notify(key, recorded[key])
			}
		}
	}
	for i := range 6 {
		s.now = 60 + 10*float64(i/3) + float64(i)
		s.readAll(i)
	}
	return s
}

func (s *referenceStore) revision() uint64 { return uint64(len(s.states) - 1) }

// commit applies changes as one revision.
func (s *referenceStore) commit(changes ...kv.Entry) uint64 {
	if s.dialect == oldRaftRecords && s.random.IntN(4) == 0 {
		s.states, s.changes = append(s.states, s.states[s.revision()]), append(s.changes, nil)
	}
	state, revision := maps.Clone(s.states[s.revision()]), s.revision()+1
	changes = slices.Clone(changes)
	for i, e := range changes {
		old, there := state[e.Key]
		e.Revision = revision
		state[e.Key] = e
		if e.Deleted {
			delete(state, e.Key)
		}
		e.Created, e.Previous = !there, old.Value
		changes[i] = e
	}
	s.states, s.changes = append(s.states, state), append(s.changes, changes)
	return revision
}

// begin adds an acknowledged operation that takes effect now. The pointer is valid until the next one.
func (s *referenceStore) begin(client string, call model.Call, asked kv.Data) *storeOp {
	margin := func() float64 { return 0.01 + float64(s.random.IntN(2))*s.random.Float64()*0.4 }
	s.ops = append(s.ops, storeOp{
		client: client, call: call, from: s.now - margin(), to: s.now + margin(), phase: model.OK, asked: asked,
		revision: s.revision(),
	})
	return &s.ops[len(s.ops)-1]
}

// work does one random operation.
func (s *referenceStore) work(client, value string) {
	key := slices.Concat(referenceKeys, []string{lossyKey})[s.random.IntN(4)]
	if len(s.delayed) > 0 && s.random.IntN(10) == 0 {
		s.apply(s.delayed[0])
		s.delayed = s.delayed[1:]
	}
	old, there := s.states[s.revision()][key]
	write := kv.Entry{Key: key, Value: value}
	var o *storeOp
	switch chance := s.random.IntN(10); {
	case s.dialect == streamRecords:
		o = s.begin(client, model.Publish, kv.Data{Key: key, Value: value})
	case chance < 3:
		o = s.begin(client, model.Get, kv.Data{Key: key})
		o.answer.Current = s.revision()
		if there {
			o.answer.Revision, o.answer.Entries = old.Revision, []kv.Entry{old}
		}
		return
	case chance < 5:
		o, write = s.begin(client, model.Delete, kv.Data{Key: key}), kv.Entry{Key: key, Deleted: true}
		o.answer.Found = there
	case chance < 8:
		expected := s.states[max(1, int(s.revision())-8*s.random.IntN(2))][key].Revision
		o = s.begin(client, model.Swap, kv.Data{Key: key, Value: value, Expect: &expected})
		if expected != old.Revision {
			o.failCompare()
			return
		}
	default:
		o = s.begin(client, model.Put, kv.Data{Key: key, Value: value})
	}
	switch fate := s.random.IntN(12); {
	case fate == 0:
		o.phase, o.answer, o.err = model.Fail, kv.Data{}, "refused: node is not the leader"
	case key != lossyKey || fate > 7:
		if o.answer.Revision = s.apply(write); o.answer.Revision == 0 {
			o.answer.Current = s.revision()
		}
	default:
		o.phase, o.answer = model.Unknown, (kv.Data{})
		if fate < 4 {
			s.apply(write)
		} else if fate < 6 && o.call != model.Swap {
			s.delayed = append(s.delayed, write)
		}
	}
}

// apply makes a write, and returns its revision; 0 for a delete that finds nothing.
func (s *referenceStore) apply(write kv.Entry) uint64 {
	if _, there := s.states[s.revision()][write.Key]; write.Deleted && !there && s.dialect != oldRaftRecords {
		return 0
	}
	return s.commit(write)
}

func (o *storeOp) failCompare() {
	o.phase, o.err = model.Fail, "refused: "+o.asked.Key+" has another revision"
	o.answer = kv.Data{Mismatch: true, Current: o.revision}
}

func (s *referenceStore) snapshot(revision uint64) kv.Data {
	entries := slices.SortedFunc(maps.Values(s.states[revision]), func(a, b kv.Entry) int {
		return cmp.Compare(a.Key, b.Key)
	})
	return kv.Data{Revision: revision, Entries: entries}
}

// readAll reads the whole store, and a replica that lags while clients write.
func (s *referenceStore) readAll(turn int) {
	if s.dialect == streamRecords {
		o := s.begin("reader", model.Consume, kv.Data{})
		for _, e := range slices.Concat(s.changes...) {
			o.answer.Entries = append(o.answer.Entries, kv.Entry{Key: e.Key, Value: e.Value, Revision: e.Revision})
		}
		return
	}
	s.begin("reader", model.Range, kv.Data{}).answer = s.snapshot(s.revision())
	o := s.begin("inspector", model.Inspect, kv.Data{})
	if s.now < 60 {
		o.revision = uint64(max(1, int(o.revision)-s.random.IntN(4)))
	}
	o.node, o.answer = fmt.Sprint("n", 1+turn%3), s.snapshot(o.revision)
}

// hold performs a step in the life of a lease. Lease 1 survives a late renewal, as after an election.
func (s *referenceStore) hold(number, age int) {
	client, id := fmt.Sprint("holder", number), int64(number+1)
	keys := []kv.Entry{{Key: client + ".address", Value: client}, {Key: client + ".version", Value: client}}
	switch {
	case age == 0:
		o := s.begin(client, model.Grant, kv.Data{TTL: referenceTTL, Entries: keys})
		o.answer = kv.Data{Lease: id, Revision: s.commit(keys...)}
	case id == 1 && age > 10 && age < 45:
	case age > 0 && age <= 70 && age%5 == 0:
		s.begin(client, model.Renew, kv.Data{Lease: id})
	case age == 98:
		s.commit(kv.Entry{Key: keys[0].Key, Deleted: true}, kv.Entry{Key: keys[1].Key, Deleted: true})
	case age == 115:
		o := s.begin(client, model.Renew, kv.Data{Lease: id})
		o.phase, o.err = model.Fail, "refused: etcdserver: requested lease not found"
	}
}

// notify sends a watch of a key, or of all, the changes after a revision; if there are none, a progress notification.
func (s *referenceStore) notify(key string, after uint64) uint64 {
	o := storeOp{client: "watcher" + key, call: model.Watched, to: s.now + 0.05, asked: kv.Data{Key: key}}
	o.answer.Revision = s.revision()
	for _, e := range slices.Concat(s.changes[after+1:]...) {
		if key == "" || e.Key == key {
			o.answer.Entries = append(o.answer.Entries, e)
		}
	}
	s.ops = append(s.ops, o)
	return s.revision()
}

// clone returns a copy whose operations can be changed.
func (s *referenceStore) clone() *referenceStore {
	c := *s
	c.ops = slices.Clone(s.ops)
	for i := range c.ops {
		c.ops[i].answer.Entries = slices.Clone(c.ops[i].answer.Entries)
	}
	return &c
}

// sketch returns the history in the store's dialect.
func (s *referenceStore) sketch() *sketch {
	recorded := persistentSketch()
	recorded.records = make([]model.Record, 0, 2*len(s.ops))
	watches := map[string]int64{}
	for _, o := range s.ops {
		answer := s.dialect.record(o)
		if o.call == model.Watched && watches[o.client] == 0 {
			recorded.does(o.client, model.Watch, "", 1, 0, "", func(invoked, _ *model.Record) {
				invoked.Data = &kv.Data{Key: o.asked.Key, Revision: 1, Detailed: true}
			})
			watches[o.client] = recorded.op
		}
		switch {
		case o.dropped:
		case o.call == model.Watched:
			recorded.records = append(recorded.records, model.Record{
				T: at(o.to), Client: o.client, Op: watches[o.client], Phase: model.Event, Call: o.call, Data: &answer,
			})
		default:
			recorded.does(o.client, o.call, o.node, o.from, o.to, o.phase, func(invoked, completed *model.Record) {
				invoked.Data, completed.Error = &o.asked, o.err
				if o.phase == model.OK || answer.Mismatch {
					completed.Data = &answer
				}
			})
		}
	}
	return recorded
}

// record returns what a client records of an answer.
func (d dialect) record(o storeOp) kv.Data {
	answer := o.answer
	if d != etcdRecords {
		answer.Current, answer.Found, answer.Mismatch = 0, false, false
	}
	if d == natsRecords && (o.call == model.Delete || o.call == model.Range) || d == serfRecords {
		answer.Revision, answer.Blind = 0, d == natsRecords && o.call == model.Delete
	}
	if d == serfRecords {
		answer.Entries = slices.Clone(answer.Entries)
		for i := range answer.Entries {
			answer.Entries[i].Revision = 0
		}
	}
	return answer
}

// find returns the indexes of the operations that match.
func (s *referenceStore) find(matches func(o *storeOp) bool) (found []int) {
	for i := range s.ops {
		if matches(&s.ops[i]) {
			found = append(found, i)
		}
	}
	return found
}

// last returns the last operation that matches, or nil.
func (s *referenceStore) last(matches func(o *storeOp) bool) *storeOp {
	if found := s.find(matches); len(found) > 0 {
		return &s.ops[found[len(found)-1]]
	}
	return nil
}

// wrote reports whether an operation is an acknowledged change of one of referenceKeys.
func (o *storeOp) wrote() bool {
	return o.is(model.Put, model.Swap, model.Delete, model.Publish) && o.answer.Revision > 0
}

// is reports whether an operation is one of the calls, succeeded, and is not about the lossy key.
func (o *storeOp) is(calls ...model.Call) bool {
	return slices.Contains(calls, o.call) && o.phase != model.Fail && o.phase != model.Unknown &&
		o.asked.Key != lossyKey
}

// entry returns the first entry of an answer whose key has one of the prefixes, or nil.
func (o *storeOp) entry(prefixes ...string) *kv.Entry {
	for i, e := range o.answer.Entries {
		if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(e.Key, p) }) {
			return &o.answer.Entries[i]
		}
	}
	return nil
}
