package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// namespaceJSON is a namespace as the console shows it (Nacos: core/namespace/model/Namespace).
type namespaceJSON struct {
	ID          string  `json:"namespace"`
	Name        string  `json:"namespaceShowName"`
	Description *string `json:"namespaceDesc"`
	Quota       int     `json:"quota"`
	Configs     int     `json:"configCount"`
	// Type is 0 for the public namespace and 2 for any other.
	Type int `json:"type"`
}

func shown(n registry.Namespace) namespaceJSON {
	return namespaceJSON{ID: n.ID, Name: n.Name, Description: n.Description, Quota: 200, Type: 2}
}

// publicNamespace returns the built-in namespace. Its id is empty here, though the naming API calls it public.
func publicNamespace() namespaceJSON {
	description := "Default Namespace"
	return namespaceJSON{Name: "public", Description: &description, Quota: 200}
}

func (s *Server) allNamespaces() []namespaceJSON {
	return append([]namespaceJSON{publicNamespace()}, each(s.options.Registry.Namespaces(), shown)...)
}

func (s *Server) namespaceOf(id string) (namespaceJSON, bool) {
	if jackson.Blank(id) {
		public := publicNamespace()
		public.ID = id
		return public, true
	}
	n, made := s.options.Registry.Namespace(id)
	return shown(n), made
}

// namespaceTaken reports whether a namespace has the id. The built-in one has the id public.
func (s *Server) namespaceTaken(id string) bool {
	_, made := s.options.Registry.Namespace(id)
	return made || id == model.DefaultNamespace
}

func namespaceExists(id string) *failure {
	return badRequest("the namespaceId is existed, namespaceId: " + id).as(codeNamespace)
}

// description returns the parameter namespaceDesc, nil where it is absent.
func (r *request) description() *string {
	if !r.has("namespaceDesc") {
		return nil
	}
	text := r.raw("namespaceDesc")
	return &text
}

// newNamespaceID returns a random UUID, for a namespace that was given no id.
func newNamespaceID() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// changeNamespace proposes a change and waits until it is visible here. In Nacos all members read one table.
func (s *Server) changeNamespace(r *request, kind registry.CommandKind, id, name string) *failure {
	if kind == registry.CreateNamespace && id == model.DefaultNamespace {
		return namespaceExists(id)
	}
	n := registry.Namespace{ID: id, Name: name, Description: r.description()}
	failed := s.propose(r, registry.Command{Kind: kind, Namespace: &n})
	if failed == nil {
		s.catchUp(r)
	}
	return failed
}

// catchUpTime bounds the wait of catchUp.
const catchUpTime = time.Second

// catchUp waits until this node has applied all committed entries. The wait is bounded, because there may be no leader.
func (s *Server) catchUp(r *request) {
	ctx, cancel := context.WithTimeout(r.Context(), catchUpTime)
	defer cancel()
	_ = s.options.Barrier(ctx) // after a timeout the change shows later
}

// namespaceList handles GET /namespace/list of versions 2 and 3.
func (s *Server) namespaceList(r *request) (answer, *failure) {
	list := s.allNamespaces()
	if r.v3() {
		list = each(list, namespaceV3)
	}
	return list, nil
}

// namespaceV3 gives the public namespace the id that it has in version 3.
func namespaceV3(n namespaceJSON) namespaceJSON {
	n.ID = cmp.Or(n.ID, model.DefaultNamespace)
	return n
}

// namespaceDetail handles GET /namespace of versions 2 and 3.
func (s *Server) namespaceDetail(r *request) (answer, *failure) {
	given, failed := r.texts("namespaceId")
	if failed != nil {
		return nil, failed
	}
	id := given[0]
	if r.v3() && id == model.DefaultNamespace {
		id = ""
	}
	n, made := s.namespaceOf(id)
	if !made {
		return nil, plain(http.StatusNotFound, "namespaceId [ "+id+" ] not exist").as(codeNamespaceUnknown)
	}
	if r.v3() {
		n = namespaceV3(n)
	}
	return n, nil
}

// namespaceForm reads id and name of a namespace (Nacos: NamespaceForm).
func (r *request) namespaceForm() (id, name string, failed *failure) {
	for _, field := range []string{"namespaceId", "namespaceName"} {
		if !r.has(field) {
			return "", "", missing("required parameter '" + field + "' is missing")
		}
	}
	if !legalNamespaceName(r.raw("namespaceName")) { // the parameter check lets an empty one pass
		problem := "namespaceName [" + r.raw("namespaceName") + "] contains illegal char"
		return "", "", badRequest(problem).as(codeNamespace)
	}
	return r.raw("namespaceId"), r.raw("namespaceName"), nil
}

// legalNamespaceName reports whether a display name is valid.
func legalNamespaceName(name string) bool { return name != "" && !strings.ContainsAny(name, "@#$%^&*") }

// takesName reports whether version 1 accepts a display name. Nacos 1.x accepts any.
func (s *Server) takesName(name string) bool { return s.nacos1() || legalNamespaceName(name) }

// createNamespace handles POST /v2/console/namespace.
func (s *Server) createNamespace(r *request) (answer, *failure) {
	id, name, failed := r.namespaceForm()
	if failed != nil {
		return nil, failed
	}
	switch id = jackson.Trim(id); {
	case id == "":
		id = newNamespaceID()
	case !legalNamespace.MatchString(id): // the parameter check sees only the first of several values
		return nil, badRequest("namespaceId [" + id + "] mismatch the pattern").as(codeNamespace)
	}
	return true, s.changeNamespace(r, registry.CreateNamespace, id, name)
}

// updateNamespace handles PUT /v2/console/namespace. An unknown namespace is ignored.
func (s *Server) updateNamespace(r *request) (answer, *failure) {
	id, name, failed := r.namespaceForm()
	if failed != nil {
		return nil, failed
	}
	return true, s.changeNamespace(r, registry.UpdateNamespace, id, name)
}

// deleteNamespace handles DELETE of a namespace in all versions. Its services stay.
func (s *Server) deleteNamespace(r *request) (answer, *failure) {
	given, failed := r.texts("namespaceId")
	if failed != nil {
		return nil, failed
	}
	return true, s.changeNamespace(r, registry.DeleteNamespace, given[0], "")
}

// namespacesV1 handles GET /v1/console/namespaces: all, one (show=all), or whether there is one
// (checkNamespaceIdExist=true).
func (s *Server) namespacesV1(r *request) (answer, *failure) {
	switch {
	case r.raw("show") == "all":
		given, failed := r.texts("namespaceId")
		if failed != nil {
			return nil, failed
		}
		n, made := s.namespaceOf(given[0])
		if !made {
			return nil, r.restFailure("namespaceId [ " + given[0] + " ] not exist")
		}
		return n, nil
	case r.raw("checkNamespaceIdExist") == "true":
		given, failed := r.texts("customNamespaceId")
		if failed != nil {
			return nil, failed
		}
		return s.namespaceTaken(given[0]), nil
	}
	return result(s.allNamespaces()), nil
}

var legalNamespace = regexp.MustCompile(`^[\w-]{1,128}$`)

// createNamespaceV1 handles POST /v1/console/namespaces. It answers false where version 2 gives a reason.
func (s *Server) createNamespaceV1(r *request) (answer, *failure) {
	given, failed := r.texts("customNamespaceId", "namespaceName")
	if failed != nil {
		return nil, failed
	}
	id, name := jackson.Trim(given[0]), given[1]
	if jackson.Blank(id) {
		id = newNamespaceID()
	}
	if s.namespaceTaken(id) || !legalNamespace.MatchString(id) || !s.takesName(name) {
		return false, nil
	}
	return true, s.changeNamespace(r, registry.CreateNamespace, id, name)
}

// updateNamespaceV1 handles PUT /v1/console/namespaces.
func (s *Server) updateNamespaceV1(r *request) (answer, *failure) {
	given, failed := r.texts("namespace", "namespaceShowName")
	if failed != nil || !s.takesName(given[1]) {
		return false, failed
	}
	return true, s.changeNamespace(r, registry.UpdateNamespace, given[0], given[1])
}

// serverState handles GET /v1/console/server/state: how this node is set up.
func (s *Server) serverState(*request) (answer, *failure) {
	mode := "standalone"
	if len(s.options.Members()) > 1 {
		mode = "cluster"
	}
	if s.nacos1() {
		return map[string]string{
			"version": releases[registry.Nacos1], "standalone_mode": mode, "function_mode": "naming",
		}, nil
	}
	_, port, _ := net.SplitHostPort(s.options.Self)
	return map[string]string{
		"startup_mode": mode, "version": releases[registry.Nacos2], "function_mode": "naming", "server_port": port,
		"auth_enabled":       strconv.FormatBool(s.options.Auth.On()),
		"login_page_enabled": "false", "console_ui_enabled": "false",
	}, nil
}

const actuatorMedia = "application/vnd.spring-boot.actuator.v3+json"

// actuator handles GET /actuator, the index of its endpoints.
func (s *Server) actuator(r *request) (answer, *failure) {
	type link struct {
		Reference string `json:"href"`
		Templated bool   `json:"templated"`
	}
	self := "http://" + r.Host + "/nacos/actuator"
	return typedJSON{actuatorMedia, map[string]map[string]link{"_links": {
		"self": {Reference: self}, "health": {Reference: self + "/health"},
		"health-path": {Reference: self + "/health/{*path}", Templated: true},
	}}}, nil
}

// actuatorHealth handles GET /actuator/health. A node that answers is up.
func (s *Server) actuatorHealth(*request) (answer, *failure) {
	return typedJSON{actuatorMedia, map[string]string{"status": "UP"}}, nil
}
