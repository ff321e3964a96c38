package httpapi

import (
	"slices"
	"strings"

	"muster/nodes/push"
	"muster/nodes/registry"
)

// instanceDetailV3 handles GET /v3/admin/ns/instance: an instance with all its fields.
func (s *Server) instanceDetailV3(r *request) (answer, *failure) {
	service, p, _, failed := s.instanceOf(r)
	if failed != nil {
		return nil, failed
	}
	host, failed := s.find(r, service, p.IP, p.Port, p.Cluster)
	if failed != nil {
		return nil, failed
	}
	one := push.AppendHosts(nil, service, []*registry.Host{host})
	return rawJSON(one[1 : len(one)-1]), nil
}

// servicesPaged handles GET /v3/admin/ns/service/list. It lists matching services with counts, or with details if
// withInstances is set.
func (s *Server) servicesPaged(r *request) (answer, *failure) {
	typed := map[string]javaType{"ignoreEmptyService": javaBool, "withInstances": javaBool}
	if failed := r.bindForm("serviceListForm", typed); failed != nil {
		return nil, failed
	}
	services, failed := s.search(r)
	if failed != nil {
		return nil, failed
	}
	if r.flag("ignoreEmptyService", false) {
		services = slices.DeleteFunc(services, func(info registry.ServiceInfo) bool { return info.Instances == 0 })
	}
	page, shown, failed := paged(r, services)
	if failed != nil {
		return nil, failed
	}
	if r.flag("withInstances", false) {
		shown.Items = each(page, func(info registry.ServiceInfo) serviceInfo { return s.serviceInfo(r, info, true) })
	} else {
		shown.Items = each(page, s.serviceLine)
	}
	return shown, nil
}

// subscribersPaged handles GET /v3/admin/ns/service/subscribers.
func (s *Server) subscribersPaged(r *request) (answer, *failure) {
	p := r.form("aggregationForm", map[string]javaType{"aggregation": javaBool}, serviceNameField)
	service := p.service()
	if p.failed != nil {
		return nil, p.failed
	}
	subscribers := s.subscribersHere(service)
	if r.flag("aggregation", true) {
		r.values.Set("serviceName", service.GroupedName())
		subscribers = s.subscribersAtPeers(r, subscribers)
	}
	subscribers = r.readable(service, subscribers)
	slices.SortFunc(subscribers, compareSubscribers)
	page, shown, failed := paged(r, subscribers)
	if failed != nil {
		return nil, failed
	}
	type line struct {
		Namespace string  `json:"namespaceId"`
		Group     string  `json:"groupName"`
		Service   string  `json:"serviceName"`
		IP        string  `json:"ip"`
		Port      int     `json:"port"`
		Agent     *string `json:"agent"`
		App       string  `json:"appName"`
		Address   string  `json:"address"`
	}
	lines := []line{}
	for _, one := range page {
		group, name, _ := strings.Cut(one.Service, "@@")
		lines = append(lines, line{
			one.Namespace, group, name, one.IP, one.Port, one.Agent, one.App, registry.Tag(one.IP, one.Port),
		})
	}
	shown.Items = lines
	return shown, nil
}

// tableAdminV3 returns the routes under /v3/admin, except the routes of tableCoreV3.
func (s *Server) tableAdminV3() routeTable {
	const ns = "/v3/admin/ns/"
	return merge(s.commonV2("/v3/admin"), routeTable{
		ns + "instance":               {get: naming(s.instanceDetailV3)},
		ns + "instance/list":          {get: core(s.adminListV3).checked((*request).checkList)},
		ns + "instance/partial":       {put: naming(s.patch)},
		ns + "service/list":           {get: naming(s.servicesPaged)},
		ns + "service/subscribers":    {get: naming(s.subscribersPaged)},
		ns + "service/selector/types": {get: naming(constant(selectorTypes))},
		ns + "cluster":                {put: naming(s.setCluster)},
		ns + "health/checkers":        {get: naming(constant(checkers))},
		ns + "client/distro":          {get: naming(s.distroClient)},
		ns + "ops/switches":           {get: naming(s.switches), put: naming(s.setSwitch)},
		ns + "ops/metrics":            {get: naming(s.metrics)},
		ns + "ops/log":                {put: naming(s.setLog)},
	})
}
