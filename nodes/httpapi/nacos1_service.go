package httpapi

import (
	"net/http"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// serviceNamesNacos1 is like serviceNames, but its count is the number of namespaces.
func (s *Server) serviceNamesNacos1(r *request) (answer, *failure) {
	p := r.bound()
	if p.primitiveFlag("responsibleOnly"); p.failed != nil {
		return nil, p.failed
	}
	matches, failed := matcher(p.textOr("expr", ""))
	names := map[string][]string{}
	for _, namespace := range s.namespacesWanted(r) {
		if len(s.options.Registry.Services(namespace)) == 0 {
			return nil, exception("")
		}
		if failed != nil {
			return nil, failed
		}
		names[namespace] = s.namesNacos1(r, namespace, matches)
	}
	return struct {
		Names map[string][]string `json:"services"`
		Count int                 `json:"count"`
	}{names, len(names)}, nil
}

// allNamesNacos1 handles /api/allDomNames: the names of all services by namespace.
func (s *Server) allNamesNacos1(r *request) (answer, *failure) {
	names, count := map[string][]string{}, 0
	for _, namespace := range s.namespacesUsed() {
		names[namespace] = s.namesNacos1(r, namespace, func(string) bool { return true })
		count += len(names[namespace])
	}
	return struct {
		Count int                 `json:"count"`
		Names map[string][]string `json:"doms"`
	}{count, names}, nil
}

// namesNacos1 returns the bare names of a namespace's matching services, in the order of a Java HashSet.
// responsibleOnly keeps the services that this node owns.
func (s *Server) namesNacos1(r *request, namespace string, matches func(string) bool) []string {
	names := []string{}
	for _, info := range s.options.Registry.Services(namespace) {
		grouped := info.Service.GroupedName()
		if matches(grouped) && (!r.flag("responsibleOnly", false) || s.options.Owner(grouped) == s.options.Self) {
			names = append(names, info.Service.Name)
		}
	}
	return inHashSet(names)
}

// serviceChecksumNacos1 handles PUT /service/checksum.
func (s *Server) serviceChecksumNacos1(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	if failed != nil {
		return nil, failed
	}
	if !known {
		return nil, exception("serviceName not found: " + info.Service.GroupedName())
	}
	return map[string]string{"checksum": push.Checksum(s.options.Registry.View(info.Service), metadataOf(info))}, nil
}

// serviceStatusNacos1 handles POST /service/status. It changes nothing: members exchange health through package distro.
func (s *Server) serviceStatusNacos1(r *request) (answer, *failure) {
	var report struct {
		Statuses string `json:"statuses"`
		From     string `json:"clientIP"`
	}
	if jackson.Unmarshal(r.body, &report) != nil {
		return nil, exception("errCode: 101, errMsg: Nacos deserialize failed.  ")
	}
	if !slices.ContainsFunc(s.options.Members(), func(m Member) bool { return m.Address == report.From }) {
		return nil, exception("ip: " + report.From + " is not in serverlist")
	}
	return ok, nil
}

// subscriberNacos1JSON is a subscriber as Nacos 1.x shows it.
type subscriberNacos1JSON struct {
	Address   string  `json:"addrStr"`
	Agent     *string `json:"agent"`
	App       string  `json:"app"`
	IP        string  `json:"ip"`
	Namespace string  `json:"namespaceId"`
	Service   string  `json:"serviceName"`
}

func subscriberNacos1(s subscriberJSON) subscriberNacos1JSON {
	return subscriberNacos1JSON{s.Address, s.Agent, s.App, s.IP, s.Namespace, s.Service}
}

// setClusterNacos1 handles PUT /cluster. The port 0 is set and then refused, as in Nacos.
func (s *Server) setClusterNacos1(r *request) (answer, *failure) {
	p := r.parameters()
	name := p.text("clusterName")
	p.text("serviceName")
	port, service := intOrZero(p.text("checkPort")), r.uncheckedService()
	if _, known := s.options.Registry.Service(service); !known {
		p.refuse(exception("service not found:" + r.optional("serviceName", "")))
	}
	p.refuse(checkClusterNacos1(name))
	p.text("useInstancePort4Check")
	checker := p.text("healthChecker")
	if p.failed != nil {
		return nil, p.failed
	}
	useInstancePort := p.flagOr("useInstancePort4Check", false)
	if failed := s.changeCluster(r, service, name, port, useInstancePort, checker); failed != nil {
		failed.status = http.StatusInternalServerError
		return nil, failed
	}
	if port == 0 {
		return nil, exception("Param 'checkPort' is illegal, it must be a number from 1 to 65535")
	}
	return ok, nil
}

// setHealthNacos1 sets an instance's health, if its cluster has no health checker.
func (s *Server) setHealthNacos1(
	r *request, service model.Service, ip string, port int, cluster string, healthy bool,
) *failure {
	info, known := s.options.Registry.Service(service)
	if !known || !slices.Contains(s.clustersOf(info), cluster) {
		return exception("")
	}
	if clusterOf(metadataOf(info), cluster).Checker.Type != checkNone {
		return badRequest("health check is still working, service: " + service.GroupedName())
	}
	host, there := s.options.Registry.View(service).Find(ip, port, cluster)
	if !there {
		return nil
	}
	p := publishedNacos1(host)
	p.Healthy = healthy
	return s.publishNacos1(r, service, p, host.Ephemeral)
}

// catalogDetailNacos1 formats a service with its instances by cluster.
func (s *Server) catalogDetailNacos1(info registry.ServiceInfo) fields {
	view, clusters := s.options.Registry.View(info.Service), fields{}
	for _, name := range s.clustersOf(info) {
		clusters[name] = fields{"hosts": each(hostsIn(view, name), catalogHostOf)}
	}
	return fields{
		"serviceName": info.Service.Name, "groupName": info.Service.Group, "clusterMap": clusters,
		"metadata": notNil(metadataOf(info).Extend),
	}
}
