package httpapi

import (
	"cmp"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
)

func serviceExists(service model.Service) *failure {
	return badRequest("specified service " + service.GroupedName() + " already exists!").
		as(codeServiceExists)
}

func serviceNotFound(service model.Service) *failure {
	unknown := badRequest("service " + service.GroupedName() + " not found!").as(codeServiceUnknown)
	return cmp.Or(checkBlank(service), unknown)
}

func serviceNotEmpty(service model.Service) *failure {
	problem := "Service " + service.GroupedName() + " is not empty, can't be delete. Please unregister instance first"
	return badRequest(problem).as(codeServiceDelete)
}

// createService handles POST /service. The service is persistent in version 1, whatever the request says.
func (s *Server) createService(r *request) (answer, *failure) {
	p := r.serviceForm()
	service := p.unsplitService()
	_, known := s.options.Registry.Service(service)
	if known && s.nacos1() {
		p.refuse(badRequest("specified service already exists, serviceName : " + service.GroupedName()))
	}
	metadata, t := registry.NewServiceMetadata(s.nacos1()), javaSingle
	if r.dialect == v2 {
		metadata.Ephemeral, t = p.flagOr("ephemeral", false), javaFloat
	}
	metadata.ProtectThreshold = float32(p.double("protectThreshold", t, "0"))
	p.serviceSettings(&metadata)
	if s.nacos1() {
		p.refuse(checkNameNacos1(service))
	}
	if r.dialect != v2 {
		p.groupedService() // Nacos creates a service without a name, and its cleaner stops
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	if known {
		return nil, serviceExists(service)
	}
	if failed := checkThreshold(metadata.ProtectThreshold); failed != nil {
		return nil, failed
	}
	return ok, s.propose(r, registry.Command{
		Kind: registry.CreateService, Service: service, ServiceMetadata: &metadata,
	})
}

// checkThreshold rejects a threshold that is not finite. NaN never protects, and a snapshot can hold neither.
func checkThreshold(threshold float32) *failure {
	if threshold-threshold != 0 {
		return badRequest("Param 'protectThreshold' is illegal, it should be a number from 0.0 to 1.0").as(codeInvalid)
	}
	return nil
}

// serviceSettings reads a service's metadata and selector.
func (p *parameters) serviceSettings(metadata *registry.ServiceMetadata) {
	var failed *failure
	metadata.Extend = p.metadata()
	metadata.Selector, failed = p.selector()
	p.refuse(failed)
}

// updateService handles PUT /service. It replaces all settings but the clusters; absent ones are reset.
func (s *Server) updateService(r *request) (answer, *failure) {
	p, metadata := r.parameters(), registry.NewServiceMetadata(true)
	var service model.Service
	if r.dialect == v2 {
		p = r.serviceForm()
		service = p.unsplitService()
		metadata.ProtectThreshold = float32(p.double("protectThreshold", javaFloat, "0"))
	} else {
		p.text("serviceName")
		value, _ := jackson.ParseDouble(p.text("protectThreshold")) // 0 on error (NumberUtils.toFloat)
		service, metadata.ProtectThreshold = r.uncheckedService(), float32(value)
	}
	info, known := s.options.Registry.Service(service)
	if !known && s.nacos1() {
		p.refuse(exception("service " + r.optional("serviceName", "") + " not found!"))
	}
	p.serviceSettings(&metadata)
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	if !known {
		return nil, serviceNotFound(service)
	}
	if failed := checkThreshold(metadata.ProtectThreshold); failed != nil {
		return nil, failed
	}
	metadata.Ephemeral = info.Ephemeral
	return ok, s.propose(r, registry.Command{
		Kind: registry.UpdateService, Service: service, ServiceMetadata: &metadata,
	})
}

// deleteService handles DELETE /service. Nacos 1.x deletes the instances too; later versions require an empty service.
func (s *Server) deleteService(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	switch {
	case failed != nil:
		return nil, failed
	case !known && s.nacos1():
		return nil, badRequest("specified service not exist, serviceName : " + r.raw("serviceName"))
	case !known:
		return nil, serviceNotFound(info.Service)
	case info.Instances > 0 && !s.nacos1():
		return nil, serviceNotEmpty(info.Service)
	}
	return ok, s.propose(r, registry.Command{Kind: registry.DeleteService, Service: info.Service})
}

// serviceNamed looks up the service of a request, and reports whether it exists.
func (s *Server) serviceNamed(r *request) (registry.ServiceInfo, bool, *failure) {
	p := r.serviceForm()
	info, known := s.options.Registry.Service(p.unsplitService())
	return info, known, p.failure()
}

// clusterJSON is a cluster in the detail of a service.
type clusterJSON struct {
	Name     string            `json:"name"`
	Checker  checkerJSON       `json:"healthChecker"`
	Metadata map[string]string `json:"metadata"`
}

// serviceDetail handles GET /service.
func (s *Server) serviceDetail(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	service, name := info.Service, info.Service.GroupedName()
	if r.dialect == v2 {
		failed = cmp.Or(failed, checkBlank(service))
	} else {
		name = r.raw("serviceName")
	}
	switch {
	case failed != nil:
		return nil, failed
	case !known && s.nacos1():
		return nil, exception("service " + name + " is not found!")
	case !known:
		problem := "service not found, namespace: " + service.Namespace + ", serviceName: " + name
		return nil, badRequest(problem).as(codeServiceUnknown)
	case r.dialect == v2:
		return s.serviceInfo(r, info, false), nil
	}
	metadata, clusters := metadataOf(info), []clusterJSON{}
	for _, name := range s.clustersOf(info) {
		settings := clusterOf(metadata, name)
		clusters = append(clusters, clusterJSON{
			Name: name, Checker: checkerJSON(settings.Checker), Metadata: notNil(settings.Extend),
		})
	}
	return struct {
		Namespace string            `json:"namespaceId"`
		Group     string            `json:"groupName"`
		Name      string            `json:"name"`
		Threshold float             `json:"protectThreshold"`
		Metadata  map[string]string `json:"metadata"`
		Selector  any               `json:"selector"`
		Clusters  []clusterJSON     `json:"clusters"`
	}{
		info.Service.Namespace, info.Service.Group, info.Service.Name,
		float(metadata.ProtectThreshold), notNil(metadata.Extend),
		s.selectorShown(metadata.Selector), clusters,
	}, nil
}

// clusterInfo is a cluster of a service from version 2 on (Nacos: pojo/maintainer/ClusterInfo).
type clusterInfo struct {
	Name     string            `json:"clusterName"`
	Checker  checkerJSON       `json:"healthChecker"`
	Metadata map[string]string `json:"metadata"`
	// Hosts is null unless instances were requested.
	Hosts rawJSON `json:"hosts"`
	// CheckPort and UseInstancePort are version 3's.
	CheckPort       *int  `json:"healthyCheckPort,omitempty"`
	UseInstancePort *bool `json:"useInstancePortForCheck,omitempty"`
}

// MarshalJSON returns j unchanged, or null.
func (j rawJSON) MarshalJSON() ([]byte, error) {
	if j == nil {
		return []byte("null"), nil
	}
	return j, nil
}

// serviceInfo is a service from version 2 on (Nacos: pojo/maintainer/ServiceDetailInfo). Version 3 calls its namespace
// namespaceId.
type serviceInfo struct {
	Namespace   string                 `json:"namespace,omitempty"`
	NamespaceV3 string                 `json:"namespaceId,omitempty"`
	Name        string                 `json:"serviceName"`
	Group       string                 `json:"groupName"`
	Clusters    map[string]clusterInfo `json:"clusterMap"`
	Metadata    map[string]string      `json:"metadata"`
	Threshold   float                  `json:"protectThreshold"`
	Selector    any                    `json:"selector"`
	Ephemeral   bool                   `json:"ephemeral"`
}

// serviceInfo formats a service and its clusters.
func (s *Server) serviceInfo(r *request, info registry.ServiceInfo, withInstances bool) serviceInfo {
	service, metadata := info.Service, metadataOf(info)
	view, clusters := s.options.Registry.View(service), map[string]clusterInfo{}
	for _, name := range s.clustersOf(info) {
		set := clusterOf(metadata, name)
		cluster := clusterInfo{Name: name, Checker: checkerJSON(set.Checker), Metadata: notNil(set.Extend)}
		if r.v3() {
			cluster.CheckPort, cluster.UseInstancePort = &set.CheckPort, &set.UseInstancePort
		}
		if withInstances {
			hosts := hostsIn(view, name)
			cluster.Hosts = push.AppendHosts(nil, service, hosts)
		}
		clusters[name] = cluster
	}
	shown := serviceInfo{
		Namespace: service.Namespace, Name: service.Name, Group: service.Group, Clusters: clusters,
		Metadata:  notNil(metadata.Extend),
		Threshold: float(metadata.ProtectThreshold), Selector: s.selectorShown(metadata.Selector),
		Ephemeral: info.Ephemeral,
	}
	if r.v3() {
		shown.Namespace, shown.NamespaceV3 = "", service.Namespace
	}
	return shown
}

// metadataOf returns a service's settings, or the defaults.
func metadataOf(info registry.ServiceInfo) registry.ServiceMetadata {
	if info.Metadata != nil {
		return *info.Metadata
	}
	return registry.NewServiceMetadata(info.Ephemeral)
}

// clustersOf returns the sorted names of the clusters with instances. Nacos 1.x keeps empty clusters too.
func (s *Server) clustersOf(info registry.ServiceInfo) []string {
	view := s.options.Registry.View(info.Service)
	if s.nacos1() {
		return registry.ClusterNames(view.Clusters, metadataOf(info))
	}
	names := each(view.Hosts, func(h *registry.Host) string { return h.Cluster })
	slices.Sort(names)
	return slices.Compact(names)
}

// hasCluster reports whether a cluster has instances.
func hasCluster(view *registry.View, name string) bool {
	return slices.ContainsFunc(view.Hosts, func(h *registry.Host) bool { return h.Cluster == name })
}

// hostsIn returns a copy of a cluster's instances.
func hostsIn(view *registry.View, cluster string) []*registry.Host {
	return slices.DeleteFunc(slices.Clone(view.Hosts), func(h *registry.Host) bool { return h.Cluster != cluster })
}
