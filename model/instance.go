package model

import (
	"cmp"
	"net"
	"strconv"
	"strings"
	"time"
)

// Instance is one provider of a service, as a client registers it and as a list shows it.
type Instance struct {
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Cluster   string            `json:"cluster"`
	Weight    float64           `json:"weight"`
	Healthy   bool              `json:"healthy"`
	Enabled   bool              `json:"enabled"`
	Ephemeral bool              `json:"ephemeral"`
	Metadata  map[string]string `json:"metadata,omitempty"`
}

// InstanceKey identifies an instance within a service.
type InstanceKey struct {
	IP      string
	Port    int
	Cluster string
}

// Key returns the instance's identity within its service.
func (i Instance) Key() InstanceKey { return InstanceKey{IP: i.IP, Port: i.Port, Cluster: i.Cluster} }

// Address returns "ip:port".
func (i Instance) Address() string { return net.JoinHostPort(i.IP, strconv.Itoa(i.Port)) }

// The keys of the metadata with which an instance sets its own timeouts, in milliseconds.
const (
	UnhealthyAfterKey = "preserved.heart.beat.timeout"
	RemovedAfterKey   = "preserved.ip.delete.timeout"
)

// Lease returns how long after its last heartbeat the instance asks to turn unhealthy, and to be removed. Each is 0 if
// the metadata do not say.
func (i Instance) Lease() (unhealthyAfter, removedAfter time.Duration) {
	read := func(key string) time.Duration {
		if i.Metadata[key] == "" {
			return 0
		}
		millis, _ := strconv.ParseUint(i.Metadata[key], 10, 32) // 0 if it is no number
		return time.Duration(millis) * time.Millisecond
	}
	return read(UnhealthyAfterKey), read(RemovedAfterKey)
}

// Compare orders keys by IP as text, port and cluster.
func (k InstanceKey) Compare(other InstanceKey) int {
	if order := strings.Compare(k.IP, other.IP); order != 0 { // cmp.Or would compare all fields
		return order
	}
	return cmp.Or(cmp.Compare(k.Port, other.Port), strings.Compare(k.Cluster, other.Cluster))
}

// String returns "ip:port#cluster". A provider of Applications has only a name, in place of the IP address.
func (k InstanceKey) String() string {
	if k.Port == 0 && k.Cluster == "" && k.IP != "" && net.ParseIP(k.IP) == nil {
		return k.IP
	}
	return net.JoinHostPort(k.IP, strconv.Itoa(k.Port)) + "#" + k.Cluster
}

// Keeping returns the operator's values after a partial update to i: the parts in kept are those of earlier. See
// Record.Names.
func (i Instance) Keeping(earlier Instance, kept []string) Instance {
	for _, part := range kept {
		switch part {
		case KeepsWeight:
			i.Weight = earlier.Weight
		case KeepsEnabled:
			i.Enabled = earlier.Enabled
		case KeepsMetadata:
			i.Metadata = earlier.Metadata
		}
	}
	return i
}
