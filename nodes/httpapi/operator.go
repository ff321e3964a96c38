package httpapi

import (
	"net/http"
	"runtime"

	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// statusUp is the state of a node that answers.
const statusUp = "UP"

// metrics is GET /operator/metrics. The status alone unless onlyStatus=false.
func (s *Server) metrics(r *request) (answer, *failure) {
	p := r.parameters()
	if onlyStatus := p.isTrue("onlyStatus", true); p.failed != nil || onlyStatus {
		return map[string]string{"status": s.status()}, p.failed
	}
	counts := s.options.Registry.Counts()
	shown := s.figures(counts)
	if r.dialect == v1 {
		shown.ResponsibleInstances = &counts.ResponsibleInstances
	}
	return shown, nil
}

// metricsJSON are the figures of the metrics. cpu and load are -1, which is what Java says where it cannot measure
// them.
type metricsJSON struct {
	Status             string `json:"status"`
	Services           int    `json:"serviceCount"`
	Instances          int    `json:"instanceCount"`
	Subscribers        int    `json:"subscribeCount"`
	Clients            int    `json:"clientCount"`
	Connections        int    `json:"connectionBasedClientCount"`
	Ephemeral          int    `json:"ephemeralIpPortClientCount"`
	Persistent         int    `json:"persistentIpPortClientCount"`
	ResponsibleClients int    `json:"responsibleClientCount"`
	CPU                double `json:"cpu"`
	Load               double `json:"load"`
	Memory             double `json:"mem"`
	// ResponsibleInstances are shown in version 1 alone.
	ResponsibleInstances *int `json:"responsibleInstanceCount,omitempty"`
}

func (s *Server) figures(counts registry.Counts) metricsJSON {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return metricsJSON{
		Status: s.status(), Services: counts.Services, Instances: counts.Instances, Subscribers: counts.Subscribers,
		Clients:     counts.EphemeralClients + counts.PersistentClients + counts.Connections,
		Connections: counts.Connections, Ephemeral: counts.EphemeralClients, Persistent: counts.PersistentClients,
		ResponsibleClients: counts.ResponsibleClients, CPU: -1, Load: -1, Memory: double(float64(memory.HeapInuse) / float64(memory.HeapSys)),
	}
}

// distroClient is GET /operator/distro/client: who is responsible for an ip:port.
func (s *Server) distroClient(r *request) (answer, *failure) {
	p := r.bound()
	ip, port := p.text("ip"), p.text("port")
	return map[string]string{"responsibleServer": s.options.Owner(ip + ":" + port)}, p.failed
}

// setLog is PUT /operator/log: none of Nacos's loggers is here, and it ignores one that it does not know.
func (s *Server) setLog(r *request) (answer, *failure) {
	p := r.bound()
	p.text("logName")
	p.text("logLevel")
	if r.dialect == v1Core {
		return "200", p.failed
	}
	return ok, p.failed
}

// setSwitch is PUT /operator/switches. With debug=true Nacos sets a switch at one node alone; here all switches are the
// cluster's.
func (s *Server) setSwitch(r *request) (answer, *failure) {
	p, refused := r.bound(), http.StatusBadRequest
	if r.dialect == v2 {
		p = r.form("updateSwitchForm", map[string]javaType{"debug": javaBool}, formField{"entry", javaString}, formField{"value", javaString})
		refused = http.StatusInternalServerError
	}
	entry, value := p.text("entry"), p.text("value")
	p.primitiveFlag("debug")
	if p.failed != nil {
		return nil, p.failed
	}
	if r.dialect == v2 {
		entry = jackson.Trim(entry)
	}
	return ok, s.turnSwitch(r, entry, value, refused)
}

// turnSwitch sets a switch; a value that it does not take is answered with the status.
func (s *Server) turnSwitch(r *request, entry, value string, refused int) *failure {
	change, known := switchEntries[entry]
	if !known {
		return nil // as in Nacos: an entry that nobody knows changes nothing
	}
	switches := s.options.Registry.Switches()
	if err := change(&switches, value); err != nil {
		return plain(refused, err.Error())
	}
	return s.propose(r, registry.Command{Kind: registry.SetSwitches, Switches: &switches})
}

// switches is GET /operator/switches: the switches, and settings of Nacos that nothing here can change.
func (s *Server) switches(*request) (answer, *failure) {
	none := []string{}
	return struct {
		registry.Switches
		Weights        map[string]string `json:"adWeightMap"`
		Incremental    []string          `json:"incrementalList"`
		DistroExpired  int               `json:"distroServerExpiredMillis"`
		CheckWhiteList []string          `json:"healthCheckWhiteList"`
		Name           string            `json:"name"`
		Checksum       *string           `json:"checksum"`
	}{
		Switches: s.options.Registry.Switches(), Weights: map[string]string{}, Incremental: none, DistroExpired: 10000,
		CheckWhiteList: none, Name: "00-00---000-NACOS_SWITCH_DOMAIN-000---00-00",
	}, nil
}
