// Package api describes the API of Nacos's naming service: its routes, their optional parameters with their defaults,
// and its limits. Searches and comparisons with --against generate requests from it, and the workload varies its
// requests by it.
//
// It is not internal, because the workload is also built within the modules of users' adapters.
package api

import (
	"slices"
	"strconv"
	"strings"
)

// Nacos2Routes lists weight, method, path and parameters. A parameter marked ! is nearly always given, ? sometimes,
// and an unmarked one rarely. = always gives the first usual value, without which the answer would depend on other
// sequences. @ is like !, for a service's name that must include its group.
//
// Routes that stop or move a node, change global settings or report the machine's load are left out.
var Nacos2Routes = []string{
	"9 POST /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? enable healthy? " +
		"ephemeral? metadata? clusterName? cluster app",
	"4 PUT /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? enable healthy? " +
		"ephemeral? metadata? clusterName? cluster",
	"4 PATCH /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? metadata? clusterName? " +
		"cluster ephemeral",
	"5 DELETE /v1/ns/instance serviceName! ip! port! groupName? namespaceId! ephemeral? clusterName? cluster",
	"4 GET /v1/ns/instance serviceName! ip! port! groupName? namespaceId! clusterName? cluster healthyOnly ephemeral",
	"6 GET /v1/ns/instance/list serviceName! groupName? namespaceId! clusters? healthyOnly? clientIP app tenant " +
		"isCheck env",
	"5 PUT /v1/ns/instance/beat serviceName! namespaceId! groupName? beat! ip? port? clusterName? ephemeral",
	"2 GET /v1/ns/instance/statuses key! serviceName namespaceId",
	"3 PUT /v1/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"2 DELETE /v1/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? " +
		"metadata!",
	"5 POST /v1/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector?",
	"4 PUT /v1/ns/service serviceName! groupName? namespaceId! protectThreshold! metadata? selector?",
	"3 DELETE /v1/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/service/list pageNo! pageSize! groupName? namespaceId= selector",
	"2 GET /v1/ns/service/names namespaceId= expr? responsibleOnly",
	"2 GET /v1/ns/service/subscribers serviceName@ groupName? namespaceId! pageNo? pageSize? aggregation?",
	"1 GET /v1/ns/service/selector/types",
	"4 PUT /v1/ns/cluster serviceName! groupName? namespaceId! clusterName! checkPort! useInstancePort4Check! " +
		"healthChecker! metadata?",
	"3 PUT /v1/ns/health serviceName! groupName? namespaceId! ip! port! clusterName? healthy! valid",
	"1 PUT /v1/ns/health/instance serviceName! groupName? namespaceId! ip! port! clusterName? healthy!",
	"1 GET /v1/ns/health/checkers",
	"2 GET /v1/ns/catalog/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/catalog/instances serviceName@ groupName? namespaceId! clusterName! pageNo! pageSize!",
	"3 GET /v1/ns/catalog/services namespaceId= pageNo! pageSize! withInstances? serviceNameParam? groupNameParam? " +
		"containedInstance? hasIpCount? instance",
	"1 GET /v1/ns/operator/distro/client ip! port!",
	"1 GET /v1/ns/operator/metrics onlyStatus=",
	"1 GET /v1/core/cluster/health",
	"1 GET /v1/core/cluster/nodes keyword!",
	"1 GET /v1/console/health/readiness",
	"1 GET /v1/console/health/liveness",
	"1 GET /v1/console/namespaces checkNamespaceIdExist= customNamespaceId!",
	"2 POST /v1/console/namespaces customNamespaceId! namespaceName! namespaceDesc?",
	"2 PUT /v1/console/namespaces namespace! namespaceShowName! namespaceDesc?",
	"1 DELETE /v1/console/namespaces namespaceId!",
	"1 GET /v1/console/namespaces show= namespaceId!",

	"9 POST /v2/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? healthy? ephemeral? " +
		"metadata? clusterName?",
	"4 PUT /v2/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? healthy? ephemeral? " +
		"metadata? clusterName?",
	"4 PATCH /v2/ns/instance serviceName@ ip! port! groupName? namespaceId! weight! enabled! metadata! cluster?",
	"5 DELETE /v2/ns/instance serviceName! ip! port! groupName? namespaceId! ephemeral? clusterName?",
	"4 GET /v2/ns/instance serviceName! ip! port! groupName? namespaceId! clusterName?",
	"6 GET /v2/ns/instance/list serviceName! groupName? namespaceId! clusterName? ip port healthyOnly? app",
	"4 PUT /v2/ns/instance/beat serviceName@ namespaceId! groupName beat? ip! port! clusterName?",
	"3 PUT /v2/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"2 DELETE /v2/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? " +
		"metadata!",
	"5 POST /v2/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector? ephemeral?",
	"4 PUT /v2/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector?",
	"3 DELETE /v2/ns/service serviceName! groupName? namespaceId!",
	"4 GET /v2/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v2/ns/service/list pageNo? pageSize? groupName? namespaceId= selector?",
	"3 PUT /v2/ns/health serviceName! groupName? namespaceId! ip! port! clusterName? healthy!",
	"3 GET /v2/ns/catalog/instances serviceName@ namespaceId! clusterName? pageNo? pageSize? healthyOnly? enabledOnly?",
	"3 GET /v2/ns/client clientId!",
	"2 GET /v2/ns/client/publish/list clientId!",
	"2 GET /v2/ns/client/subscribe/list clientId!",
	"3 GET /v2/ns/client/service/publisher/list serviceName! groupName? namespaceId! ephemeral? ip? port?",
	"3 GET /v2/ns/client/service/subscriber/list serviceName! groupName? namespaceId! ephemeral? ip? port?",
	"1 GET /v2/ns/operator/metrics onlyStatus=",
	"2 GET /v2/console/namespace namespaceId!",
	"2 POST /v2/console/namespace namespaceId! namespaceName! namespaceDesc?",
	"2 PUT /v2/console/namespace namespaceId! namespaceName! namespaceDesc?",
	"1 DELETE /v2/console/namespace namespaceId!",
	"1 GET /v2/core/cluster/node/self/health",
	"1 GET /v2/core/cluster/node/list address? state",
}

// Parameters that many routes have.
const (
	ofService  = " serviceName! groupName? namespaceId!"
	ofInstance = ofService + " ip! port! clusterName?"
	ofState    = " weight? enabled? healthy? ephemeral? metadata?"
)

// Routes adds the routes that Nacos 2 does not have.
var Routes = slices.Concat(slices.DeleteFunc(slices.Clone(Nacos2Routes), IsMetrics), shared("/v3/admin"), []string{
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

// IsMetrics reports whether a route returns the node's counts. Nacos 1.x does so whatever the parameters.
func IsMetrics(route string) bool { return strings.Contains(route, "/metrics") }

// shared returns the routes that a later version has in common with version 2, below its prefix and with less weight.
func shared(prefix string) (list []string) {
	for _, line := range Nacos2Routes {
		r := ParseRoutes(line)
		switch path := strings.TrimPrefix(r.Path, "/v2"); {
		case path == "/ns/instance" && r.Method != "GET" && r.Method != "PATCH", path == "/ns/instance/metadata/batch",
			path == "/ns/service", strings.HasPrefix(path, "/ns/client"), strings.HasPrefix(path, "/core/cluster/"):
			list = append(list, strconv.Itoa((r.Weight+1)/2)+strings.Replace(line[1:], "/v2", prefix, 1))
		}
	}
	return list
}

// GlobalRoutes read or change the state of the whole cluster. Only a sequence that runs alone can use them.
var GlobalRoutes = []string{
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
