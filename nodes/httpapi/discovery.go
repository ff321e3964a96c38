package httpapi

import (
	"maps"
	"slices"
	"strings"

	"muster/nodes/auth"
	"muster/nodes/registry"
)

// discoveryPath is followed by NAMESPACE or NAMESPACE/service/SERVICE.
const discoveryPath = "/prometheus/namespaceId/"

// discovered is a target group of Prometheus's http_sd_configs.
type discovered struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

// discovery handles GET /prometheus and what is below it: the instances, with their metadata as labels (Nacos:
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

// discoveredIn parses a path below discoveryPath. An empty service means all.
func (r *request) discoveredIn() (namespace, service string, named bool) {
	rest, named := strings.CutPrefix(r.path, discoveryPath)
	if named {
		namespace, service, _ = strings.Cut(rest, "/service/")
	}
	return namespace, service, named
}

// labelsOf converts an instance's metadata to labels. It replaces illegal characters, because one illegal name makes
// Prometheus reject all targets.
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

// discoveryResource returns the resource that discovery needs a read permission for.
func (r *request) discoveryResource() auth.Resource {
	if namespace, _, named := r.discoveredIn(); named {
		return auth.Resource{Namespace: namespace}
	}
	return auth.Resource{Command: r.path}
}

func (s *Server) tableDiscovery() routeTable {
	return routeTable{"/prometheus": {get: secured(s.discovery)}, discoveryPath: {get: secured(s.discovery)}}
}
