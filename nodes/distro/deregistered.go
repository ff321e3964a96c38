package distro

import (
	"time"

	"muster/model"
	"muster/nodes/registry"
)

// Deregistration is a registry.Deregistration in a message. Older nodes ignore it.
type Deregistration struct {
	ClientID  string          `json:"clientId"`
	Namespace string          `json:"namespace"`
	Group     string          `json:"groupName"`
	Name      string          `json:"serviceName"`
	AgeMillis int64           `json:"ageMillis"`
	Serial    registry.Serial `json:"serial,omitempty"`
}

// deregistrationsOf returns a client's recent deregistrations and estimates their JSON size, in bytes.
func (d *Distro) deregistrationsOf(clientID string) (all []Deregistration, size int) {
	for _, one := range d.config.Registry.Deregistrations(clientID) {
		s := one.Service
		all = append(all, Deregistration{clientID, s.Namespace, s.Group, s.Name, one.Age.Milliseconds(), one.Serial})
		size += sizeOfMention(clientID) + serialSize + len(s.Namespace) + len(s.Group) + len(s.Name)
	}
	return all, size
}

// deregister applies the deregistrations of a message; late is the message's delay.
func (d *Distro) deregister(all []Deregistration, late time.Duration) {
	for _, one := range all {
		d.config.Registry.ApplyDeregistration(one.ClientID, one.received(late))
	}
}

// byClient groups the deregistrations of a message by client id; late is the message's delay.
func byClient(all []Deregistration, late time.Duration) map[string][]registry.Deregistration {
	grouped := map[string][]registry.Deregistration{}
	for _, one := range all {
		grouped[one.ClientID] = append(grouped[one.ClientID], one.received(late))
	}
	return grouped
}

func (d Deregistration) received(late time.Duration) registry.Deregistration {
	return registry.Deregistration{
		Service: model.Service{Namespace: d.Namespace, Group: d.Group, Name: d.Name},
		Age:     older(milliseconds(d.AgeMillis), late),
		Serial:  d.Serial,
	}
}
