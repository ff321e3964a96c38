package httpapi

import (
	"slices"

	"muster/nodes/imitation"
	"muster/nodes/registry"
)

// Nacos forwards every write of an instance in version 1 to the responsible node, so the loss of a follower stalls a
// share of the persistent writes. Here a write that needs only Raft goes directly to the leader. The conditions in this
// file run before a request is validated, and leave all errors to its handler.

// unless returns the route with a condition under which a request is not forwarded.
func (r route) unless(direct func(*request) bool) route {
	r.direct = direct
	return r
}

// goesDirectly reports whether a request of a routed route bypasses the responsible node.
func (s *Server) goesDirectly(r *request, route route) bool {
	return route.direct != nil && !s.options.Registry.Imitates(imitation.SkipsUnknownAddress) && route.direct(r)
}

// namesPersistent reports whether the parameter ephemeral, or else its default, is false.
func (s *Server) namesPersistent(r *request) bool {
	return !r.parameters().flagOr("ephemeral", s.options.Registry.Switches().DefaultInstanceEphemeral)
}

// namedHost returns the instance that a request names, if this node lists it.
func (s *Server) namedHost(r *request) (*registry.Host, bool) {
	p := r.parameters()
	ip, port := p.address()
	return s.options.Registry.View(p.service()).Find(ip, port, p.cluster())
}

// directUpdate is the condition of PUT /instance. In Nacos 2.x it writes through Raft for both kinds, but only the
// responsible node may know a new ephemeral service.
func (s *Server) directUpdate(r *request) bool {
	_, known := s.options.Registry.Service(r.parameters().service())
	return s.namesPersistent(r) || known && !s.nacos1()
}

// directPatch is the condition of PATCH /instance, which need not name a kind. An instance that this node does not list
// may be a new ephemeral one.
func (s *Server) directPatch(r *request) bool {
	if host, listed := s.namedHost(r); listed {
		return !s.nacos1() || !host.Ephemeral
	}
	service, known := s.options.Registry.Service(r.parameters().service())
	onlyPersistent := known && !service.Ephemeral && !s.nacos1()
	return onlyPersistent || !r.parameters().flagOr("ephemeral", true)
}

// directHealth is the condition of PUT /health. Only Nacos 1.x applies it to ephemeral instances.
func (s *Server) directHealth(r *request) bool { return !s.nacos1() || s.directPatch(r) }

// directBatch is the condition of /instance/metadata/batch. In Nacos 2.x it writes through Raft for both kinds.
func (s *Server) directBatch(r *request) bool {
	if !s.nacos1() {
		return true
	}
	if kind := r.optional("consistencyType", ""); kind != "" {
		return kind == "persist"
	}
	targets, _ := r.batchNamed()
	return !slices.ContainsFunc(targets, func(t *batchTarget) bool { return t == nil || t.ephemeral() })
}

// afterEarlierWrites returns a handler whose direct requests first wait for the writes that other nodes have
// acknowledged. It is for handlers that derive a command from this node's state.
func (s *Server) afterEarlierWrites(handle handler) handler {
	return func(r *request) (answer, *failure) {
		if !r.direct {
			return handle(r)
		}
		if err := s.options.Barrier(r.Context()); err != nil { // a command from stale state would undo those writes
			return nil, exception(err.Error())
		}
		return handle(r)
	}
}

func (s *Server) catchUpIfDirect(r *request) {
	if r.direct {
		s.catchUp(r)
	}
}
