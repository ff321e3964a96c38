package registry

import (
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
	"muster/nodes/imitation"
)

// When a node dies, its clients reconnect elsewhere and register again. Peers then hold each instance twice: under the
// new connection, and under the old one whose end nobody can report. Nacos lists both for three minutes, even after the
// client has changed or deregistered the instance (alibaba/nacos#11602). Here the old copy is hidden until its node
// confirms it again, which a live node does every few seconds.

// move records which connection last began to publish an instance, which one did before, and when this node learned of
// it.
type move struct {
	from, to string
	at       time.Time
}

// noteMoves records which instances a connection begins to publish.
func (r *Registry) noteMoves(s *service, c *client, p *publication, old *publication) {
	if !IsConnection(c.id) || r.Imitates(imitation.KeepsOldConnections) {
		return
	}
	had := old.instanceKeys()
	for i := range p.count() {
		if had.has(p.at(i)) {
			continue
		}
		if s.moves == nil {
			s.moves = map[string]move{}
		}
		id := p.at(i).metadataID()
		if _, known := s.moves[id]; !known {
			r.addUsedBytes(s, moveSize+int64(len(id)))
		}
		s.moves[id] = move{from: s.moves[id].to, to: c.id, at: time.Now()}
	}
}

// undoLateMoves is called before a client is removed. A node that was paused or cut off may report a connection only
// after its client has moved on, which looks like a move back. So the instances return to the previous connection, if
// that was opened later. An id begins with that time, by its node's clock, which is too unreliable to order all moves.
func (r *Registry) undoLateMoves(ended *client) {
	for _, p := range ended.publications {
		s := r.services[*p.service]
		if s == nil {
			continue
		}
		for i := range p.count() {
			id := p.at(i).metadataID()
			if moved := s.moves[id]; moved.to == ended.id && moved.from > ended.id {
				assert.Reachable("a late report of a connection is undone", nil)
				s.moves[id] = move{to: moved.from, at: moved.at}
			}
		}
	}
}

// isSuperseded reports whether an instance moved to another connection after c was last confirmed.
func (s *service) isSuperseded(c *client, p *Published) bool {
	if len(s.moves) == 0 || c.connection != nil || !IsConnection(c.id) {
		return false
	}
	moved, ever := s.moves[p.metadataID()]
	return ever && moved.to != c.id && c.verifiedAt.Before(moved.at)
}

// anySuperseded reports whether any of the client's instances in a service is superseded.
func (r *Registry) anySuperseded(c *client, key model.Service) bool {
	s := r.services[key]
	if s == nil {
		return false
	}
	for i := range c.publications.of(key).count() {
		if s.isSuperseded(c, c.publications.of(key).at(i)) {
			return true
		}
	}
	return false
}

// confirm records a peer's report that the client is alive. Its superseded instances become visible again.
func (r *Registry) confirm(c *client, now time.Time) {
	var shown []*service
	for _, key := range c.publications.services() {
		if r.anySuperseded(c, key) {
			shown = append(shown, r.services[key])
		}
	}
	assert.Sometimes(len(shown) > 0, "a hidden copy of a connection is confirmed again", nil)
	c.verifiedAt = now
	for _, s := range shown {
		r.scheduleChange(s)
	}
}

// forgetMoves drops the moves that are older than any copy they could hide.
func (r *Registry) forgetMoves(s *service, now time.Time) {
	for id, moved := range s.moves {
		if now.Sub(moved.at) > max(copyAge, r.options.Ages.Copy) {
			delete(s.moves, id)
			r.addUsedBytes(s, -moveSize-int64(len(id)))
		}
	}
}
