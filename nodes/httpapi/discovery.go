package httpapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"muster/nodes/auth"
	"muster/nodes/registry"
)

// discoveryPath is followed by a namespace, and that by "/service/" and a service, or by nothing.
const discoveryPath = "/prometheus/namespaceId/"

// discovered is what Prometheus finds to ask for metrics (its http_sd_configs).
type discovered struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

// discovery is GET /prometheus and what is below it: the instances, with their metadata as labels (Nacos:
// PrometheusController).
func (s *Server) discovery(r *request) (answer, *failure) {
	namespaces := s.namespacesUsed()
	namespace, name, named := r.discoveredIn()
	if named {
		namespaces = []string{namespace}
	}
	found := []discovered{}
	for _, namespace := range namespaces {
		for _, info := range s.options.Registry.Services(namespace) {
			if name != "" && info.Service.Name != name {
				continue
			}
			for _, h := range s.options.Registry.View(info.Service).Hosts {
				found = append(found, discovered{[]string{registry.Tag(h.IP, h.Port)}, labelsOf(h)})
			}
		}
	}
	return found, nil
}

// discoveredIn is the namespace that a path below discoveryPath is about, and the service, or "" for all.
func (r *request) discoveredIn() (namespace, service string, named bool) {
	rest, named := strings.CutPrefix(r.path, discoveryPath)
	if named {
		namespace, service, _ = strings.Cut(rest, "/service/")
	}
	return namespace, service, named
}

// labelsOf are the labels of an instance. Prometheus takes no target at all if one has a label whose name it does not
// allow.
func labelsOf(h *registry.Host) map[string]string {
	labels := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(h.Metadata)) {
		name := strings.Map(func(c rune) rune {
			if c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' {
				return c
			}
			return '_'
		}, key)
		if name == "" || name[0] >= '0' && name[0] <= '9' {
			name = "_" + name
		}
		labels[name] = h.Metadata[key]
	}
	labels["__meta_clusterName"] = h.Cluster
	return labels
}

// discoveryResource is what must be readable to whoever looks for targets: a namespace, or all.
func (r *request) discoveryResource() auth.Resource {
	if namespace, _, named := r.discoveredIn(); named {
		return auth.Resource{Namespace: namespace}
	}
	return auth.Resource{Command: r.path}
}

// tableDiscovery lists where Prometheus looks for targets.
func (s *Server) tableDiscovery() map[string]map[string]route {
	get := map[string]route{http.MethodGet: {handle: s.discovery}}
	return map[string]map[string]route{"/prometheus": get, discoveryPath: get}
}
