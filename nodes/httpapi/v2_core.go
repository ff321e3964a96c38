package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"muster/nodes/jackson"
)

// memberStates are the states that a member can be in (Nacos: NodeState).
var memberStates = []string{"STARTING", "UP", "SUSPICIOUS", "DOWN", "ISOLATION"}

// nodeList handles GET /v2/core/cluster/node/list; address is a prefix.
func (s *Server) nodeList(r *request) (answer, *failure) {
	state := r.raw("state")
	if !jackson.Blank(state) && !slices.Contains(memberStates, strings.ToUpper(state)) {
		return nil, badRequest("Illegal state: " + state).as(codeState)
	}
	return s.membersLike(func(m Member) bool {
		return strings.HasPrefix(m.Address, r.optional("address", "")) &&
			(jackson.Blank(state) || strings.EqualFold(m.State, state))
	}), nil
}

// putNodes handles PUT /v2/core/cluster/node/list. It changes nothing: only members' own reports count.
func (s *Server) putNodes(r *request) (answer, *failure) {
	var nodes []json.RawMessage
	const method = "public com.alibaba.nacos.api.model.v2.Result<java.lang.Boolean> " +
		"com.alibaba.nacos.core.controller.v2.NacosClusterControllerV2.updateNodes(" +
		"java.util.List<com.alibaba.nacos.core.cluster.Member>) " +
		"throws com.alibaba.nacos.api.exception.api.NacosApiException"
	if problem := r.jsonBody(method, &nodes); errors.As(problem, new(mediaError)) {
		return nil, badRequest(problem.Error()).as(codeMedia).bySpring()
	} else if problem != nil {
		return nil, missing(problem.Error()).bySpring()
	}
	if len(nodes) == 0 {
		return nil, missing("required parameter 'nodes' is missing")
	}
	return true, nil
}

// setLookup handles PUT /v2/core/cluster/lookup. The only source of members is the node's settings, which Nacos calls
// "file".
func (s *Server) setLookup(r *request) (answer, *failure) {
	switch kind := r.raw("type"); {
	case !r.has("type"):
		return nil, missing("required parameter 'type' is missing")
	case kind == "file":
		return true, nil
	default:
		problem := "The addressing mode exists : " + kind + ", just support : [[FILE_CONFIG]]"
		return nil, badRequest(problem).as(codeInvalid)
	}
}

// deleteNodes handles DELETE /v2/core/cluster/nodes, which Nacos switched off.
func (s *Server) deleteNodes(r *request) (answer, *failure) {
	p := r.bound()
	p.need("addresses", javaList)
	if p.failed != nil {
		return nil, p.failed
	}
	return restRefusal(http.StatusMethodNotAllowed, "DELETE "+r.path+" API not allow to use temporarily."), nil
}

// raftCommand returns the handler of POST /core/ops/raft in versions 1 and 2. class is the Java controller for error
// messages.
func (s *Server) raftCommand(class string) handler {
	method := "public com.alibaba.nacos.common.model.RestResult<java.lang.String> com.alibaba.nacos.core.controller." +
		class + ".raftOps(java.util.Map<java.lang.String, java.lang.String>)"
	return func(r *request) (answer, *failure) { return s.commandRaft(r, method) }
}

// commandRaft runs the command in the body.
func (s *Server) commandRaft(r *request, method string) (answer, *failure) {
	var command map[string]*string
	if problem := r.jsonBody(method, &command); problem != nil {
		return nil, r.restFailureOf(problem).bySpring()
	}
	text := func(name string) string { return jackson.OrNull(command[name]) }
	group := ""
	if _, named := command["groupId"]; named {
		group = text("groupId")
	}
	err := s.operate(r, group, text("command"), text("value"))
	if err == nil {
		return result(nil), nil
	}
	return restRefusal(http.StatusInternalServerError, err.Error()), nil
}

// setLogLevel handles PUT /v2/core/ops/log. Like setLog, it changes nothing.
func (s *Server) setLogLevel(r *request) (answer, *failure) {
	var level map[string]json.RawMessage
	const method = "public com.alibaba.nacos.common.model.RestResult<java.lang.Void> " +
		"com.alibaba.nacos.core.controller.v2." +
		"CoreOpsV2Controller.updateLog(com.alibaba.nacos.core.model.request.LogUpdateRequest)"
	if problem := r.jsonBody(method, &level); problem != nil {
		return nil, r.restFailureOf(problem).bySpring()
	}
	return result(nil), nil
}

// mediaError is the media type of a body that should be JSON.
type mediaError string

// Error returns Spring's message.
func (e mediaError) Error() string { return "Content type '" + string(e) + "' not supported" }

// jsonBody parses a JSON body (Spring: RequestResponseBodyMethodProcessor). method is the Java signature for error
// messages.
func (r *request) jsonBody(method string, into any) error {
	media := r.Header.Get("Content-Type")
	if media != "" && !strings.Contains(media, "json") {
		if !strings.Contains(media, "charset") {
			media += ";charset=UTF-8"
		}
		return mediaError(media)
	}
	if len(bytes.TrimSpace(r.body)) == 0 {
		return errors.New("Required request body is missing: " + method)
	}
	if err := jackson.Unmarshal(r.body, into); err != nil {
		return errors.New("JSON parse error: " + err.Error())
	}
	return nil
}
