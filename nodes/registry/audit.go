package registry

import (
	"slices"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/internal/checks"
)

// Audit asserts that the parts of the state agree with each other. It does nothing unless the program was built with
// the assertions of the Antithesis SDK, as it is for simulated machines.
func (r *Registry) Audit() {
	if !checks.On {
		return
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	missing, extra := r.wrongPublishers()
	assert.Always(missing == nil, "a service indexes each client that publishes in it",
		checks.Harm(details(missing), "lists lack live instances"))
	assert.Always(extra == nil, "a service indexes only clients that publish in it",
		checks.Harm(details(extra), "lists have instances that were removed"))
	missing, extra = r.wrongSubscribers()
	assert.Always(missing == nil, "a service indexes each client that subscribes to it",
		checks.Harm(details(missing), "subscribers miss changes"))
	assert.Always(extra == nil, "only present subscriptions are indexed and counted",
		checks.Harm(details(extra), "clients get pushes after they have left, and new subscribers find no room"))
	wrong := r.wrongRevisions()
	assert.Always(wrong == nil, "a client's revision follows what it publishes",
		checks.Harm(details(wrong), "nodes do not notice that their copies differ, and keep wrong lists"))
	wrong = r.outdatedViews()
	assert.Always(wrong == nil, "each change of a service is pushed, or a push is scheduled",
		checks.Harm(details(wrong), "subscribers keep an old list"))
	size := r.size()
	harm := "the node refuses valid writes although it has room"
	if r.usedBytes < size {
		harm = "the node can run out of memory"
	}
	assert.Always(r.usedBytes == size, "the memory that counts against the limit is that of the state",
		checks.Harm(map[string]any{"counted": r.usedBytes, "state": size}, harm))
}

// details names the first of the things that break an invariant.
func details(wrong []string) map[string]any {
	if len(wrong) == 0 {
		return nil
	}
	return map[string]any{"first": slices.Min(wrong), "count": len(wrong)}
}

func (r *Registry) wrongPublishers() (missing, extra []string) {
	for id, c := range r.clients {
		for _, p := range c.publications {
			if s := r.services[*p.service]; s == nil || s.publishers[id] != c {
				missing = append(missing, id+" in "+p.service.String())
			}
		}
	}
	for key, s := range r.services {
		for id, c := range s.publishers {
			if r.clients[id] != c || c.publications.of(key) == nil {
				extra = append(extra, id+" in "+key.String())
			}
		}
	}
	return missing, extra
}

func (r *Registry) wrongSubscribers() (missing, extra []string) {
	overUDP := 0
	for id, c := range r.clients {
		for key := range c.subscriptions {
			if r.subscribers[key][id] != c {
				missing = append(missing, id+" of "+key.String())
			}
			if c.connection == nil {
				overUDP++
			}
		}
	}
	for key, subscribers := range r.subscribers {
		for id, c := range subscribers {
			if _, subscribes := c.subscriptions[key]; r.clients[id] != c || !subscribes {
				extra = append(extra, id+" of "+key.String())
			}
		}
	}
	if overUDP != r.udpSubscriptions {
		extra = append(extra, "the number of subscriptions over UDP")
	}
	return missing, extra
}

// wrongRevisions checks a revision only if this node has computed it. A copy keeps its sender's, although it may lack
// instances.
func (r *Registry) wrongRevisions() (wrong []string) {
	for id, c := range r.clients {
		var content digest
		for _, p := range c.publications {
			content += p.content()
		}
		own := c.connection != nil && len(c.publications) > 0
		if content != c.contentDigest || own && c.revision != c.contentRevision() {
			wrong = append(wrong, id)
		}
	}
	return wrong
}

// outdatedViews returns the services whose cached or last pushed view is out of date, with no new view scheduled.
func (r *Registry) outdatedViews() (wrong []string) {
	for key, s := range r.services {
		if a := r.scheduledViews[key]; a != nil && a.isForAll {
			continue
		}
		hosts := r.computeView(s).Hosts
		if !slices.EqualFunc(s.pushedHosts, hosts, (*Host).equal) ||
			s.view != nil && !slices.EqualFunc(s.view.Hosts, hosts, (*Host).equal) {
			wrong = append(wrong, key.String())
		}
	}
	return wrong
}

// size adds up what Registry.usedBytes counts step by step.
func (r *Registry) size() (bytes int64) {
	for _, s := range r.services {
		bytes += s.usedBytes
	}
	for _, c := range r.clients {
		for _, p := range c.publications {
			bytes += p.size()
		}
		for _, sub := range c.subscriptions {
			bytes += sub.size()
		}
	}
	for id := range r.tombstones {
		bytes += tombstoneSize + int64(len(id))
	}
	for id, all := range r.recentDeregistrations {
		for _, d := range all {
			bytes += d.size(id)
		}
	}
	return bytes
}

// assertCompared asserts that the two ways of comparing a publication with a peer's agree. If either overlooks a field,
// a change of that field never reaches this node, or is never repaired.
func assertCompared(c *client, old *publication, instances []Published) {
	if !checks.On || old == nil {
		return
	}
	theirs := publication{Published: instances[0], batchRest: instances[1:], service: old.service}
	if old.publishes(instances) != (old.digest == theirs.content()) {
		assert.Unreachable("instances are equal although their digests differ, or the reverse",
			checks.Harm(map[string]any{"client": c.id, "service": old.service.String()},
				"other nodes or subscribers miss a change of an instance"))
	}
}

// assertForward asserts that a timestamp is not before an earlier one, and records it.
func (r *Registry) assertForward(earlier, stamp int64) {
	if stamp < earlier {
		assert.Unreachable("the timestamp of a list goes back",
			checks.Harm(map[string]any{"from": earlier, "to": stamp}, "clients take a new list for an old one"))
	}
	r.recentTimestamp.Store(stamp)
}
