package httpapi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// The profile nacos1 answers as Nacos 1.4.8 does. Its requests build on one another.
func TestNacos1(t *testing.T) {
	n := newNodeOf(t, registry.Nacos1)
	const ns = "/nacos/v1/ns/"
	catalog := []string{"pageNo=1", "pageSize=9"}
	cluster := []string{"serviceName=left", "namespaceId=n", "clusterName=c", "useInstancePort4Check=true"}
	line := func(name string) string {
		return `{"serviceList":[{"name":"` + name + `","groupName":"DEFAULT_GROUP","clusterCount":1,"ipCount":1,` +
			`"healthyInstanceCount":1,"triggerFlag":"false"}],"count":1}`
	}
	for _, test := range []struct {
		method, path string
		parameters   []string
		status       int
		want         string
	}{
		{"POST", ns + "instance", []string{"serviceName=orders", "ip=192.0.2.1", "port=80"}, 200, "ok"},
		{"POST", ns + "instance", []string{"dom=stock", "serviceName= ", "ip=192.0.2.2", "port=81", "metadata=a=1"},
			200, "ok"},
		{"POST", ns + "instance", []string{"serviceName=my orders", "ip=192.0.2.1", "port=80"}, 400,
			"caused: dom name can only have these characters: 0-9a-zA-Z-._:, current: DEFAULT_GROUP@@my orders;"},
		{"POST", ns + "service", []string{"serviceName=my orders"}, 400,
			"caused: dom name can only have these characters: 0-9a-zA-Z-._:, current: DEFAULT_GROUP@@my orders;"},

		{"POST", ns + "instance", []string{"ip=192.0.2.1", "port=80"}, 400,
			"caused: Param 'serviceName' is required.;"},
		{"PUT", ns + "instance/beat", []string{"serviceName=orders", "beat=true"}, 500,
			"caused: Param 'beat' is illegal, must be an object, got true;"},

		{"PUT", ns + "instance/metadata/batch",
			[]string{"serviceName=orders", "metadata=a=1", `instances=[{"ip":"192.0.2.1","port":80}]`}, 200,
			`{"updated":["192.0.2.1:80:unknown:DEFAULT:ephemeral"]}`},
		{"PUT", ns + "instance/metadata/batch", []string{"serviceName=orders", "metadata=a=2",
			`instances=[{"ip":"192.0.2.1","port":80,"ephemeral":false}]`}, 200,
			`{"updated":[]}`},
		{"PUT", ns + "instance/metadata/batch", []string{"serviceName=orders", "metadata=a=3"}, 200, `{"updated":[]}`},
		{"GET", ns + "instance", []string{"serviceName=orders", "ip=192.0.2.1", "port=80"}, 200,
			`{"service":"DEFAULT_GROUP@@orders","ip":"192.0.2.1",
			"port":80,"clusterName":"DEFAULT","weight":1.0,"healthy":true,
			"instanceId":"192.0.2.1#80#DEFAULT#DEFAULT_GROUP@@orders","metadata":{"a":"1"}}`},

		{"POST", ns + "instance", []string{"serviceName=left", "ip=192.0.2.1", "port=80", "clusterName=a_b",
			"ephemeral=false", "namespaceId=n"}, 400,
			"caused: cluster name can only have these characters: 0-9a-zA-Z-, current: a_b;"},
		{"GET", ns + "service/list", []string{"pageNo=1", "pageSize=9", "namespaceId=n"}, 200,
			`{"doms":["left"],"count":1}`},

		{"PUT", ns + "instance/metadata/batch", []string{"serviceName=orders", "metadata=a=4", "instances={"}, 200,
			`{"updated":[]}`},

		{"GET", ns + "service", []string{"serviceName=orders@@"}, 500, "caused: service orders@@ is not found!;"},
		{"POST", ns + "service", []string{"serviceName=orders@@"}, 400,
			"caused: Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName';"},
		{"POST", ns + "service", []string{"serviceName=new", "metadata=a;b"}, 500,
			"caused: metadata format incorrect:a;b;"},
		{"POST", ns + "service", []string{"serviceName=new", "selector={}"}, 500,
			"caused: Param 'selector' is illegal, it has no type;"},
		{"GET", ns + "service/list", []string{"pageNo=1", "pageSize=9", "namespaceId=empty", "selector=no JSON"}, 200,
			`{"doms":[],"count":0}`},

		{"PUT", ns + "cluster", []string{"serviceName=none"}, 400, "caused: Param 'clusterName' is required.;"},
		{"PUT", ns + "cluster", []string{"serviceName=none", "clusterName=c", "checkPort=80"}, 500,
			"caused: service not found:DEFAULT_GROUP@@none;"},
		{"PUT", ns + "cluster", append(cluster, "checkPort=0", "healthChecker={}"), 500,
			"caused: Param 'checkPort' is illegal, it must be a number from 1 to 65535;"},
		{"PUT", ns + "cluster", append(cluster, "checkPort=80", "healthChecker={}"), 200, "ok"},

		{"POST", "/nacos/v1/console/namespaces", []string{"customNamespaceId=shop", "namespaceName="}, 200, "true"},
		{"GET", "/nacos/v1/console/namespaces", nil, 200, `{"code":200,"message":null,"data":[
			{"namespace":"","namespaceShowName":"public","quota":200,"configCount":0,"type":0},
			{"namespace":"shop","namespaceShowName":"","quota":200,"configCount":0,"type":2}]}`},
		{"GET", "/nacos/v1/console/namespaces", []string{"show=all", "namespaceId=shop"}, 200,
			`{"namespace":"shop","namespaceShowName":"","namespaceDesc":null,"quota":200,"configCount":0,"type":2}`},

		{"GET", ns + "catalog/services", append(catalog, "serviceNameParam=^.*st"), 200, line("stock")},
		{"GET", ns + "catalog/services", append(catalog, "instance=192.0.2.1"), 200, line("orders")},
		{"GET", ns + "catalog/services", append(catalog, "instance=192.0.2.1:81"), 200, `{"serviceList":[],"count":0}`},
		{"GET", ns + "catalog/services", append(catalog, "withInstances=true", "serviceNameParam=stock"), 200,
			`[{"serviceName":"stock","groupName":"DEFAULT_GROUP",
			"clusterMap":{"DEFAULT":{"hosts":[{"valid":true,"metadata":{"a":"1"},"port":81,"ip":"192.0.2.2",
			"weight":1.0,"enabled":true}]}},"metadata":{}}]`},

		{"GET", ns + "service/names", []string{"namespaceId=n", "expr=none"}, 200, `{"services":{"n":[]},"count":1}`},
		{"GET", ns + "api/allDomNames", nil, 200, `{"count":3,"doms":{"public":["orders","stock"],"n":["left"]}}`},
		{"GET", ns + "operator/cluster/state", nil, 200, `{"ip":"` + n.address + `","term":0,"state":"FOLLOWER"}`},
		{"GET", "/nacos/v1/core/ops/idInfo", nil, 200, `{"code":200,"message":null,"data":{}}`},
		{"GET", "/nacos/v1/auth/users", append(catalog, "search=blur"), 200,
			`{"totalCount":0,"pageNumber":1,"pagesAvailable":0,"pageItems":[]}`},
		{"GET", "/nacos/v1/auth/users", catalog, 200,
			`{"totalCount":0,"pageNumber":1,"pagesAvailable":0,"pageItems":[]}`},
	} {
		status, body := n.ask(t, test.method, test.path, test.parameters...)
		require.Equal(t, test.status, status, "%s %s %v: %s", test.method, test.path, test.parameters, body)
		if test.want[0] == '{' || test.want[0] == '[' {
			require.JSONEq(t, test.want, body, "%s %s %v", test.method, test.path, test.parameters)
		} else {
			require.Equal(t, test.want, body, "%s %s %v", test.method, test.path, test.parameters)
		}
	}
	_, body := n.ask(t, "GET", ns+"distro/datums")
	require.Contains(t, body, `"com.alibaba.nacos.naming.iplist.ephemeral.public##DEFAULT_GROUP@@orders":{"key":`)
	require.Contains(t, body, `iplist.ephemeral.public##DEFAULT_GROUP@@stock"`)

	status, _ := n.ask(t, "PUT", ns+"instance/beat", "serviceName=beaten",
		`beat={"ip":"192.0.2.3","port":83,"cluster":"DEFAULT"}`)
	require.Equal(t, 200, status)
	_, body = n.ask(t, "GET", ns+"catalog/instances", append(catalog, "serviceName=beaten", "clusterName=DEFAULT")...)
	require.Contains(t, body, `"ip":"192.0.2.3"`)
	require.NotContains(t, body, `"app"`, "an instance that a heartbeat registered has no application")
}
