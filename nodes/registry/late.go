package registry

import (
	"time"

	"muster/model"
	"muster/nodes/defect"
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
