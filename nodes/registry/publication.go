package registry

import (
	"slices"
	"time"

	"muster/model"
)

// publication is the instance or batch that a client publishes in one service.
type publication struct {
	Published
	// service points to the service's own key, to save memory.
	service *model.Service
	// batchRest holds the further instances of a batch.
	batchRest []Published
	// lastHeartbeatAt is the time of the last heartbeat (Nacos: lastHeartBeatTime).
	lastHeartbeatAt time.Time
	// registeredAt is when an HTTP client last registered the instance at any node, as far as this one knows.
	// steadySince is when the current series of heartbeats began. See deregistered.go.
	registeredAt, steadySince time.Time
	// serial is that of the registration.
	serial Serial
	// digest is this publication's share of client.contentDigest.
	digest digest
}

// count returns the number of instances.
func (p *publication) count() int { return 1 + len(p.batchRest) }

func (p *publication) at(i int) *Published {
	if i == 0 {
		return &p.Published
	}
	return &p.batchRest[i-1]
}

// publishes reports whether the publication consists of exactly these instances.
func (p *publication) publishes(instances []Published) bool {
	return p.count() == len(instances) && p.equal(instances[0]) &&
		slices.EqualFunc(p.batchRest, instances[1:], Published.equal)
}

// instanceKey identifies an instance within a service.
type instanceKey struct {
	ip, cluster string
	port        int
}

func (p *Published) instanceKey() instanceKey { return instanceKey{p.IP, p.Cluster, p.Port} }

// instanceKeys is the set of a publication's instances. The usual set of one needs no allocation.
type instanceKeys struct {
	single *publication
	batch  map[instanceKey]bool
}

// instanceKeys returns the set of instances. p may be nil.
func (p *publication) instanceKeys() instanceKeys {
	if p == nil || len(p.batchRest) == 0 {
		return instanceKeys{single: p}
	}
	many := make(map[instanceKey]bool, p.count())
	for i := range p.count() {
		many[p.at(i).instanceKey()] = true
	}
	return instanceKeys{batch: many}
}

// has reports whether an instance is among them.
func (l instanceKeys) has(q *Published) bool {
	if l.batch != nil {
		return l.batch[q.instanceKey()]
	}
	return l.single != nil && l.single.instanceKey() == q.instanceKey()
}

// publications holds what a client publishes, sorted by service. Most clients publish one instance, for which a slice
// takes a tenth of a map's memory.
type publications []*publication

// find returns the index of a service's publication, or where it would be inserted.
func (l publications) find(key model.Service) (int, bool) {
	return slices.BinarySearchFunc(l, key, func(p *publication, key model.Service) int {
		return p.service.Compare(key)
	})
}

// of returns the publication in a service, or nil.
func (l publications) of(key model.Service) *publication {
	if at, found := l.find(key); found {
		return l[at]
	}
	return nil
}

// put adds or replaces a publication and updates the client's digest.
func (c *client) put(p *publication) {
	if old := c.publications.of(*p.service); old != nil {
		c.contentDigest -= old.digest
	}
	p.digest = p.content()
	c.contentDigest += p.digest
	c.publications.put(p)
}

// drop removes a publication and updates the client's digest.
func (c *client) drop(key model.Service) {
	if old := c.publications.of(key); old != nil {
		c.contentDigest -= old.digest
	}
	c.publications.drop(key)
}

// put adds or replaces a publication.
func (l *publications) put(p *publication) {
	at, found := l.find(*p.service)
	if found {
		(*l)[at] = p
		return
	}
	grown := *l
	if len(grown) == 0 {
		grown = make(publications, 0, 1)
	}
	*l = slices.Insert(grown, at, p)
}

// drop removes what is published in a service.
func (l *publications) drop(key model.Service) {
	if at, found := l.find(key); found {
		*l = slices.Delete(*l, at, at+1)
	}
}

// services returns the services, sorted.
func (l publications) services() []model.Service {
	keys := make([]model.Service, len(l))
	for i, p := range l {
		keys[i] = *p.service
	}
	return keys
}
