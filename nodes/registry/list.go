package registry

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// SelectList returns the hosts that match a Nacos 1.x query (InstanceController.doSrvIpxt). Unlike Select, it always
// applies the threshold, and does so before it filters out disabled and unhealthy hosts.
func (v *View) SelectList(want Selection, threshold float32) []*Host {
	wanted := wantedClusters(want.Clusters)
	candidates := make([]*Host, 0, len(v.Hosts))
	healthy := 0
	for _, h := range v.Hosts {
		if wanted == nil || slices.Contains(wanted, h.Cluster) {
			candidates = append(candidates, h)
			if h.Healthy {
				healthy++
			}
		}
	}
	protected := Protects(healthy, len(candidates), threshold)
	hosts := candidates[:0]
	for _, h := range candidates {
		switch {
		case !h.Enabled || want.HealthyOnly && !h.Healthy && !protected:
		case protected && !h.Healthy:
			hosts = append(hosts, h.asHealthy())
		default:
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// wantedClusters splits a query's clusters; nil for all.
func wantedClusters(clusters string) []string {
	if strings.TrimSpace(clusters) == "" {
		return nil
	}
	return strings.Split(clusters, ",")
}

// ClusterNames returns the sorted union of known and the clusters that have settings.
func ClusterNames(known []string, metadata ServiceMetadata) []string {
	names := slices.AppendSeq(slices.Clone(known), maps.Keys(metadata.Clusters))
	slices.Sort(names)
	return slices.Compact(names)
}

// MakeService creates an empty ephemeral service unless the service exists. The error is ErrFull.
func (r *Registry) MakeService(key model.Service) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.services[key] == nil {
		if err := r.checkSize("the service", sizeOfService(key), 0); err != nil {
			return err
		}
	}
	r.ensureService(key, true)
	return nil
}

// ApplyList is like ApplySync for an instance of a peer's list. It computes the revision from the content.
func (r *Registry) ApplyList(data ClientData) error {
	c := &client{id: data.ID}
	for _, p := range data.Published {
		c.put(&publication{Published: p.Published, service: &p.Service})
	}
	data.Revision = c.contentRevision()
	return r.ApplySync(data)
}

// List summarises a service's ephemeral instances for verification (Nacos 1.x: a datum of the ephemeral consistency
// service).
type List struct {
	// Name is "<namespace>##<group>@@<service>".
	Name string `json:"name"`
	// Checksum covers the instances and their health (Nacos 1.x: Instances.recalculateChecksum).
	Checksum int64 `json:"checksum"`
	// SilentMillis holds each client's silence, in the order of their ids. Nacos 1.x does not report heartbeats to
	// peers.
	SilentMillis []int64 `json:"silentMillis,omitempty"`
}

func listName(key model.Service) string { return key.Namespace + listMark + key.GroupedName() }

// listedClientIDs returns the sorted ids of the service's ephemeral HTTP clients.
func (s *service) listedClientIDs() []string {
	ids := make([]string, 0, len(s.publishers))
	for id, c := range s.publishers {
		if c.isEphemeral && !IsConnection(id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// list summarises a service's list.
func (r *Registry) list(s *service) (List, []string) {
	ids := s.listedClientIDs()
	h := fnv.New64a()
	for _, id := range ids {
		fmt.Fprintln(h, id, r.clients[id].revision)
	}
	return List{Name: listName(s.key), Checksum: int64(h.Sum64())}, ids
}

// ListOf returns the name of the list that a nacos1 client id belongs to.
func ListOf(clientID string) string {
	id := clientID[:max(strings.LastIndex(clientID, kindMark), 0)]
	namespace := id[:max(strings.LastIndex(id, listMark), 0)]
	return id[strings.LastIndex(namespace, placeMark)+1:]
}

// ResponsibleLists returns the non-empty lists that this node is responsible for, sorted by name.
func (r *Registry) ResponsibleLists() []List {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var lists []List
	for key := range r.services {
		if r.options.Owner != nil && r.options.Owner(key.GroupedName()) != r.options.Self {
			continue
		}
		if list, ids := r.list(r.services[key]); len(ids) > 0 {
			for _, id := range ids {
				list.SilentMillis = append(list.SilentMillis, time.Since(r.clients[id].heardAt).Milliseconds())
			}
			lists = append(lists, list)
		}
	}
	slices.SortFunc(lists, func(a, b List) int { return strings.Compare(a.Name, b.Name) })
	return lists
}

// serviceOfList finds a service by the name of its list.
func (r *Registry) serviceOfList(list string) *service {
	namespace, grouped, _ := cutLast(list, listMark)
	group, name, _ := strings.Cut(grouped, "@@")
	return r.services[model.Service{Namespace: namespace, Group: group, Name: name}]
}

func cutLast(text, separator string) (before, after string, found bool) {
	if at := strings.LastIndex(text, separator); at >= 0 {
		return text[:at], text[at+len(separator):], true
	}
	return "", text, false
}

// List returns the named list and the snapshots of its clients. An unknown list is empty.
func (r *Registry) List(name string) (List, []ClientData) {
	r.mu.RLock()
	s := r.serviceOfList(name)
	list := List{Name: name}
	ids := []string(nil)
	if s != nil {
		list, ids = r.list(s)
	}
	r.mu.RUnlock()
	clients := make([]ClientData, 0, len(ids))
	for _, id := range ids {
		if data, exists := r.Snapshot(id); exists {
			clients = append(clients, data)
		}
	}
	return list, clients
}

// RenewList handles a peer's verification of a list. It reports whether the checksums match and returns the list's
// local clients. It does not count as a heartbeat.
func (r *Registry) RenewList(theirs List) (same bool, clientIDs []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.serviceOfList(theirs.Name)
	if s == nil {
		return false, nil
	}
	ours, ids := r.list(s)
	if ours.Checksum != theirs.Checksum {
		return false, ids
	}
	now := time.Now()
	for _, id := range ids {
		c := r.clients[id]
		if c.verifiedAt = now; len(theirs.SilentMillis) == 0 {
			c.legacyVerifiedAt = now
		}
	}
	return true, ids
}

// DropOthers is like DropUnlisted, restricted to the given lists. theirs holds the clients that the peer has.
func (r *Registry) DropOthers(
	peer string, lists []List, theirs map[string]bool, grace time.Duration,
) (dropped, living []string) {
	listed := maps.Clone(theirs)
	r.mu.RLock()
	wanted := map[model.Service]bool{}
	for _, list := range lists {
		if s := r.serviceOfList(list.Name); s != nil {
			wanted[s.key] = true
		}
	}
	for id, c := range r.clients {
		for _, p := range c.publications {
			listed[id] = listed[id] || !wanted[*p.service]
		}
	}
	r.mu.RUnlock()
	return r.DropUnlisted(peer, listed, func(string) bool { return true }, grace)
}

// ServiceSince returns when this node created the service of a nacos1 client, or zero for an unknown client.
func (r *Registry) ServiceSince(clientID string) time.Time {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c := r.clients[clientID]; c != nil {
		for _, p := range c.publications {
			return r.services[*p.service].createdAt
		}
	}
	return time.Time{}
}
