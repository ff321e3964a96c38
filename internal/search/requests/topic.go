package requests

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"muster/model"
	"muster/model/api"
	"muster/model/seeded"
)

// topic draws requests about one service. It uses few values, all in their usual forms, so that requests often meet.
type topic struct {
	random    *rand.Rand
	service   model.Service
	ephemeral bool
	// grpcPercent is the share of requests over gRPC.
	grpcPercent int
	// leased is set if the instances ask for timeouts that outlast the run.
	leased    bool
	instances []model.InstanceKey
	// writes holds the routes that it writes with. last is the path of the last one that it drew.
	writes []api.Route
	last   string
}

// drawn is a request, as in a model.Action.
type drawn struct {
	request, body string
	grpc          bool
}

// namingRoutes returns the routes of naming, each as often as its weight says.
var namingRoutes = sync.OnceValues(func() (reads, writes []api.Route) {
	for _, route := range api.Weighted(api.Routes) {
		switch {
		case !strings.Contains(route.Path, "/ns/"):
		case route.Method == http.MethodGet:
			reads = append(reads, route)
		default:
			writes = append(writes, route)
		}
	}
	return reads, writes
})

// The parameters and the members of JSON objects that package api does not list.
var (
	ofService      = api.ParseParameters("serviceName! groupName? namespaceId!")
	ofLightBeat    = api.ParseParameters("serviceName@ namespaceId! ip! port! clusterName?")
	ofFullBeat     = api.ParseParameters("ip! port! cluster? weight! metadata?")
	ofBatchItem    = api.ParseParameters("ip! port! clusterName? ephemeral?")
	ofInstance     = api.ParseParameters("ip! port! clusterName? ephemeral? weight? enabled? healthy? metadata?")
	ofPage         = api.ParseParameters("pageNo! pageSize!")
	ofSubscription = api.ParseParameters("subscribe! clusters?")
	ofQuery        = api.ParseParameters("cluster? healthyOnly?")
)

var topicClusters = []string{model.DefaultCluster, model.DefaultCluster, "east", "east-2"}

func newTopic(random *rand.Rand, service model.Service, grpc bool) *topic {
	t := &topic{random: random, service: service, ephemeral: random.IntN(5) < 3, leased: random.IntN(2) == 0}
	if grpc {
		t.grpcPercent = seeded.Pick(random, 0, 15, 40)
	}
	for _, n := range random.Perm(4)[:1+random.IntN(4)] {
		t.instances = append(t.instances, model.InstanceKey{
			IP: []string{"198.18.0.1", "198.18.0.11"}[n/2], Port: []int{80, 8080}[n%2],
			Cluster: seeded.Pick(random, topicClusters...),
		})
	}
	// Each topic leaves out some kinds of writes, so that the others follow each other more often.
	_, writes := namingRoutes()
	used := map[string]bool{"POST instance": true}
	for _, route := range writes {
		_, path, _ := strings.Cut(route.Path, "/ns/")
		kind := route.Method + " " + path
		if _, decided := used[kind]; !decided {
			used[kind] = t.chance(60)
		}
		if used[kind] {
			t.writes = append(t.writes, route)
		}
	}
	return t
}

func (t *topic) chance(percent int) bool { return t.random.IntN(100) < percent }

func (t *topic) write() drawn {
	if !t.chance(t.grpcPercent) {
		route := seeded.Pick(t.random, t.writes...)
		t.last = route.Path
		return t.overHTTP(route, t.values(t.instance()))
	}
	t.last = ""
	v := t.values(t.instance())
	members := map[string]any{
		"type":     seeded.Pick(t.random, "registerInstance", "registerInstance", "deregisterInstance"),
		"instance": t.object(v, ofInstance),
	}
	switch {
	case v["ephemeral"] == false:
		return t.overGRPC("PersistentInstanceRequest", members)
	case t.chance(35):
		return t.overGRPC("BatchInstanceRequest",
			map[string]any{"type": "batchRegisterInstance", "instances": t.several(ofInstance)})
	}
	return t.overGRPC("InstanceRequest", members)
}

// heartbeats returns light heartbeats. Their gaps sometimes let an instance expire.
func (t *topic) heartbeats() (all []drawn) {
	for _, key := range t.instances {
		if t.ephemeral && !t.leased && t.chance(60) {
			route := api.Route{Method: http.MethodPut, Path: "/v1/ns/instance/beat", Parameters: ofLightBeat}
			all = append(all, t.overHTTP(route, t.values(key)))
		}
	}
	return all
}

// readBack returns the read that shows most of the last write.
func (t *topic) readBack() drawn {
	path := "/v1/ns/instance/list"
	if strings.HasSuffix(t.last, "/service") || strings.HasSuffix(t.last, "/cluster") {
		path = seeded.Pick(t.random, "/v2/ns/service", "/v1/ns/catalog/service")
	}
	return t.overHTTP(api.Route{Method: http.MethodGet, Path: path, Parameters: ofService}, t.values(t.instance()))
}

func (t *topic) read() drawn {
	v := t.values(t.instance())
	if !t.chance(t.grpcPercent) {
		reads, _ := namingRoutes()
		return t.overHTTP(seeded.Pick(t.random, reads...), v)
	}
	v["cluster"] = v["clusters"]
	switch t.random.IntN(5) {
	case 0:
		return t.overGRPC("ServiceListRequest", t.object(v, ofPage))
	case 1, 2:
		return t.overGRPC("SubscribeServiceRequest", t.object(v, ofSubscription))
	}
	return t.overGRPC("ServiceQueryRequest", t.object(v, ofQuery))
}

// instance returns one of the instances, and rarely its address in another cluster.
func (t *topic) instance() model.InstanceKey {
	key := seeded.Pick(t.random, t.instances...)
	if t.chance(12) {
		key.Cluster = seeded.Pick(t.random, topicClusters...)
	}
	return key
}

// several returns objects for some of the instances.
func (t *topic) several(members api.Parameters) (all []any) {
	for _, n := range t.random.Perm(len(t.instances))[:1+t.random.IntN(len(t.instances))] {
		all = append(all, t.object(t.values(t.instances[n]), members))
	}
	return all
}

// values draws a value for each simple parameter.
func (t *topic) values(key model.InstanceKey) map[string]any {
	r := t.random
	checker := map[string]any{"type": seeded.Pick(r, "NONE", "NONE", "TCP", "HTTP")}
	if checker["type"] == "HTTP" {
		checker["path"] = seeded.Pick(r, "/health", "/ready")
	}
	return map[string]any{
		"namespaceId": t.service.Namespace, "groupName": t.service.Group, "serviceName": t.service.Name,
		"ip": key.IP, "port": key.Port, "clusterName": key.Cluster, "cluster": key.Cluster,
		"ephemeral": t.ephemeral != t.chance(4), "enabled": t.chance(70), "healthy": t.chance(50),
		"weight": seeded.Pick(r, 0, 0.005, 1, 2, 2.5, 7, api.MaxWeight, api.MaxWeight+1), "metadata": t.metadata(),
		"protectThreshold": seeded.Pick(r, 0, 0.3, 0.5, 0.7, 1), "healthChecker": checker,
		"checkPort": seeded.Pick(r, 80, 9000), "useInstancePort4Check": t.chance(50),
		"clusters":    seeded.Pick(r, key.Cluster, key.Cluster+","+seeded.Pick(r, topicClusters...)),
		"healthyOnly": t.chance(70), "subscribe": t.chance(70), "pageNo": 1 + r.IntN(3), "pageSize": 1 + r.IntN(4),
	}
}

func (t *topic) metadata() map[string]string {
	metadata := map[string]string{}
	for range t.random.IntN(3) {
		metadata[seeded.Pick(t.random, "zone", "Zone", "version")] = seeded.Pick(t.random, "1", "2", "",
			api.Text(t.random))
	}
	if t.ephemeral && (t.leased || t.chance(8)) {
		metadata[model.UnhealthyAfterKey] = seeded.Pick(t.random, "600000", "600000", "25000")
		metadata[model.RemovedAfterKey] = "900000"
	}
	return metadata
}

// implied holds the defaults of the parameters that say which instance is meant.
var implied = map[string]any{
	"namespaceId": model.DefaultNamespace, "groupName": model.DefaultGroup, "clusterName": model.DefaultCluster,
	"cluster": model.DefaultCluster, "ephemeral": true,
}

// object chooses among parameters. It keeps those that say which instance is meant.
func (t *topic) object(values map[string]any, parameters api.Parameters) map[string]any {
	chosen := map[string]any{}
	for _, p := range parameters {
		usual, identifies := implied[p.Name]
		optional := p.Mark == api.Optional || p.Name == "namespaceId" || p.Name == "beat"
		needed := identifies && usual != values[p.Name] && t.chance(95)
		leases := p.Name == "metadata" && t.leased && t.chance(70)
		if values[p.Name] == nil || p.Mark == api.Rare {
			continue
		}
		if !optional || needed || leases || t.chance(55) {
			chosen[p.Name] = values[p.Name]
		}
	}
	return chosen
}

func (t *topic) overHTTP(r api.Route, values map[string]any) drawn {
	mustGroup := r.Parameters.Has("serviceName", api.Grouped)
	choosesGroup := !mustGroup && strings.HasPrefix(r.Path, "/v1/") && t.chance(50)
	if mustGroup || choosesGroup {
		values["serviceName"] = t.service.GroupedName()
	}
	values["beat"] = t.object(values, ofFullBeat)
	if r.Parameters.Has("instances", api.Optional) {
		values["instances"] = t.several(ofBatchItem)
	}
	form := url.Values{}
	for name, value := range t.object(values, r.Parameters) {
		form.Set(name, parameterText(value))
	}
	takesForm := r.Method == http.MethodPost || r.Method == http.MethodPut
	if takesForm && t.chance(50) {
		return drawn{request: r.Name(), body: form.Encode()}
	}
	return drawn{request: r.Name() + "?" + form.Encode()}
}

func (t *topic) overGRPC(name string, members map[string]any) drawn {
	members["namespace"], members["groupName"] = t.service.Namespace, t.service.Group
	if name != "ServiceListRequest" {
		members["serviceName"] = t.service.Name
	}
	return drawn{name, parameterText(members), true}
}

// parameterText returns a string as it is, and other values in JSON.
func parameterText(value any) string {
	if text, is := value.(string); is {
		return text
	}
	text, _ := json.Marshal(value) // topics draw only what can be encoded
	return string(text)
}
