package httpapi

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"muster/model"
	"muster/nodes/auth"
)

// permit rejects an unauthorized request (Nacos: AuthFilter). Members may do everything.
func (s *Server) permit(r *request, route route) *failure {
	resets := route.resets && r.flag("reset", false)
	public := route.open && !resets
	if !s.options.Auth.On() || public || s.options.Auth.FromMember(r.Header.Get) {
		return nil
	}
	action := auth.Write
	safeMethod := r.Method == http.MethodGet || r.Method == http.MethodHead
	if safeMethod && !route.writes && !resets {
		action = auth.Read
	}
	sender, err := s.options.Auth.Identify(r.Context(), r.credentials())
	if err != nil {
		return r.refused(err)
	}
	r.may = func(resource auth.Resource) bool { return s.options.Auth.May(sender, auth.Read, resource) }
	if !s.options.Auth.May(sender, action, r.resource()) {
		return r.refused(auth.NotPermitted)
	}
	return nil
}

// refused converts an authentication error: 403 for a refusal, 503 if no decision is possible now.
func (r *request) refused(err error) *failure {
	status := http.StatusServiceUnavailable
	var refusal auth.Refusal
	if errors.As(err, &refusal) {
		status = http.StatusForbidden
	}
	if r.v3() {
		return plain(status, err.Error()).as(codeDenied).inResult()
	}
	return page(status, err.Error())
}

// credentials returns the credentials in the request's parameters or headers (Nacos:
// NacosAuthPluginService.identityNames).
func (r *request) credentials() auth.Credentials {
	shown := func(name string) string { return cmp.Or(r.raw(name), r.Header.Get(name)) }
	who := auth.Credentials{
		Token: cmp.Or(r.bearer(), shown("accessToken")), Name: shown("username"), Password: shown("password"),
		From: r.sender(),
	}
	// Prometheus cannot log in.
	if name, password, basic := r.BasicAuth(); basic && strings.HasPrefix(r.path, "/prometheus") {
		who.Name, who.Password = name, password
	}
	return who
}

// bearer returns the token in the Authorization header, or "".
func (r *request) bearer() string {
	if token, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); found {
		return token
	}
	return ""
}

// commands are the paths of the naming API that concern no single service. They need an operator's permission.
var commands = []string{
	"operator/", "ops/", "client", "instance/statuses", "distro/", "raft/", "api/", "health/server", "health/checkers",
	"service/selector/types",
}

// resource returns the service or operator's command that the request needs a permission for (Nacos:
// NamingHttpResourceParser).
func (r *request) resource() auth.Resource {
	if strings.HasPrefix(r.path, "/v1/auth/") || strings.HasPrefix(r.path, "/v3/auth/") {
		return auth.Resource{Accounts: true}
	}
	if strings.HasPrefix(r.path, "/prometheus") {
		return r.discoveryResource()
	}
	rest, client := strings.CutPrefix(r.path, "/v3/client/ns/")
	if !client {
		naming := false
		for _, base := range []string{"/v1/ns/", "/v2/ns/", "/v3/admin/ns/"} {
			if below, found := strings.CutPrefix(r.path, base); found {
				rest, naming = below, true
			}
		}
		begins := func(command string) bool { return strings.HasPrefix(rest, command) }
		if !naming || slices.ContainsFunc(commands, begins) {
			return auth.Resource{Command: r.path}
		}
	}
	// Filters and handlers differ in which of several values they use, so these need the wider permission.
	// Spring joins even equal ones: "a" twice is "a,a". Only version 1 reads the parameters of instances itself.
	joins := !r.v1Naming() || !strings.HasPrefix(rest, "instance")
	ambiguous := func(name string) bool {
		return joins && len(r.values[name]) > 1 ||
			slices.ContainsFunc(r.values[name], func(value string) bool { return value != r.raw(name) })
	}
	group, name := r.optional("groupName", ""), r.optional("serviceName", "")
	switch {
	case ambiguous("namespaceId"):
		return auth.Resource{Namespace: "*"}
	case ambiguous("groupName"), ambiguous("serviceName"), name == "" && strings.Contains(r.joined("dom"), "@@"):
		return auth.Resource{Namespace: r.namespace()}
	case rest == "service/names", rest == "catalog/services", rest == "service/list" && r.v3():
		return auth.Resource{Namespace: r.namespace()} // these search all groups
	case rest == "service/list":
		return auth.Resource{Namespace: r.namespace(), Group: cmp.Or(group, model.DefaultGroup)}
	}
	if inName, bare, grouped := strings.Cut(name, "@@"); grouped {
		if group != "" && group != inName {
			// The route decides which group counts, so demand the whole namespace.
			return auth.Resource{Namespace: r.namespace()}
		}
		group, name = inName, bare
	}
	return auth.Resource{Namespace: r.namespace(), Group: cmp.Or(group, model.DefaultGroup), Service: name}
}
