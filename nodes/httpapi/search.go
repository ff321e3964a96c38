package httpapi

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// serviceList handles GET /service/list: the bare names of a group's services. In Nacos 1.x the group * lists all, with
// grouped names.
func (s *Server) serviceList(r *request) (answer, *failure) {
	p, list := r.parameters(), "doms"
	var number, size int
	if r.dialect == v2 {
		number, size, list = p.integerOr("pageNo", "1"), min(p.integerOr("pageSize", "20"), maxPageSize), "services"
	} else {
		number, size = intOrZero(p.text("pageNo")), intOrZero(p.text("pageSize"))
	}
	if failed := p.failure(); failed != nil {
		return nil, failed
	}
	services, matches := s.options.Registry.Services(p.namespace()), func(registry.ServiceInfo) bool { return true }
	if s.nacos1() {
		var failed *failure
		if matches, failed = s.labelled(r); failed != nil && len(services) > 0 {
			return nil, failed
		}
	}
	group, names := p.group(), []string{}
	for _, info := range services {
		switch {
		case !matches(info):
		case group == "*" && s.nacos1():
			names = append(names, info.Service.GroupedName())
		case group == info.Service.Group:
			names = append(names, info.Service.Name)
		}
	}
	if start := pageStart(number, size); size < 0 && start < len(names) {
		return nil, badRange(start, start+size)
	}
	return map[string]any{"count": len(names), list: onPage(names, number, size)}, nil
}

// serviceNames handles GET /service/names: the grouped names that match a regular expression, in one namespace or all.
func (s *Server) serviceNames(r *request) (answer, *failure) {
	matches, failed := matcher(r.bound().textOr("expr", ""))
	names, count := map[string][]string{}, 0
	for _, namespace := range s.namespacesWanted(r) {
		if r.may != nil && !r.may(auth.Resource{Namespace: namespace}) {
			continue
		}
		found := []string{}
		for _, info := range s.options.Registry.Services(namespace) {
			if failed != nil {
				return nil, failed
			}
			if name := info.Service.GroupedName(); matches(name) {
				found = append(found, name)
			}
		}
		names[namespace] = found
		count += len(found)
	}
	return struct {
		// Nacos uses the wrong constant for "services".
		Names map[string][]string `json:"META-INF/services"`
		Count int                 `json:"count"`
	}{names, count}, nil
}

// namespacesWanted returns the requested namespace, or else all that have services.
func (s *Server) namespacesWanted(r *request) []string {
	if namespace := r.raw("namespaceId"); !jackson.Blank(namespace) {
		return []string{namespace}
	}
	return s.namespacesUsed()
}

// namespacesUsed returns the namespaces that have services, sorted.
func (s *Server) namespacesUsed() []string {
	used := map[string]bool{}
	s.options.Registry.CountServices(func(service model.Service) bool {
		used[service.Namespace] = true
		return true
	})
	return slices.Sorted(maps.Keys(used))
}

// braces matches escapes, character classes and any "{" that starts no repetition. Go takes the last literally; Java
// rejects it.
var braces = regexp.MustCompile(`\\[pP]\{[^}]*\}|\\.|\[\^?\]?(?:\\.|[^\]])*\]|\{(?:[^0-9]|$)`)

// matcher compiles an unanchored regular expression. Like Nacos, callers report the failure only if there is a name to
// match.
func matcher(expression string) (matches func(string) bool, failed *failure) {
	compiled, err := regexp.Compile(expression)
	if err == nil && slices.ContainsFunc(braces.FindAllString(expression, -1), func(found string) bool {
		return found[0] == '{'
	}) {
		err = errors.New("illegal repetition in " + strconv.Quote(expression) + `: write a literal brace as \{`)
	}
	if err != nil {
		return nil, badRequest(err.Error())
	}
	return compiled.MatchString, nil
}

// search returns the services that match the regular expressions serviceNameParam and groupNameParam (Nacos:
// CatalogServiceV2Impl.patternServices).
func (s *Server) search(r *request) (found []registry.ServiceInfo, failed *failure) {
	pattern := func(parameter string) (func(string) bool, *failure) {
		if jackson.Blank(r.raw(parameter)) {
			return matcher("")
		}
		return matcher(r.raw(parameter))
	}
	group, wrongGroup := pattern("groupNameParam")
	name, wrongName := pattern("serviceNameParam")
	for _, info := range s.options.Registry.Services(r.namespace()) {
		if failed := cmp.Or(wrongGroup, wrongName); failed != nil {
			return nil, failed
		}
		// Nacos joins both patterns, so an @@ within the name may separate them too.
		grouped := info.Service.GroupedName()
		matches := func(at int) bool { return group(grouped[:at]) && name(grouped[at+2:]) }
		if matches(len(info.Service.Group)) || matches(strings.LastIndex(grouped, "@@")) {
			found = append(found, info)
		}
	}
	return found, nil
}
