package httpapi

import (
	"bytes"
	"math"
	"net/http"
	"strconv"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// appendInstancesNacos1 appends instances as JSON, with the additional fields of Nacos 1.x (naming/core/Instance).
func (s *Server) appendInstancesNacos1(b []byte, service model.Service, hosts []*registry.Host) []byte {
	b = append(b, '[')
	for i, h := range hosts {
		if i > 0 {
			b = append(b, ',')
		}
		one := push.AppendHosts(nil, service, []*registry.Host{h})
		id := s.options.Registry.InstanceClient(service, h.IP, h.Port, h.Cluster, h.Ephemeral)
		if h.Metadata == nil {
			one = bytes.Replace(one, []byte(`,"metadata":{}`), nil, 1)
		}
		b = append(b, one[1:len(one)-2]...) // strip "[" and "}]"
		b = strconv.AppendInt(append(b, `,"lastBeat":`...), s.options.Registry.LastBeat(service, id).UnixMilli(), 10)
		b = append(b, `,"marked":false`...)
		if h.App != "" {
			b = jackson.AppendText(append(b, `,"app":`...), h.App)
		}
		b = append(b, '}')
	}
	return append(b, ']')
}

// catalogPaceNacos1 handles GET /catalog/rt/service, the response times of health checks. They are not tracked, so
// every cluster appears unchecked.
func (s *Server) catalogPaceNacos1(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	if failed != nil {
		return nil, failed
	}
	if !known {
		return nil, badRequest("request service doesn't exist")
	}
	type pace struct {
		Name  string `json:"name"`
		Best  int64  `json:"checkRTBest"`
		Worst int64  `json:"checkRTWorst"`
		Now   int64  `json:"checkRTNormalized"`
	}
	clusters, minimum := []pace{}, int64(s.options.Registry.Switches().TCPHealth.Min)
	for _, name := range s.clustersOf(info) {
		clusters = append(clusters, pace{Name: name, Best: math.MaxInt64, Now: minimum})
	}
	return map[string][]pace{"clusters": clusters}, nil
}

// metricsNacos1 handles GET /operator/metrics. Raft has no task queue here, so its length is 0.
func (s *Server) metricsNacos1(*request) (answer, *failure) {
	counts := s.options.Registry.Counts()
	owned := s.options.Registry.CountServices(func(service model.Service) bool {
		return s.options.Owner(service.GroupedName()) == s.options.Self
	})
	return fields{
		"status": s.status(), "serviceCount": counts.Services, "instanceCount": counts.Instances,
		"responsibleServiceCount": owned, "responsibleInstanceCount": counts.ResponsibleInstances,
		"raftNotifyTaskCount": 0, "cpu": double(-1), "load": double(-1), "mem": heapShare(),
	}, nil
}

// serversNacos1 handles GET /operator/servers.
func (s *Server) serversNacos1(r *request) (answer, *failure) {
	onlyUp := equalsTrue(r.optional("healthy", "false"))
	return fields{"servers": s.membersLike(func(m Member) bool { return !onlyUp || m.State == statusUp })}, nil
}

// serverStatusNacos1 handles GET /operator/server/status, by which members reported before 1.4.0.
func (s *Server) serverStatusNacos1(r *request) (answer, *failure) {
	p := r.bound()
	p.text("serverStatus")
	return ok, p.failed
}

// distroStatusNacos1 handles GET /operator/distro/status.
func (s *Server) distroStatusNacos1(r *request) (answer, *failure) {
	if r.optional("action", "view") != "view" {
		return map[string]string{}, nil
	}
	return map[string][]memberJSON{"status": s.membersLike(func(Member) bool { return true })}, nil
}

// distroServerNacos1 handles GET /operator/distro/server: who is responsible for a service.
func (s *Server) distroServerNacos1(r *request) (answer, *failure) {
	info, known, failed := s.serviceNamed(r)
	if failed != nil {
		return nil, failed
	}
	if !known {
		return nil, badRequest("service not found")
	}
	return map[string]string{"responsibleServer": s.options.Owner(info.Service.GroupedName())}, nil
}

// clusterStateNacos1 handles GET /operator/cluster/state: this node in the Raft group.
func (s *Server) clusterStateNacos1(*request) (answer, *failure) {
	raft, state := s.options.Raft(), "FOLLOWER"
	if s.leads(raft) {
		state = "LEADER"
	}
	return struct {
		Address string `json:"ip"`
		Vote    string `json:"voteFor,omitempty"`
		Term    uint64 `json:"term"`
		State   string `json:"state"`
	}{s.options.Self, raft.Leader, raft.Term, state}, nil
}

// clusterReportNacos1 handles POST /v1/core/cluster/report. It always refuses: members report through package
// membership.
func (s *Server) clusterReportNacos1(*request) (answer, *failure) {
	return restRefusal(http.StatusBadRequest, "Node information is illegal"), nil
}

// namespaceLineNacos1 is a namespace without its description.
type namespaceLineNacos1 struct {
	namespaceJSON
	Description *string `json:"namespaceDesc,omitempty"`
}

// namespacesNacos1 handles GET /v1/console/namespaces. An unknown namespace is a 500 without a body.
func (s *Server) namespacesNacos1(r *request) (answer, *failure) {
	s.catchUp(r) // in Nacos all members read one table
	switch {
	case r.raw("show") == "all" && r.has("namespaceId"):
		n, made := s.namespaceOf(r.raw("namespaceId"))
		if !made {
			return nil, exception("")
		}
		if jackson.Blank(n.ID) {
			n.Name, *n.Description = "Public", "Public Namespace"
		}
		return n, nil
	case r.raw("show") == "all" || r.raw("checkNamespaceIdExist") == "true":
		return s.namespacesV1(r)
	}
	lines := []namespaceLineNacos1{}
	for _, n := range s.allNamespaces() {
		lines = append(lines, namespaceLineNacos1{namespaceJSON: n})
	}
	return result(lines), nil
}
