package registry

import (
	"maps"
	"slices"
	"time"

	"muster/model"
	"muster/nodes/defect"
)

// Defects that Nacos has had.
const (
	// CopyWithoutRevision leaves the revision of a peer's client at 0, so that every verification fails. Here 0
	// also means that a client never published, so a node that takes such a copy over neither lists it to its peers nor
	// expires it. In a node that imitates Nacos, a copy keeps its first revision instead.
	CopyWithoutRevision defect.Name = "registry/copyWithoutRevision"
	// StaleRevision keeps a connection's revision when it registers again. Nacos did so only for batches, and so does a
	// node that imitates it.
	StaleRevision defect.Name = "registry/staleRevision"
	// CopiesAsNative makes a node responsible for its copies of other nodes' connections.
	CopiesAsNative defect.Name = "registry/copiesAsNative"
	// AckDisconnected acknowledges the registration of a connection that has just ended.
	AckDisconnected defect.Name = "registry/ackDisconnected"
	// MetadataExpireAtPeers lets an instance's metadata expire although a sync has brought the instance back.
	MetadataExpireAtPeers defect.Name = "registry/metadataExpireAtPeers"
	// DropsServiceMetadata removes a service's metadata together with the last metadata of its instances.
	DropsServiceMetadata defect.Name = "registry/dropsServiceMetadata"
)

// Defects in scopes, fields and pushes.
const (
	// PushAcrossNamespaces pushes a service to the subscribers of that name in every namespace.
	PushAcrossNamespaces defect.Name = "registry/pushAcrossNamespaces"
	// ChangeDuringPush shows a change only to the recipients of a push that is already scheduled.
	ChangeDuringPush defect.Name = "registry/changeDuringPush"
	// UnsubscribeAll ends all subscriptions of a connection when it ends one.
	UnsubscribeAll defect.Name = "registry/unsubscribeAll"
	// LeaseNotRenewed counts the lease of a UDP subscription from its first query.
	LeaseNotRenewed defect.Name = "registry/leaseNotRenewed"
	// SnapshotEnables makes all instances of a restored Raft snapshot enabled.
	SnapshotEnables defect.Name = "registry/snapshotEnables"
	// SnapshotWithoutThreshold loses the protect thresholds of a restored Raft snapshot.
	SnapshotWithoutThreshold defect.Name = "registry/snapshotWithoutThreshold"
)

// sameNameSubscribers returns the subscribers of a service's name in other namespaces; see PushAcrossNamespaces.
func (r *Registry) sameNameSubscribers(key model.Service) (all []Subscriber) {
	for _, other := range slices.SortedFunc(maps.Keys(r.subscribers), model.Service.Compare) {
		if other != key && other.GroupedName() == key.GroupedName() {
			all = append(all, r.subscribersOf(other, func(string) bool { return true })...)
		}
	}
	return all
}

// StaleCacheFill makes linearizable reads use the cached view, which every change drops. A read that finds none
// computes one under the read lock, and stores it under the write lock without checking for a change in between. It
// must be on at startup.
const StaleCacheFill defect.Name = "registry/staleCacheFill"

// cachedView is FreshView with StaleCacheFill.
func (r *Registry) cachedView(key model.Service) *View {
	r.mu.RLock()
	s := r.services[key]
	switch {
	case s == nil:
		r.mu.RUnlock()
		return &View{Service: key}
	case s.view != nil:
		defer r.mu.RUnlock()
		return s.view
	}
	view := r.computeView(s)
	r.mu.RUnlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	s.view = view
	return view
}

// GoneClient lists the publishers of a view that is to be pushed under the read lock, and looks them up under the write
// lock. It assumes that they are all still there.
const GoneClient defect.Name = "registry/goneClient"

// listPublishers is the first step of GoneClient. It returns the second, which replaces compute.
func (r *Registry) listPublishers(key model.Service) func(*service) *View {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var ids []string
	if s := r.services[key]; s != nil {
		ids = slices.Collect(maps.Keys(s.publishers))
	}
	return func(s *service) *View {
		listed := *s
		listed.publishers = maps.Clone(s.publishers)
		for _, id := range ids {
			listed.publishers[id] = r.clients[id]
		}
		return r.computeView(&listed)
	}
}

// ForgetLate removes a publisher from its service a second time, shortly after it left. An instance that registered
// again in between is no longer listed, although its heartbeats succeed. Nacos before 2.0.2 had this bug, because it
// queued registrations and deregistrations separately.
const ForgetLate defect.Name = "registry/forgetLate"

// lateBy is the delay of ForgetLate.
const lateBy = time.Second

// forgetPublisher removes a client from a service's index, even if it publishes there.
func (r *Registry) forgetPublisher(key model.Service, clientID string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.services[key]; s != nil {
		delete(s.publishers, clientID)
		r.scheduleChange(s)
	}
}
