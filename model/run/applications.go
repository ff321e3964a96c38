package run

import "slices"

// Values of Machine.Role for the machines of model.Applications.
const (
	RoleProvider = "provider"
	RoleConsumer = "consumer"
)

// IsApplication reports whether the machine runs a provider or a consumer.
func (m Machine) IsApplication() bool { return m.Role == RoleProvider || m.Role == RoleConsumer }

// Applications returns the machines of the providers and consumers, in order.
func (r Run) Applications() []Machine {
	return slices.DeleteFunc(slices.Clone(r.Machines), func(m Machine) bool { return !m.IsApplication() })
}

// HasApplication reports whether the machine with a name runs a provider or a consumer.
func (r Run) HasApplication(name string) bool {
	return slices.ContainsFunc(r.Machines, func(m Machine) bool { return m.Name == name && m.IsApplication() })
}
