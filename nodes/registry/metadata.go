package registry

import (
	"encoding/json"
	"maps"
)

// ServiceMetadata is what operators set for a service (Nacos: ServiceMetadata).
type ServiceMetadata struct {
	// Ephemeral is the kind of the service that the metadata were written for.
	Ephemeral bool `json:"ephemeral"`
	// ProtectThreshold is the healthy share at or below which a query shows all instances as healthy.
	ProtectThreshold float32           `json:"protect_threshold"`
	Selector         Selector          `json:"selector"`
	Extend           map[string]string `json:"extend,omitempty"`
	// Clusters holds the settings of the clusters that have any.
	Clusters map[string]ClusterMetadata `json:"clusters,omitempty"`
}

// Selector chooses which instances a consumer sees. There is no CMDB here, so every selector matches all.
type Selector struct {
	// Type is "none", "label" or "unknown".
	Type string `json:"type"`
	// Expression is a label selector's optional expression. Labels holds the labels found in it.
	Expression *string  `json:"expression,omitempty"`
	Labels     []string `json:"labels,omitempty"`
}

// ClusterMetadata is what operators set for a cluster of a service (Nacos: ClusterMetadata).
type ClusterMetadata struct {
	CheckPort       int               `json:"check_port"`
	UseInstancePort bool              `json:"use_instance_port"`
	Checker         HealthChecker     `json:"checker"`
	Extend          map[string]string `json:"extend,omitempty"`
}

// HealthChecker configures the probes of a cluster's instances.
type HealthChecker struct {
	// Type is "TCP", "HTTP", "MYSQL" or "NONE".
	Type string `json:"type"`
	// Settings are the checker's own fields, as they were given.
	Settings map[string]json.RawMessage `json:"settings,omitempty"`
}

// InstanceMetadata holds an operator's overrides for an instance (Nacos: InstanceMetadata).
type InstanceMetadata struct {
	Weight  float64           `json:"weight"`
	Enabled bool              `json:"enabled"`
	Extend  map[string]string `json:"extend,omitempty"`
}

// NewServiceMetadata returns the default metadata of a service.
func NewServiceMetadata(ephemeral bool) ServiceMetadata {
	return ServiceMetadata{Ephemeral: ephemeral, Selector: Selector{Type: "none"}}
}

// clone returns a copy whose Clusters can be modified.
func (m ServiceMetadata) clone() ServiceMetadata {
	clusters := make(map[string]ClusterMetadata, len(m.Clusters))
	maps.Copy(clusters, m.Clusters)
	m.Clusters = clusters
	return m
}

func (m InstanceMetadata) equal(n InstanceMetadata) bool {
	return m.Weight == n.Weight && m.Enabled == n.Enabled && maps.Equal(m.Extend, n.Extend)
}

// equal compares the JSON encodings.
func (m ServiceMetadata) equal(n ServiceMetadata) bool {
	a, errA := json.Marshal(m)
	b, errB := json.Marshal(n)
	return errA == nil && errB == nil && string(a) == string(b)
}
