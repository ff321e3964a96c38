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

// bodyLimit is how many bytes of a form are read (Tomcat's maxPostSize: 2 MB; no request of this API needs a tenth of
// it).
const bodyLimit = 2 << 20

// Long bodies take little of the memory together: more than what is short come in only as long as all of them, with
// what is made of them, leave room.
const (
	shortBody  = 64 << 10
	bodiesRoom = 128 << 20
)

// request is an HTTP request with its parameters.
type request struct {
	*http.Request
	// path is below /nacos, without a slash at its end.
	path    string
	dialect dialect
	// routed is as the route has it.
	routed bool
	// values are the parameters of the query, then those of the form. What counts of several is in repeated.go.
	values url.Values
	// binds says that Spring reads the parameters, and no filter.
	binds bool
	// names are their names, each once, in the order in which they came.
	names []string
	// rules are those that its parameters are checked by.
	rules paramcheck.Rules
	// body is what was read of it, for forwarding.
	body []byte
	// answered are the headers of the answer.
	answered http.Header
	// may reports whether the sender may read more than what he asked about; nil: he may read everything.
	may func(auth.Resource) bool
}

// has reports whether a parameter was given, be it empty.
func (r *request) has(name string) bool { _, given := r.values[name]; return given }

// raw is a parameter as it was given, "" if it was not.
func (r *request) raw(name string) string {
	if r.binds {
		return r.joined(name)
	}
	return r.values.Get(name)
}

// required is a trimmed parameter, which must not be empty (Nacos: WebUtils.required).
func (r *request) required(name string) (string, *failure) {
	value := r.raw(name)
	if value == "" {
		return "", plain(http.StatusBadRequest, "Param '"+name+"' is required.")
	}
	return jackson.Trim(value), nil
}

// optional is a parameter, or the default where it is absent or blank; trimmed if Nacos reads it (WebUtils.optional),
// and not Spring.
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

// namespace of the request.
func (r *request) namespace() string { return r.optional("namespaceId", model.DefaultNamespace) }

// grouped splits a service name of the form group@@name.
func (r *request) grouped(name string) (model.Service, *failure) {
	if problem := nameProblem(name); problem != "" {
		return model.Service{}, plain(http.StatusBadRequest, problem).as(codeInvalid)
	}
	group, bare, _ := strings.Cut(name, "@@")
	return model.Service{Namespace: r.namespace(), Group: group, Name: bare}, nil
}

// nameProblem says what is wrong with a grouped name, "" if nothing (Nacos: NamingUtils.checkServiceNameFormat).
func nameProblem(name string) string {
	group, bare, split := strings.Cut(name, "@@")
	switch {
	case !split || bare == "":
		return "Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'"
	case group == "":
		return "Param 'serviceName' is illegal, groupName can't be empty"
	}
	return ""
}

// filterName puts the group in front of the service name where it is not there yet (Nacos: ServiceNameFilter).
func (r *request) filterName() *failure {
	r.groupName(r.raw("serviceName"))
	name := r.raw("serviceName")
	if jackson.Blank(name) {
		return nil
	}
	if problem := nameProblem(name); problem != "" {
		return page(http.StatusBadRequest, "Service name filter error,caused: "+problem+";")
	}
	return nil
}

// groupName makes a name with its group the name of the service that the request is about.
func (r *request) groupName(name string) {
	if jackson.Blank(name) {
		return
	}
	name = jackson.Trim(name)
	if !strings.Contains(name, "@@") {
		group := r.raw("groupName")
		if jackson.Blank(group) {
			group = model.DefaultGroup
		}
		name = group + "@@" + name
	}
	r.values.Set("serviceName", name)
}
