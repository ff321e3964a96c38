package requests

import "strings"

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
