package requests

import "strings"

// routes lists weight, method, path and parameters. A parameter marked ! is nearly always given, ? sometimes, and an
// unmarked one rarely. = always gives the first usual value, without which the answer would depend on other sequences.
// @ is like !, for a service's name that must include its group.
//
// Routes that stop or move a node, change global settings or report the machine's load are left out.
var routes = []string{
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

// values are the usual values of parameters. ${run} makes a name unique to its sequence.
var values = map[string][]string{
	"serviceName": {"s-${run}", "s-${run}", "s-${run}", "t-${run}", "g-${run}@@s-${run}", "DEFAULT_GROUP@@s-${run}"},
	"groupName":   {"DEFAULT_GROUP", "g-${run}", "g-${run}"},
	"namespaceId": {"n-${run}", "n-${run}", "n-${run}", "n-${run}", "n-${run}", "n-${run}", "public"},
	"namespace":   {"n-${run}"}, "customNamespaceId": {"n-${run}"},
	"namespaceName": {"shop", "a b"}, "namespaceShowName": {"shop"}, "namespaceDesc": {"orders", ""},
	"ip": {Host + "1", Host + "1", Host + "2"}, "port": {"8080", "8080", "80"},
	"clusterName": {"DEFAULT", "c1"}, "cluster": {"c1"}, "clusters": {"", "DEFAULT", "c1", "DEFAULT,c1", "c2"},
	"weight": {"1", "1.0", "2.5", "0", "100"}, "protectThreshold": {"0", "0.5", "0.8", "1"},
	"metadata": {`{"version":"1"}`, `{"a":"b","c":"d"}`, "version=1", "a=b,c=d", "{}", ""},
	"selector": {`{"type":"none"}`, `{"type":"label","expression":"CONSUMER.label.zone = PROVIDER.label.zone"}`, ""},
	"pageNo":   {"1", "1", "1", "2"}, "pageSize": {"10", "10", "1", "100"},
	"clientIP": {Host + "9"}, "app": {"shop", ""}, "tenant": {""}, "env": {""}, "isCheck": {"false"},
	"key": {"n-${run}##DEFAULT_GROUP@@s-${run}", "DEFAULT_GROUP@@s-${run}"}, "expr": {"s-.*", "", "s-${run}"},
	"consistencyType": {"ephemeral", "persist"}, "checkPort": {"80", "0"}, "aggregation": {"false", "true"},
	"healthChecker": {
		`{"type":"TCP"}`, `{"type":"NONE"}`, `{"type":"HTTP","path":"/up","headers":"a:b","expectedResponseCode":200}`,
		`{"type":"HTTP"}`, `{"type":"MYSQL","user":"u","pwd":"p","cmd":"select 1"}`,
	},
	"serviceNameParam": {"s-", "t-${run}", ""}, "groupNameParam": {"g-${run}", "DEFAULT", ""},
	"containedInstance": {Host + "1", ""}, "instance": {Host + "1:8080"},
	"clientId": {Host + "1:8080#true", Host + "1:8080#false", Host + "2:8080#true", "none"},
	"keyword":  {"127.", "none"}, "address": {"127", "none"},
	"state": {"UP", "DOWN"}, "show": {"all"}, "onlyStatus": {"true"}, "checkNamespaceIdExist": {"true"},
}

// flags are parameters that are true or false.
var flags = strings.Fields(
	"enabled enable healthy ephemeral healthyOnly enabledOnly withInstances hasIpCount useInstancePort4Check valid " +
		"responsibleOnly")

// odd are unusual values that any parameter may occasionally get.
var odd = []string{
	"", "", "", " ", "null", "0", "1", "-1", "1.5", "1e3", "65535", "65536", "99999999999999999999", "true", "TRUE",
	"yes", "off", "abc", "ü", "日本", "a b", " a ",
	"@@", "a@@", "@@a", "a@@b@@c", "a:b", "a/b", "a%20b", "a+b", "a#b", "a,b", "NaN", "Infinity", "0x10", "007", "+5",
	"{}", "[]", "{", `{"a":1}`, `{"a":null}`, `"a"`,
	`{"a":{"b":[1,true]}}`, "a=b=c", "a=b,c", "=", ",", ".*", "[", "1d", "5f", "1 ", "\u00a0", "\t",
	strings.Repeat("x", 300), strings.Repeat("x", 2000),
}

// Host is the prefix of instances' addresses. Whoever sends sequences side by side must give each its own addresses,
// because an HTTP client is identified by its address.
const Host = "198.18.0."
