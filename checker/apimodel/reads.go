package apimodel

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"muster/model"
)

// summary returns what every answer shows of an instance.
func (i instance) summary() fields {
	f := fields{
		"ip": i.IP, "port": float64(i.Port), "clusterName": i.Cluster, "weight": i.Weight, "metadata": i.Metadata,
	}
	if !i.anyHealth {
		f["healthy"] = i.Healthy
	}
	return f
}

// hosts returns what lists show of instances.
func hosts(instances []instance) (all set) {
	for _, i := range instances {
		f := i.summary()
		f["enabled"], f["ephemeral"] = i.Enabled, i.Ephemeral
		all = append(all, f)
	}
	return all
}

func hasAnyHealth(i instance) bool { return i.anyHealth }
func isUnhealthy(i instance) bool  { return !i.Healthy }

// list returns the enabled instances that pass the filters. If too few of those are healthy, all are shown as healthy.
func (s *service) list(r request) answer {
	clusters := cmp.Or(r.parameters["clusters"], r.parameters["clusterName"])
	listed := s.where(func(i instance) bool {
		return i.Enabled && (clusters == "" || slices.Contains(strings.Split(clusters, ","), i.Cluster))
	})
	doubtful := slices.ContainsFunc(listed, hasAnyHealth)
	if r.flag("healthyOnly", false) {
		listed = slices.DeleteFunc(listed, isUnhealthy)
		if doubtful {
			return unspecified
		}
	}
	healthy := len(slices.DeleteFunc(slices.Clone(listed), isUnhealthy))
	protected := s.configured && len(listed) > 0 && float32(healthy)/float32(len(listed)) <= float32(s.threshold)
	mayProtect := s.configured && (doubtful || slices.ContainsFunc(listed, s.isShared))
	for n, i := range listed {
		listed[n].Healthy, listed[n].anyHealth = i.Healthy || protected, i.anyHealth || mayProtect && !i.Healthy
	}
	info := fields{"hosts": hosts(listed)}
	if !mayProtect {
		info["reachProtectionThreshold"] = protected
	}
	switch r.api {
	case overGRPC:
		return containing(fields{"serviceInfo": info})
	case client3:
		return r.enveloped(hosts(listed))
	}
	return r.enveloped(info)
}

// listCluster returns a cluster's instances as an operator sees them: also the disabled ones, with their true health.
func (s *service) listCluster(r request) answer {
	listed := s.where(func(i instance) bool { return i.Cluster == r.instance().Cluster })
	switch {
	case len(listed) == 0 || slices.ContainsFunc(listed, s.isShared):
		return unspecified
	case r.api == admin3:
		return r.enveloped(hosts(listed))
	}
	return containing(fields{"count": float64(len(listed)), "list": r.page(hosts(listed))})
}

func (s *service) describeInstance(r request) answer {
	switch found := s.find(r.instance().Key()); len(found) {
	case 0:
		return noInstance
	case 1:
		return r.enveloped(found[0].summary())
	}
	return unspecified
}

// usedClusters returns the sorted names of the clusters that have instances.
func (s *service) usedClusters() (names []string) {
	for _, i := range s.all() {
		names = append(names, i.Cluster)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (s *service) settings() fields {
	return fields{"protectThreshold": s.threshold, "metadata": s.metadata}
}
func (c cluster) settings() fields { return fields{"healthChecker": c.checker, "metadata": c.metadata} }

func (s *service) describe(r request) answer {
	if !s.exists {
		return noService
	}
	shown, list, byName := s.settings(), set{}, fields{}
	for _, name := range s.usedClusters() {
		named := s.cluster(name).settings()
		named["name"] = name
		list, byName[name] = append(list, named), s.cluster(name).settings()
	}
	if r.api == version1 {
		shown["clusters"] = list
	} else {
		shown["clusterMap"], shown["ephemeral"] = byName, s.ephemeral
	}
	return r.enveloped(shown)
}

func (s *service) describeInCatalog(request) answer {
	if !s.exists {
		return noService
	}
	var clusters set
	for _, name := range s.usedClusters() {
		c := s.cluster(name)
		shown := c.settings()
		shown["name"], shown["defaultCheckPort"], shown["useIPPort4Check"] = name, c.checkPort, c.instancePort
		clusters = append(clusters, shown)
	}
	return containing(fields{"service": s.settings(), "clusters": clusters})
}

// listServices returns a page of the services in a group.
func (m *Model) listServices(r request) answer {
	var names []any
	for _, name := range slices.SortedFunc(maps.Keys(m.services), model.Service.Compare) {
		if name.Namespace != r.service.Namespace || name.Group != r.service.Group {
			continue
		}
		s, why := m.during(name, r)
		if s == nil {
			return answer{unknown: why}
		}
		if s.exists {
			names = append(names, name.Name)
		}
	}
	field := map[part]string{version1: "doms", version2: "services", overGRPC: "serviceNames"}[r.api]
	return r.enveloped(fields{"count": float64(len(names)), field: r.page(names)})
}

// page returns the part of a list that the request asks for.
func (r request) page(all []any) page {
	number, size := int(r.number("pageNo", 1)), int(r.number("pageSize", 20))
	return page{size: min(max(len(all)-(number-1)*size, 0), size), of: all}
}
