package modeled

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"muster/internal/base/pick"
	"muster/model"
	"muster/model/api"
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
	writes [][]string
	last   string
}

// drawn is a request, as in a model.Action.
type drawn struct {
	request, body string
	grpc          bool
}

// namingRoutes returns the method, path and parameters of the routes of naming, each as often as its weight says.
var namingRoutes = sync.OnceValues(func() (reads, writes [][]string) {
	for _, route := range api.Routes {
		fields := strings.Fields(route)
		weight, _ := strconv.Atoi(fields[0])
		switch copies := slices.Repeat([][]string{fields[1:]}, weight); {
		case !strings.Contains(fields[2], "/ns/"):
		case fields[1] == http.MethodGet:
			reads = append(reads, copies...)
		default:
			writes = append(writes, copies...)
		}
	}
	return reads, writes
})

var topicClusters = []string{model.DefaultCluster, model.DefaultCluster, "east", "east-2"}

func newTopic(random *rand.Rand, service model.Service, grpc bool) *topic {
	t := &topic{random: random, service: service, ephemeral: random.IntN(5) < 3, leased: random.IntN(2) == 0}
	if grpc {
		t.grpcPercent = pick.One(random, 0, 15, 40)
	}
	for _, n := range random.Perm(4)[:1+random.IntN(4)] {
		t.instances = append(t.instances, model.InstanceKey{
			IP: []string{"198.18.0.1", "198.18.0.11"}[n/2], Port: []int{80, 8080}[n%2],
			Cluster: pick.One(random, topicClusters...),
		})
	}
	// Each topic leaves out some kinds of writes, so that the others follow each other more often.
	_, writes := namingRoutes()
	used := map[string]bool{"POST instance": true}
	for _, route := range writes {
		_, path, _ := strings.Cut(route[1], "/ns/")
		kind := route[0] + " " + path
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
		route := pick.One(t.random, t.writes...)
		t.last = route[1]
		return t.overHTTP(route, t.values(t.instance()))
	}
	t.last = ""
	v := t.values(t.instance())
	members := map[string]any{
		"type":     pick.One(t.random, "registerInstance", "registerInstance", "deregisterInstance"),
		"instance": t.object(v, instanceMembers),
	}
	switch {
	case v["ephemeral"] == false:
		return t.overGRPC("PersistentInstanceRequest", members)
	case t.chance(35):
		return t.overGRPC("BatchInstanceRequest",
			map[string]any{"type": "batchRegisterInstance", "instances": t.several(instanceMembers)})
	}
	return t.overGRPC("InstanceRequest", members)
}

const instanceMembers = "ip! port! clusterName? ephemeral? weight? enabled? healthy? metadata?"

// heartbeats returns light heartbeats. Their gaps sometimes let an instance expire.
func (t *topic) heartbeats() (all []drawn) {
	for _, key := range t.instances {
		if t.ephemeral && !t.leased && t.chance(60) {
			route := strings.Fields("PUT /v1/ns/instance/beat serviceName@ namespaceId! ip! port! clusterName?")
			all = append(all, t.overHTTP(route, t.values(key)))
		}
	}
	return all
}

// readBack returns the read that shows most of the last write.
func (t *topic) readBack() drawn {
	path := "/v1/ns/instance/list"
	if strings.HasSuffix(t.last, "/service") || strings.HasSuffix(t.last, "/cluster") {
		path = pick.One(t.random, "/v2/ns/service", "/v1/ns/catalog/service")
	}
	route := []string{http.MethodGet, path, "serviceName!", "groupName?", "namespaceId!"}
	return t.overHTTP(route, t.values(t.instance()))
}

func (t *topic) read() drawn {
	v := t.values(t.instance())
	if reads, _ := namingRoutes(); !t.chance(t.grpcPercent) {
		return t.overHTTP(pick.One(t.random, reads...), v)
	}
	switch v["cluster"] = v["clusters"]; t.random.IntN(5) {
	case 0:
		return t.overGRPC("ServiceListRequest", t.object(v, "pageNo! pageSize!"))
	case 1, 2:
		return t.overGRPC("SubscribeServiceRequest", t.object(v, "subscribe! clusters?"))
	}
	return t.overGRPC("ServiceQueryRequest", t.object(v, "cluster? healthyOnly?"))
}

// instance returns one of the instances, and rarely its address in another cluster.
func (t *topic) instance() model.InstanceKey {
	key := pick.One(t.random, t.instances...)
	if t.chance(12) {
		key.Cluster = pick.One(t.random, topicClusters...)
	}
	return key
}

// several returns objects for some of the instances.
func (t *topic) several(members string) (all []any) {
	for _, n := range t.random.Perm(len(t.instances))[:1+t.random.IntN(len(t.instances))] {
		all = append(all, t.object(t.values(t.instances[n]), members))
	}
	return all
}

// values draws a value for each simple parameter.
func (t *topic) values(key model.InstanceKey) map[string]any {
	r := t.random
	checker := map[string]any{"type": pick.One(r, "NONE", "NONE", "TCP", "HTTP")}
	if checker["type"] == "HTTP" {
		checker["path"] = pick.One(r, "/health", "/ready")
	}
	return map[string]any{
		"namespaceId": t.service.Namespace, "groupName": t.service.Group, "serviceName": t.service.Name,
		"ip": key.IP, "port": key.Port, "clusterName": key.Cluster, "cluster": key.Cluster,
		"ephemeral": t.ephemeral != t.chance(4), "enabled": t.chance(70), "healthy": t.chance(50),
		"weight": pick.One(r, 0, 0.005, 1, 2, 2.5, 7, api.MaxWeight, api.MaxWeight+1), "metadata": t.metadata(),
		"protectThreshold": pick.One(r, 0, 0.3, 0.5, 0.7, 1), "healthChecker": checker,
		"checkPort": pick.One(r, 80, 9000), "useInstancePort4Check": t.chance(50),
		"clusters":    pick.One(r, key.Cluster, key.Cluster+","+pick.One(r, topicClusters...)),
		"healthyOnly": t.chance(70), "subscribe": t.chance(70), "pageNo": 1 + r.IntN(3), "pageSize": 1 + r.IntN(4),
	}
}

func (t *topic) metadata() map[string]string {
	metadata := map[string]string{}
	for range t.random.IntN(3) {
		metadata[pick.One(t.random, "zone", "Zone", "version")] = pick.One(t.random, "1", "2", "", api.Text(t.random))
	}
	if t.ephemeral && (t.leased || t.chance(8)) {
		metadata[model.UnhealthyAfterKey] = pick.One(t.random, "600000", "600000", "25000")
		metadata[model.RemovedAfterKey] = "900000"
	}
	return metadata
}

// implied holds the defaults of the parameters that say which instance is meant.
var implied = map[string]any{
	"namespaceId": model.DefaultNamespace, "groupName": model.DefaultGroup, "clusterName": model.DefaultCluster,
	"cluster": model.DefaultCluster, "ephemeral": true,
}

// object chooses among parameters that are marked as in api.Routes. It keeps those that say which instance is meant.
func (t *topic) object(values map[string]any, marked string) map[string]any {
	chosen := map[string]any{}
	for each := range strings.FieldsSeq(marked) {
		name := strings.TrimRight(each, "!?=@")
		usual, identifies := implied[name]
		optional := strings.HasSuffix(each, "?") || name == "namespaceId" || name == "beat"
		needed := identifies && usual != values[name] && t.chance(95) || name == "metadata" && t.leased && t.chance(70)
		if values[name] != nil && name != each && (!optional || needed || t.chance(55)) {
			chosen[name] = values[name]
		}
	}
	return chosen
}

func (t *topic) overHTTP(route []string, values map[string]any) drawn {
	method, path, marked := route[0], route[1], route[2:]
	if slices.Contains(marked, "serviceName@") || strings.HasPrefix(path, "/v1/") && t.chance(50) {
		values["serviceName"] = t.service.GroupedName()
	}
	values["beat"] = t.object(values, "ip! port! cluster? weight! metadata?")
	if slices.Contains(marked, "instances?") {
		values["instances"] = t.several("ip! port! clusterName? ephemeral?")
	}
	form := url.Values{}
	for name, value := range t.object(values, strings.Join(marked, " ")) {
		form.Set(name, parameterText(value))
	}
	if (method == http.MethodPost || method == http.MethodPut) && t.chance(50) {
		return drawn{request: method + " /nacos" + path, body: form.Encode()}
	}
	return drawn{request: fmt.Sprintf("%s /nacos%s?%s", method, path, form.Encode())}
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
