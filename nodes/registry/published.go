package registry

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"strconv"
	"strings"
	"time"

	"muster/model"
)

// Published is one instance as its client published it, before operators' metadata (Nacos: InstancePublishInfo). Its
// Metadata must not be changed once it was handed to a Registry.
type Published struct {
	IP      string `json:"ip"`
	Port    int    `json:"port"`
	Cluster string `json:"cluster"`
	Healthy bool   `json:"healthy"`
	Enabled bool   `json:"enabled"`
	// Weight is 0 to 10000 after a registration. A heartbeat may set any finite value.
	Weight float64 `json:"weight"`
	// InstanceID is what lists show as instanceId, for example "10.0.0.1#8080#DEFAULT#DEFAULT_GROUP@@orders".
	InstanceID string `json:"instance_id,omitempty"`
	// App is the application that the instance belongs to, as its registration said (Nacos 1.x).
	App string `json:"app,omitempty"`
	// Metadata may be nil, which Nacos 1.x shows as null.
	Metadata map[string]string `json:"metadata,omitzero"`
}

// ErrWeight means that a weight is NaN or infinite. JSON cannot encode it, so it would block a whole peer message.
var ErrWeight = errors.New("weight must be a finite number")

// checkWeights returns ErrWeight if any weight is not finite.
func checkWeights(instances ...Published) error {
	for i := range instances {
		if weight := instances[i].Weight; math.IsNaN(weight) || math.IsInf(weight, 0) {
			return fmt.Errorf("%w, not %v", ErrWeight, weight)
		}
	}
	return nil
}

// noMetadata is shared by all instances with empty metadata. It is never modified.
var noMetadata = map[string]string{}

// withClonedStrings returns p with its strings cloned. They are often substrings that would keep a whole request alive.
func (p Published) withClonedStrings() Published {
	p.InstanceID = strings.Clone(p.InstanceID)
	p.App = strings.Clone(p.App)
	if strings.HasPrefix(p.InstanceID, p.IP) { // as most ids do
		p.IP = p.InstanceID[:len(p.IP)]
	} else {
		p.IP = strings.Clone(p.IP)
	}
	if p.Cluster == model.DefaultCluster {
		p.Cluster = model.DefaultCluster // the constant
	} else {
		p.Cluster = strings.Clone(p.Cluster)
	}
	if p.Metadata != nil && len(p.Metadata) == 0 {
		p.Metadata = noMetadata
	}
	return p
}

// ClientID returns the id of the client that publishes an instance over HTTP (Nacos: IpPortBasedClient.getClientId).
func ClientID(ip string, port int, ephemeral bool) string {
	return Tag(ip, port) + "#" + strconv.FormatBool(ephemeral)
}

// Tag returns "ip:port", the key that selects a client's responsible node. As in Nacos, IPv6 has no brackets.
func Tag(ip string, port int) string { return ip + ":" + strconv.Itoa(port) }

// TagOf returns a client's tag: its id up to the '#'.
func TagOf(clientID string) string {
	tag, _, _ := strings.Cut(clientID, "#")
	return tag
}

// isEphemeralID reports whether an id belongs to an ephemeral client (Nacos: ClientManagerDelegate).
func isEphemeralID(clientID string) bool { return !strings.HasSuffix(clientID, "#false") }

// MetadataID returns the key of an instance's InstanceMetadata (Nacos: InstancePublishInfo.genMetadataId).
func MetadataID(ip string, port int, cluster string) string {
	return Tag(ip, port) + ":" + cluster
}

func (p Published) metadataID() string { return MetadataID(p.IP, p.Port, p.Cluster) }

// equal compares everything that a client published.
func (p Published) equal(q Published) bool {
	return p.IP == q.IP && p.Port == q.Port && p.Cluster == q.Cluster && p.Healthy == q.Healthy &&
		p.Weight == q.Weight && p.Enabled == q.Enabled && p.InstanceID == q.InstanceID && p.App == q.App &&
		maps.Equal(p.Metadata, q.Metadata)
}

// Preserved metadata keys by which an instance sets its own times, in milliseconds (Nacos: PreservedMetadataKeys).
const (
	BeatIntervalKey  = "preserved.heart.beat.interval"
	BeatTimeoutKey   = "preserved.heart.beat.timeout"
	DeleteTimeoutKey = "preserved.ip.delete.timeout"
	IDGeneratorKey   = "preserved.instance.id.generator"
)

// ParseMillis parses the value of BeatIntervalKey, BeatTimeoutKey or DeleteTimeoutKey. It returns Nacos's default for
// the key unless the value consists of digits.
func ParseMillis(key, value string) int64 {
	if value != "" { // a parse error is expensive, and most instances set nothing
		if n, err := strconv.ParseUint(value, 10, 63); err == nil {
			return int64(n)
		}
	}
	switch key {
	case BeatIntervalKey:
		return 5000
	case BeatTimeoutKey:
		return 15000
	}
	return 30000
}

// NewInstanceID generates an instance id from the address, or from a number if the metadata select "snowflake". It
// fails for an unknown generator (Nacos: InstanceIdGeneratorManager).
func NewInstanceID(ip string, port int, cluster, service string, metadata map[string]string) (string, error) {
	suffix := "#" + cluster + "#" + service
	switch metadata[IDGeneratorKey] {
	case "", "simple":
		return ip + "#" + strconv.Itoa(port) + suffix, nil
	case "snowflake":
		return strconv.FormatInt(time.Now().UnixNano(), 10) + suffix, nil
	}
	//lint:ignore ST1005 as Nacos has it
	return "", errors.New("The InstanceIdGenerator type is not found ")
}
