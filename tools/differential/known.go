package main

import (
	"encoding/json"
	"regexp"
	"slices"
)

// knownDifference is a deliberate difference from Nacos. The lists in nodes/golden/recordings describe them for users.
type knownDifference struct {
	reason string
	// kind matches the difference, as masked returns it.
	kind *regexp.Regexp
	// step matches the request with Nacos's answer, followed by all differences at that step.
	step *regexp.Regexp
	// cause, if set, must match an earlier step of the sequence.
	cause *regexp.Regexp
}

func because(reason, kind, step string) knownDifference {
	return knownDifference{reason, regexp.MustCompile("(?s)" + kind), regexp.MustCompile("(?s)" + step), nil}
}

// after restricts a difference to sequences with an earlier step that causes it.
func (k knownDifference) after(cause string) knownDifference {
	k.cause = regexp.MustCompile(cause)
	return k
}

// reason returns why a difference is deliberate, or "" if it is unknown.
func reason(known []knownDifference, kind, step string, earlier []json.RawMessage) string {
	for _, each := range known {
		causes := func(step json.RawMessage) bool { return each.cause.Match(step) }
		if each.kind.MatchString(kind) && each.step.MatchString(step) &&
			(each.cause == nil || slices.ContainsFunc(earlier, causes)) {
			return each.reason
		}
	}
	return ""
}

// is matches the text between a parameter's name and its value, in a raw query or in JSON.
const is = `(=|":"?)`

const deregistration = `"DELETE","path":"/nacos/v\d/ns/instance["?].*"status":200`

var knownInBoth = []knownDifference{
	because("a null in metadata drops its key at every node; Nacos keeps it at the owner only",
		`/metadata/\w*: <nil> recorded`, `"metadata":\{[^}]*:null`),
	because("metadata with only null values count as empty, so the default id generator is listed; Nacos omits it",
		`/instanceIdGenerator: \(absent\) recorded, got simple`, `"metadata":\{("\w*":null,?)*\}`),
	because("an instance without an address has an empty one in lists; in Nacos the field is missing",
		`/ip: (\(absent\)|<nil>) recorded, got $|/(updated|ips)/\*: null:\S+ recorded, got :`, ``),
	because("a weight or threshold that is not finite is rejected; Nacos stores it",
		``, `(weight`+is+`NaN|protectThreshold`+is+`(NaN|Infinity)).*, got .*(weights range|'protectThreshold' is)`),
	because("pages are sorted; in Nacos, hash order decides which item appears on a page of size 1",
		`: (/data)?(/(serviceList|doms|services|serviceNames|list|instances))?/\*`,
		`pageSize`+is+`(-?1|0)\b.*("count":[2-9]|"json":\[\{"clusterMap")`),
	because("a heartbeat applies to the service in its parameters; Nacos applies it to the one named in its JSON",
		`/(healthy|valid|healthyInstanceCount|triggerFlag|reachProtectionThreshold): `, ``).
		after(`"beat":"\{.*("groupName":"[^D]|"serviceName":"[^sD])`),
	because("null metadata are stored as empty; Nacos stores the null",
		`/metadata: (<nil>|\(absent\)) recorded, got map\[\]`, ``).after(`metadata` + is + `null`),
	because("names may be longer than a file name or a column; Nacos fails to store them",
		``, `x{250}.*(File name too long|Get data failed|Namespace \w+ failed)`),
	because("an invalid regular expression is rejected with the message of Go's regexp package",
		`near index .* recorded, got "(caused: )?(error parsing regexp|illegal repetition)`, `"status":400`),
}

var knownInNacos2 = []knownDifference{
	because("invalid JSON is a 400; Nacos sends its JSON library's error code 101 as the HTTP status",
		`status 101 recorded, got 400`, ``),
	because("an error in a client's JSON names the field; Nacos quotes a Java exception with the same status",
		`(deserialize|Cannot invoke).* recorded, got .*Param '(beat|instances|healthChecker)' is`, `"status":500`),
	because("an empty namespace is the public one; over gRPC Nacos has a nameless one, which HTTP cannot address",
		``, `"namespace":""`),
	because("what is registered in the empty namespace shows in the public one; in Nacos it does not",
		``, ``).after(`"namespace":"".*(Instance|SubscribeService)Response`),
	because("the health of a persistent instance can be set; Nacos takes that for an ephemeral registration",
		`/ns/health\S*: status 400 recorded, got 200`, `can't register ephemeral instance`),
	because("health that was set by hand is listed; Nacos has refused to set it",
		`/(healthy|valid|healthyInstanceCount|triggerFlag|reachProtectionThreshold|hosts)\b|^push `, ``).
		after(`/ns/health.*can't register ephemeral instance`),
	because("a rejected registration leaves no client; Nacos keeps an empty one for some seconds",
		`/v2/ns/client\S*: status 200 recorded, got 404`, `"data":(\[\]|\{"clientId")`).
		after(`can't register|Name is blank|"POST","path":"/nacos/v\d/ns/instance.*"status":[45]`),
	because("clusters are counted at once; Nacos reads a stale index",
		`/clusterCount: 0 recorded`, ``),
	because("a malformed service name is a 400; Nacos rejects it twice if another parameter is wrong, and fails",
		`status 500 recorded, got (400|501)`, `Cannot call sendError\(\)`),
	because("a blank number or boolean gets its default; Nacos throws a NullPointerException",
		`status 500 recorded`, `java.lang.(Integer.int|Boolean.boolean)Value\(\)\\" because`),
	because("a request without a namespace has no effect on later ones; in Nacos they throw a NullPointerException",
		`Request: `, `because \\"this.namespace\\" is null`),
	because("a name such as @@a is rejected; Nacos creates a nameless service, and can no longer list the namespace",
		`POST /nacos/v2/ns/instance\S*: status 200 recorded, got 400`, `(@@|%40%40).*Name is blank`),
	because("a registration that is rejected for a blank name leaves no service; Nacos creates it first",
		`GET /nacos/v\d/ns/(catalog/services|service/names|service/list)`, ``).
		after(`"POST","path":"/nacos/v2/ns/instance.*Name is blank`),
	because("a write that is rejected for a malformed name has no effect; Nacos answers 400 and carries it out",
		`^GET /nacos/v\d/ns/(catalog/services|service/names|service/list)`, ``).
		after(`"method":"P.*Service name filter error`),
	because("an empty batch that changes nothing is not pushed; Nacos pushes the same list again",
		`push NotifySubscriberRequest: `, ``).after(`"instances":\[\].*BatchInstanceResponse`),
	because("a heartbeat without an address is rejected; Nacos registers an instance without one",
		`/instance/beat\S*: `, `Param 'ip' is required`),
}

var knownInNacos1 = []knownDifference{
	because("a failure has the node's own message, or none; Nacos quotes a Java exception with the same status",
		`"caused: .*(Cannot invoke|errCode: 10[01]|port out of range).* recorded, got "`, `"status":500`),
	because("deregistering an unknown instance creates no cluster; in Nacos it does",
		`/clusterCount: \d recorded|/clusters\b|/clusterMap/|/catalog/instances\S*: status 200 recorded, got 500`, ``).
		after(deregistration),
	because("a cluster that appeared only in a deregistration has no health checker; in Nacos it has one",
		`/ns/health\S*: status 400 recorded, got 500`, `health check is still working`).after(deregistration),
	because("a blank number in JSON is 0, as in Nacos 2; Nacos 1.4 rejects it",
		`/instance/beat\S*: status 500 recorded`, `Cannot coerce blank String`),
	because("an instance that a heartbeat registers without an address is listed; Nacos acknowledges and loses it",
		`^(GET|.*/batch)`, ``).after(`"beat":"\{(\\"cluster\\":[^,]*,)?(\\"ip\\":null|\\"[amps]|\})|` +
		`beat=%7B(%22cluster%22%3A%22\w*%22%2C)?%22[mps]`),
	because("a missing service name is reported as missing; Nacos looks for the service null",
		`/catalog/service\S*: "(caused: service null is not found!;)?" recorded, got "caused: Required`, ``),
	because("registering again sets the health; Nacos answers ok and keeps the old one",
		`/(healthy|valid|healthyInstanceCount|triggerFlag|checksum): `, ``).
		after(`healthy` + is + `[^t].*"text":"ok"`),
	because("an emptied namespace is treated like an unused one; Nacos lists the first and throws for the second",
		`/service/names\S*: status 200 recorded, got 500`, `:\[\]`).after(`"DELETE","path":"/nacos/v1/ns/service`),
	because("a name that contains @@ is shown in full; Nacos truncates it",
		`/(name|dom|serviceName|\*): \w* recorded, got \w*@@`, ``),
	because("a string among a batch's instances is ignored like other malformed JSON; Nacos reads a null and throws",
		`/batch\S*: status 500 recorded, got 200`, `instances(":"\[\\"|=%5B%22)`),
	because("a service with a long name is stored; Nacos answers ok and loses it",
		`GET /nacos/v1/ns/(catalog/services|service/(list|names))`, ``).
		after(`(service|group)Name` + is + `x{250}`),
	because("a service needs both a group and a name; Nacos creates it even if one is missing",
		`POST /nacos/v1/ns/service\S*: status 200 recorded, got 400`, `Param 'serviceName' is illegal`),
	because("a rejected change of a service has no effect; Nacos applies the part before the error",
		`/(protectThreshold|metadata/\w+|triggerFlag|checksum):`, ``).
		after(`"PUT","path":"/nacos/v1/ns/service.*"status":[45]`),
	because("a service list ignores the selector none; Nacos throws a NullPointerException for its expression",
		`/service/list\S*: status 500 recorded, got 200`, `none.*JsonNode.asText`),
	because("a rejected change of a cluster has no effect; in Nacos the service can no longer be changed",
		`PUT /nacos/v1/ns/service: status 500 recorded, got 200`, `errCode: 101`),
}
