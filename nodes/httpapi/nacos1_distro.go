package httpapi

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
)

// datumKey is the key prefix of a service's ephemeral instances (Nacos 1.x: KeyBuilder).
const datumKey = "com.alibaba.nacos.naming.iplist.ephemeral."

// serviceOfDatum parses such a key.
func serviceOfDatum(key string) (service model.Service, is bool) {
	rest, is := strings.CutPrefix(key, datumKey)
	namespace, name, split := strings.Cut(rest, "##")
	if !is || !split || nameProblem(name) != "" {
		return service, false
	}
	group, bare, _ := strings.Cut(name, "@@")
	return model.Service{Namespace: namespace, Group: group, Name: bare}, true
}

// datumJSON is a service's list as members of Nacos 1.x exchange it. The timestamp is constant here.
type datumJSON struct {
	Key   string `json:"key"`
	Value struct {
		Instances json.RawMessage `json:"instanceList"`
	} `json:"value"`
	Timestamp int64 `json:"timestamp"`
}

// distroDatumNacos1 handles GET /distro/datum: lists of ephemeral instances, by the keys in the body.
func (s *Server) distroDatumNacos1(r *request) (answer, *failure) {
	var wanted struct {
		Keys string `json:"keys"`
	}
	if jackson.Unmarshal(r.body, &wanted) != nil {
		return nil, exception("caused: JSON parse error;")
	}
	found := map[string]datumJSON{}
	for _, key := range strings.Split(wanted.Keys, ",") {
		if service, is := serviceOfDatum(key); is {
			s.addDatum(found, service)
		}
	}
	return typedJSON{"application/octet-stream", found}, nil
}

// distroDatumsNacos1 handles GET /distro/datums: all lists of ephemeral instances.
func (s *Server) distroDatumsNacos1(*request) (answer, *failure) {
	found := map[string]datumJSON{}
	for _, namespace := range s.namespacesUsed() {
		for _, info := range s.options.Registry.Services(namespace) {
			s.addDatum(found, info.Service)
		}
	}
	return typedJSON{"application/octet-stream", found}, nil
}

// addDatum adds the list of a service's ephemeral instances, if it has any.
func (s *Server) addDatum(to map[string]datumJSON, service model.Service) {
	hosts := slices.DeleteFunc(slices.Clone(s.options.Registry.View(service).Hosts), func(h *registry.Host) bool {
		return !h.Ephemeral
	})
	if len(hosts) == 0 {
		return
	}
	datum := datumJSON{Key: datumKey + service.Namespace + "##" + service.GroupedName(), Timestamp: 1}
	datum.Value.Instances = s.appendInstancesNacos1(nil, service, hosts)
	to[datum.Key] = datum
}

// instanceDatum is an instance in such a list.
type instanceDatum struct {
	ID        string            `json:"instanceId"`
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Weight    float64           `json:"weight"`
	Healthy   bool              `json:"healthy"`
	Enabled   bool              `json:"enabled"`
	Cluster   string            `json:"clusterName"`
	App       string            `json:"app"`
	Metadata  map[string]string `json:"metadata"`
	Ephemeral *bool             `json:"ephemeral"`
}

// takeDatumNacos1 handles PUT /distro/datum. It applies the lists like a peer's sync. A list that the responsible node
// does not know expires again.
func (s *Server) takeDatumNacos1(r *request) (answer, *failure) {
	if media, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";"); media != mediaJSON {
		return nil, exception("Content type '" + r.Header.Get("Content-Type") + "' not supported")
	}
	var given map[string]struct {
		Value struct {
			Instances []instanceDatum `json:"instanceList"`
		} `json:"value"`
	}
	if err := jackson.Unmarshal(r.body, &given); err != nil {
		return nil, exception("JSON parse error: " + err.Error())
	}
	if len(given) == 0 {
		return nil, exception("receive empty entity!")
	}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		if service, is := serviceOfDatum(key); is {
			if failed := s.takeList(service, given[key].Value.Instances); failed != nil {
				return nil, failed
			}
		}
	}
	return ok, nil
}

// takeList replaces a service's ephemeral instances.
func (s *Server) takeList(service model.Service, list []instanceDatum) *failure {
	listed := map[string]bool{}
	for _, i := range list {
		if !legalWeight(i.Weight) || !paramcheck.LegalCluster(i.Cluster) {
			continue // no registration could have made it
		}
		id := s.options.Registry.InstanceClient(service, i.IP, i.Port, i.Cluster, true)
		listed[id] = true
		instance := registry.ServicePublished{Service: service, Published: registry.Published{
			IP: i.IP, Port: i.Port, Cluster: i.Cluster, Healthy: i.Healthy, Weight: i.Weight, Enabled: i.Enabled,
			InstanceID: i.ID, App: i.App, Metadata: i.Metadata,
		}}
		data := registry.ClientData{ID: id, Published: []registry.ServicePublished{instance}}
		if err := s.options.Registry.ApplyList(data); err != nil {
			return exception(err.Error())
		}
	}
	for _, p := range s.options.Registry.Publishers(service) {
		if !listed[p.ClientID] {
			if err := s.options.Registry.RemoveSynced(p.ClientID, 0); err != nil {
				return exception(err.Error())
			}
		}
	}
	return nil
}

// takeChecksumNacos1 handles PUT /distro/checksum. It changes nothing: members compare their lists in package distro.
func (s *Server) takeChecksumNacos1(r *request) (answer, *failure) {
	p := r.bound()
	p.text("source")
	return ok, p.failed
}
