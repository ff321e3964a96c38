package registry

import (
	"time"

	"muster/model"
	"muster/nodes/defect"
)

// ForgetLate has a service forget a publisher once more, a moment after it left: one that came back meanwhile is in no
// list any more, though it is registered and its beats are answered. So it went where registrations and deregistrations
// waited in queues of their own (Nacos before 2.0.2).
const ForgetLate defect.Name = "registry/forgetLate"

// lateBy is how long the queue of deregistrations is behind, with ForgetLate.
const lateBy = time.Second

// forgetPublisher takes a client off the index of a service, whatever it publishes there.
func (r *Registry) forgetPublisher(key model.Service, clientID string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.services[key]; s != nil {
		delete(s.publishers, clientID)
		r.changed(s)
	}
}
