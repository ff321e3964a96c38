package httpapi

import (
	"net/url"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/registry"
)

// maxDigests limits the work for one request.
const maxDigests = 256

// addDigests answers model.DigestsHeader, which Nacos does not have. It stops at the first service that is malformed,
// or that the client may not read.
func (s *Server) addDigests(r *request) {
	asked := r.Header.Get(model.DigestsHeader)
	if asked == "" {
		return
	}
	var digests []string
	var list []model.Instance
	for escaped := range strings.FieldsSeq(asked) {
		name, _ := url.QueryUnescape(escaped) // empty, and so no service, after an error
		service, err := model.ParseService(name)
		resource := auth.Resource{Namespace: service.Namespace, Group: service.Group, Service: service.Name}
		isDenied := r.may != nil && !r.may(resource)
		if err != nil || isDenied || len(digests) == maxDigests {
			break
		}
		state := s.options.Registry
		hosts, _ := state.View(service).Select(registry.Selection{}, state.ServiceMetadata(service))
		list = list[:0]
		for _, h := range hosts {
			list = append(list, model.Instance{
				IP: h.IP, Port: h.Port, Cluster: h.Cluster, Weight: h.Weight, Healthy: h.Healthy, Enabled: h.Enabled,
				Ephemeral: h.Ephemeral, Metadata: h.Metadata,
			})
		}
		digests = append(digests, strconv.FormatUint(model.Digest(list), 16))
	}
	r.answered.Set(model.DigestsHeader, strings.Join(digests, " "))
}
