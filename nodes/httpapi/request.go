package httpapi

import (
	"net/http"
	"net/url"
	"strings"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
)

// bodyLimit is the largest body in bytes (Tomcat's maxPostSize).
const bodyLimit = 2 << 20

// Bodies above shortBody share a budget of bodyBudget bytes while they are handled.
const (
	shortBody  = 64 << 10
	bodyBudget = 128 << 20
)

// request is an HTTP request with its parameters.
type request struct {
	*http.Request
	// path is below /nacos, without a slash at its end.
	path    string
	dialect dialect
	// routed is copied from the route.
	routed bool
	// direct is true if the request bypasses the responsible node.
	direct bool
	// escapes is set if errors outside the naming API are HTML-escaped, as in Nacos 2.x.
	escapes bool
	// values holds the query's parameters, then the form's. See repeated.go.
	values url.Values
	// binds is set once Spring, not a filter, reads the parameters.
	binds bool
	// names are the distinct keys of values, in request order.
	names []string
	rules paramcheck.Rules
	// body is kept for forwarding.
	body []byte
	// answered are the headers of the answer.
	answered http.Header
	// may reports whether the sender may read a further resource. Nil permits all.
	may func(auth.Resource) bool
}

// has reports whether a parameter is present, even if empty.
func (r *request) has(name string) bool { _, given := r.values[name]; return given }

// raw returns a parameter unchanged, or "".
func (r *request) raw(name string) string {
	if r.binds {
		return r.joined(name)
	}
	return r.values.Get(name)
}

// required returns a trimmed parameter, which must not be empty (Nacos: WebUtils.required).
func (r *request) required(name string) (string, *failure) {
	value := r.raw(name)
	if value == "" {
		return "", badRequest("Param '" + name + "' is required.")
	}
	return jackson.Trim(value), nil
}

// optional returns a parameter, or the default if it is absent or blank. Nacos trims it (WebUtils.optional); Spring
// does not.
func (r *request) optional(name, otherwise string) string {
	switch value := r.raw(name); {
	case jackson.Blank(value):
		return otherwise
	case r.binds:
		return value
	default:
		return jackson.Trim(value)
	}
}

func (r *request) namespace() string { return r.optional("namespaceId", model.DefaultNamespace) }

func (r *request) v3() bool { return strings.HasPrefix(r.path, "/v3/") }
