package httpapi

import (
	"errors"
	"strings"
)

// dialect selects how a part of the API reads parameters, words errors and wraps results.
type dialect int

const (
	// v1Core is version 1 outside the naming API, and the routes that version 2 took over from it.
	v1Core dialect = iota
	// v1 is version 1 of the naming API in Nacos 2.x, nacos1 the same in Nacos 1.x.
	v1
	nacos1
	// v2 is versions 2 and 3.
	v2
)

func (s *Server) dialectOf(r *request, route route) dialect {
	switch {
	case route.result:
		return v2
	case !r.v1Naming() && !strings.HasPrefix(r.path, "/v2/ns/"):
		return v1Core
	case s.nacos1():
		return nacos1
	}
	return v1
}

// invalid rejects a value: with 400, or with 500 in Nacos 1.x.
func (r *request) invalid(text string) *failure {
	if r.dialect == nacos1 {
		return exception(text)
	}
	return badRequest(text)
}

// absent rejects a required parameter that Spring finds missing. problem ends the message.
func (r *request) absent(name string, t javaType, problem string) *failure {
	text := "Required request parameter '" + name + "' for method parameter type " + string(t) + " is " + problem
	switch r.dialect {
	case v1:
		return badRequest("Parameter '" + name + "' is missing")
	case nacos1:
		return exception(text)
	case v2:
		return missing(text).bySpring()
	}
	return r.restFailure(text)
}

// conversionFailure rejects a parameter that Spring cannot convert from the type source to t.
func (r *request) conversionFailure(source string, t javaType, err error) *failure {
	text := "Failed to convert value of type '" + source + "' to required type '" + t.full() +
		"'; nested exception is " + err.Error()
	if r.dialect == v2 {
		return thrown(text).bySpring()
	}
	text = "caused: " + text + ";" + causes(errors.Unwrap(err))
	if r.dialect == v1Core {
		return r.restFailed(text)
	}
	return exception(text)
}

// bare marks a result that version 2 sends without an envelope.
type bare struct{ answer }

// unwrapped marks a handler's result as bare.
func unwrapped(handle handler) handler {
	return func(r *request) (answer, *failure) {
		result, failed := handle(r)
		return bare{result}, failed
	}
}

// inEnvelope wraps a result in the envelope of version 2, unless it is bare or already wrapped.
func inEnvelope(result answer) answer {
	switch result := result.(type) {
	case bare:
		return result.answer
	case envelope, restResult, *relayed:
		return result
	case rawJSON:
		return successJSON(result)
	case *pooledJSON:
		defer lists.Put(result)
		return successJSON(result.text)
	}
	return success(result)
}
