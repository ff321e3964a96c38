package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// notFound returns the catalog's 404.
func notFound(what, name string) *failure {
	return plain(http.StatusNotFound, what+" "+name+" is not found!")
}

// inCatalog looks up the service of a version 1 catalog request, and fails p if it is unknown.
func (s *Server) inCatalog(p *parameters) registry.ServiceInfo {
	info, known := s.options.Registry.Service(p.unsplitService())
	if !known {
		name := info.Service.GroupedName()
		if s.nacos1() {
			name = p.raw("serviceName")
		}
		p.refuse(p.unfound("service", name))
	}
	return info
}

// unfound is notFound with the status of the request's dialect.
func (r *request) unfound(what, name string) *failure {
	failed := notFound(what, name)
	if r.dialect == nacos1 {
		failed.status = http.StatusInternalServerError
	}
	return failed
}

// catalogInstances handles GET /catalog/instances: a cluster's instances as they are, disabled and unhealthy ones too.
func (s *Server) catalogInstances(r *request) (answer, *failure) {
	p := r.bound()
	p.text("serviceName")
	cluster := p.text("clusterName")
	number, size := p.page()
	info := s.inCatalog(p)
	if !slices.Contains(s.clustersOf(info), cluster) {
		p.refuse(r.unfound("cluster", cluster))
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	hosts := hostsIn(s.options.Registry.View(info.Service), cluster)
	start, end := min(pageStart(number, size), len(hosts)), min(number*size, len(hosts))
	if end < start {
		return nil, badRange(start, end)
	}
	b, page := []byte(`{"list":`), hosts[start:end]
	if s.nacos1() {
		b = s.appendInstancesNacos1(b, info.Service, page)
	} else {
		b = push.AppendHosts(b, info.Service, page)
	}
	b = strconv.AppendInt(append(b, `,"count":`...), int64(len(hosts)), 10)
	return rawJSON(append(b, '}')), nil
}

// catalogService handles GET /catalog/service.
func (s *Server) catalogService(r *request) (answer, *failure) {
	if r.dialect == v1 && jackson.Blank(r.raw("serviceName")) {
		return nil, notFound("service", "@@")
	}
	p := r.bound()
	info := s.inCatalog(p)
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	type cluster struct {
		Service   string            `json:"serviceName"`
		Name      string            `json:"name"`
		Checker   checkerJSON       `json:"healthChecker"`
		Port      int               `json:"defaultPort"`
		CheckPort int               `json:"defaultCheckPort"`
		UsePort   bool              `json:"useIPPort4Check"`
		Metadata  map[string]string `json:"metadata"`
		*clusterNacos1
	}
	type detail struct {
		Name      string            `json:"name"`
		Group     string            `json:"groupName"`
		Threshold float             `json:"protectThreshold"`
		Selector  any               `json:"selector"`
		Metadata  map[string]string `json:"metadata"`
	}
	service, metadata, view := info.Service, metadataOf(info), s.options.Registry.View(info.Service)
	clusters := []cluster{}
	for _, name := range s.clustersOf(info) {
		set := clusterOf(metadata, name)
		shown := cluster{
			service.GroupedName(), name, checkerJSON(set.Checker), defaultCheckPort, set.CheckPort,
			set.UseInstancePort, notNil(set.Extend), nil,
		}
		if s.nacos1() {
			shown.clusterNacos1 = &clusterNacos1{
				CheckPort: set.CheckPort, Port: defaultCheckPort, Empty: !hasCluster(view, name),
			}
		}
		clusters = append(clusters, shown)
	}
	return struct {
		Service  detail    `json:"service"`
		Clusters []cluster `json:"clusters"`
	}{
		detail{service.Name, service.Group, float(metadata.ProtectThreshold), s.selectorShown(metadata.Selector),
			notNil(metadata.Extend)}, clusters,
	}, nil
}

// clusterNacos1 is what only Nacos 1.x shows of a cluster.
type clusterNacos1 struct {
	SiteGroup string `json:"sitegroup"`
	CheckPort int    `json:"defCkport"`
	Empty     bool   `json:"empty"`
	Port      int    `json:"defIPPort"`
}

// catalogServices handles GET /catalog/services. It lists a namespace's services with counts, or with instances if
// withInstances is set. hasIpCount omits empty services from the counts. As in Nacos, a list shorter than a page
// appears on every page.
func (s *Server) catalogServices(r *request) (answer, *failure) {
	number, size, failed := r.catalogPage()
	if failed != nil {
		return nil, failed
	}
	services, failed := s.search(r)
	if failed != nil {
		return nil, failed
	}
	withInstances := r.flag("withInstances", false)
	if !withInstances {
		services = slices.DeleteFunc(services, func(info registry.ServiceInfo) bool {
			return !s.hasWantedHosts(r, info)
		})
	} else if s.nacos1() {
		number++ // these pages count from 0
	}
	shown, count := services, len(services)
	if count > size || count == size && !s.nacos1() {
		shown = window(services, pageStart(number, size), max(size, 1))
	}
	switch {
	case withInstances && s.nacos1():
		return each(shown, s.catalogDetailNacos1), nil
	case withInstances:
		return each(shown, s.catalogDetail), nil
	case len(shown) == 0 && s.nacos1():
		count = 0
	}
	return fields{"count": count, "serviceList": each(shown, s.serviceLine)}, nil
}

// hasWantedHosts applies the catalog's filters hasIpCount and instance. Nacos 2.x ignores the second.
func (s *Server) hasWantedHosts(r *request, info registry.ServiceInfo) bool {
	if wanted := r.optional("instance", ""); wanted != "" && s.nacos1() {
		return slices.ContainsFunc(s.options.Registry.View(info.Service).Hosts, func(h *registry.Host) bool {
			return h.IP == wanted || registry.Tag(h.IP, h.Port) == wanted
		})
	}
	return !r.flag("hasIpCount", false) || len(s.options.Registry.View(info.Service).Hosts) > 0
}

// catalogPage returns the page that GET /catalog/services asks for. It checks the parameters in Spring's order.
func (r *request) catalogPage() (number, size int, failed *failure) {
	p := r.bound()
	integer := func(name string) int {
		if p.failed == nil && !r.has(name) {
			p.failed = exception("caused: Optional int parameter '" + name + "' is present but " +
				"cannot be translated into a null value due to being declared as a primitive type. " +
				"Consider declaring it as object wrapper for the corresponding primitive type.;")
		}
		return springIntOrZero(p.need(name, javaInt))
	}
	p.primitiveFlag("withInstances")
	number, size = integer("pageNo"), integer("pageSize")
	p.primitiveFlag("hasIpCount")
	return number, size, p.failed
}

// catalogDetail is a service with its instances (Nacos: naming/pojo/ServiceDetailInfo, of which CatalogServiceV2Impl
// fills in four fields).
type catalogDetail struct {
	Namespace *string                    `json:"namespace"`
	Name      string                     `json:"serviceName"`
	Group     string                     `json:"groupName"`
	Clusters  map[string]*catalogCluster `json:"clusterMap"`
	Metadata  map[string]string          `json:"metadata"`
	Threshold float                      `json:"protectThreshold"`
	Selector  any                        `json:"selector"`
	Ephemeral *bool                      `json:"ephemeral"`
}

// catalogCluster is a cluster in it (naming/pojo/ClusterInfo), of which only the instances are filled in.
type catalogCluster struct {
	Name     *string           `json:"clusterName"`
	Checker  *checkerJSON      `json:"healthChecker"`
	Metadata map[string]string `json:"metadata"`
	Hosts    []catalogHost     `json:"hosts"`
}

// catalogHost is an instance in it (naming/pojo/IpAddressInfo).
type catalogHost struct {
	Healthy  bool              `json:"valid"`
	Metadata map[string]string `json:"metadata"`
	Port     int               `json:"port"`
	IP       string            `json:"ip"`
	Weight   float             `json:"weight"`
	Enabled  bool              `json:"enabled"`
}

func catalogHostOf(h *registry.Host) catalogHost {
	return catalogHost{h.Healthy, notNil(h.Metadata), h.Port, h.IP, float(h.Weight), h.Enabled}
}

func (s *Server) catalogDetail(info registry.ServiceInfo) catalogDetail {
	clusters := map[string]*catalogCluster{}
	for _, h := range s.options.Registry.View(info.Service).Hosts {
		cluster := clusters[h.Cluster]
		if cluster == nil {
			cluster = &catalogCluster{}
			clusters[h.Cluster] = cluster
		}
		cluster.Hosts = append(cluster.Hosts, catalogHostOf(h))
	}
	return catalogDetail{
		Name: info.Service.Name, Group: info.Service.Group, Clusters: clusters,
		Metadata: notNil(metadataOf(info).Extend),
	}
}

// instancesPage handles /v2/ns/catalog/instances for any method. It includes disabled and unhealthy instances. Like
// Nacos (CatalogControllerV2), it computes the page's end before filtering, and fails if the filters leave fewer.
func (s *Server) instancesPage(r *request) (answer, *failure) {
	p := r.bound()
	name := p.text("serviceName")
	p.flagOr("healthyOnly", false)
	p.flagOr("enabledOnly", false)
	number, size := p.page()
	if p.failed != nil {
		return nil, p.failed
	}
	service := model.Service{Namespace: p.namespace(), Group: model.DefaultGroup, Name: name}
	if group, bare, grouped := strings.Cut(name, "@@"); grouped {
		service.Group, service.Name = group, bare
		if bare == "" {
			return nil, exception(fmt.Sprintf("caused: Index 1 out of bounds for length %d;", min(len(group), 1)))
		}
	}
	all := s.options.Registry.View(service).Hosts
	hosts := slices.DeleteFunc(slices.Clone(all), func(h *registry.Host) bool {
		return p.flagOr("healthyOnly", h.Healthy) != h.Healthy || p.flagOr("enabledOnly", h.Enabled) != h.Enabled
	})
	start := min(pageStart(number, size), len(all))
	end := min(start+size, len(all))
	b := []byte{'{'}
	if start < len(hosts) {
		switch {
		case end > len(hosts):
			return nil, exception("caused: toIndex = " + strconv.Itoa(end) + ";")
		case end < start:
			return nil, badRange(start, end)
		}
		b = append(push.AppendHosts(append(b, `"instances":`...), service, hosts[start:end]), ',')
	}
	b = strconv.AppendInt(append(b, `"count":`...), int64(len(hosts)), 10)
	return successJSON(append(b, '}')), nil
}

// serviceLine is a service with its counts (Nacos: pojo/maintainer/ServiceView).
type serviceLine struct {
	Name     string `json:"name"`
	Group    string `json:"groupName"`
	Clusters int    `json:"clusterCount"`
	All      int    `json:"ipCount"`
	Healthy  int    `json:"healthyInstanceCount"`
	Trigger  string `json:"triggerFlag"`
}

func (s *Server) serviceLine(info registry.ServiceInfo) serviceLine {
	view := s.options.Registry.View(info.Service)
	healthy := countHealthy(view)
	trigger := registry.Protects(healthy, len(view.Hosts), metadataOf(info).ProtectThreshold)
	return serviceLine{
		info.Service.Name, info.Service.Group, len(s.clustersOf(info)), len(view.Hosts), healthy,
		strconv.FormatBool(trigger),
	}
}

func countHealthy(view *registry.View) int {
	healthy := 0
	for _, h := range view.Hosts {
		if h.Healthy {
			healthy++
		}
	}
	return healthy
}
