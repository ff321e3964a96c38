package model

import (
	"maps"
	"slices"

	"muster/model/secret"
)

// EnvCalls is the variable that gives a workload its Calls, as JSON. Its arguments would show them in the list of
// processes.
const EnvCalls = "MUSTER_CALLS"

// Calls are what a workload asks of the consumers.
type Calls struct {
	// Request and List are those of the Applications.
	Request *Request
	List    string
	// Secrets are those that a response may repeat, besides the request's own.
	Secrets []secret.Secret
}

// Replaced returns a copy of the request with other values in its query, its headers and its body. It returns nil for
// nil.
func (r *Request) Replaced(replace secret.Replacer) *Request {
	if r == nil {
		return nil
	}
	r = new(*r)
	r.URL = replace.URL(r.URL)
	r.Headers = maps.Clone(r.Headers)
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		r.Headers[name] = replace.Header(name, r.Headers[name])
	}
	r.Body = replace.Value("the body", r.Body)
	return r
}

// Secrets returns those in the request's query, headers and body. The request may be nil.
func (r *Request) Secrets() []secret.Secret {
	return secret.Collect(func(collect secret.Replacer) { r.Replaced(collect) })
}
