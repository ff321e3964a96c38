package httpapi

import (
	"cmp"
	"net/http"
	"strconv"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
)

// Codes in the answer to a beat (Nacos: NamingResponseCode).
const (
	beatTaken   = 10200
	beatUnknown = 20404
)

// beat is PUT /instance/beat. A full beat (one with the parameter beat) of an unknown instance registers it; a light
// one is answered with 20404, and its client registers. A beat never changes what is registered.
func (s *Server) beat(r *request) (answer, *failure) {
	p := r.parameters()
	if r.dialect == v2 { // where Spring reads them first
		p.text("serviceName")
		p.wholeOr("port", "0")
	}
	full, failed := r.fullBeat()
	p.refuse(failed)
	ip, port, service := p.textOr("ip", ""), p.wholeOr("port", "0"), p.groupedService()
	if full != nil {
		ip, port = full.IP, full.Port
		p.refuse(r.checked(full.params()))
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	if answer, failed := s.toOwner(r, ip, port); answer != nil || failed != nil {
		return answer, failed
	}
	return s.takeBeat(r, service, ip, port, full)
}

// takeBeat notes a beat, full or not, and answers it.
func (s *Server) takeBeat(r *request, service model.Service, ip string, port int, full *beatInfo) (answer, *failure) {
	code := beatTaken
	if !s.options.Liveness.Beat(service, model.InstanceKey{IP: ip, Port: port}) {
		if full == nil {
			code = beatUnknown
		} else if failed := s.registerBeat(r, service, *full); failed != nil {
			return nil, failed
		}
	}
	switches := s.options.Registry.Switches()
	return struct {
		Interval   int64 `json:"clientBeatInterval"`
		Code       int   `json:"code"`
		LightBeats bool  `json:"lightBeatEnabled"`
	}{s.beatInterval(service, ip, port, switches.ClientBeatInterval), code, switches.LightBeatEnabled}, nil
}

// registerBeat registers the instance of a full beat.
func (s *Server) registerBeat(r *request, service model.Service, b beatInfo) *failure {
	p := b.published(model.InstanceKey{
		IP: b.IP, Port: b.Port, Cluster: b.clusterOr(r.optional("clusterName", model.DefaultCluster)),
	})
	if b.Weight-b.Weight != 0 { // no snapshot could hold it
		return r.checkWeight(b.Weight)
	}
	if b.IP == "" { // Nacos registers an instance without an address
		return cmp.Or(legal(p), plain(http.StatusBadRequest, "Param 'ip' is required.").as(codeInvalid))
	}
	if b.Ephemeral != nil && !*b.Ephemeral { // Nacos registers it and then answers 500
		return plain(http.StatusBadRequest,
			"a persistent instance has no beats: register it by POST /nacos/v1/ns/instance?ephemeral=false")
	}
	var failed *failure
	if p.InstanceID, failed = instanceID(p, service); failed != nil {
		return failed
	}
	return s.publish(r, service, p, true)
}

// beatInterval is how often the client is to beat: as the operator, or else the instance itself, says; by default as
// the switches say.
func (s *Server) beatInterval(service model.Service, ip string, port int, otherwise int64) int64 {
	p, known := s.options.Registry.Published(service, registry.ClientID(ip, port, true))
	if !known {
		return otherwise
	}
	cover, _ := s.options.Registry.InstanceMetadata(service, registry.MetadataID(ip, port, p.Cluster)) // or nothing
	return millis(cover.Extend, registry.BeatIntervalKey, millis(p.Metadata, registry.BeatIntervalKey, otherwise))
}

// millis is a time in metadata; the default where it is absent or no number.
func millis(metadata map[string]string, key string, otherwise int64) int64 {
	if n, err := strconv.ParseInt(metadata[key], 10, 64); err == nil {
		return n
	}
	return otherwise
}

// beatInfo is what a full beat says of its instance (Nacos: RsInfo).
type beatInfo struct {
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Cluster   string            `json:"cluster"`
	Weight    float64           `json:"weight"`
	Ephemeral *bool             `json:"ephemeral"`
	Metadata  map[string]string `json:"metadata"`
	beatRest
}

// beatRest are fields of a beat that must be of their types, and have no meaning.
type beatRest struct {
	Service string  `json:"serviceName"`
	Key     string  `json:"ak"`
	Load    float64 `json:"load"`
	CPU     float64 `json:"cpu"`
	RT      float64 `json:"rt"`
	QPS     float64 `json:"qps"`
	Memory  float64 `json:"mem"`
}

// published is the instance that a beat registers: of no application, and without metadata it has none at all.
func (b *beatInfo) published(key model.InstanceKey) registry.Published {
	return registry.Published{
		IP: key.IP, Port: key.Port, Cluster: key.Cluster, Healthy: true, Enabled: true,
		Weight: b.Weight, Metadata: b.Metadata,
	}
}

// clusterOr is the beat's cluster, or the default.
func (b *beatInfo) clusterOr(otherwise string) string {
	if jackson.Blank(b.Cluster) {
		return otherwise
	}
	return b.Cluster
}

// fullBeat reads the JSON of a beat; nil if there is none. One that is null is none in Nacos 1.x, and wrong later.
func (r *request) fullBeat() (*beatInfo, *failure) {
	text := r.raw("beat")
	if jackson.Blank(text) {
		return nil, nil
	}
	var b *beatInfo
	err := jackson.Unmarshal([]byte(text), &b)
	if err == nil && b == nil && r.dialect != nacos1 {
		err = errNullInstance
	}
	if err != nil {
		return nil, r.notRead("beat", err)
	}
	return b, nil
}

// params are what is checked of a beat.
func (b beatInfo) params() paramcheck.Params {
	return paramcheck.Params{IP: b.IP, Port: strconv.Itoa(b.Port), Clusters: []string{b.Cluster}}
}
