package registry

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"muster/model"
	"muster/nodes/defect"
)

// ClientData is the replicated state of an ephemeral client. Its JSON form is Nacos's ClientSyncData.
type ClientData struct {
	ID string
	// Revision is a hash of the content. It is never 0.
	Revision int64
	// Silent is the time since any node heard from the client, as far as the sender knows.
	Silent time.Duration
	// Published is what the client publishes, in the order of services; the instances of a batch follow each other.
	Published []ServicePublished
}

// ServicePublished is an instance with the service that it belongs to.
type ServicePublished struct {
	Service model.Service
	Published
	// RegisteredFor is how long the instance had been registered when its client was last heard from. It is zero for
	// connections and in the copies of older nodes.
	RegisteredFor time.Duration
}

// ErrStale means that this node heard from the client more recently than the sender. The sender must not retry; it will
// receive the newer state (see OnClientChange).
var ErrStale = errors.New("this node has heard from the client more recently than the sender")

// Snapshot returns a client's state for a sync, or false if the client is unknown or has never published.
func (r *Registry) Snapshot(clientID string) (ClientData, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	c := r.clients[clientID]
	if c == nil || c.revision == 0 && (c.connection != nil || c.socket != nil) {
		return ClientData{}, false
	}
	data := ClientData{ID: c.id, Revision: c.revision, Silent: time.Since(c.lastHeard())}
	for _, p := range c.published {
		var registeredFor time.Duration
		if !IsConnection(c.id) {
			registeredFor = max(c.heard.Sub(p.registered), 0).Truncate(time.Millisecond)
		}
		for i := range p.count() {
			if s := r.services[*p.service]; s != nil && s.superseded(c, p.at(i)) {
				continue
			}
			data.Published = append(data.Published, ServicePublished{*p.service, *p.at(i), registeredFor})
		}
	}
	return data, true
}

// Revision returns a client's revision; false if there is no such client.
func (r *Registry) Revision(clientID string) (int64, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	c := r.clients[clientID]
	if c == nil {
		return 0, false
	}
	return c.revision, true
}

// Silent returns the time since any node heard from a client. It also works for some minutes after a removal, whose
// sync needs it. For an unknown client it returns the maximum duration.
func (r *Registry) Silent(clientID string) time.Duration {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c := r.clients[clientID]; c != nil {
		return time.Since(c.lastHeard())
	}
	if g, found := r.tombstones[clientID]; found {
		return time.Since(g.heard)
	}
	return math.MaxInt64
}

// EphemeralClients returns the sorted ids of all ephemeral clients, for a Distro snapshot.
func (r *Registry) EphemeralClients() []string {
	return r.clientIDs(func(c *client) bool { return c.ephemeral })
}

// ResponsibleClients returns the sorted ids of the ephemeral clients that this node is responsible for, for a Distro
// verification.
func (r *Registry) ResponsibleClients() []string {
	return r.clientIDs(func(c *client) bool { return c.ephemeral && r.responsibleFor(c) && c.revision != 0 })
}

// tolerance allows for message delay when a second-hand time is compared with a peer's.
const tolerance = 2 * time.Second

// knowsBetter reports whether this node has more recent information about a client than a peer.
func knowsBetter(heard, heardHere, theirs time.Time) bool {
	return heardHere.After(theirs) || heard.Add(-tolerance).After(theirs)
}

// ApplySync replaces a client's state with a peer's. It returns ErrStale if this node has more recent information, and
// then reports the client as changed so that the peer is corrected.
func (r *Registry) ApplySync(data ClientData) error {
	if !isEphemeralID(data.ID) {
		return fmt.Errorf("client %q is persistent, but Distro replicates only ephemeral clients", data.ID)
	}
	now := time.Now()
	theirs := now.Add(-max(data.Silent, 0))
	r.mu.Lock()
	c := r.clients[data.ID]
	if r.listsDeregistered(data, theirs) {
		r.mu.Unlock()
		r.report(data.ID, c == nil)
		return ErrStale
	}
	if c != nil && c.knownBetter(theirs, data.Published) {
		c.noteRegistrations(data, theirs)
		differs := c.revision != data.Revision
		r.mu.Unlock()
		if differs {
			r.report(data.ID, false)
		}
		return ErrStale
	}
	if g, found := r.tombstones[data.ID]; c == nil && found && knowsBetter(g.heard, g.heardHere, theirs) {
		r.mu.Unlock()
		r.report(data.ID, true)
		return ErrStale
	}
	if c == nil {
		c = r.newClient(data.ID)
	}
	r.replace(c, data.Published, theirs)
	c.noteRegistrations(data, theirs)
	c.heard, c.revision = theirs, data.Revision
	if defect.On(CopyWithoutRevision) {
		c.revision = 0
	}
	r.confirm(c, now, theirs)
	r.mu.Unlock()
	return nil
}

// replace makes a client publish what is listed and nothing else.
func (r *Registry) replace(c *client, list []ServicePublished, heard time.Time) {
	listed := make(map[model.Service]bool, len(list))
	for first, next := 0, 0; first < len(list); first = next {
		key := list[first].Service
		var instances []Published
		for next = first; next < len(list) && list[next].Service == key; next++ {
			instances = append(instances, list[next].Published)
		}
		if s, known := r.services[key]; known && !s.ephemeral && len(s.publishers) > 0 && !r.options.Profile.mixes() {
			continue // the service was taken by persistent instances meanwhile
		}
		listed[key] = true
		if old := c.published.of(key); old == nil || !old.publishes(instances) {
			r.publish(c, key, instances, heard)
		}
	}
	for _, key := range c.published.services() {
		if !listed[key] {
			r.unpublish(c, key)
		}
	}
}

// overdue is the silence after which a client has missed two heartbeats.
const overdue = 10 * time.Second

// knownBetter reports whether this node has more recent information about a client than a peer. theirs is when the peer
// last heard from the client, and published is what the peer lists.
//
// Drifting clocks can make one heartbeat seem later here than there. So if the peer has given up on an overdue client,
// even first-hand information must be newer by the tolerance. Otherwise this node would undo the expiry repeatedly.
func (c *client) knownBetter(theirs time.Time, published []ServicePublished) bool {
	here := c.heardHere
	healthy := func(p ServicePublished) bool { return p.Healthy }
	if len(c.published) > 0 && time.Since(here) > overdue && !slices.ContainsFunc(published, healthy) {
		here = here.Add(-tolerance)
	}
	return c.connection != nil || knowsBetter(c.heard, here, theirs)
}

// RemoveSynced applies a peer's removal of a client; silent is the peer's Silent. It returns ErrStale if this node has
// more recent information, and then reports the client as changed. But if the client has expired by that information
// too, the removal is applied. An unknown client gets a tombstone, because other nodes may have a copy.
func (r *Registry) RemoveSynced(clientID string, silent time.Duration) error {
	theirs := time.Now().Add(-max(silent, 0))
	r.mu.Lock()
	c := r.clients[clientID]
	if c == nil && isEphemeralID(clientID) && !IsConnection(clientID) && silent < tombstoneAge {
		r.bury(clientID, theirs, time.Time{})
	}
	if c == nil || !c.ephemeral {
		r.mu.Unlock()
		return nil
	}
	if !c.knownBetter(theirs, nil) {
		c.heard = theirs // otherwise the tombstone keeps the later time, to refuse copies from in between
	} else if !r.expired(c) {
		r.mu.Unlock()
		r.report(clientID, false)
		return ErrStale
	}
	r.removeClient(c)
	r.mu.Unlock()
	return nil
}

// removeClient removes a client and its instances and leaves a tombstone. A UDP subscriber only loses its instances,
// and the result is then false.
func (r *Registry) removeClient(c *client) bool {
	for _, key := range c.published.services() {
		r.unpublish(c, key)
	}
	if c.socket != nil {
		c.revision = c.contentRevision()
		return false
	}
	delete(r.clients, c.id)
	now := time.Now()
	r.tombstones[c.id] = tombstone{heard: c.heard, heardHere: c.heardHere, created: now, emptied: now}
	r.kept += tombstoneSize + int64(len(c.id))
	return true
}

// deregisterAbsent notes the deregistration of an instance that this node is responsible for but does not have, and
// reports whether it did. After a partition a peer may still have the instance and would bring it back. An unknown
// client gets a tombstone.
func (r *Registry) deregisterAbsent(key model.Service, id string) (noted, unknown bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	unknown = r.clients[id] == nil
	if r.publishes(id, key) || r.options.Owner == nil || !r.owns(id) || unknown && !r.bury(id, now, now) {
		return false, unknown
	}
	r.remember(id, deregistration{key, now})
	return true, unknown
}

// bury leaves a tombstone for an unknown client, unless it has a later one. It returns false if there is no room.
func (r *Registry) bury(id string, heard, heardHere time.Time) bool {
	size := tombstoneSize + int64(len(id))
	if r.fits("a removal", size, 0) != nil {
		return false
	}
	g, found := r.tombstones[id]
	if !found {
		r.kept += size
	}
	if !heard.Before(g.heard) {
		g.heard, g.heardHere, g.created = heard, cmp.Or(heardHere, g.heardHere), time.Now()
	}
	r.tombstones[id] = g
	return true
}

// Renew handles a peer's verification. If the revision matches, it renews the client and returns true. Otherwise the
// peer must send the whole client. Revision 0 matches any.
func (r *Registry) Renew(clientID string, revision int64, silent time.Duration) bool {
	now := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.clients[clientID]
	if c == nil || !c.ephemeral || revision != 0 && c.revision != revision {
		return false
	}
	if theirs := now.Add(-max(silent, 0)); theirs.After(c.heard) {
		c.heard = theirs
	}
	r.confirm(c, now, c.heard)
	return true
}

// DropUnclaimed removes the copies of connections last confirmed before since, except the spared ones. It returns their
// ids.
func (r *Registry) DropUnclaimed(since time.Time, spared map[string]bool) []string {
	return r.removeClients(func(c *client) bool {
		return c.connection == nil && c.verified.Before(since) && IsConnection(c.id) && !spared[c.id]
	})
}

// syncJSON is Nacos's ClientSyncData with two differences. It adds silentMillis and registeredMillis. It keeps id,
// weight and enabled outside extendDatum, where a client's metadata could overwrite them.
type syncJSON struct {
	ClientID   string `json:"clientId"`
	Attributes struct {
		ClientAttributes struct {
			Revision     int64 `json:"revision"`
			SilentMillis int64 `json:"silentMillis"`
		} `json:"clientAttributes"`
	} `json:"attributes"`
	Namespaces []string      `json:"namespaces"`
	Groups     []string      `json:"groupNames"`
	Names      []string      `json:"serviceNames"`
	Instances  []publishJSON `json:"instancePublishInfos"`
}

// maxMillis is the largest number of milliseconds that fits a time.Duration.
const maxMillis = math.MaxInt64 / int64(time.Millisecond)

type publishJSON struct {
	IP         string            `json:"ip"`
	Port       int               `json:"port"`
	Healthy    bool              `json:"healthy"`
	Cluster    string            `json:"cluster"`
	Weight     float64           `json:"weight"`
	Enabled    bool              `json:"enabled"`
	InstanceID string            `json:"instanceId,omitempty"`
	App        string            `json:"app,omitempty"`
	Metadata   map[string]string `json:"extendDatum"`
	// RegisteredMillis is ServicePublished.RegisteredFor.
	RegisteredMillis int64 `json:"registeredMillis,omitempty"`
}

// MarshalJSON writes Nacos's form.
func (d ClientData) MarshalJSON() ([]byte, error) {
	var out syncJSON
	out.ClientID = d.ID
	out.Attributes.ClientAttributes.Revision = d.Revision
	out.Attributes.ClientAttributes.SilentMillis = d.Silent.Milliseconds()
	for _, p := range d.Published {
		out.Namespaces = append(out.Namespaces, p.Service.Namespace)
		out.Groups = append(out.Groups, p.Service.Group)
		out.Names = append(out.Names, p.Service.Name)
		out.Instances = append(out.Instances, publishJSON{
			IP: p.IP, Port: p.Port, Healthy: p.Healthy, Cluster: p.Cluster,
			Weight: p.Weight, Enabled: p.Enabled, InstanceID: p.InstanceID, App: p.App, Metadata: p.Metadata,
			RegisteredMillis: p.RegisteredFor.Milliseconds(),
		})
	}
	return json.Marshal(out)
}

// UnmarshalJSON reads Nacos's form.
func (d *ClientData) UnmarshalJSON(text []byte) error {
	var in syncJSON
	if err := json.Unmarshal(text, &in); err != nil {
		return fmt.Errorf("client data: %w", err)
	}
	n := len(in.Instances)
	if len(in.Namespaces) != n || len(in.Groups) != n || len(in.Names) != n {
		return fmt.Errorf("client data of %q has %d namespaces, %d groups and %d names for %d instances; the counts "+
			"must be equal",
			in.ClientID, len(in.Namespaces), len(in.Groups), len(in.Names), n)
	}
	attributes := in.Attributes.ClientAttributes
	if attributes.SilentMillis < 0 || attributes.SilentMillis > maxMillis {
		return fmt.Errorf("client data of %q: silentMillis is %d, must be between 0 and %d",
			in.ClientID, attributes.SilentMillis, maxMillis)
	}
	silent := time.Duration(attributes.SilentMillis) * time.Millisecond
	*d = ClientData{ID: in.ClientID, Revision: attributes.Revision, Silent: silent}
	for i, p := range in.Instances {
		d.Published = append(d.Published, ServicePublished{
			Service: model.Service{Namespace: in.Namespaces[i], Group: in.Groups[i], Name: in.Names[i]},
			Published: Published{
				IP: p.IP, Port: p.Port, Healthy: p.Healthy, Cluster: p.Cluster,
				Weight: p.Weight, Enabled: p.Enabled, InstanceID: p.InstanceID, App: p.App, Metadata: p.Metadata,
			},
			RegisteredFor: time.Duration(min(max(p.RegisteredMillis, 0), maxMillis)) * time.Millisecond,
		})
	}
	return nil
}
