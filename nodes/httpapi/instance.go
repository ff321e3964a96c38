package httpapi

import (
	"errors"
	"fmt"
	"net/http"

	"muster/model"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
)

const ok = "ok"

// instanceFields are the fields of an instance's form that are no texts (Nacos: InstanceForm).
var instanceFields = map[string]javaType{
	"port": javaInteger, "weight": javaDouble, "healthy": javaBoolean, "enabled": javaBoolean, "ephemeral": javaBoolean,
}

var (
	serviceNameField = formField{"serviceName", javaString}
	ipField          = formField{"ip", javaString}
	portField        = formField{"port", javaInteger}
)

// instanceOf reads an instance (Nacos: HttpRequestInstanceBuilder, InstanceForm). Version 2 gives it no id, whatever
// the metadata ask for.
func (s *Server) instanceOf(r *request) (service model.Service, i registry.Published, ephemeral bool, failed *failure) {
	p := r.form("instanceForm", instanceFields, serviceNameField, ipField, portField)
	nameLast := r.dialect != v2 && r.Method == http.MethodDelete // the order decides which error is reported
	if !nameLast {
		service = p.service()
	} else if r.dialect == v1 {
		p.text("serviceName")
	}
	i.IP, i.Port = p.address()
	i.Weight, i.Cluster = p.double("weight", javaDouble, "1"), p.cluster()
	if r.dialect != nacos1 { // which looks at the metadata first
		p.refuse(r.checkWeight(i.Weight))
	}
	if r.dialect != nacos1 || r.Method != http.MethodDelete { // there an address is enough
		i.Metadata = p.metadata()
		p.refuse(r.checkWeight(i.Weight))
	}
	if nameLast {
		service = p.service()
	}
	i.Healthy, i.Enabled = p.flagOr("healthy", true), p.flagOr(p.called("enabled", "enable"), true)
	ephemeral = p.flagOr("ephemeral", s.options.Registry.Switches().DefaultInstanceEphemeral)
	switch r.dialect {
	case v1:
		i.InstanceID, failed = instanceID(i, service)
		p.refuse(failed)
	case nacos1:
		i.App = p.textOr("app", defaultApp)
	}
	return service, i, ephemeral, p.failure()
}

// checkWeight refuses a weight that is out of range. A NaN would pass Nacos's two comparisons, and make every later
// list of the service at the other nodes a 500.
func (r *request) checkWeight(weight float64) *failure {
	if legalWeight(weight) {
		return nil
	}
	status := http.StatusBadRequest
	if r.dialect == nacos1 {
		status = http.StatusInternalServerError
	}
	return plain(status, "instance format invalid: The weights range from 0.0 to 10000.0").as(codeWeight)
}

const maxWeight = 10000

func legalWeight(weight float64) bool { return weight >= 0 && weight <= maxWeight }

// instanceID is what lists show as instanceId.
func instanceID(p registry.Published, service model.Service) (string, *failure) {
	id, err := registry.NewInstanceID(p.IP, p.Port, p.Cluster, service.GroupedName(), p.Metadata)
	if err != nil {
		return "", plain(http.StatusInternalServerError, "caused: "+err.Error()+";")
	}
	return id, nil
}

// legal refuses what a registration may not hold.
func legal(p registry.Published) *failure {
	if err := paramcheck.CheckInstance(p.Metadata, p.Cluster); err != nil {
		return plain(http.StatusBadRequest, err.Error()).as(codeInstance)
	}
	return nil
}

// withInstance has something done with the instance that a request states.
func (s *Server) withInstance(act func(*request, model.Service, registry.Published, bool) *failure) handler {
	return func(r *request) (answer, *failure) {
		service, instance, ephemeral, failed := s.instanceOf(r)
		if failed != nil {
			return nil, failed
		}
		if ephemeral {
			if answer, failed := s.toOwner(r, instance.IP, instance.Port); answer != nil || failed != nil {
				return answer, failed
			}
		}
		return ok, act(r, service, instance, ephemeral)
	}
}

// publish takes an instance on: at once if it is ephemeral, through the Raft group if not.
func (s *Server) publish(r *request, service model.Service, instance registry.Published, ephemeral bool) *failure {
	if s.nacos1() {
		return s.publishNacos1(r, service, instance, ephemeral)
	}
	if failed := legal(instance); failed != nil {
		return failed
	}
	var err error
	if ephemeral {
		err = s.options.Registry.RegisterEphemeral(service, instance)
	} else if err = s.options.Registry.CheckKind(service, false); err == nil {
		return s.propose(r, registry.Command{Kind: registry.RegisterPersistent, Service: service, Instance: &instance})
	}
	if kind := (registry.KindError{}); errors.As(err, &kind) {
		return wrongKind(kind)
	}
	if err != nil {
		return noRoom(err)
	}
	return nil
}

// noRoom refuses what the node has no room for.
func noRoom(err error) *failure {
	return plain(http.StatusServiceUnavailable, "caused: "+err.Error()+";")
}

func wrongKind(kind registry.KindError) *failure {
	return plain(http.StatusBadRequest, "errCode: 400, errMsg: "+kind.Error()+" ")
}

// propose brings a command to the Raft group. In the profile nacos1, where lists are never behind what a node knows,
// whoever asked sees here what came of it.
func (s *Server) propose(r *request, command registry.Command) *failure {
	switch err := s.options.Propose(r.Context(), command); {
	case err == nil:
		if s.nacos1() {
			s.catchUp(r)
		}
		return nil
	case errors.Is(err, registry.ErrServiceExists):
		return serviceExists(command.Service)
	case errors.Is(err, registry.ErrServiceNotEmpty):
		return serviceNotEmpty(command.Service)
	case errors.Is(err, registry.ErrNamespaceExists):
		return namespaceExists(command.Namespace.ID)
	case errors.Is(err, registry.ErrFull):
		return noRoom(err)
	default:
		return plain(http.StatusInternalServerError, "caused: "+err.Error()+";")
	}
}

// takeOff ends a registration, if there is one. Whether a persistent instance is there is for the Raft group to say:
// this node may be behind.
func (s *Server) takeOff(r *request, service model.Service, i registry.Published, ephemeral bool) *failure {
	if s.nacos1() && !paramcheck.LegalCluster(i.Cluster) && s.options.Registry.View(service).Known {
		return checkClusterNacos1(i.Cluster)
	}
	if ephemeral {
		s.options.Registry.Deregister(service, s.options.Registry.InstanceClient(service, i.IP, i.Port, i.Cluster, true))
		return nil
	}
	if service.Name == "" || service.Group == "" { // no such service can exist
		return nil
	}
	address := registry.Published{IP: i.IP, Port: i.Port, Cluster: i.Cluster}
	return s.propose(r, registry.Command{Kind: registry.DeregisterPersistent, Service: service, Instance: &address})
}

// update lays operator's metadata over an instance, there or not, of a service that is, in place of all that were
// there. Nacos 1.x has none and puts the instance itself there.
func (s *Server) update(r *request, service model.Service, p registry.Published, ephemeral bool) *failure {
	if s.nacos1() {
		return s.updateNacos1(r, service, p, ephemeral)
	}
	if failed := legal(p); failed != nil {
		return failed
	}
	if _, known := s.options.Registry.Service(service); !known {
		return plain(http.StatusBadRequest, fmt.Sprintf(
			"service not found, namespace: %s, service: Service{namespace='%s', group='%s', name='%s', ephemeral=%t, revision=0}",
			service.Namespace, service.Namespace, service.Group, service.Name, ephemeral)).as(codeInstance)
	}
	return s.cover(r, service, registry.MetadataID(p.IP, p.Port, p.Cluster),
		registry.InstanceMetadata{Weight: p.Weight, Enabled: p.Enabled, Extend: p.Metadata})
}

func (s *Server) cover(r *request, service model.Service, metadataID string, metadata registry.InstanceMetadata) *failure {
	return s.propose(r, registry.Command{Kind: registry.SetInstanceMetadata, Service: service, MetadataID: metadataID, InstanceMetadata: &metadata})
}

// covered is the operator's metadata over an instance, or those that change nothing.
func (s *Server) covered(service model.Service, metadataID string) registry.InstanceMetadata {
	if metadata, set := s.options.Registry.InstanceMetadata(service, metadataID); set {
		return metadata
	}
	return registry.InstanceMetadata{Weight: 1, Enabled: true}
}

// patch changes the operator's metadata that are given and keeps the others.
func (s *Server) patch(r *request) (answer, *failure) {
	p := r.parameters()
	service := p.service()
	ip, port := p.address()
	return s.patchGiven(p, service, ip, port, p.cluster())
}

// patchAll is PATCH /v2/ns/instance, which wants the grouped name and every field.
func (s *Server) patchAll(r *request) (answer, *failure) {
	p := r.parameters()
	service := p.groupedService()
	ip, cluster, port := p.text("ip"), p.textOr("cluster", model.DefaultCluster), p.whole("port")
	p.need("weight", javaDouble)
	p.need("enabled", javaBoolean)
	p.text("metadata")
	return s.patchGiven(p, service, ip, port, cluster)
}

// patchForm is PUT /v3/admin/ns/instance/partial. Nacos 3.0 fills gaps in the form with defaults first, so that
// whatever is left out is reset.
func (s *Server) patchForm(r *request) (answer, *failure) {
	p := r.form("instanceForm", instanceFields, serviceNameField, ipField, portField)
	service := p.service()
	ip, port := p.address()
	return s.patchGiven(p, service, ip, port, p.cluster())
}

// patchGiven changes what is given of an instance that is there. What is given must parse before the instance is looked
// for: so it is in Nacos.
func (s *Server) patchGiven(p *parameters, service model.Service, ip string, port int, cluster string) (answer, *failure) {
	extend, weight, enabled := p.metadata(), p.double("weight", javaDouble, "1"), p.flagOr("enabled", true)
	if p.dialect == v2 {
		p.refuse(p.checkWeight(weight))
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	if _, failed := s.find(p.request, service, ip, port, cluster); failed != nil {
		return nil, failed
	}
	id := registry.MetadataID(ip, port, cluster)
	metadata := s.covered(service, id)
	if p.optional("metadata", "") != "" {
		metadata.Extend = extend
	}
	if p.optional("weight", "") != "" {
		metadata.Weight = weight
	}
	if p.optional("enabled", "") != "" {
		metadata.Enabled = enabled
	}
	return ok, s.cover(p.request, service, id, metadata)
}

// find looks for an instance as GET /instance does.
func (s *Server) find(r *request, service model.Service, ip string, port int, cluster string) (*registry.Host, *failure) {
	view, failed := s.view(r, service)
	if failed != nil {
		return nil, failed
	}
	host, found := view.Find(ip, port, cluster)
	unfound, empty := http.StatusNotFound, len(view.Hosts) == 0
	if r.dialect == nacos1 {
		unfound, empty = http.StatusInternalServerError, !hasCluster(view, cluster)
	}
	switch {
	case found:
		return host, nil
	case r.dialect == nacos1 && !view.Known:
		return nil, exception("no service " + service.GroupedName() + " found!")
	case empty:
		return nil, plain(unfound, "no ips found for cluster "+cluster+" in service "+service.GroupedName()).as(codeUnknown)
	}
	return nil, plain(unfound, "no matched ip found!").as(codeUnknown)
}

// view is the service as the request wants to read it: as this node has it, or with everything that the Raft group
// acknowledged before.
func (s *Server) view(r *request, service model.Service) (*registry.View, *failure) {
	switch mode := model.ReadMode(r.optional("read", string(model.ReadLocal))); {
	case r.Method != http.MethodGet || mode == model.ReadLocal:
		return s.options.Registry.View(service), nil
	case mode == model.ReadLinearizable:
		if err := s.options.Barrier(r.Context()); err != nil {
			return nil, plain(http.StatusServiceUnavailable, "no linearizable read now: "+err.Error()+"; read=local answers from this node's memory")
		}
		return s.options.Registry.FreshView(service), nil
	default:
		return nil, plain(http.StatusBadRequest, fmt.Sprintf("Param 'read' is illegal, %q: want local or linearizable", string(mode))).as(codeInvalid)
	}
}

// instanceJSON is what GET /instance tells of an instance.
type instanceJSON struct {
	IP       string            `json:"ip"`
	Port     int               `json:"port"`
	Cluster  string            `json:"clusterName"`
	Weight   double            `json:"weight"`
	Healthy  bool              `json:"healthy"`
	ID       *string           `json:"instanceId"`
	Metadata map[string]string `json:"metadata"`
}

// get is GET /instance.
func (s *Server) get(r *request) (answer, *failure) {
	p := r.parameters()
	service := p.service()
	ip, port := p.address()
	cluster := p.textOr("clusterName", model.DefaultCluster)
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	host, failed := s.find(r, service, ip, port, cluster)
	if failed != nil {
		return nil, failed
	}
	shown := instanceJSON{host.IP, host.Port, host.Cluster, double(host.Weight), host.Healthy, idOf(host), host.Metadata}
	if r.dialect != nacos1 {
		shown.Metadata = notNil(host.Metadata)
	}
	if r.dialect == v2 {
		return struct {
			Service string `json:"serviceName"`
			instanceJSON
		}{p.group() + "@@" + r.raw("serviceName"), shown}, nil
	}
	return struct {
		Service string `json:"service"`
		instanceJSON
	}{service.GroupedName(), shown}, nil
}

// idOf is a host's id as JSON shows it: null where it has none.
func idOf(host *registry.Host) *string {
	if host.InstanceID == "" {
		return nil
	}
	return &host.InstanceID
}

// notNil is the map, or an empty one: JSON shows {} for both.
func notNil(m map[string]string) map[string]string {
	if m == nil {
		return map[string]string{}
	}
	return m
}
