package push

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// ServiceInfo holds the options of an instance list for SDKs (Nacos: pojo/ServiceInfo). Nil fields are omitted.
type ServiceInfo struct {
	Name, Group *string
	// Clusters is a comma-separated filter. Blank or nil means all.
	Clusters *string
	// HealthyOnly leaves unhealthy instances out.
	HealthyOnly bool
	// Stamp is the list's lastRefTime. Zero means the time of encoding, which suits a push. An answer must take its
	// stamp before its view: clients keep the list with the latest stamp, and a newer push may overtake the answer.
	Stamp int64
}

// JSON encodes a view.
func (s ServiceInfo) JSON(state *registry.Registry, view *registry.View) json.RawMessage {
	return s.Append(nil, state, view)
}

// Append appends the JSON of a view to b. Lists are most of what a node sends, and reflection would cost a guest ten
// times as much.
func (s ServiceInfo) Append(b []byte, state *registry.Registry, view *registry.View) []byte {
	want := registry.Selection{HealthyOnly: s.HealthyOnly}
	if s.Clusters != nil {
		want.Clusters = *s.Clusters
	}
	hosts, protected := view.Select(want, state.ServiceMetadata(view.Service))
	b = append(slices.Grow(b, sizeOf(len(hosts))), '{')
	b = appendField(b, `"name":`, s.Name)
	b = appendField(b, `"groupName":`, s.Group)
	b = appendField(b, `"clusters":`, s.Clusters)
	b = strconv.AppendInt(append(b, `"cacheMillis":`...), state.Switches().DefaultPushCacheMillis, 10)
	b = append(b, `,"hosts":`...)
	if len(hosts) == countEnabled(view.Hosts) && !protected { // the list of a query without a filter
		b = append(b, view.Encoded(func() []byte {
			return AppendHosts(make([]byte, 0, sizeOf(len(hosts))), view.Service, hosts)
		})...)
	} else {
		b = AppendHosts(b, view.Service, hosts)
	}
	b = strconv.AppendInt(append(b, `,"lastRefTime":`...), stampOrNow(s.Stamp, state), 10)
	b = append(b, `,"checksum":"","allIPs":false,"reachProtectionThreshold":`...)
	b = strconv.AppendBool(b, protected)
	return append(b, `,"valid":true}`...)
}

func countEnabled(hosts []*registry.Host) (count int) {
	for _, h := range hosts {
		if h.Enabled {
			count++
		}
	}
	return count
}

func stampOrNow(stamp int64, state *registry.Registry) int64 {
	if stamp == 0 {
		return state.Timestamp()
	}
	return stamp
}

// Attached returns an rpc.Attached that encodes the view when its message is encoded.
func (s ServiceInfo) Attached(state *registry.Registry, view *registry.View) *Shown {
	return &Shown{s, state, view}
}

// Shown is the serviceInfo field of a message.
type Shown struct {
	info  ServiceInfo
	state *registry.Registry
	view  *registry.View
}

// Attachment implements rpc.Attached. A nil Shown omits the field.
func (a *Shown) Attachment() (field string, size int, write func([]byte) []byte) {
	if a == nil {
		return "", 0, nil
	}
	return "serviceInfo", sizeOf(len(a.view.Hosts)), func(b []byte) []byte { return a.info.Append(b, a.state, a.view) }
}

// sizeOf estimates the encoded size of a service, in bytes.
func sizeOf(hosts int) int { return 384 + 360*hosts }

// UDP returns the Format of Nacos 2.x.
func UDP(state *registry.Registry) Format {
	return func(view *registry.View, subscriber registry.Subscriber) json.RawMessage {
		grouped := view.Service.GroupedName()
		return ServiceInfo{Name: &grouped, Clusters: subscriber.Clusters}.JSON(state, view)
	}
}

func appendField(b []byte, name string, value *string) []byte {
	if value == nil {
		return b
	}
	return append(jackson.AppendText(append(b, name...), *value), ',')
}

// AppendHosts writes instances of a service as a JSON array.
func AppendHosts(b []byte, service model.Service, hosts []*registry.Host) []byte {
	grouped := service.GroupedName()
	b = append(b, '[')
	for i, h := range hosts {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendHost(b, grouped, h)
	}
	return append(b, ']')
}

// noAddress is the id prefix of an instance registered without an IP. Its ip field is omitted.
const noAddress = "null#"

// appendHost writes an instance (Nacos: pojo/Instance).
func appendHost(b []byte, grouped string, h *registry.Host) []byte {
	b = append(b, '{')
	if h.InstanceID != "" {
		b = append(jackson.AppendText(append(b, `"instanceId":`...), h.InstanceID), ',')
	}
	if h.IP != "" || !strings.HasPrefix(h.InstanceID, noAddress) {
		b = append(jackson.AppendText(append(b, `"ip":`...), h.IP), ',')
	}
	b = strconv.AppendInt(append(b, `"port":`...), int64(h.Port), 10)
	b = jackson.AppendDouble(append(b, `,"weight":`...), h.Weight)
	b = strconv.AppendBool(append(b, `,"healthy":`...), h.Healthy)
	b = strconv.AppendBool(append(b, `,"enabled":`...), h.Enabled)
	b = strconv.AppendBool(append(b, `,"ephemeral":`...), h.Ephemeral)
	b = jackson.AppendText(append(b, `,"clusterName":`...), h.Cluster)
	b = jackson.AppendText(append(b, `,"serviceName":`...), grouped)
	b = jackson.AppendMap(append(b, `,"metadata":`...), h.Metadata)
	interval := Millis(h.Metadata, registry.BeatIntervalKey)
	b = strconv.AppendInt(append(b, `,"instanceHeartBeatInterval":`...), interval, 10)
	b = strconv.AppendInt(append(b, `,"instanceHeartBeatTimeOut":`...), Millis(h.Metadata, registry.BeatTimeoutKey), 10)
	b = strconv.AppendInt(append(b, `,"ipDeleteTimeout":`...), Millis(h.Metadata, registry.DeleteTimeoutKey), 10)
	generator := h.Metadata[registry.IDGeneratorKey]
	if len(h.Metadata) == 0 {
		generator = "simple"
	}
	if generator != "" {
		b = jackson.AppendText(append(b, `,"instanceIdGenerator":`...), generator)
	}
	return append(b, '}')
}

// Millis returns one of an instance's times from its metadata; see registry.ParseMillis.
func Millis(metadata map[string]string, key string) int64 {
	return registry.ParseMillis(key, metadata[key])
}
