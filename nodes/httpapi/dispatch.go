package httpapi

import (
	"net/http"
	pathpkg "path"
	"slices"
	"strings"
)

// answer takes a request through the filters to its handler.
func (s *Server) answer(w http.ResponseWriter, r *http.Request) (answer, *failure) {
	if failed := checkRequestLine(r); failed != nil {
		return nil, failed
	}
	path := strings.TrimPrefix(r.URL.Path, "/nacos")
	req := &request{Request: r, path: strings.TrimSuffix(path, "/"), answered: w.Header(), rules: s.options.Rules}
	req.escapes = !s.nacos1()
	if allowOrigin(req.answered, r) {
		return noContent{}, nil
	}
	if failed := s.closed(req); failed != nil {
		return nil, failed
	}
	verbs, known := s.routes[routePath(req.path)]
	route, allowed := verbs[verbOf(r.Method, req.v1Naming())]
	if fallback, found := verbs[anyVerb]; found && !allowed && r.Method != http.MethodOptions {
		route, allowed = fallback, true
	}
	switch {
	case req.v1Naming() && !allowed:
		return nil, page(http.StatusNotImplemented, "no such api:"+r.Method+":"+r.URL.Path)
	case !known:
		return nil, page(http.StatusNotFound, "No message available")
	case !allowed && r.Method == http.MethodOptions:
		w.Header().Set("Allow", allowedVerbs(verbs))
		return noContent{}, nil
	case !allowed:
		failed := req.restFailure("Request method '" + r.Method + "' not supported")
		failed.bare = http.StatusMethodNotAllowed
		return nil, failed
	}
	return s.handle(w, req, route)
}

// handle reads, authorizes and checks a request, and calls the handler of its route.
func (s *Server) handle(w http.ResponseWriter, req *request, route route) (answer, *failure) {
	req.dialect, req.routed = s.dialectOf(req, route), route.routed
	release, failed := s.reserveBody(req.ContentLength)
	if failed != nil {
		return nil, failed
	}
	defer release()
	if failed := req.read(w, s.readsForm(req)); failed != nil {
		return nil, failed
	}
	if route.mapped != nil {
		if failed := route.mapped(req); failed != nil {
			return nil, failed
		}
	}
	if failed := s.permit(req, route); failed != nil {
		return nil, failed
	}
	if failed := s.checkDeadline(req); failed != nil {
		return nil, failed
	}
	switch {
	case req.v1Naming():
		if result, failed := s.beforeV1Naming(req, route); result != nil || failed != nil {
			return result, failed
		}
	case route.check != nil:
		if failed := route.check(req); failed != nil {
			return nil, failed
		}
	}
	req.binds = !req.v1Naming()
	result, failed := route.handle(req)
	switch {
	case route.result:
		result, failed = inEnvelope(result), failed.inResult()
	case route.caused:
		failed = failed.asCause()
	}
	return result, failed
}

// checkRequestLine rejects what Tomcat or Spring's firewall would not pass to Nacos.
func checkRequestLine(r *http.Request) *failure {
	const rejected = "The request was rejected because the URL "
	switch at := r.URL.Path; {
	case !legalTarget(r.RequestURI):
		return tomcatError(http.StatusBadRequest)
	case r.Method == http.MethodTrace:
		return tomcatError(http.StatusMethodNotAllowed)
	case methodLabel(r.Method) == unknownMethod:
		return tomcatError(http.StatusInternalServerError)
	case !strings.HasPrefix(at, "/nacos") || !strings.HasPrefix(pathpkg.Clean(at), "/nacos"):
		return tomcatError(http.StatusNotFound)
	case strings.Contains(at+"/", "/./") || strings.Contains(at+"/", "/../"):
		return page(http.StatusInternalServerError, rejected+"was not normalized.")
	}
	for _, text := range []string{";", "//"} {
		if strings.Contains(r.URL.Path, text) {
			return page(http.StatusInternalServerError, rejected+`contained a potentially malicious String "`+text+`"`)
		}
	}
	return nil
}

// routePath returns a path's key in the route table, which omits path variables.
func routePath(path string) string {
	for _, above := range []string{statusesPath, discoveryPath} {
		if rest, below := strings.CutPrefix(path, above); below && rest != "" {
			return above
		}
	}
	return path
}

// legalTarget reports whether Tomcat accepts a request target. It rejects non-ASCII, some punctuation, and escaped
// slashes in the path.
func legalTarget(target string) bool {
	inQuery := false
	for i := range len(target) {
		switch c := target[i]; {
		case plainInTarget[c]:
		case c == '?':
			inQuery = true
		case c == '%':
			escape := target[i:min(i+3, len(target))]
			if !inQuery && (strings.EqualFold(escape, "%2f") || strings.EqualFold(escape, "%5c")) {
				return false
			}
		case inQuery || c != '[' && c != ']':
			return false
		}
	}
	return true
}

// plainInTarget marks the bytes that are allowed anywhere in a request target. It is a table because every request is
// checked.
var plainInTarget = func() (plain [256]bool) {
	for c := '!'; c <= '~'; c++ {
		plain[c] = !strings.ContainsRune("?%[]\"#<>\\^`{|}", c)
	}
	return plain
}()

// readsForm reports whether a form in the body is parsed. Tomcat parses it for POST, and Spring's FormContentFilter for
// PUT, PATCH and DELETE. Nacos 1.x ignores the form of a POST to the naming API.
func (s *Server) readsForm(r *request) bool {
	switch r.Method {
	case http.MethodPost:
		return !s.nacos1() || !r.v1Naming()
	case http.MethodPut, http.MethodPatch, http.MethodDelete:
		return true
	}
	return isMultipart(r.Header.Get("Content-Type"))
}

// reserveBody charges a long body to the shared budget until release is called. An unknown length counts as bodyLimit.
func (s *Server) reserveBody(length int64) (release func(), failed *failure) {
	if length >= 0 && length <= shortBody {
		return func() {}, nil
	}
	if length < 0 || length > bodyLimit {
		length = bodyLimit
	}
	release = func() { s.bodies.Add(-length) }
	if s.bodies.Add(length) > bodyBudget {
		release()
		return nil, plain(http.StatusServiceUnavailable,
			"caused: too many large request bodies are being read, retry later or send a smaller one;")
	}
	return release, nil
}

// beforeV1Naming runs the filters of /v1/ns. The result is not nil if another node answered.
func (s *Server) beforeV1Naming(req *request, route route) (answer, *failure) {
	if s.nacos1() {
		req.inSets()
		req.groupName(req.eitherOf("serviceName", "dom")) // the handlers validate it
	} else if failed := req.filterName(); failed != nil {
		return nil, failed
	} else {
		req.inSets()
	}
	if route.routed {
		if answer, failed := s.forward(req, route); answer != nil || failed != nil {
			return answer, failed
		}
	}
	if s.nacos1() {
		return nil, nil // Nacos 1.x has no parameter check
	}
	if route.check != nil {
		return nil, route.check(req)
	}
	return nil, req.checkNaming()
}

// v1Naming reports whether the request is for version 1 of the naming API.
func (r *request) v1Naming() bool { return strings.HasPrefix(r.path+"/", "/v1/ns/") }

// anyVerb is the table's key for all methods.
const anyVerb = "*"

// allowedVerbs returns the header Allow of a path.
func allowedVerbs(verbs methods) string {
	names := []string{http.MethodOptions}
	for verb := range verbs {
		if verb == anyVerb {
			return "GET,HEAD,POST,PUT,PATCH,DELETE,OPTIONS"
		}
		names = append(names, verb)
		if verb == http.MethodGet {
			names = append(names, http.MethodHead)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ",")
}

// verbOf maps HEAD to GET, except under /v1/ns, whose routing filter rejects HEAD.
func verbOf(method string, naming bool) string {
	if method == http.MethodHead && !naming {
		return http.MethodGet
	}
	return method
}
