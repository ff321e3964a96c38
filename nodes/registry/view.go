package registry

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/internal/checks"
)

// Host is an instance as a query returns it, with operators' overrides applied (Nacos: Instance).
type Host struct {
	// Published is shared with the publication unless there are overrides. It must not be modified.
	*Published
	Ephemeral bool
}

// asHealthy returns a copy marked healthy, for a protected list.
func (h *Host) asHealthy() *Host {
	shown := *h.Published
	shown.Healthy = true
	return &Host{&shown, h.Ephemeral}
}

// View is a service as queries show it. It is shared and never changed (Nacos: ServiceInfo, kept by ServiceStorage).
type View struct {
	Service model.Service
	// Hosts holds all instances, including disabled and unhealthy ones, sorted by address and cluster.
	Hosts []*Host
	// Clusters holds every cluster that has had an instance, sorted.
	Clusters []string
	// Known reports whether there is such a service.
	Known bool

	encodeOnce   sync.Once
	encodedBytes []byte
}

// Encoded calls encode once and caches the result, so all callers must use the same encoding. The result must not be
// modified.
func (v *View) Encoded(encode func() []byte) []byte {
	v.encodeOnce.Do(func() { v.encodedBytes = encode() })
	return v.encodedBytes
}

// View returns a service's cached view, which is at most ViewDelay behind. An unknown service has an empty view.
func (r *Registry) View(key model.Service) *View {
	r.mu.RLock()
	s := r.services[key]
	if s != nil && s.view != nil {
		defer r.mu.RUnlock()
		return s.view
	}
	r.mu.RUnlock()
	if s == nil {
		return &View{Service: key}
	}
	return r.FreshView(key)
}

// DropViews makes the next query of each service compute its view. A node that has caught up calls it before it serves,
// because the views that it computed meanwhile may lack most of the state.
func (r *Registry) DropViews() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.services {
		s.view = nil
	}
}

// Timestamp returns the lastRefTime of a list: the wall time in Unix milliseconds. Clients drop a list that seems no
// newer than the one they have. So if the clock is set back, timestamps advance at half speed until it has caught up.
func (r *Registry) Timestamp() (stamp int64) {
	if checks.On {
		earlier := r.recentTimestamp.Load()
		defer func() { r.assertForward(earlier, stamp) }()
	}
	now := time.Now()
	slow := now.Sub(r.createdAt).Milliseconds() / 2
	for {
		last := r.stampBase.Load()
		if base := max(last, now.UnixMilli()-slow); r.stampBase.CompareAndSwap(last, base) {
			return base + slow
		}
	}
}

// FreshView computes the view at once.
func (r *Registry) FreshView(key model.Service) *View {
	if r.hasStaleCacheFill {
		return r.cachedView(key)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.services[key]
	if s == nil {
		return &View{Service: key}
	}
	return s.setView(r.computeView(s))
}

// setView makes a newly computed view the one that queries get, and returns it. If the cached view shows the same, it
// stays instead, with its encoding. So no change can go unnoticed.
func (s *service) setView(computed *View) *View {
	unchanged := s.view != nil && slices.Equal(s.view.Clusters, computed.Clusters) &&
		slices.EqualFunc(s.view.Hosts, computed.Hosts, (*Host).isInterchangeable)
	if !unchanged {
		s.view = computed
	}
	return s.view
}

func (r *Registry) computeView(s *service) *View {
	v := &View{
		Service: s.key, Hosts: make([]*Host, 0, len(s.publishers)),
		Clusters: slices.Sorted(maps.Keys(s.clusters)), Known: true,
	}
	covers := r.instanceMetadata[s.key]
	var hosts []Host // allocated in bulk to save memory
	for _, c := range s.publishers {
		publication := c.publications.of(s.key)
		for i := range publication.count() {
			p := publication.at(i)
			if s.isSuperseded(c, p) {
				continue
			}
			if cap(hosts) == len(hosts) {
				hosts = make([]Host, 0, max(len(s.publishers)-len(v.Hosts), publication.count()-i))
			}
			hosts = append(hosts, Host{p, c.isEphemeral})
			h := &hosts[len(hosts)-1]
			if len(covers) > 0 {
				if cover, covered := covers[p.metadataID()]; covered {
					h.applyOverrides(cover)
				}
			}
			v.Hosts = append(v.Hosts, h)
		}
	}
	slices.SortFunc(v.Hosts, compareHosts)
	v.Hosts = slices.CompactFunc(v.Hosts, (*Host).equal)
	return v
}

// compareHosts orders hosts so that equal ones are adjacent. Equal hosts of two clients are listed once.
func compareHosts(a, b *Host) int {
	if order := strings.Compare(a.IP, b.IP); order != 0 {
		return order // the usual case
	}
	if order := cmp.Or(cmp.Compare(a.Port, b.Port), strings.Compare(a.Cluster, b.Cluster)); order != 0 {
		return order // without comparing metadata
	}
	return cmp.Or(strings.Compare(a.InstanceID, b.InstanceID), cmp.Compare(a.Weight, b.Weight),
		compareBools(a.Healthy, b.Healthy), compareBools(a.Enabled, b.Enabled),
		compareBools(a.Ephemeral, b.Ephemeral), compareMaps(a.Metadata, b.Metadata))
}

// equal compares everything that is shown of a host.
func (h *Host) equal(other *Host) bool {
	return h.IP == other.IP && h.Port == other.Port && h.Cluster == other.Cluster && h.InstanceID == other.InstanceID &&
		h.Weight == other.Weight && h.Healthy == other.Healthy && h.Enabled == other.Enabled &&
		h.Ephemeral == other.Ephemeral && maps.Equal(h.Metadata, other.Metadata)
}

// isInterchangeable is like equal, but also compares what only some answers show.
func (h *Host) isInterchangeable(other *Host) bool {
	if h.Published == other.Published {
		return h.Ephemeral == other.Ephemeral
	}
	return h.equal(other) && h.App == other.App && (h.Metadata == nil) == (other.Metadata == nil)
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// compareMaps orders maps by the smallest name that they do not agree on.
func compareMaps(a, b map[string]string) int {
	if maps.Equal(a, b) {
		return 0
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(names)
	for _, name := range names {
		valueA, inA := a[name]
		valueB, inB := b[name]
		if order := cmp.Or(compareBools(inA, inB), strings.Compare(valueA, valueB)); order != 0 {
			return order
		}
	}
	return 0
}

// applyOverrides applies an operator's overrides (Nacos: InstanceUtil.updateInstanceMetadata).
func (h *Host) applyOverrides(metadata InstanceMetadata) {
	covered := *h.Published
	h.Published = &covered
	h.Weight = metadata.Weight
	h.Enabled = metadata.Enabled
	if len(metadata.Extend) == 0 {
		return
	}
	joined := make(map[string]string, len(h.Metadata)+len(metadata.Extend))
	maps.Copy(joined, h.Metadata)
	maps.Copy(joined, metadata.Extend)
	h.Metadata = joined
}

// Selection is a query's filter.
type Selection struct {
	// Clusters is a comma-separated list. Blank means all.
	Clusters string
	// HealthyOnly leaves unhealthy hosts out.
	HealthyOnly bool
}

// Select returns the enabled hosts that match a query. If the service has metadata and the healthy share is at most its
// protect threshold, all hosts are shown as healthy and protected is true. That keeps the few healthy ones from being
// overloaded (Nacos: ServiceUtil.selectInstancesWithHealthyProtection).
func (v *View) Select(want Selection, metadata *ServiceMetadata) (hosts []*Host, protected bool) {
	clusters := wantedClusters(want.Clusters)
	hosts = make([]*Host, 0, len(v.Hosts))
	healthy := 0
	for _, h := range v.Hosts {
		if !h.Enabled || want.HealthyOnly && !h.Healthy || clusters != nil && !slices.Contains(clusters, h.Cluster) {
			continue
		}
		if h.Healthy {
			healthy++
		}
		hosts = append(hosts, h)
	}
	if metadata == nil || !Protects(healthy, len(hosts), metadata.ProtectThreshold) {
		return hosts, false
	}
	for i, h := range hosts {
		if !h.Healthy {
			hosts[i] = h.asHealthy()
		}
	}
	return hosts, true
}

// Protects reports whether the healthy share is at or below the threshold. An empty list is never protected.
func Protects(healthy, all int, threshold float32) bool {
	return all > 0 && float32(healthy)/float32(all) <= max(threshold, 0)
}

// Find returns the host with the given address and cluster, or false. If both kinds exist, it returns the ephemeral
// one.
func (v *View) Find(ip string, port int, cluster string) (host *Host, ok bool) {
	for _, h := range v.Hosts {
		if h.IP == ip && h.Port == port && h.Cluster == cluster && (host == nil || h.Ephemeral) {
			host = h
		}
	}
	return host, host != nil
}
