package httpapi

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// Defaults of a cluster that nobody set (Nacos: ClusterMetadata).
const (
	checkTCP         = "TCP"
	checkNone        = "NONE"
	defaultCheckPort = 80
)

// httpChecker is what a health checker of HTTP can be set to.
type httpChecker struct {
	Path    string `json:"path"`
	Headers string `json:"headers"`
	Code    int    `json:"expectedResponseCode"`
}

// mysqlChecker is what a MySQL checker is set up with.
type mysqlChecker struct {
	User     *string `json:"user"`
	Password *string `json:"pwd"`
	Command  *string `json:"cmd"`
}

var defaultHTTPChecker = httpChecker{Code: http.StatusOK}

// checkerJSON is a health checker as details show it: its type and its own fields in one object.
type checkerJSON registry.HealthChecker

// MarshalJSON flattens the settings.
func (j checkerJSON) MarshalJSON() ([]byte, error) {
	fields := map[string]json.RawMessage{"type": objectJSON(j.Type)}
	for name, value := range j.Settings {
		fields[name] = value
	}
	return json.Marshal(fields)
}

// clusterOf is what is set for a cluster, or the defaults.
func clusterOf(metadata registry.ServiceMetadata, name string) registry.ClusterMetadata {
	if cluster, set := metadata.Clusters[name]; set {
		return cluster
	}
	return registry.ClusterMetadata{
		CheckPort: defaultCheckPort, UseInstancePort: true, Checker: registry.HealthChecker{Type: checkTCP},
	}
}

// setCluster is PUT /cluster: how the instances of a cluster are checked.
func (s *Server) setCluster(r *request) (answer, *failure) {
	fields := []formField{
		{"clusterName", javaString}, {"checkPort", javaInteger}, {"useInstancePort4Check", javaBoolean},
		{"healthChecker", javaString},
	}
	p := r.form("updateClusterForm", map[string]javaType{
		"checkPort": javaInteger, "useInstancePort4Check": javaBoolean,
	},
		append([]formField{serviceNameField}, fields...)...)
	name := p.text("clusterName")
	p.text("serviceName")
	port := number0(p.text("checkPort"))
	if r.dialect == v2 {
		port = springInt0(p.text("checkPort"))
	}
	p.text("useInstancePort4Check")
	checker, service := p.text("healthChecker"), p.serviceOrBlank()
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	return ok, s.changeCluster(r, service, name, port, p.flagOr("useInstancePort4Check", false), checker)
}

// changeCluster sets how the instances of a cluster are checked, and its metadata.
func (s *Server) changeCluster(
	r *request, service model.Service, name string, port int, useInstancePort bool, checkerText string,
) *failure {
	checker, failed := parseChecker(checkerText)
	switch {
	case failed != nil:
		return failed
	case jackson.Trim(checkerText) == "null" && !s.nacos1():
		return plain(http.StatusInternalServerError, "caused: Param 'healthChecker' is null;")
	}
	extend, err := parseMetadata(r.raw("metadata"))
	if err != nil {
		return plain(http.StatusBadRequest, err.Error())
	}
	info, known := s.options.Registry.Service(service)
	if !known {
		asked := strings.TrimPrefix(service.GroupedName(), "@@")
		return plain(http.StatusBadRequest, "service not found:"+asked)
	}
	metadata := registry.NewServiceMetadata(info.Ephemeral)
	metadata.Clusters = map[string]registry.ClusterMetadata{
		name: {CheckPort: port, UseInstancePort: useInstancePort, Checker: checker, Extend: extend},
	}
	return s.propose(r, registry.Command{Kind: registry.SetCluster, Service: service, ServiceMetadata: &metadata})
}

// parseChecker reads the parameter healthChecker. A type that is not known, also by its letters' case, checks nothing.
func parseChecker(text string) (registry.HealthChecker, *failure) {
	var given map[string]json.RawMessage
	if err := jackson.Unmarshal([]byte(text), &given); err != nil {
		return registry.HealthChecker{}, plain(http.StatusBadRequest,
			"Param 'healthChecker' is illegal, it should be a JSON object: "+err.Error())
	}
	var kind string
	if json.Unmarshal(given["type"], &kind) != nil {
		kind = checkNone
	}
	checker := registry.HealthChecker{Type: kind}
	switch checker.Type {
	case checkTCP, checkNone:
	case "HTTP":
		set := defaultHTTPChecker
		if err := jackson.Unmarshal([]byte(text), &set); err != nil {
			return checker, plain(http.StatusBadRequest, "Param 'healthChecker' is illegal, "+err.Error())
		}
		checker.Settings = map[string]json.RawMessage{
			"path": objectJSON(set.Path), "headers": objectJSON(set.Headers),
			"expectedResponseCode": objectJSON(set.Code),
		}
	case "MYSQL":
		var set mysqlChecker
		if err := jackson.Unmarshal([]byte(text), &set); err != nil {
			return checker, plain(http.StatusBadRequest, "Param 'healthChecker' is illegal, "+err.Error())
		}
		checker.Settings = map[string]json.RawMessage{}
		for name, value := range map[string]*string{"user": set.User, "pwd": set.Password, "cmd": set.Command} {
			if value != nil {
				checker.Settings[name] = objectJSON(*value)
			}
		}
	default:
		checker.Type = checkNone
	}
	return checker, nil
}

// setHealth is PUT /health. It refuses whatever a health checker looks after, and, as Nacos 2.5.1 does, every
// persistent instance that none looks after: there, it is registered again as an ephemeral one.
func (s *Server) setHealth(r *request) (answer, *failure) {
	p := r.form("updateHealthForm", map[string]javaType{"healthy": javaBoolean, "port": javaInteger},
		formField{"healthy", javaBoolean}, serviceNameField, ipField, portField)
	healthy := p.called("healthy", "valid")
	if p.by == byNacos && p.textOr(healthy, "") == "" {
		p.refuse(plain(http.StatusBadRequest, "Param 'healthy' is required."))
	}
	service := p.serviceOrBlank()
	ip, port := p.address()
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	if s.nacos1() {
		return ok, s.setHealthNacos1(r, service, ip, port, p.cluster(), p.flagOr(healthy, false))
	}
	asked := r.optional("serviceName", "")
	if r.dialect == v2 {
		asked = r.optional("groupName", model.DefaultGroup) + "@@" + r.raw("serviceName")
	}
	return ok, s.refuseHealth(service, asked, ip, port, p.cluster())
}

// refuseHealth says why the health of an instance cannot be set by hand; nil where nobody is there. name is the
// service's as it was asked for.
func (s *Server) refuseHealth(service model.Service, name, ip string, port int, cluster string) *failure {
	metadata := s.options.Registry.ServiceMetadata(service)
	if metadata == nil || metadata.Clusters[cluster].Checker.Type != checkNone {
		return plain(http.StatusBadRequest, "health check is still working, service: "+name+", cluster: "+cluster)
	}
	if _, registered := s.options.Registry.Published(service, registry.ClientID(ip, port, false)); registered {
		return wrongKind(registry.KindError{Service: service})
	}
	return nil
}

// healthServer is GET /health/server.
func (s *Server) healthServer(*request) (answer, *failure) {
	_, port, _ := strings.Cut(s.options.Self, ":")
	return map[string]string{"msg": "Hello! I am Nacos-Naming and healthy! total services: " +
		strconv.Itoa(s.options.Registry.Counts().Services) + ", local port:" + port}, nil
}
