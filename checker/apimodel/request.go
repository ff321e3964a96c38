package apimodel

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"muster/model"
	"muster/model/api"
)

// request is a decoded exchange.
type request struct {
	Exchange
	api    part
	method string
	// reads is set if it cannot change what the model describes.
	reads bool
	// overtaken is set if a later write may have been applied first.
	overtaken bool
	// service is empty if the request names none, or names it in an unusual way.
	service model.Service
	// route is nil if the model does not describe the request. The fields below are then incomplete.
	route *route

	parameters parameters
	metadata   map[string]string
	checker    fields
	// instances has at least one element, which is made of defaults if the request is about no instance.
	instances []model.Instance
}

// parameters holds a query and a form, or the members of a JSON object. Members that are not strings stay in JSON.
type parameters map[string]string

func (r request) has(name string) bool     { _, has := r.parameters[name]; return has }
func (r request) instance() model.Instance { return r.instances[0] }
func (r request) period() interval         { return interval{r.From, r.To} }

func (r request) flag(name string, otherwise bool) bool {
	return r.parameters[name] == "true" || otherwise && !r.has(name)
}

func (r request) number(name string, otherwise float64) float64 {
	if n, err := strconv.ParseFloat(r.parameters[name], 64); err == nil {
		return n
	}
	return otherwise
}

// publisher returns who the request's instances belong to.
func (r request) publisher(ephemeral bool) publisher {
	if ephemeral && r.Connection != "" {
		return publisher{connection: r.Connection}
	}
	return publisher{address: r.instance().Address()}
}

func parse(e Exchange) request {
	r := request{Exchange: e}
	read := r.readHTTP
	if e.Connection != "" {
		read = r.readGRPC
	}
	name := read()
	if name == "" || !r.readService() {
		return r
	}
	route, hasGroup := r.find(name), strings.Contains(r.parameters["serviceName"], "@@")
	switch grouped := route != nil && route.parameters.Has("serviceName", api.Grouped); {
	case hasGroup && !grouped && r.api != version1: // only version 1 takes a name with or without its group
		r.service = model.Service{}
	case route != nil && (hasGroup || !grouped) && r.readValues():
		r.route = route
	}
	return r
}

// readHTTP reads the parameters, and returns the name of the route, or "" if the request is malformed.
func (r *request) readHTTP() string {
	method, target, _ := strings.Cut(r.Request, " ")
	path, query, _ := strings.Cut(target, "?")
	r.method, r.parameters = method, parameters{}
	r.reads = method == http.MethodGet && !strings.Contains(path, "/loader/") || strings.Contains(path, "/namespace")
	values, err := url.ParseQuery(query + "&" + r.Body)
	if err != nil || r.Body != "" && method == http.MethodGet {
		return ""
	}
	for name, given := range values {
		r.parameters[name] = given[0]
		if len(given) > 1 {
			return ""
		}
	}
	for prefix, part := range prefixes {
		if rest, has := strings.CutPrefix(path, prefix); has {
			r.api = part
			return method + " " + rest
		}
	}
	return ""
}

// readGRPC is like readHTTP.
func (r *request) readGRPC() string {
	r.api, r.reads = overGRPC, r.Request != HangUp && !strings.HasSuffix(r.Request, "InstanceRequest")
	r.parameters = members(cmp.Or(r.Body, "{}"))
	if r.parameters == nil || r.has("namespaceId") ||
		len(r.parameters) > 0 && (!r.has("namespace") || !r.has("groupName")) { // gRPC has no defaults for these
		return ""
	}
	name := strings.TrimSpace(r.Request + " " + r.parameters["type"])
	r.parameters.rename("namespace", "namespaceId")
	for _, irrelevant := range []string{"type", "module", "headers", "requestId", "udpPort"} {
		delete(r.parameters, irrelevant)
	}
	return name
}

// members returns the members of a JSON object, or nil if the text is something else. A null, and a string that
// holds an object or an array, become a text that is no usual value.
func members(text string) parameters {
	var object map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &object) != nil || object == nil {
		return nil
	}
	all := parameters{}
	for name, raw := range object {
		const unusual = "?"
		value := unusual
		if json.Unmarshal(raw, &value) != nil {
			value = string(raw)
		} else if strings.ContainsAny(value, "{[") {
			value = unusual
		}
		all[name] = value
	}
	return all
}

func (p parameters) rename(from, to string) {
	if value, has := p[from]; has {
		p[to] = value
		delete(p, from)
	}
}

// readService reads the service's name, and reports whether it is a usual one.
func (r *request) readService() bool {
	p := r.parameters
	group, name, hasGroup := strings.Cut(p["serviceName"], "@@")
	if !hasGroup {
		group, name = cmp.Or(p["groupName"], model.DefaultGroup), group
	}
	if !p.usual("namespaceId") || !p.usual("serviceName") || !p.usual("groupName") ||
		r.has("groupName") && p["groupName"] != group {
		return false
	}
	r.service = model.Service{Namespace: cmp.Or(p["namespaceId"], model.DefaultNamespace), Group: group, Name: name}
	return true
}
