package httpapi

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
)

func serviceExists(service model.Service) *failure {
	return plain(http.StatusBadRequest, "specified service "+service.GroupedName()+" already exists!").
		as(codeServiceExists)
}

func serviceNotFound(service model.Service) *failure {
	unknown := plain(http.StatusBadRequest, "service "+service.GroupedName()+" not found!").as(codeServiceUnknown)
	return cmp.Or(checkBlank(service), unknown)
}

func serviceNotEmpty(service model.Service) *failure {
	return plain(http.StatusBadRequest,
		"Service "+service.GroupedName()+" is not empty, can't be delete. Please unregister instance first").
		as(codeServiceDelete)
}

// createService is POST /service. The service is persistent in version 1, whatever the request says.
func (s *Server) createService(r *request) (answer, *failure) {
	p := r.serviceForm()
	service := p.wholeService()
	_, known := s.options.Registry.Service(service)
	if known && s.nacos1() {
		p.refuse(plain(http.StatusBadRequest, "specified service already exists, serviceName : "+service.GroupedName()))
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

// checkThreshold refuses a protect threshold that is no number: with one a service is never protected, and no snapshot
// could hold it.
func checkThreshold(threshold float32) *failure {
	if threshold-threshold != 0 {
		return plain(http.StatusBadRequest,
			"Param 'protectThreshold' is illegal, it should be a number from 0.0 to 1.0").as(codeInvalid)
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

// updateService is PUT /service: it replaces what operators set for a service, except its clusters. What is not named
// is reset.
func (s *Server) updateService(r *request) (answer, *failure) {
	p, metadata := r.parameters(), registry.NewServiceMetadata(true)
	var service model.Service
	if r.dialect == v2 {
		p = r.serviceForm()
		service = p.wholeService()
		metadata.ProtectThreshold = float32(p.double("protectThreshold", javaFloat, "0"))
	} else {
		p.text("serviceName")
		value, _ := jackson.ParseDouble(p.text("protectThreshold")) // no number is 0, as for Nacos's NumberUtils.toFloat
		service, metadata.ProtectThreshold = r.sought(), float32(value)
	}
	info, known := s.options.Registry.Service(service)
	if !known && s.nacos1() {
		p.refuse(exception("service " + service.GroupedName() + " not found!"))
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

// deleteService is DELETE /service. In Nacos 1.x its instances go with it, else it must have none.
func (s *Server) deleteService(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	switch {
	case failed != nil:
		return nil, failed
	case !known && s.nacos1():
		return nil, plain(http.StatusBadRequest,
			"specified service not exist, serviceName : "+info.Service.GroupedName())
	case !known:
		return nil, serviceNotFound(info.Service)
	case info.Instances > 0 && !s.nacos1():
		return nil, serviceNotEmpty(info.Service)
	}
	return ok, s.propose(r, registry.Command{Kind: registry.DeleteService, Service: info.Service})
}

// serviceNamed is the service that a request is about, and whether it is known.
func (s *Server) serviceNamed(r *request) (registry.ServiceInfo, bool, *failure) {
	p := r.serviceForm()
	info, known := s.options.Registry.Service(p.wholeService())
	return info, known, p.failure()
}

// clusterJSON is a cluster in the detail of a service.
type clusterJSON struct {
	Name     string            `json:"name"`
	Checker  checkerJSON       `json:"healthChecker"`
	Metadata map[string]string `json:"metadata"`
}

// serviceDetail is GET /service.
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
		return nil, plain(http.StatusBadRequest,
			"service not found, namespace: "+service.Namespace+", serviceName: "+name).as(codeServiceUnknown)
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
	// Hosts are the instances, where they were asked for.
	Hosts rawJSON `json:"hosts"`
	// CheckPort and UseInstancePort are version 3's.
	CheckPort       *int  `json:"healthyCheckPort,omitempty"`
	UseInstancePort *bool `json:"useInstancePortForCheck,omitempty"`
}

// MarshalJSON leaves it as it is.
func (j rawJSON) MarshalJSON() ([]byte, error) {
	if j == nil {
		return []byte("null"), nil
	}
	return j, nil
}

// serviceInfo is a service from version 2 on (Nacos: pojo/maintainer/ServiceDetailInfo). Version 3 calls its namespace
// namespaceId.
type serviceInfo struct {
	Namespace  string                 `json:"namespace,omitempty"`
	Namespace3 string                 `json:"namespaceId,omitempty"`
	Name       string                 `json:"serviceName"`
	Group      string                 `json:"groupName"`
	Clusters   map[string]clusterInfo `json:"clusterMap"`
	Metadata   map[string]string      `json:"metadata"`
	Threshold  float                  `json:"protectThreshold"`
	Selector   any                    `json:"selector"`
	Ephemeral  bool                   `json:"ephemeral"`
}

// serviceInfo describes a service and its clusters, with their instances if these are wanted.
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
			hosts := slices.DeleteFunc(slices.Clone(view.Hosts), func(h *registry.Host) bool {
				return h.Cluster != name
			})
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
		shown.Namespace, shown.Namespace3 = "", service.Namespace
	}
	return shown
}

// metadataOf is what operators set for a service, or the defaults.
func metadataOf(info registry.ServiceInfo) registry.ServiceMetadata {
	if info.Metadata != nil {
		return *info.Metadata
	}
	return registry.NewServiceMetadata(info.Ephemeral)
}

// clustersOf names the clusters of a service that have instances, in order. In Nacos 1.x a cluster stays when its
// instances have gone.
func (s *Server) clustersOf(info registry.ServiceInfo) []string {
	view := s.options.Registry.View(info.Service)
	if s.nacos1() {
		return registry.ClusterNames(view.Clusters, metadataOf(info))
	}
	names := []string{}
	for _, h := range view.Hosts {
		names = append(names, h.Cluster)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hasCluster reports whether a cluster has instances.
func hasCluster(view *registry.View, name string) bool {
	return slices.ContainsFunc(view.Hosts, func(h *registry.Host) bool { return h.Cluster == name })
}

// serviceList is GET /service/list: the names of a group's services, without the group. In Nacos 1.x the group * stands
// for all, whose names then have their groups. Pages before the first are the first.
func (s *Server) serviceList(r *request) (answer, *failure) {
	p, list := r.parameters(), "doms"
	var number, size int
	if r.dialect == v2 {
		number, size, list = p.wholeOr("pageNo", "1"), min(p.wholeOr("pageSize", "20"), maxPageSize), "services"
	} else {
		number, size = number0(p.text("pageNo")), number0(p.text("pageSize"))
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	services, matches := s.options.Registry.Services(p.namespace()), func(registry.ServiceInfo) bool { return true }
	if s.nacos1() {
		var failed *failure
		if matches, failed = s.labelled(r); failed != nil && len(services) > 0 {
			return nil, failed
		}
	}
	group, names := p.group(), []string{}
	for _, info := range services {
		switch {
		case !matches(info):
		case group == "*" && s.nacos1():
			names = append(names, info.Service.GroupedName())
		case group == info.Service.Group:
			names = append(names, info.Service.Name)
		}
	}
	if start := pageStart(number, size); size < 0 && start < len(names) {
		return nil, badRange(start, start+size)
	}
	return map[string]any{"count": len(names), list: onPage(names, number, size)}, nil
}

// number0 reads a number; anything else is 0 (Nacos: NumberUtils.toInt).
func number0(text string) int {
	n, err := jackson.ParseInt(text)
	if err != nil {
		return 0
	}
	return n
}

// serviceNames is GET /service/names: services, with their groups, that a regular expression finds; of all namespaces
// unless one is named.
func (s *Server) serviceNames(r *request) (answer, *failure) {
	matches, failed := matcher(r.bound().textOr("expr", ""))
	names, count := map[string][]string{}, 0
	for _, namespace := range s.namespacesWanted(r) {
		if r.may != nil && !r.may(auth.Resource{Namespace: namespace}) {
			continue
		}
		found := []string{}
		for _, info := range s.options.Registry.Services(namespace) {
			if failed != nil {
				return nil, failed
			}
			if name := info.Service.GroupedName(); matches(name) {
				found = append(found, name)
			}
		}
		names[namespace] = found
		count += len(found)
	}
	return struct {
		// A constant of that value stands where Nacos means "services".
		Names map[string][]string `json:"META-INF/services"`
		Count int                 `json:"count"`
	}{names, count}, nil
}

// namespacesWanted is the namespace that a request names, or else all that services are in.
func (s *Server) namespacesWanted(r *request) []string {
	if namespace := r.raw("namespaceId"); !jackson.Blank(namespace) {
		return []string{namespace}
	}
	return s.namespacesUsed()
}

// namespacesUsed are the namespaces that services are in.
func (s *Server) namespacesUsed() []string {
	used := map[string]bool{}
	s.options.Registry.CountServices(func(service model.Service) bool {
		used[service.Namespace] = true
		return true
	})
	return slices.Sorted(maps.Keys(used))
}

// braces finds, besides what may hold braces, those that repeat nothing. To Java they are no text.
var braces = regexp.MustCompile(`\\[pP]\{[^}]*\}|\\.|\[\^?\]?(?:\\.|[^\]])*\]|\{(?:[^0-9]|$)`)

// matcher finds texts that a regular expression finds a part of. One that is none fails where there is a text to look
// at.
func matcher(expression string) (matches func(string) bool, failed *failure) {
	compiled, err := regexp.Compile(expression)
	if err == nil && slices.ContainsFunc(braces.FindAllString(expression, -1), func(found string) bool {
		return found[0] == '{'
	}) {
		err = errors.New("illegal repetition in " + strconv.Quote(expression) + `: want \{ for a brace`)
	}
	if err != nil {
		return nil, plain(http.StatusBadRequest, err.Error())
	}
	return compiled.MatchString, nil
}

// search finds the services of a namespace whose names and groups the parameters serviceNameParam and groupNameParam
// find, which are regular expressions (Nacos: CatalogServiceV2Impl.patternServices).
func (s *Server) search(r *request) (found []registry.ServiceInfo, failed *failure) {
	pattern := func(parameter string) (func(string) bool, *failure) {
		if jackson.Blank(r.raw(parameter)) {
			return matcher("")
		}
		return matcher(r.raw(parameter))
	}
	group, wrongGroup := pattern("groupNameParam")
	name, wrongName := pattern("serviceNameParam")
	for _, info := range s.options.Registry.Services(r.namespace()) {
		switch {
		case wrongGroup != nil:
			return nil, wrongGroup
		case wrongName != nil:
			return nil, wrongName
		}
		if group(info.Service.Group) && name(info.Service.Name) {
			found = append(found, info)
		}
	}
	return found, nil
}
