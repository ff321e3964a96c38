package requests

import (
	"slices"
	"strings"
)

// Parameters that many routes have.
const (
	ofService  = " serviceName! groupName? namespaceId!"
	ofInstance = ofService + " ip! port! clusterName?"
	ofState    = " weight? enabled? healthy? ephemeral? metadata?"
)

// clusterRoutes are the routes of a Cluster's sequences. They add to routes what a Nacos 2 does not have.
var clusterRoutes = slices.Concat(slices.DeleteFunc(slices.Clone(routes), isMetrics), shared("/v3/admin"), []string{
	"3 GET /v1/ns/instance/list" + ofService + " clusters? healthyOnly? udpPort= app?",
	"2 GET /v1/ns/instance/list" + ofService + " clusters? healthyOnly? read!",
	"1 OPTIONS /v1/ns/instance",
	"1 PUT /v2/ns/health/instance" + ofInstance + " healthy!",
	"1 GET /v2/ns/instance/statuses/DEFAULT_GROUP@@s-${run}",
	"2 GET /prometheus/namespaceId/n-${run}",
	"1 GET /prometheus/namespaceId/n-${run}/service/s-${run}",

	"4 POST /v3/client/ns/instance" + ofInstance + ofState + " heartBeat",
	"2 POST /v3/client/ns/instance" + ofInstance + " heartBeat=",
	"2 DELETE /v3/client/ns/instance" + ofInstance + " ephemeral?",
	"3 GET /v3/client/ns/instance/list" + ofService + " clusterName? healthyOnly?",
	"3 GET /v3/admin/ns/instance" + ofInstance,
	"4 GET /v3/admin/ns/instance/list" + ofService + " clusterName! healthyOnly?",
	"7 PUT /v3/admin/ns/instance/partial" + ofInstance + " weight? enabled? metadata? ephemeral",
	"3 GET /v3/admin/ns/service/list namespaceId= pageNo? pageSize? withInstances? ignoreEmptyService? " +
		"serviceNameParam? groupNameParam?",
	"2 GET /v3/admin/ns/service/subscribers" + ofService + " pageNo? pageSize? aggregation?",
	"1 GET /v3/admin/ns/service/selector/types",
	"2 PUT /v3/admin/ns/cluster" + ofService + " clusterName! checkPort! useInstancePort4Check! healthChecker! " +
		"metadata?",
	"1 PUT /v3/admin/ns/health/instance" + ofInstance + " healthy!",
	"1 GET /v3/admin/ns/health/checkers",
	"1 GET /v3/admin/ns/client/distro ip! port!",
	"1 GET /v3/admin/core/namespace namespaceId!",
	"1 GET /v3/admin/core/namespace/check namespaceId!",
	"2 POST /v3/admin/core/namespace namespaceId! namespaceName! namespaceDesc?",
	"1 PUT /v3/admin/core/namespace namespaceId! namespaceName! namespaceDesc?",
	"1 DELETE /v3/admin/core/namespace namespaceId!",

	// Only Nacos 1.x has these.
	"2 GET /v1/ns/api/srvIPXT dom! namespaceId! clusters? healthyOnly?",
	"1 GET /v1/ns/catalog/rt/service serviceName@ namespaceId!",
	"1 GET /v1/ns/operator/distro/server serviceName@ namespaceId!",
	"1 PUT /v1/ns/service/checksum serviceName@ namespaceId!",
})

// isMetrics reports whether a route returns the node's counts. Nacos 1.x does so whatever the parameters.
func isMetrics(route string) bool { return strings.Contains(route, "/metrics") }

// shared returns the routes that a later version has in common with version 2, below its prefix and with less weight.
func shared(prefix string) (list []string) {
	for _, route := range routes {
		fields := strings.Fields(route)
		method := fields[1]
		switch path, _ := strings.CutPrefix(fields[2], "/v2"); {
		case path == "/ns/instance" && method != "GET" && method != "PATCH", path == "/ns/instance/metadata/batch",
			path == "/ns/service", strings.HasPrefix(path, "/ns/client"), strings.HasPrefix(path, "/core/cluster/"):
			fields[0], fields[2] = string('0'+(route[0]-'0'+1)/2), prefix+path
			list = append(list, strings.Join(fields, " "))
		}
	}
	return list
}

// globalRoutes read or change the state of the whole cluster. Only a sequence that runs alone can use them.
var globalRoutes = []string{
	"5 PUT /v1/ns/operator/switches entry! value! debug",
	"3 PUT /v2/ns/operator/switches entry! value! debug",
	"2 PUT /v3/admin/ns/ops/switches entry! value! debug",
	"4 GET /v1/ns/operator/switches", "1 GET /v2/ns/operator/switches", "1 GET /v3/admin/ns/ops/switches",
	"2 GET /v1/ns/operator/metrics onlyStatus?", "1 GET /v2/ns/operator/metrics onlyStatus?",
	"1 GET /v3/admin/ns/ops/metrics onlyStatus?",
	"1 GET /v1/ns/operator/push/state detail? reset?", "1 GET /v1/ns/operator/servers healthy?",
	"2 GET /v2/ns/client/list", "1 GET /v3/admin/ns/client/list", "1 GET /v1/ns/api/allDomNames",
	"1 GET /v1/ns/service/names expr?", "1 GET /prometheus",
	"2 GET /v1/console/namespaces", "2 GET /v2/console/namespace/list", "1 GET /v3/admin/core/namespace/list",
	"1 GET /v1/console/server/state", "1 GET /v3/admin/core/state", "1 GET /actuator", "1 GET /actuator/health",
	"1 GET /v1/core/cluster/self", "1 GET /v1/core/cluster/simple/nodes", "1 GET /v2/core/cluster/node/self",
	"1 GET /v2/core/loader/current", "1 GET /v2/core/loader/cluster", "1 GET /v3/admin/core/loader/current",
	"1 GET /v2/core/loader/reloadCurrent count! redirectAddress?",
	"1 GET /v2/core/loader/reloadClient connectionId! redirectAddress?",
	"1 POST /v3/admin/core/loader/reloadClient connectionId! redirectAddress?",
	"1 GET /v1/ns/health/server", "1 GET /v1/core/ops/idInfo",
}

// switches are the entries of the operator's switches, each with values for it.
var switches = [][]string{
	{"defaultInstanceEphemeral", "false"}, {"disableAddIP", "true"}, {"lightBeatEnabled", "false"},
	{"pushEnabled", "false"}, {"clientBeatInterval", "7000", "0", "-1"}, {"pushCacheMillis", "20000", "10000", "9999"},
	{"defaultCacheMillis", "5000", "1000", "999"}, {"distroThreshold", "0.5", "0"}, {"check", "false"},
	{"limitedUrlMap", "/nacos/v1/ns/instance:503", "/nacos/v1/ns/service:99"}, {"masters", "a,b"},
	{"pushVersion", "java:2.0.0", "go:1.0.0", "c"}, {"tcpHealthParams", `{"max":6000,"min":2000,"factor":0.5}`, "{}"},
	{"overriddenServerStatus", "READ_ONLY", "WRITE_ONLY", "DOWN", "null"}, {"none", "1"},
}

// moreValues add to values in a Cluster's sequences. The timeouts in metadata must end in one of unsettledAges.
var moreValues = map[string][]string{
	"metadata": {
		`{"version":"2"}`, `{"a":"x"}`, `{"c":"d","version":"3"}`, `{"a.b":"","1":"2"}`,
		`{"preserved.heart.beat.interval":"7000"}`, `{"preserved.instance.id.generator":"simple"}`,
		`{"preserved.heart.beat.timeout":"30000","preserved.ip.delete.timeout":"60000"}`,
	},
	"weight":           {"0.5", "0.005", "10000", "10001", "-1"},
	"protectThreshold": {"0.3", "0.5", "1.5", "-1"},
	"pageNo":           {"1", "2", "3", "0"}, "pageSize": {"1", "2", "2", "0"},
	"namespaceName": {"mall"}, "namespaceShowName": {"mall"}, "namespaceDesc": {"stock"},
	"clusters": {"c1,c2", "c1,DEFAULT"}, "checkPort": {"8081"}, "onlyStatus": {"false"},
	"read": {"linearizable", "local"}, "heartBeat": {"true", "false"}, "ignoreEmptyService": {"true", "false"},
	"detail": {"true", "false"}, "reset": {"true", "false"}, "debug": {"false"}, "count": {"0", "1"},
	"redirectAddress": {"10.0.0.2:8848"}, "entry": {"none"}, "value": {"1"}, "connectionId": {"${conn:a}"},
	"selector": {
		`{"type":"label"}`, `{"type":"label","expression":"INSTANCE.metadata.version = '1'"}`,
		`{"type":"label","expression":"CONSUMER.label.a = PROVIDER.label.a & CONSUMER.label.c = PROVIDER.label.c"}`,
	},
	"udpPort": {"${port:" + udpSocket + "}"},
}

// udpSocket names the socket at which a sequence receives pushes, as a 1.x client does.
const udpSocket = "u"

// agents are the clients that subscribe over UDP.
var agents = []string{
	"Nacos-Java-Client:v1.4.1", "Nacos-Java-Client:v1.4.1", "Nacos-Go-Client:v1.1.5", "Nacos-Java-Client:v0.2.0",
}

// oddHeaders are headers that any request of a Cluster's sequences may occasionally get.
var oddHeaders = []map[string]string{
	{"Accept": "text/html"}, {"Accept": "application/json"}, {"Accept": "application/xml"},
	{"Origin": "http://shop.example"}, {"User-Agent": "Nacos-Java-Client:v1.4.1"},
	{"Client-Version": "Nacos-Java-Client:v0.2.0"},
}
