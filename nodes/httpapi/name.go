package httpapi

import (
	"net/http"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
)

// How a request names its service.

// service returns the service of a request about instances.
func (p *parameters) service() (service model.Service) {
	var failed *failure
	switch name := p.text("serviceName"); {
	case p.failed != nil:
	case p.by == byNacos:
		service, failed = p.grouped(name)
	default:
		service, failed = p.named(name)
	}
	p.refuse(failed)
	return service
}

// serviceOrBlank is like service, for the routes at which version 1 treats a blank name as that of an unknown service.
func (p *parameters) serviceOrBlank() model.Service {
	if p.dialect == v2 {
		return p.service()
	}
	return p.unsplitService()
}

// namespace returns the namespace. Spring applies the default to an empty value only, so a blank one is a name.
func (p *parameters) namespace() string { return p.textOr("namespaceId", model.DefaultNamespace) }

// group returns the parameter groupName, by the same rule.
func (p *parameters) group() string { return p.textOr("groupName", model.DefaultGroup) }

// groupedService returns a service that must be named as group@@name in every version.
func (p *parameters) groupedService() model.Service {
	service, failed := p.grouped(p.text("serviceName"))
	p.refuse(failed)
	service.Namespace = p.namespace()
	return service
}

// serviceForm returns the reader for a request about services. Version 3 and the POST and PUT of version 2 bind a form
// (Nacos: ServiceForm).
func (r *request) serviceForm() *parameters {
	if r.dialect == v2 && (r.v3() || r.Method == http.MethodPost || r.Method == http.MethodPut) {
		return r.form("serviceForm",
			map[string]javaType{"ephemeral": javaBoolean, "protectThreshold": javaFloat}, serviceNameField)
	}
	return r.bound()
}

// unsplitService returns the service of a request about services. From version 2 on its name is not split, even one
// like a@@b, which no instance can have.
func (p *parameters) unsplitService() model.Service {
	service := model.Service{Name: p.text("serviceName"), Group: p.group()}
	if p.dialect != v2 {
		service = p.uncheckedService()
	}
	service.Namespace = p.namespace()
	return service
}

// checkBlank rejects a service with a blank name or group (Nacos: NamingUtils.getGroupedName).
func checkBlank(service model.Service) *failure {
	switch {
	case jackson.Blank(service.Name):
		return blank("serviceName")
	case jackson.Blank(service.Group):
		return blank("groupName")
	}
	return nil
}

// named returns the service that group and name give when they are joined and split again, as Nacos does
// (NamingUtils.getGroupedName, getServiceName). Anything behind a second @@ is lost. A name such as @@a leaves an empty
// one, which only reads and registrations reject.
func (p *parameters) named(name string) (model.Service, *failure) {
	service := model.Service{Namespace: p.namespace(), Group: p.group(), Name: name}
	if failed := checkBlank(service); failed != nil {
		return service, failed
	}
	parts := splitJava(service.GroupedName(), "@@")
	switch {
	case len(parts) > 1:
		service.Group, service.Name = parts[0], parts[1]
	case p.Method == http.MethodDelete && !strings.HasSuffix(p.path, "/batch"):
		service.Name = ""
	default:
		return service, thrown(outOfBounds(len(parts)))
	}
	if p.Method == http.MethodGet || p.Method == http.MethodPost {
		return service, checkBlank(service)
	}
	return service, nil
}

// grouped splits a service name of the form group@@name.
func (r *request) grouped(name string) (model.Service, *failure) {
	if problem := nameProblem(name); problem != "" {
		return model.Service{}, badRequest(problem).as(codeInvalid)
	}
	group, bare, _ := strings.Cut(name, "@@")
	return model.Service{Namespace: r.namespace(), Group: group, Name: bare}, nil
}

// nameProblem returns the error message for a malformed grouped name, or "" (Nacos:
// NamingUtils.checkServiceNameFormat).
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

// filterName qualifies and validates the parameter serviceName (Nacos: ServiceNameFilter).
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

// groupName sets the parameter serviceName to name, prefixed with the group if it has none.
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

// uncheckedService splits the parameter serviceName without validating it. A malformed name gives a service that does
// not exist.
func (r *request) uncheckedService() model.Service {
	group, name, _ := strings.Cut(jackson.Trim(r.raw("serviceName")), "@@")
	return model.Service{Namespace: r.namespace(), Group: group, Name: name}
}
