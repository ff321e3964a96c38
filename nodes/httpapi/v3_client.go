package httpapi

import (
	"muster/model"
)

// instanceUnknown answers the heartbeat of an unregistered instance, with status 200. The client then registers again
// (Nacos: InstanceOpenApiController.register).
var instanceUnknown = envelope{Code: codeInstanceUnknown, Message: codeNames[codeInstanceUnknown]}

// registerOrBeat handles POST /v3/client/ns/instance: a heartbeat if heartBeat is set, else a registration.
func (s *Server) registerOrBeat(r *request) (answer, *failure) {
	p := r.parameters()
	beat := p.flagOr("heartBeat", false)
	if p.failed != nil {
		return nil, p.failed
	}
	if !beat {
		return s.withInstance(s.publish)(r)
	}
	service, instance, _, failed := s.instanceOf(r)
	if failed != nil {
		return nil, failed
	}
	if answer, failed := s.toOwner(r, instance.IP, instance.Port); answer != nil || failed != nil {
		return answer, failed
	}
	if !s.recordBeat(r, service, model.InstanceKey{IP: instance.IP, Port: instance.Port}) {
		return instanceUnknown, nil
	}
	return ok, nil
}

// tableClientV3 returns the routes under /v3/client.
func (s *Server) tableClientV3() routeTable {
	const instance = "/v3/client/ns/instance"
	return routeTable{
		instance:           {post: owned(s.registerOrBeat), del: owned(s.withInstance(s.deregister))},
		instance + "/list": {get: {handle: s.clientListV3, check: (*request).checkList, result: true}},
	}
}
