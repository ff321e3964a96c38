package httpapi

import (
	"errors"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// raftForm handles POST /v3/admin/core/ops/raft. It reports a failed command; Nacos 3 always reports success.
func (s *Server) raftForm(r *request) (answer, *failure) {
	var command struct {
		Group   string `json:"groupId"`
		Command string `json:"command"`
		Value   string `json:"value"`
	}
	const method = "com.alibaba.nacos.core.controller.v3.CoreOpsControllerV3.raftOps"
	if problem := r.jsonBody(method, &command); problem != nil {
		return nil, thrown(problem.Error())
	}
	for _, field := range []struct{ name, value string }{{"command", command.Command}, {"value", command.Value}} {
		if jackson.Blank(field.value) {
			return nil, missing("Required parameter '" + field.name + "' type String is not present")
		}
	}
	if err := s.operate(r, command.Group, command.Command, command.Value); err != nil {
		return nil, exception(err.Error())
	}
	return nil, nil
}

// operate runs an operator's Raft command. The node has one group, which any of Nacos's group names, or "", addresses.
func (s *Server) operate(r *request, group, command, value string) error {
	switch {
	case group != "" && !slices.Contains(raftGroups[s.options.Profile], group):
		return errors.New("not this raft group : " + group)
	case !slices.Contains(s.options.RaftOperations, command):
		return errors.New("Not support command : " + command)
	}
	return s.options.Operate(r.Context(), command, value)
}

// setCoreLog handles PUT /v3/admin/core/ops/log. Like setLog, it changes nothing.
func (s *Server) setCoreLog(r *request) (answer, *failure) {
	if _, failed := s.setLogLevel(r); failed != nil {
		return nil, thrown(failed.text)
	}
	return nil, nil
}

// namespaceFormV3 reads a namespace's id and name. It generates a missing id and rejects "public".
func (r *request) namespaceFormV3() (id, name string, failed *failure) {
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

// changeNamespaceV3 handles POST and PUT /v3/admin/core/namespace.
func (s *Server) changeNamespaceV3(kind registry.CommandKind) handler {
	return func(r *request) (answer, *failure) {
		id, name, failed := r.namespaceFormV3()
		if failed != nil {
			return nil, failed
		}
		return true, s.changeNamespace(r, kind, id, name)
	}
}

// namespaceCount handles GET /v3/admin/core/namespace/check: how many namespaces have this id.
func (s *Server) namespaceCount(r *request) (answer, *failure) {
	given, failed := r.texts("namespaceId")
	if failed != nil {
		return nil, failed
	}
	if s.namespaceTaken(given[0]) {
		return 1, nil
	}
	return 0, nil
}

// moved adapts a loader command to version 3, whose envelope carries no data.
func moved(handle handler) handler {
	return func(r *request) (answer, *failure) {
		said, failed := handle(r)
		switch {
		case failed != nil:
			converted := *failed
			converted.form = formThrown
			return nil, &converted
		case said == "fail":
			return envelope{
				Code: codeServer, Message: codeNames[codeServer], Data: "Smart reload failed, please try again later.",
			}, nil
		}
		return nil, nil
	}
}

// tableCoreV3 returns the routes under /v3/admin/core that version 2 does not share.
func (s *Server) tableCoreV3() routeTable {
	alive := core(constant(ok)).public()
	const base = "/v3/admin/core/"
	return routeTable{
		base + "ops/raft": {post: core(s.raftForm)},
		base + "ops/ids":  {get: core(constant([]string{}))},
		base + "ops/log":  {put: core(s.setCoreLog)},

		base + "loader/current":            {get: core(s.connections)},
		base + "loader/cluster":            {get: core(s.loads)},
		base + "loader/reloadClient":       {post: core(moved(s.resetClient))},
		base + "loader/reloadCurrent":      {post: core(moved(s.keepClients))},
		base + "loader/smartReloadCluster": {post: core(moved(s.balance))},

		base + "namespace": {
			get: console(s.namespaceDetail), post: console(s.changeNamespaceV3(registry.CreateNamespace)),
			put: console(s.changeNamespaceV3(registry.UpdateNamespace)), del: console(s.deleteNamespace),
		},
		base + "namespace/list":  {get: console(s.namespaceList)},
		base + "namespace/check": {get: console(s.namespaceCount)},

		base + "state":           {get: core(s.serverState).public()},
		base + "state/liveness":  {get: alive},
		base + "state/readiness": {get: alive},
	}
}
