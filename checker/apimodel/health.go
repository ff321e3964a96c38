package apimodel

import (
	"strconv"

	"muster/model"
)

// HealthChange returns the SetHealth operation that a script's request over HTTP amounts to. ok is false for any other
// request. The checkers of lists do not follow such a request, so it is not among those of Routine.
func HealthChange(line, body string) (operation model.Record, ok bool) {
	r := request{Exchange: Exchange{Request: line, Body: body}}
	if route := r.readHTTP(); route != "PUT /health/instance" && route != "PUT /health" {
		return operation, false
	}
	instance, valid := r.operatorValues()
	healthy, err := strconv.ParseBool(r.parameters["healthy"])
	instance.Healthy = healthy
	return model.Record{Call: model.SetHealth, Service: r.namedService(), Instance: &instance}, valid && err == nil
}
