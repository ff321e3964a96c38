package apimodel

import (
	"maps"
	"net/http"
	"slices"

	"muster/model"
	"muster/model/api"
)

var (
	noService  = refused("the service does not exist")
	noInstance = refused("the instance is not registered")
	badWeight  = refused("the weight is out of range")
)

func hasBadWeight(i model.Instance) bool { return i.Weight < 0 || i.Weight > api.MaxWeight }

// create makes a service exist, if it does not.
func (s *service) create(r request, ephemeral bool) {
	if !s.exists {
		s.exists, s.ephemeral, s.used = true, ephemeral, r.From
	}
}

// register replaces the instances of a publisher. So an address is in only one cluster of a service.
func (s *service) register(r request) answer {
	ephemeral := r.instance().Ephemeral
	if slices.ContainsFunc(r.instances, hasBadWeight) {
		return badWeight
	}
	s.create(r, ephemeral)
	if s.ephemeral != ephemeral {
		return refused("a service has either ephemeral or persistent instances")
	}
	by := r.publisher(ephemeral)
	s.remove(by, interval{r.From, never}) // the override of a replaced instance need not expire
	for _, i := range r.instances {
		if !s.arrive(i.Key(), r.period()) {
			return unspecified
		}
		if len(s.find(i.Key())) > 0 { // a node may take this for a move, until both publishers are verified
			s.settles = r.To + 2*s.bounds.Sync
		}
		s.published[by] = append(s.published[by], instance{i, !ephemeral && s.probes(i.Cluster), r.period()})
	}
	return success
}

// deregister removes the instances of a publisher, whichever cluster the request names.
func (s *service) deregister(r request) answer {
	ephemeral := r.instance().Ephemeral
	if !ephemeral && !s.exists { // some versions create the service
		return unspecified
	}
	if ephemeral == s.ephemeral {
		s.remove(r.publisher(ephemeral), r.period())
	}
	return success
}

// The codes in the answer to a heartbeat.
const beatTaken, beatUnknown = 10200.0, 20404.0

// heartbeat renews an instance and changes nothing else. Only a full one registers an unknown instance.
func (s *service) heartbeat(r request) answer {
	taken, by := containing(fields{"code": beatTaken}), r.publisher(true)
	switch known := s.published[by]; {
	case known != nil && s.ephemeral:
		i := known[0]
		if i.Healthy && !i.anyHealth {
			s.settles = r.To
		}
		i.Healthy, i.anyHealth, i.heard = true, false, r.period()
		s.published[by] = []instance{i}
	case !r.has("beat"):
		s.settles = r.To
		return containing(fields{"code": beatUnknown})
	default:
		if registered := s.register(r); !registered.succeeds() {
			return registered
		}
	}
	return taken
}

// update replaces an override. Its instance may register later.
func (s *service) update(r request) answer {
	i := r.instance()
	switch {
	case hasBadWeight(i):
		return badWeight
	case !s.exists:
		return noService
	}
	s.overrides[i.Key()] = override{i.Weight, i.Enabled, i.Metadata, r.To}
	return success
}

// edit changes an override. A new one starts from the defaults, and not from what the instance has registered.
func (s *service) edit(key model.InstanceKey, r request, change func(*override)) {
	o, overridden := s.overrides[key]
	if !overridden {
		o = override{weight: 1, enabled: true}
	}
	change(&o)
	o.written = r.To
	s.overrides[key] = o
}

// patch changes the parts of an override that the request names.
func (s *service) patch(r request) answer {
	i := r.instance()
	switch {
	case hasBadWeight(i):
		return unspecified
	case len(s.find(i.Key())) == 0:
		return noInstance
	}
	s.edit(i.Key(), r, func(o *override) {
		if r.has("weight") {
			o.weight = i.Weight
		}
		if r.has("enabled") {
			o.enabled = i.Enabled
		}
		if r.has("metadata") {
			o.metadata = i.Metadata
		}
	})
	return success
}

// editMetadata adds keys to the overrides of the named instances, or of all, or removes keys from them.
func (s *service) editMetadata(r request) answer {
	targets := s.where(func(i instance) bool {
		return !r.has("instances") ||
			slices.ContainsFunc(r.instances, func(named model.Instance) bool { return named.Key() == i.Key() })
	})
	for _, i := range targets {
		s.edit(i.Key(), r, func(o *override) {
			o.metadata = merged(o.metadata, r.metadata)
			if r.method == http.MethodDelete {
				maps.DeleteFunc(o.metadata, func(key, _ string) bool { _, named := r.metadata[key]; return named })
			}
		})
	}
	if slices.ContainsFunc(targets, s.isShared) {
		return success
	}
	return r.enveloped(fields{"updated": page{size: len(targets), of: []any{nil}}})
}

// setHealth sets the health of a persistent instance that is not probed.
func (s *service) setHealth(r request) answer {
	given, by := r.instance(), r.publisher(false)
	if s.probes(given.Cluster) {
		return refused("the cluster has a health checker")
	}
	if s.ephemeral || len(s.find(given.Key())) == 0 {
		return unspecified
	}
	i := s.published[by][0]
	i.Healthy, i.anyHealth = given.Healthy, false
	s.published[by] = []instance{i}
	return success
}

func (s *service) createService(r request) answer {
	if s.exists {
		return refused("the service exists")
	}
	s.create(r, r.flag("ephemeral", false))
	return s.updateService(r)
}

// updateService replaces the threshold and the metadata. The kind and the clusters stay.
func (s *service) updateService(r request) answer {
	if !s.exists {
		return noService
	}
	s.configured, s.threshold, s.metadata = true, r.number("protectThreshold", 0), r.metadata
	return success
}

func (s *service) deleteService(r request) answer {
	switch {
	case !s.exists:
		return noService
	case len(s.published) > 0:
		return refused("the service has instances")
	case len(s.overrides) > 0: // some versions keep them
		return unspecified
	}
	*s = *newService(s.bounds, s.period)
	s.settles = r.To + s.bounds.Sync
	return success
}

// updateCluster replaces the settings of one cluster.
func (s *service) updateCluster(r request) answer {
	if !s.exists {
		return noService
	}
	name := r.parameters["clusterName"]
	s.configured = true
	s.clusters[name] = cluster{r.checker, r.metadata, r.number("checkPort", 0), r.flag("useInstancePort4Check", false)}
	for by, instances := range s.published {
		if i := instances[0]; !s.ephemeral && s.probes(i.Cluster) {
			i.anyHealth = true
			s.published[by] = []instance{i}
		}
	}
	return success
}
