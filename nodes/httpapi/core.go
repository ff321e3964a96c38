package httpapi

import (
	"encoding/json"
	"net"
	"net/http"
	"strconv"
	"strings"

	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// releases are the Nacos versions that the profiles imitate.
var releases = map[registry.Profile]string{registry.Nacos1: "1.4.8", registry.Nacos2: "2.5.1"}

// raftGroups are the names of Nacos's Raft groups. This node has one, which it shows under all of them.
var raftGroups = map[registry.Profile][]string{
	registry.Nacos1: {"nacos_config", "naming_persistent_service"},
	registry.Nacos2: {
		"nacos_config", "naming_instance_metadata", "naming_persistent_service", "naming_persistent_service_v2",
		"naming_service_metadata",
	},
}

// memberJSON is a member of the cluster (Nacos: core/cluster/Member).
type memberJSON struct {
	IP       string         `json:"ip"`
	Port     int            `json:"port"`
	State    string         `json:"state"`
	Extend   map[string]any `json:"extendInfo"`
	Address  string         `json:"address"`
	Failures int            `json:"failAccessCnt"`
	// Only Nacos 2.x has these.
	Abilities any  `json:"abilities,omitempty"`
	GRPC      bool `json:"grpcReportEnabled,omitempty"`
}

// abilities of every member (Nacos: ServerAbilities).
var abilities = map[string]map[string]bool{
	"remoteAbility": {"supportRemoteConnection": true, "grpcReportEnabled": true},
	"configAbility": {"supportRemoteMetrics": false},
	"namingAbility": {"supportJraft": true},
}

func (s *Server) memberJSON(m Member, raft RaftGroup) memberJSON {
	host, text, err := net.SplitHostPort(m.Address)
	port, portErr := strconv.Atoi(text)
	if err != nil || portErr != nil {
		host, port = m.Address, 0
	}
	type group struct {
		Leader  string   `json:"leader"`
		Members []string `json:"raftGroupMember"`
		Term    uint64   `json:"term"`
	}
	groups := map[string]group{}
	for _, name := range raftGroups[s.options.Profile] {
		groups[name] = group{raft.Leader, raft.Members, raft.Term}
	}
	shown := memberJSON{
		IP: host, Port: port, State: m.State, Address: m.Address, Failures: m.Failures, Extend: map[string]any{
			"lastRefreshTime": m.Refreshed.UnixMilli(), "raftMetaData": map[string]any{"metaDataMap": groups},
			"raftPort": strconv.Itoa(port + rpc.RaftOffset), "version": releases[s.options.Profile],
		},
	}
	if !s.nacos1() {
		shown.Extend["readyToUpgrade"], shown.Extend["supportGrayModel"] = true, true
		shown.Abilities, shown.GRPC = abilities, true
	}
	return shown
}

// membersLike returns the members that match.
func (s *Server) membersLike(matches func(Member) bool) []memberJSON {
	members, raft := []memberJSON{}, s.options.Raft()
	for _, m := range s.options.Members() {
		if matches(m) {
			members = append(members, s.memberJSON(m, raft))
		}
	}
	return members
}

// inRest wraps a handler's result in a restResult.
func inRest(handle handler) handler {
	return func(r *request) (answer, *failure) {
		data, failed := handle(r)
		return result(data), failed
	}
}

// nodeSelf handles GET /v1/core/cluster/self and /v2/core/cluster/node/self.
func (s *Server) nodeSelf(*request) (answer, *failure) {
	for _, m := range s.membersLike(func(m Member) bool { return m.Address == s.options.Self }) {
		return m, nil
	}
	return nil, exception("caused: this node is not a member of its cluster;")
}

// clusterNodes handles GET /v1/core/cluster/nodes; keyword is the beginning of an address.
func (s *Server) clusterNodes(r *request) (answer, *failure) {
	return s.membersLike(func(m Member) bool { return strings.HasPrefix(m.Address, r.optional("keyword", "")) }), nil
}

// simpleNodes handles GET /v1/core/cluster/simple/nodes: the members' addresses.
func (s *Server) simpleNodes(*request) (answer, *failure) {
	return each(s.options.Members(), func(m Member) string { return m.Address }), nil
}

// clusterLeave handles POST /v1/core/cluster/server/leave, which Nacos switched off.
func (s *Server) clusterLeave(r *request) (answer, *failure) {
	var members []string
	const method = "public com.alibaba.nacos.common.model.RestResult<java.lang.String> " +
		"com.alibaba.nacos.core.controller.NacosClusterController.leave(" +
		"java.util.Collection<java.lang.String>,java.lang.Boolean) " +
		"throws java.lang.Exception"
	if problem := r.jsonBody(method, &members); problem != nil {
		return nil, r.restFailureOf(problem)
	}
	return restRefusal(http.StatusMethodNotAllowed, r.path+" API not allow to use temporarily."), nil
}

// report handles POST /v1/core/cluster/report. It changes nothing and answers with this node's state: members report
// over authenticated gRPC instead.
func (s *Server) report(r *request) (answer, *failure) {
	var member struct {
		Address string `json:"address"`
		Port    int    `json:"port"`
	}
	const method = "public com.alibaba.nacos.common.model.RestResult<java.lang.String> " +
		"com.alibaba.nacos.core.controller.NacosClusterController.report(com.alibaba.nacos.core.cluster.Member)"
	if problem := r.jsonBody(method, &member); problem != nil {
		return nil, r.restFailureOf(problem)
	}
	if member.Address == "" || member.Port == 0 {
		return restRefusal(http.StatusBadRequest, "Node information is illegal"), nil
	}
	self, failed := s.nodeSelf(r)
	if failed != nil {
		return nil, failed
	}
	text, err := json.Marshal(self)
	if err != nil {
		return nil, internalError(err)
	}
	return result(string(text)), nil
}

// switchLookup handles POST /v1/core/cluster/switch/lookup, the older form of setLookup.
func (s *Server) switchLookup(r *request) (answer, *failure) {
	p := r.bound()
	switch kind := p.text("type"); {
	case p.failed != nil:
		return nil, p.failed
	case kind == "file":
		return result(nil), nil
	case kind == "address-server": // the answer of a Nacos without an address server
		return restRefusal(http.StatusInternalServerError, "java.net.UnknownHostException: jmenv.tbsite.net"), nil
	default:
		return restRefusal(http.StatusInternalServerError,
			"The addressing mode exists : "+kind+", just support : [[file, address-server]]"), nil
	}
}

// idInfo handles GET /v1/core/ops/idInfo: there are no generators of ids.
func (s *Server) idInfo(*request) (answer, *failure) { return result(struct{}{}), nil }

// restRefusal returns an error that is sent with status 200.
func restRefusal(code int, why string) restResult { return restResult{Code: code, Message: &why} }

// leads reports whether this node is the group's leader.
func (s *Server) leads(raft RaftGroup) bool {
	own, err := rpc.Offset(s.options.Self, rpc.RaftOffset)
	return err == nil && raft.Leader == own
}
