package httpapi

import (
	"errors"
	"maps"
	"net/http"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// raftForm is POST /v3/admin/core/ops/raft. Nacos 3 tells of success whatever came of the command; here one that was
// refused says why.
func (s *Server) raftForm(r *request) (answer, *failure) {
	var command struct {
		Group   string `json:"groupId"`
		Command string `json:"command"`
		Value   string `json:"value"`
	}
	if problem := r.jsonBody("com.alibaba.nacos.core.controller.v3.CoreOpsControllerV3.raftOps", &command); problem != nil {
		return nil, thrown(problem.Error())
	}
	for _, field := range []struct{ name, value string }{{"command", command.Command}, {"value", command.Value}} {
		if jackson.Blank(field.value) {
			return nil, missing("Required parameter '" + field.name + "' type String is not present")
		}
	}
	if err := s.operate(r, command.Group, command.Command, command.Value); err != nil {
		return nil, plain(http.StatusInternalServerError, err.Error())
	}
	return nil, nil
}

// operate carries out an operator's command for a Raft group. All groups of Nacos are one here, so that a command for
// one, or for "", is a command for all.
func (s *Server) operate(r *request, group, command, value string) error {
	switch {
	case group != "" && !slices.Contains(raftGroups[s.options.Profile], group):
		return errors.New("not this raft group : " + group)
	case !slices.Contains(s.options.RaftOperations, command):
		return errors.New("Not support command : " + command)
	}
	return s.options.Operate(r.Context(), command, value)
}

// setCoreLog is PUT /v3/admin/core/ops/log: none of Nacos's loggers is here.
func (s *Server) setCoreLog(r *request) (answer, *failure) {
	if _, failed := s.setLogLevel(r); failed != nil {
		return nil, thrown(failed.text)
	}
	return nil, nil
}

// namespaceForm3 reads a namespace's id and name; the id may be absent. public is always there.
func (r *request) namespaceForm3() (id, name string, failed *failure) {
	id, name = jackson.Trim(r.raw("namespaceId")), r.raw("namespaceName")
	switch {
	case name == "":
		return "", "", missing("required parameter 'namespaceName' is missing")
	case id == "":
		return newNamespaceID(), name, nil
	case id == model.DefaultNamespace:
		return "", "", namespaceExists(id)
	}
	return id, name, nil
}

// changeNamespace3 is POST and PUT /v3/admin/core/namespace.
func (s *Server) changeNamespace3(kind registry.CommandKind) handler {
	return func(r *request) (answer, *failure) {
		id, name, failed := r.namespaceForm3()
		if failed != nil {
			return nil, failed
		}
		return true, s.changeNamespace(r, kind, id, name)
	}
}

// namespaceCount is GET /v3/admin/core/namespace/check: how many namespaces have this id.
func (s *Server) namespaceCount(r *request) (answer, *failure) {
	given, failed := r.texts("namespaceId")
	if failed != nil {
		return nil, failed
	}
	if _, made := s.options.Registry.Namespace(given[0]); made || given[0] == model.DefaultNamespace {
		return 1, nil
	}
	return 0, nil
}

// moved is one of the loader's commands in an envelope that holds nothing.
func moved(handle handler) handler {
	return func(r *request) (answer, *failure) {
		said, failed := handle(r)
		switch {
		case failed != nil:
			told := *failed
			told.form = formThrown
			return nil, &told
		case said == "fail":
			return envelope{Code: codeServer, Message: codeNames[codeServer], Data: "Smart reload failed, please try again later."}, nil
		}
		return nil, nil
	}
}

// tableCore3 lists what operators may ask of version 3 about the cluster.
func (s *Server) tableCore3() map[string]map[string]route {
	open := func(handle handler) route { return route{handle: handle, result: true, open: true} }
	alive := open(func(*request) (answer, *failure) { return ok, nil })
	const (
		get, post, put, del = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete
		base                = "/v3/admin/core/"
	)
	return map[string]map[string]route{
		base + "cluster/node/self":        {get: core(s.nodeSelf)},
		base + "cluster/node/self/health": {get: core(s.nodeHealth)},
		base + "cluster/node/list":        {get: core(s.nodeList), put: core(s.putNodes)},
		base + "cluster/lookup":           {put: core(s.setLookup)},

		base + "ops/raft": {post: core(s.raftForm)},
		base + "ops/ids":  {get: core(func(*request) (answer, *failure) { return []string{}, nil })},
		base + "ops/log":  {put: core(s.setCoreLog)},

		base + "loader/current":            {get: core(s.connections)},
		base + "loader/cluster":            {get: core(s.loads)},
		base + "loader/reloadClient":       {post: core(moved(s.resetClient))},
		base + "loader/reloadCurrent":      {post: core(moved(s.remainClients))},
		base + "loader/smartReloadCluster": {post: core(moved(s.balance))},

		base + "namespace": {
			get: console(s.namespaceDetail), post: console(s.changeNamespace3(registry.CreateNamespace)),
			put: console(s.changeNamespace3(registry.UpdateNamespace)), del: console(s.deleteNamespace),
		},
		base + "namespace/list":  {get: console(s.namespaceList)},
		base + "namespace/check": {get: console(s.namespaceCount)},

		base + "state":           {get: open(s.serverState)},
		base + "state/liveness":  {get: alive},
		base + "state/readiness": {get: alive},
	}
}

// tableThree lists version 3.
func (s *Server) tableThree() map[string]map[string]route {
	table := s.tableClient3()
	maps.Copy(table, s.tableAdmin3())
	maps.Copy(table, s.tableCore3())
	return table
}
