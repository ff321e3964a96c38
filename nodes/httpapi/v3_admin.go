package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"muster/nodes/push"
	"muster/nodes/registry"
)

// instanceWhole is GET /v3/admin/ns/instance: an instance with all its fields.
func (s *Server) instanceWhole(r *request) (answer, *failure) {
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

// pageJSON is a page of a list (Nacos: api/model/Page).
type pageJSON struct {
	Total  int `json:"totalCount"`
	Number int `json:"pageNumber"`
	Pages  int `json:"pagesAvailable"`
	Items  any `json:"pageItems"`
}

// defaultPageSize is that of version 3 (Nacos: PageForm).
const defaultPageSize = "100"

// paged cuts the page that a request wants out of a list (Nacos: PageForm and PageUtil.subPage).
func paged[T any](r *request, all []T) (page []T, shown pageJSON, failed *failure) {
	p := r.form("pageForm", map[string]javaType{"pageNo": javaInteger, "pageSize": javaInteger})
	number, size := p.wholeOr("pageNo", "1"), p.wholeOr("pageSize", defaultPageSize)
	switch wrong := "Required parameter '%s' should be positive integer"; {
	case number < 1:
		p.refuse(plain(http.StatusBadRequest, fmt.Sprintf(wrong, "pageNo")).as(codeInvalid))
	case size < 1:
		p.refuse(plain(http.StatusBadRequest, fmt.Sprintf(wrong, "pageSize")).as(codeInvalid))
	}
	if failed := p.failure(); failed != nil {
		return nil, shown, failed
	}
	return onPage(all, number, size), pageJSON{Total: len(all), Number: number, Pages: (len(all) + size - 1) / size}, nil
}

// servicesPaged is GET /v3/admin/ns/service/list: the services whose names and groups contain what is given; with
// withInstances=true as their details.
func (s *Server) servicesPaged(r *request) (answer, *failure) {
	if failed := r.bindForm("serviceListForm", map[string]javaType{"ignoreEmptyService": javaBool, "withInstances": javaBool}); failed != nil {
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
		details := []serviceInfo{}
		for _, info := range page {
			details = append(details, s.serviceInfo(r, info, true))
		}
		shown.Items = details
		return shown, nil
	}
	lines := []serviceLine{}
	for _, info := range page {
		lines = append(lines, s.serviceLine(info))
	}
	shown.Items = lines
	return shown, nil
}

// subscribersPaged is GET /v3/admin/ns/service/subscribers.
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
		Namespace string `json:"namespaceId"`
		Group     string `json:"groupName"`
		Service   string `json:"serviceName"`
		IP        string `json:"ip"`
		Port      int    `json:"port"`
		Agent     string `json:"agent"`
		App       string `json:"appName"`
		Address   string `json:"address"`
	}
	lines := []line{}
	for _, one := range page {
		group, name, _ := strings.Cut(one.Service, "@@")
		lines = append(lines, line{one.Namespace, group, name, one.IP, one.Port, one.Agent, one.App, registry.Tag(one.IP, one.Port)})
	}
	shown.Items = lines
	return shown, nil
}

// checkers are the kinds of health checkers with what each can be set to, and the defaults.
var checkers = map[string]any{
	checkTCP: struct{}{}, checkNone: struct{}{}, "HTTP": defaultHTTPChecker, "MYSQL": map[string]any{"user": nil, "pwd": nil, "cmd": nil},
}

// healthCheckers is GET /health/checkers.
func (s *Server) healthCheckers(*request) (answer, *failure) { return checkers, nil }

// tableAdmin3 lists what operators may ask of version 3 about services.
func (s *Server) tableAdmin3() map[string]map[string]route {
	batch := func(handle handler) route {
		return route{handle: handle, check: (*request).checkBatch, result: true}
	}
	const (
		get, post, put, del = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete
		ns                  = "/v3/admin/ns/"
	)
	return map[string]map[string]route{
		ns + "instance": {
			post: owned(s.withInstance(s.publish)), put: naming(s.withInstance(s.update)), del: owned(s.withInstance(s.takeOff)),
			get: naming(s.instanceWhole),
		},
		ns + "instance/list":           {get: {handle: s.adminList3, check: (*request).checkList, result: true}},
		ns + "instance/partial":        {put: naming(s.patchForm)},
		ns + "instance/metadata/batch": {put: batch(s.batch(addMetadata)), del: batch(s.batch(dropMetadata))},

		ns + "service": {
			post: naming(s.createService), put: naming(s.updateService), del: naming(s.deleteService), get: naming(s.serviceDetail),
		},
		ns + "service/list":           {get: naming(s.servicesPaged)},
		ns + "service/subscribers":    {get: naming(s.subscribersPaged)},
		ns + "service/selector/types": {get: naming(s.listSelectorTypes)},
		ns + "cluster":                {put: naming(s.setCluster)},
		ns + "health/instance":        {put: naming(s.setHealth)},
		ns + "health/checkers":        {get: naming(s.healthCheckers)},

		ns + "ops/switches": {get: naming(s.switches), put: naming(s.setSwitch)},
		ns + "ops/metrics":  {get: naming(s.metrics)},
		ns + "ops/log":      {put: naming(s.setLog)},

		ns + "client":                         {get: naming(s.clientDetail)},
		ns + "client/list":                    {get: naming(s.clientList)},
		ns + "client/publish/list":            {get: naming(s.published)},
		ns + "client/subscribe/list":          {get: naming(s.subscribed)},
		ns + "client/service/publisher/list":  {get: naming(s.publishers)},
		ns + "client/service/subscriber/list": {get: naming(s.subscribers)},
		ns + "client/distro":                  {get: naming(s.distroClient)},
	}
}
