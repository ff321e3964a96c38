package httpapi

import (
	"slices"
	"strings"

	"muster/nodes/registry"
)

// catalogServicesNacos1 is GET /catalog/services: the services that are looked for by name, group and instance, with
// their counts or, with withInstances=true, their instances. Then pages count from 0. Where one page holds them all,
// every page does.
func (s *Server) catalogServicesNacos1(r *request) (answer, *failure) {
	number, size, failed := r.catalogPage()
	if failed != nil {
		return nil, failed
	}
	services, failed := s.search(r)
	if failed != nil {
		return nil, failed
	}
	withInstances, instance := r.flag("withInstances", false), r.optional("instance", "")
	if withInstances {
		number, instance = number+1, ""
	}
	services = slices.DeleteFunc(services, func(info registry.ServiceInfo) bool {
		hosts := s.options.Registry.View(info.Service).Hosts
		return !withInstances && r.flag("hasIpCount", false) && len(hosts) == 0 ||
			instance != "" && !slices.ContainsFunc(hosts, func(h *registry.Host) bool {
				return h.IP == instance || strings.Contains(instance, ":") && registry.Tag(h.IP, h.Port) == instance
			})
	})
	shown := services
	if size < len(services) {
		shown = window(services, pageStart(number, size), max(size, 1))
	}
	if withInstances {
		return s.catalogDetailsNacos1(shown), nil
	}
	lines, count := []serviceLine{}, len(services)
	for _, info := range shown {
		lines = append(lines, s.serviceLine(info))
	}
	if len(lines) == 0 {
		count = 0
	}
	return struct {
		Lines []serviceLine `json:"serviceList"`
		Count int           `json:"count"`
	}{lines, count}, nil
}

// catalogDetailNacos1 is a service with its instances by their clusters.
type catalogDetailNacos1 struct {
	Name     string                              `json:"serviceName"`
	Group    string                              `json:"groupName"`
	Clusters map[string]map[string][]catalogHost `json:"clusterMap"`
	Metadata map[string]string                   `json:"metadata"`
}

func (s *Server) catalogDetailsNacos1(services []registry.ServiceInfo) []catalogDetailNacos1 {
	details := []catalogDetailNacos1{}
	for _, info := range services {
		view, metadata := s.options.Registry.View(info.Service), metadataOf(info)
		detail := catalogDetailNacos1{
			info.Service.Name, info.Service.Group, map[string]map[string][]catalogHost{}, notNil(metadata.Extend),
		}
		for _, name := range registry.ClusterNames(view.Clusters, metadata) {
			hosts := []catalogHost{}
			for _, h := range view.Hosts {
				if h.Cluster == name {
					hosts = append(hosts, catalogHostOf(h))
				}
			}
			detail.Clusters[name] = map[string][]catalogHost{"hosts": hosts}
		}
		details = append(details, detail)
	}
	return details
}
