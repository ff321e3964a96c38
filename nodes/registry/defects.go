package registry

import (
	"time"

	"muster/model"
	"muster/nodes/defect"
)

// Defects that Nacos has had.
const (
	// CopyWithoutRevision leaves the revision of a peer's client at 0, so that every verification fails. Here 0
	// also means that a client never published, so a node that takes such a copy over neither lists it to its peers nor
	// expires it.
	CopyWithoutRevision defect.Name = "registry/copyWithoutRevision"
	// StaleRevision keeps a connection's revision when it registers again. Nacos did so for batches.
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

// ForgetLate removes a publisher from its service a second time, shortly after it left. An instance that registered
// again in between is no longer listed, although its beats succeed. Nacos before 2.0.2 had this bug, because it queued
// registrations and deregistrations separately.
const ForgetLate defect.Name = "registry/forgetLate"

// lateBy is the delay of ForgetLate.
const lateBy = time.Second

// forgetPublisher removes a client from a service's index, even if it publishes there.
func (r *Registry) forgetPublisher(key model.Service, clientID string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.services[key]; s != nil {
		delete(s.publishers, clientID)
		r.changed(s)
	}
}
