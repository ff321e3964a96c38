package httpapi

import (
	"errors"
	"net/http"
	"strings"
)

// dialect is the manner of a part of the API: in which words it refuses a parameter, and what its answers come in.
type dialect int

const (
	// v1Core is version 1 beside the naming API, and what version 2 kept of that.
	v1Core dialect = iota
	// v1 is version 1 of the naming API in Nacos 2.x, nacos1 the same in Nacos 1.x.
	v1
	nacos1
	// v2 is versions 2 and 3.
	v2
)

// dialectOf is the dialect of a route.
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

// absent refuses a parameter that Spring misses. The problem is how it is missing.
func (r *request) absent(name string, t javaType, problem string) *failure {
	text := "Required request parameter '" + name + "' for method parameter type " + string(t) + " is " + problem
	switch r.dialect {
	case v1:
		return plain(http.StatusBadRequest, "Parameter '"+name+"' is missing")
	case nacos1:
		return exception(text)
	case v2:
		return missing(text).bySpring()
	}
	return r.restFailure(text)
}

// unlike refuses a parameter that Spring cannot convert from a source type, by Java's exception.
func (r *request) unlike(source string, t javaType, err error) *failure {
	text := "Failed to convert value of type '" + source + "' to required type '" + t.full() + "'; nested exception is " + err.Error()
	if r.dialect == v2 {
		return thrown(text).bySpring()
	}
	text = "caused: " + text + ";" + causes(errors.Unwrap(err))
	if r.dialect == v1Core {
		return r.restFailed(text)
	}
	return plain(http.StatusInternalServerError, text)
}

// bare is a result that version 2 tells without its envelope.
type bare struct{ answer }

// barely has a handler's result told so.
func barely(handle handler) handler {
	return func(r *request) (answer, *failure) {
		result, failed := handle(r)
		return bare{result}, failed
	}
}

// inEnvelope puts a result into the envelope of version 2, unless it says in which it comes.
func inEnvelope(result answer) answer {
	switch result := result.(type) {
	case bare:
		return result.answer
	case envelope, restResult, *relayed:
		return result
	case rawJSON:
		return successJSON(result)
	case *lentJSON:
		defer lists.Put(result)
		return successJSON(result.text)
	}
	return success(result)
}
