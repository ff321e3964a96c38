package httpapi

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// defaultApp is the application of an instance that names none.
const defaultApp = "DEFAULT"

// minWeight is the minimum of positive weights (Nacos 1.x: Service.onChange).
const minWeight = 0.01

// legalService matches valid grouped names (Nacos 1.x: Service.validate).
var legalService = regexp.MustCompile(`^[0-9a-zA-Z@.:_-]+$`)

// checkNameNacos1 rejects an invalid service name.
func checkNameNacos1(service model.Service) *failure {
	if name := service.GroupedName(); !legalService.MatchString(name) {
		return badRequest("dom name can only have these characters: 0-9a-zA-Z-._:, current: " + name)
	}
	return nil
}

// publishedNacos1 converts a host back to its registration.
func publishedNacos1(h *registry.Host) registry.Published {
	return registry.Published{
		IP: h.IP, Port: h.Port, Cluster: h.Cluster, Healthy: h.Healthy, Weight: h.Weight, Enabled: h.Enabled,
		InstanceID: h.InstanceID, App: h.App, Metadata: h.Metadata,
	}
}

// publishNacos1 registers or replaces an instance. As in Nacos, an invalid cluster name still creates the service.
func (s *Server) publishNacos1(r *request, service model.Service, p registry.Published, ephemeral bool) *failure {
	if failed := checkNameNacos1(service); failed != nil {
		return failed
	}
	if failed := checkClusterNacos1(p.Cluster); failed != nil {
		return cmp.Or(s.makeServiceNacos1(r, service, ephemeral), failed)
	}
	if p.Weight > 0 {
		p.Weight = min(max(p.Weight, minWeight), maxWeight)
	}
	if p.Metadata[registry.IDGeneratorKey] == "snowflake" {
		s.catchUpIfDirect(r) // the id depends on the other instances
	}
	p.InstanceID = s.instanceIDNacos1(service, p, ephemeral)
	if ephemeral {
		if err := s.registerEphemeral(r, service, p); err != nil {
			return exception(err.Error())
		}
		return nil
	}
	return s.propose(r, registry.Command{Kind: registry.RegisterPersistent, Service: service, Instance: &p})
}

// checkClusterNacos1 rejects an invalid cluster name.
func checkClusterNacos1(name string) *failure {
	if name != "" && paramcheck.LegalCluster(name) {
		return nil
	}
	return badRequest("cluster name can only have these characters: 0-9a-zA-Z-, current: " + name)
}

// makeServiceNacos1 creates a service if it is missing: locally for an ephemeral instance, else through Raft.
func (s *Server) makeServiceNacos1(r *request, service model.Service, ephemeral bool) *failure {
	if _, known := s.options.Registry.Service(service); known {
		return nil
	}
	if !ephemeral {
		metadata := registry.NewServiceMetadata(true)
		return s.propose(r, registry.Command{
			Kind: registry.CreateService, Service: service, ServiceMetadata: &metadata,
		})
	}
	if err := s.options.Registry.MakeService(service); err != nil {
		return exception(err.Error())
	}
	return nil
}

// instanceIDNacos1 returns an instance's existing id, or makes one: from its address, or the lowest free number.
func (s *Server) instanceIDNacos1(service model.Service, p registry.Published, ephemeral bool) string {
	taken := map[string]bool{}
	for _, h := range s.options.Registry.View(service).Hosts {
		if h.Ephemeral != ephemeral {
			continue
		}
		if h.IP == p.IP && h.Port == p.Port && h.Cluster == p.Cluster {
			return h.InstanceID
		}
		taken[h.InstanceID] = true
	}
	if p.Metadata[registry.IDGeneratorKey] != "snowflake" {
		return p.IP + "#" + strconv.Itoa(p.Port) + "#" + p.Cluster + "#" + service.GroupedName()
	}
	number := 0
	for taken[strconv.Itoa(number)] {
		number++
	}
	return strconv.Itoa(number)
}

// updateNacos1 registers an instance again. For Java clients from 1.0.0 on it must already exist.
func (s *Server) updateNacos1(r *request, service model.Service, p registry.Published, ephemeral bool) *failure {
	if push.KnowsGroups(r.agent()) {
		s.catchUpIfDirect(r)
		view := s.options.Registry.View(service)
		if !view.Known {
			return exception("service not found, namespace: " + service.Namespace +
				", service: " + service.GroupedName())
		}
		if _, there := view.Find(p.IP, p.Port, p.Cluster); !there {
			return exception(fmt.Sprintf("instance not exist: %s:unknown:%s_%s_%t_false_%s",
				registry.Tag(p.IP, p.Port), p.Cluster, jackson.AppendDouble(nil, p.Weight), p.Healthy, p.Cluster))
		}
	}
	return s.publishNacos1(r, service, p, ephemeral)
}

// patchNacos1 handles PATCH /instance: it changes what is given.
func (s *Server) patchNacos1(r *request) (answer, *failure) {
	p := r.parameters()
	service := p.service()
	ip, port := p.address()
	if p.failed != nil {
		return nil, p.failed
	}
	host, there := s.options.Registry.View(service).Find(ip, port, p.cluster())
	if !there {
		return nil, badRequest("instance not found")
	}
	i := publishedNacos1(host)
	if r.optional("metadata", "") != "" {
		i.Metadata = p.metadata()
	}
	i.App = p.textOr("app", i.App)
	if r.optional("weight", "") != "" {
		i.Weight = p.double("weight", javaDouble, "")
		p.refuse(r.checkWeight(i.Weight))
	}
	i.Healthy, i.Enabled = p.flagOr("healthy", i.Healthy), p.flagOr("enabled", i.Enabled)
	if p.failed != nil {
		return nil, p.failed
	}
	return ok, s.publishNacos1(r, service, i, host.Ephemeral)
}

// listNacos1 formats the answer of GET /instance/list. dom has its selection and stamp.
func (s *Server) listNacos1(r *request, view *registry.View, dom push.Dom, pushed bool) (answer, *failure) {
	selected := func(h *registry.Host) bool {
		return dom.Clusters == "" || slices.Contains(strings.Split(dom.Clusters, ","), h.Cluster)
	}
	if equalsTrue(r.optional("isCheck", "false")) && slices.ContainsFunc(view.Hosts, selected) {
		return rawJSON(`{}`), nil
	}
	switches := s.options.Registry.Switches()
	dom.Env, dom.Grouped = r.optional("env", ""), push.KnowsGroups(r.agent())
	dom.CacheMillis = switches.DefaultCacheMillis
	if pushed {
		dom.CacheMillis = switches.DefaultPushCacheMillis
	}
	return rawJSON(dom.JSON(s.options.Registry, view)), nil
}

// beatNacos1 handles PUT /instance/beat.
func (s *Server) beatNacos1(r *request) (answer, *failure) {
	p := r.parameters()
	full, failed := r.fullBeat()
	p.refuse(failed)
	key := model.InstanceKey{
		IP: p.textOr("ip", ""), Port: p.integerOr("port", "0"), Cluster: p.textOr("clusterName", model.DefaultCluster),
	}
	service := p.service()
	if p.failed != nil {
		return nil, p.failed
	}
	if full != nil {
		key = model.InstanceKey{IP: full.IP, Port: full.Port, Cluster: full.clusterOr(key.Cluster)}
	}
	switches := s.options.Registry.Switches()
	type taken struct {
		Interval   int64 `json:"clientBeatInterval"`
		Code       int   `json:"code"`
		LightBeats *bool `json:"lightBeatEnabled,omitempty"`
	}
	if _, there := s.options.Registry.View(service).Find(key.IP, key.Port, key.Cluster); there {
		s.recordBeat(r, service, key) // has no effect on a persistent instance
	} else if full == nil {
		return taken{Interval: switches.ClientBeatInterval, Code: beatUnknown}, nil
	} else if failed := s.publishNacos1(r, service, full.published(key), full.ephemeral()); failed != nil {
		return nil, failed
	}
	interval := switches.ClientBeatInterval
	if host, there := s.options.Registry.View(service).Find(key.IP, key.Port, key.Cluster); there {
		interval = millis(host.Metadata, registry.BeatIntervalKey, interval)
	}
	return taken{interval, beatTaken, &switches.LightBeatEnabled}, nil
}

// batchNacos1 is like batch. It treats a malformed parameter instances as empty.
func (s *Server) batchNacos1(change func(extend, given map[string]string)) handler {
	return func(r *request) (answer, *failure) {
		p := r.parameters()
		p.text("serviceName")
		p.text("metadata")
		given := p.metadata()
		if p.failed != nil {
			return nil, p.failed
		}
		targets, err := r.batchNamed()
		if err != nil {
			targets = nil
		}
		if slices.Contains(targets, nil) {
			return nil, exception(errNullInstance.Error())
		}
		service, updated := r.uncheckedService(), []string{}
		for _, host := range s.batchHostsNacos1(service, r.optional("consistencyType", ""), targets) {
			i := publishedNacos1(host)
			i.Metadata = maps.Clone(i.Metadata)
			change(i.Metadata, given)
			if failed := s.publishNacos1(r, service, i, host.Ephemeral); failed != nil {
				return nil, failed
			}
			name := targetOf(host).changed()
			if host.Port <= 0 { // Nacos omits such a port (Instance.getDatumKey)
				name = host.IP + strings.TrimPrefix(name, registry.Tag(host.IP, host.Port))
			}
			updated = append(updated, name)
		}
		return batchAnswer{updated}, nil
	}
}

// batchHostsNacos1 returns all instances of a kind, "ephemeral" or "persist", or the existing targets if kind is empty.
// Like Nacos, it skips instances with nil metadata, which heartbeats can register.
func (s *Server) batchHostsNacos1(service model.Service, kind string, targets []*batchTarget) []*registry.Host {
	var hosts []*registry.Host
	for _, h := range s.options.Registry.View(service).Hosts {
		if h.Metadata == nil {
			continue
		}
		wanted := kind == "ephemeral" && h.Ephemeral || kind == "persist" && !h.Ephemeral
		if kind == "" {
			wanted = slices.ContainsFunc(targets, func(t *batchTarget) bool { return t.identifies(h) })
		}
		if wanted {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// identifies reports whether the target names a host.
func (t *batchTarget) identifies(h *registry.Host) bool {
	return t.IP == h.IP && t.Port == h.Port && t.ephemeral() == h.Ephemeral &&
		(t.Cluster == h.Cluster || jackson.Blank(t.Cluster) && h.Cluster == model.DefaultCluster)
}
