package registry

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
	"muster/nodes/internal/checks"
)

// Auditor returns a function that asserts that views are pushed and unused data are removed; see package node.
// connected reports whether a client has a connection to this node. cleanEvery is the longest time between two calls of
// Clean. Call it before the first request.
func (r *Registry) Auditor(connected func(clientID string) bool, cleanEvery time.Duration) func() {
	r.OnView(r.noteView)
	var views, garbage, connections checks.Backlog
	var snapshots snapshotAudit
	return func() {
		snapshots.audit(r)
		r.mu.RLock()
		unpushed := r.dueViews()
		unused := r.overdueCleanups(cleanEvery)
		ids := r.clientIDsLocked(func(c *client) bool { return c.connection != nil })
		r.mu.RUnlock()
		if late := views.Overdue(unpushed); late != nil {
			assert.Unreachable("a view is overdue", checks.Harm(late, "subscribers keep an old list"))
		}
		if late := garbage.Overdue(unused); late != nil {
			assert.Unreachable("unused data are not removed",
				checks.Harm(late, "empty services stay listed, and memory grows"))
		}
		var closed []checks.Task
		for _, id := range slices.DeleteFunc(ids, connected) {
			closed = append(closed, checks.Task{Name: id})
		}
		if late := connections.Overdue(closed); late != nil {
			assert.Unreachable("a client outlives its connection",
				checks.Harm(late, "the instances of a dead client stay listed"))
		}
	}
}

// pushedView holds the hosts of the last view of a subscription, and counts its views.
type pushedView struct {
	hosts []*Host
	count int64
}

// noteView records the hosts that connected subscribers were last given.
func (r *Registry) noteView(view *View, audience []Subscriber) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, to := range audience {
		if c := r.clients[to.ID]; c != nil && c.connection != nil {
			if c.pushedViews == nil {
				c.pushedViews = map[model.Service]pushedView{}
			}
			c.pushedViews[view.Service] = pushedView{view.Hosts, c.pushedViews[view.Service].count + 1}
			if len(c.pushedViews) > len(c.subscriptions) {
				maps.DeleteFunc(c.pushedViews, func(key model.Service, _ pushedView) bool {
					return r.subscribers[key][c.id] != c
				})
			}
		}
	}
}

// dueViews returns the scheduled views that are due, and the connected subscribers that have an old view although no
// new one is scheduled.
func (r *Registry) dueViews() (tasks []checks.Task) {
	now := r.TaskTime()
	for key, a := range r.scheduledViews {
		if now.After(a.dueAt) {
			tasks = append(tasks, checks.Task{Name: key.String(), Step: int64(a.dueAt.Sub(r.createdAt))})
		}
	}
	if !r.switches.PushEnabled || r.options.QuietPersistent {
		return tasks
	}
	for key, subscribers := range r.subscribers {
		if r.scheduledViews[key] != nil {
			continue
		}
		hosts := cmp.Or(r.services[key], &service{}).pushedHosts
		same := func(a, b *Host) bool { return a == b || a.equal(b) }
		for id, c := range subscribers {
			given := c.pushedViews[key]
			if c.connection != nil && (given.count == 0 || !slices.EqualFunc(given.hosts, hosts, same)) {
				tasks = append(tasks, checks.Task{Name: key.String() + " for " + id, Step: given.count})
			}
		}
	}
	return tasks
}

// overdueCleanups returns the data whose retention time is over.
func (r *Registry) overdueCleanups(cleanEvery time.Duration) (tasks []checks.Task) {
	now := r.ageTime()
	ages := r.options.Ages
	add := func(what, id string) { tasks = append(tasks, checks.Task{Name: what + id, Limit: cleanEvery}) }
	for id, c := range r.clients {
		if IsConnection(id) && c.connection == nil && now.Sub(c.verifiedAt) > ages.Copy {
			add("the copy of ", id)
		}
		if c.socket != nil && time.Since(c.queriedAt) > r.options.Profile.lease() {
			add("the subscriptions of ", id)
		}
	}
	for id, g := range r.tombstones {
		if now.Sub(g.createdAt) > tombstoneAge {
			add("the tombstone of ", id)
		}
	}
	for key, s := range r.services {
		if len(s.publishers) == 0 && !ages.KeepEmptyServices && now.Sub(s.updatedAt) > ages.EmptyService &&
			r.metadata(key) == nil {
			add("the service ", key.String())
		}
	}
	return tasks
}
