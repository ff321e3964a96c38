package distro

import (
	"cmp"
	"container/heap"
	"time"
)

// queue schedules the syncs of clients. It holds a second's worth of changes, so operations are O(log n).
type queue struct {
	due   map[string]time.Time
	order dueOrder
}

// planned is a heap entry. It is obsolete if its time differs from that in queue.due.
type planned struct {
	at time.Time
	id string
}

func newQueue() queue { return queue{due: map[string]time.Time{}} }

// plan schedules a client, unless it is due earlier already. It reports whether the client became the head of the
// queue.
func (q *queue) plan(at time.Time, id string) bool {
	if old, waits := q.due[id]; waits && !at.Before(old) {
		return false
	}
	q.due[id] = at
	heap.Push(&q.order, planned{at, id})
	return q.order[0].id == id
}

// take removes and returns the due clients, earliest first.
func (q *queue) take(now time.Time) (ids []string) {
	for at, waits := q.next(); waits && !at.After(now); at, waits = q.next() {
		first := heap.Pop(&q.order).(planned)
		delete(q.due, first.id)
		ids = append(ids, first.id)
	}
	if len(q.due) == 0 && len(ids) > batch {
		*q = newQueue() // a map never shrinks
	}
	return ids
}

// next returns when the next client is due, or false if the queue is empty.
func (q *queue) next() (time.Time, bool) {
	for len(q.order) > 0 {
		if first := q.order[0]; q.due[first.id].Equal(first.at) {
			return first.at, true
		}
		heap.Pop(&q.order)
	}
	return time.Time{}, false
}

// dueOrder is a min-heap by due time.
type dueOrder []planned

func (o dueOrder) Len() int      { return len(o) }
func (o dueOrder) Swap(i, j int) { o[i], o[j] = o[j], o[i] }
func (o dueOrder) Less(i, j int) bool {
	return cmp.Or(o[i].at.Compare(o[j].at), cmp.Compare(o[i].id, o[j].id)) < 0
}

// Push adds an entry at the end, for package heap.
func (o *dueOrder) Push(entry any) { *o = append(*o, entry.(planned)) }

// Pop takes the last entry, for package heap.
func (o *dueOrder) Pop() any {
	last := len(*o) - 1
	entry := (*o)[last]
	(*o)[last] = planned{}
	*o = (*o)[:last]
	return entry
}
