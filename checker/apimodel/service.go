package apimodel

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"muster/model"
)

// service is the state of one service. The values in its maps are replaced, and never changed.
type service struct {
	bounds Bounds
	// period is the Exchange.Period of its writes, and settles is when the last one has reached all nodes.
	period  int
	settles time.Duration

	exists, ephemeral bool
	// used is when it was created or last lost an instance, at the earliest.
	used      time.Duration
	published map[publisher][]instance
	// left says when instances left that have not returned.
	left map[model.InstanceKey]interval

	// configured is set once an operator has given it any of the following settings.
	configured bool
	threshold  float64
	metadata   map[string]string
	clusters   map[string]cluster

	overrides map[model.InstanceKey]override
}

// publisher is the connection or the address that instances belong to.
type publisher struct{ connection, address string }

// interval is when something happened, at the earliest and at the latest.
type interval struct{ from, to time.Duration }

const never = time.Duration(math.MaxInt64 / 2)

// instance is a registered instance.
type instance struct {
	model.Instance
	// anyHealth is set if the health depends on a probe or a timer.
	anyHealth bool
	// heard is the time of the registration or the last heartbeat.
	heard interval
}

// override holds what an operator has set for an instance, and when.
type override struct {
	weight   float64
	enabled  bool
	metadata map[string]string
	written  time.Duration
}

// cluster holds the settings of a cluster.
type cluster struct {
	checker      fields
	metadata     map[string]string
	checkPort    float64
	instancePort bool
}

func newService(bounds Bounds, period int) *service {
	return &service{
		bounds: bounds, period: period, published: map[publisher][]instance{}, left: map[model.InstanceKey]interval{},
		clusters: map[string]cluster{}, overrides: map[model.InstanceKey]override{},
	}
}

func (s *service) clone() *service {
	c := *s
	c.published, c.left = maps.Clone(s.published), maps.Clone(s.left)
	c.clusters, c.overrides = maps.Clone(s.clusters), maps.Clone(s.overrides)
	return &c
}

// outlastsFaults reports whether a fault cannot change the answer to a request.
func (s *service) outlastsFaults(r request) bool {
	hasPersistent := !s.ephemeral && len(s.published) > 0
	return r.reads && hasPersistent
}

// listsNothing reports whether a request lists a persistent service without instances. It then does not matter whether
// that service has expired.
func (s *service) listsNothing(r request) bool {
	return r.reads && r.route.kind == listing && !s.ephemeral && len(s.published) == 0
}

// age applies the timers that have fired before a period. It returns false if one that removes something may fire in
// it.
func (s *service) age(from, to time.Duration) bool {
	for by, instances := range s.published {
		if !s.ephemeral || by.connection != "" {
			continue
		}
		i := instances[0]
		due := func(lease time.Duration) interval {
			lease = min(lease, cmp.Or(s.bounds.MaxLease, lease))
			return interval{
				i.heard.from + lease,
				max(i.heard.to+lease, s.overrides[i.Key()].written+s.bounds.Sync) + s.bounds.ExpirySlack,
			}
		}
		unhealthyAfter, removedAfter := s.shown(i).Lease()
		unhealthy := due(cmp.Or(unhealthyAfter, s.bounds.UnhealthyAfter))
		switch removed := due(cmp.Or(removedAfter, s.bounds.RemovedAfter)); {
		case from > removed.to:
			s.remove(by, removed)
			continue
		case to >= removed.from:
			return false
		case from > unhealthy.to:
			i.Healthy, i.anyHealth = false, false
		case to >= unhealthy.from:
			i.anyHealth = i.anyHealth || i.Healthy
		}
		s.published[by] = []instance{i}
	}
	return !s.exists || len(s.published) > 0 || to < s.used+s.bounds.Retained
}

// remove removes the instances of a publisher.
func (s *service) remove(by publisher, when interval) {
	removed := s.published[by]
	delete(s.published, by)
	for _, i := range removed {
		s.used = max(s.used, when.from)
		if len(s.find(i.Key())) == 0 {
			s.left[i.Key()] = when
		}
	}
}

// arrive decides whether an override has outlived the absence of its instance. It returns false if that is not certain.
func (s *service) arrive(key model.InstanceKey, when interval) bool {
	left, wasHere := s.left[key]
	o, overridden := s.overrides[key]
	delete(s.left, key)
	if !wasHere || !overridden || when.to+s.bounds.Sync < left.from+s.bounds.Retained {
		return true
	}
	delete(s.overrides, key)
	return o.written < left.from && when.from > left.to+s.bounds.UnusedOverride
}

// shown returns an instance with its override.
func (s *service) shown(i instance) instance {
	if o, overridden := s.overrides[i.Key()]; overridden {
		i.Weight, i.Enabled, i.Metadata = o.weight, o.enabled, merged(i.Metadata, o.metadata)
	}
	return i
}

// where returns the instances that pass a test, as they are shown.
func (s *service) where(passes func(instance) bool) (all []instance) {
	for _, by := range slices.SortedFunc(maps.Keys(s.published), func(a, b publisher) int {
		return cmp.Or(cmp.Compare(a.connection, b.connection), cmp.Compare(a.address, b.address))
	}) {
		for _, i := range s.published[by] {
			if i = s.shown(i); passes(i) {
				all = append(all, i)
			}
		}
	}
	return all
}

func (s *service) all() []instance { return s.where(func(instance) bool { return true }) }

// find returns the instances with a key. Several publishers may have one.
func (s *service) find(key model.InstanceKey) []instance {
	return s.where(func(i instance) bool { return i.Key() == key })
}

// isShared reports whether several publishers have an instance. A list may then show it once or several times.
func (s *service) isShared(i instance) bool { return len(s.find(i.Key())) > 1 }

// cluster returns the settings of a cluster, or the defaults.
func (s *service) cluster(name string) cluster {
	if c, set := s.clusters[name]; set {
		return c
	}
	return cluster{checker: fields{"type": "TCP"}, checkPort: 80, instancePort: true}
}

// probes reports whether the nodes check the health of a cluster's persistent instances.
func (s *service) probes(name string) bool { return s.cluster(name).checker["type"] != "NONE" }

// merged returns a new map with the entries of both. Those of the second win.
func merged(a, b map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return all
}
