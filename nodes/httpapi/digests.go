package httpapi

import (
	"net/url"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/auth"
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
	for escaped := range strings.FieldsSeq(asked) {
		name, _ := url.QueryUnescape(escaped) // empty, and so no service, after an error
		service, err := model.ParseService(name)
		resource := auth.Resource{Namespace: service.Namespace, Group: service.Group, Service: service.Name}
		isDenied := r.may != nil && !r.may(resource)
		if err != nil || isDenied || len(digests) == maxDigests {
			break
		}
		state := s.options.Registry
		digests = append(digests, strconv.FormatUint(state.View(service).Digest(state.ServiceMetadata(service)), 16))
	}
	r.answered.Set(model.DigestsHeader, strings.Join(digests, " "))
}
