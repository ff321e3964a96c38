package httpapi

import (
	"encoding/json"
	"net"
	"net/http"
	"strconv"
	"strings"

	"muster/nodes/registry"
)

// releases are those of Nacos that the profiles are like.
var releases = map[registry.Profile]string{registry.Nacos1: "1.4.8", registry.Nacos2: "2.5.1"}

// raftGroups are the names of Nacos's Raft groups. This node has one, which it shows under all of them.
var raftGroups = map[registry.Profile][]string{
	registry.Nacos1: {"nacos_config", "naming_persistent_service"},
	registry.Nacos2: {
		"nacos_config", "naming_instance_metadata", "naming_persistent_service", "naming_persistent_service_v2", "naming_service_metadata",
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
	// The others are those of Nacos 2.x.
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
			"raftPort": strconv.Itoa(port - 1000), "version": releases[s.options.Profile],
		},
	}
	if !s.nacos1() {
		shown.Extend["readyToUpgrade"], shown.Extend["supportGrayModel"] = true, true
		shown.Abilities, shown.GRPC = abilities, true
	}
	return shown
}

// membersLike are the members that match.
func (s *Server) membersLike(matches func(Member) bool) []memberJSON {
	members, raft := []memberJSON{}, s.options.Raft()
	for _, m := range s.options.Members() {
		if matches(m) {
			members = append(members, s.memberJSON(m, raft))
		}
	}
	return members
}

// inRest puts a handler's results into the envelope that version 1 has for the core.
func inRest(handle handler) handler {
	return func(r *request) (answer, *failure) {
		data, failed := handle(r)
		return result(data), failed
	}
}

// nodeSelf is GET /v1/core/cluster/self and /v2/core/cluster/node/self.
func (s *Server) nodeSelf(*request) (answer, *failure) {
	for _, m := range s.membersLike(func(m Member) bool { return m.Address == s.options.Self }) {
		return m, nil
	}
	return nil, plain(http.StatusInternalServerError, "caused: this node is no member of its cluster;")
}

// clusterNodes is GET /v1/core/cluster/nodes; keyword is the beginning of an address.
func (s *Server) clusterNodes(r *request) (answer, *failure) {
	return s.membersLike(func(m Member) bool { return strings.HasPrefix(m.Address, r.optional("keyword", "")) }), nil
}

// simpleNodes is GET /v1/core/cluster/simple/nodes: the members' addresses.
func (s *Server) simpleNodes(*request) (answer, *failure) {
	addresses := []string{}
	for _, m := range s.options.Members() {
		addresses = append(addresses, m.Address)
	}
	return addresses, nil
}

// nodeHealth is GET /v1/core/cluster/health and /v2/core/cluster/node/self/health. A node that answers is up.
func (s *Server) nodeHealth(*request) (answer, *failure) { return statusUp, nil }

// clusterLeave is POST /v1/core/cluster/server/leave, which Nacos switched off.
func (s *Server) clusterLeave(r *request) (answer, *failure) {
	var members []string
	if problem := r.jsonBody("public com.alibaba.nacos.common.model.RestResult<java.lang.String> "+
		"com.alibaba.nacos.core.controller.NacosClusterController.leave(java.util.Collection<java.lang.String>,java.lang.Boolean) "+
		"throws java.lang.Exception", &members); problem != nil {
		return nil, r.restFailureOf(problem)
	}
	return restRefusal(http.StatusMethodNotAllowed, r.path+" API not allow to use temporarily."), nil
}

// alive is GET /v1/console/health/liveness and readiness.
func (s *Server) alive(*request) (answer, *failure) { return "OK", nil }

// report is POST /v1/core/cluster/report. Members report to each other over gRPC, where they prove who they are: what
// is said here changes nothing, and is answered with this node's own state.
func (s *Server) report(r *request) (answer, *failure) {
	var member struct {
		Address string `json:"address"`
		Port    int    `json:"port"`
	}
	if problem := r.jsonBody("public com.alibaba.nacos.common.model.RestResult<java.lang.String> "+
		"com.alibaba.nacos.core.controller.NacosClusterController.report(com.alibaba.nacos.core.cluster.Member)", &member); problem != nil {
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
		return nil, plain(http.StatusInternalServerError, "caused: "+err.Error()+";")
	}
	return result(string(text)), nil
}

// switchLookup is POST /v1/core/cluster/switch/lookup, the older form of setLookup.
func (s *Server) switchLookup(r *request) (answer, *failure) {
	p := r.bound()
	switch kind := p.text("type"); {
	case p.failed != nil:
		return nil, p.failed
	case kind == "file":
		return result(nil), nil
	case kind == "address-server": // nothing was set up that could be asked
		return restRefusal(http.StatusInternalServerError, "java.net.UnknownHostException: jmenv.tbsite.net"), nil
	default:
		return restRefusal(http.StatusInternalServerError, "The addressing mode exists : "+kind+", just support : [[file, address-server]]"), nil
	}
}

// oldGenerators is GET /v1/core/ops/idInfo: there are no generators of ids.
func (s *Server) oldGenerators(*request) (answer, *failure) { return result(struct{}{}), nil }

// restRefusal is a refusal that comes with the status of a success.
func restRefusal(code int, why string) restResult { return restResult{Code: code, Message: &why} }
