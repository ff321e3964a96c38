package httpapi

import (
	"net/http"

	"muster/model"
)

// instanceUnknown answers a beat of an instance that is not registered, with status 200: its client registers again
// (Nacos: InstanceOpenApiController.register).
var instanceUnknown = envelope{Code: codeInstanceUnknown, Message: codeNames[codeInstanceUnknown]}

// registerOrBeat is POST /v3/client/ns/instance: with heartBeat=true a sign of life of an instance, otherwise its
// registration.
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
	if !s.options.Liveness.Beat(service, model.InstanceKey{IP: instance.IP, Port: instance.Port}) {
		return instanceUnknown, nil
	}
	return ok, nil
}

// tableClient3 lists what clients may ask of version 3.
func (s *Server) tableClient3() map[string]map[string]route {
	const instance = "/v3/client/ns/instance"
	return map[string]map[string]route{
		instance:           {http.MethodPost: owned(s.registerOrBeat), http.MethodDelete: owned(s.withInstance(s.takeOff))},
		instance + "/list": {http.MethodGet: {handle: s.clientList3, check: (*request).checkList, result: true}},
	}
}
