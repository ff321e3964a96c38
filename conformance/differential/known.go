package main

import "regexp"

// meant are differences that are known and stay, with their reasons: how the answers differ, and the step with Nacos's
// answer, as regular expressions. nodes/golden/recordings/differences-http.md and differences-grpc.md say more of them.
var meant = []struct{ how, step, reason string }{
	{``, `"status":101`,
		"JSON that cannot be read is a 400; Nacos's JSON library's error 101 comes out as HTTP status 101"},
	{`deserialize|caused: |Failed to convert|BeanPropertyBindingResult`, `"status":(400|500)`,
		"what is wrong with a value is said in other words than Java's"},
	{`/metadata/\w*: <nil> recorded`, `"metadata":\{[^}]*:null`,
		"a null among metadata drops its key at every node; Nacos keeps it at the owner only"},
	{`/instanceIdGenerator: \(absent\) recorded, got simple`, ``,
		"the same: in Nacos 1.4 it takes the default with it"},
	{`/hosts/\*/ip: \(absent\) recorded, got $`, ``,
		"an instance without an address has an empty one in lists; in Nacos it has none"},
	{`got a ErrorResponse`, `"namespace":""`,
		"a persistent service needs a namespace; Nacos has one without a name, which its own API cannot name"},
	{``, `"weight":"NaN"|"protectThreshold":"NaN"`, "a weight or threshold that is no number is refused"},
	{`/client/publish/list: (status 200 recorded, got 404|/code: 0 recorded, got 20004|/data: \[\] recorded, got clientId)`, `"data":\[\]`, "a registration that is refused leaves no client without instances; Nacos remembers one for a while"},
	{`/clusterCount: 0 recorded`, ``, "clusters are counted as soon as they are there; Nacos needs half a second"},
	{`/clusterCount: \d recorded|/clusters: 2 items recorded, got 1`, `"(healthyInstanceCount|healthChecker)"`,
		"a deregistration of nobody makes no cluster; in Nacos 1.4 it does"},
	{`/instance/beat: status 500 recorded, got 200`, `Cannot coerce blank String`,
		"blank numbers are 0; the library of Nacos 1.4 refuses them"},
	{`/(ipCount|healthyInstanceCount): 0 recorded, got 1`, `"ipCount":0`,
		"an instance without an address is counted, too; in Nacos 1.4 it is not"},
	{`/ips: 0 items recorded, got 1 items`, `/instance/statuses`, "an instance without an address has a health, too"},
	{``, `File name too long|Get data failed`, "namespaces and services may have names longer than a file's"},
	{`/count: 0 recorded, got 1`, `x{250}`, "the same: in Nacos 1.4 the service is never there"},
	{`status 200 recorded, got 400`, `"serviceName":"[^"]*@@"`, "a service needs a name behind its group"},
	{`PUT /nacos/v1/ns/health: status 500 recorded, got 400`, `"service\\" is null`,
		"a blank name is refused; Nacos 1.4 looks for its service"},
	{`PUT /nacos/v1/ns/service: status 500 recorded, got 200`, `errCode: 101`,
		"a change of a cluster that is refused changes nothing; in Nacos 1.4 the service can no longer be read"},
	{`(Param 'serviceName' is|service) .* recorded, got .(Param 'serviceName' is|service) `, `"status":(400|500)`,
		"what is wrong with a name is said in other words"},
	{`status 500 recorded, got 400`, `Cannot call sendError\(\)`,
		"a service's name that is none is refused; in Nacos the refusal fails where parameters are odd besides"},
	{``, `because \\"(targetInstances|pageSize|this.namespace)\\" is null|Invalid boolean value \[\]`,
		"a null or blank value is refused in words, or taken for absent; Nacos answers with a Java exception"},
	{`status (200|400) recorded, got (200|400)`, `"(serviceName|groupName)":"\\t"`,
		"a name of one tab is blank on every route; in Nacos that depends on the route"},
	{`/service/list.*: status 200 recorded, got 400`, `pageSize(=|":")-`,
		"a negative size of a page is refused, even if there is nothing to list"},
	{`/catalog/services.*: /serviceList/\S+/(groupName|name):`, `"pageSize":"1"`,
		"pages of services are in a fixed order; in Nacos a hash table decides what a page holds"},
	{`/instance/beat\S*: status (200|500) recorded, got 400`, `"beat":"(null|\{)|beat=(null|%7B)`,
		"a beat without an address is refused; Nacos registers an instance that has none"},
}

var known = func() (list [][2]*regexp.Regexp) {
	for _, each := range meant {
		list = append(list, [2]*regexp.Regexp{regexp.MustCompile(each.how), regexp.MustCompile(each.step)})
	}
	return list
}()

// reason is why a difference at a step is meant; empty if it is not.
func reason(how, step string) string {
	for i, patterns := range known {
		if patterns[0].MatchString(how) && patterns[1].MatchString(step) {
			return meant[i].reason
		}
	}
	return ""
}
