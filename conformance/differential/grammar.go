package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// routes are the requests that are drawn, each as often as its number says, with the parameters that it takes: ! stands
// behind one that is nearly always given, ? behind one that is now and then, nothing behind one that seldom is, =
// behind one without which the answer is about what other sequences do.
//
// Left out is what ends or moves a node, changes settings of all tests at once, or answers how the machine is doing.
var routes = []string{
	"9 POST /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? enable healthy? ephemeral? metadata? clusterName? cluster app",
	"4 PUT /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? enable healthy? ephemeral? metadata? clusterName? cluster",
	"4 PATCH /v1/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? metadata? clusterName? cluster ephemeral",
	"5 DELETE /v1/ns/instance serviceName! ip! port! groupName? namespaceId! ephemeral? clusterName? cluster",
	"4 GET /v1/ns/instance serviceName! ip! port! groupName? namespaceId! clusterName? cluster healthyOnly ephemeral",
	"6 GET /v1/ns/instance/list serviceName! groupName? namespaceId! clusters? healthyOnly? clientIP app tenant isCheck env",
	"5 PUT /v1/ns/instance/beat serviceName! namespaceId! groupName? beat! ip? port? clusterName? ephemeral",
	"2 GET /v1/ns/instance/statuses key! serviceName namespaceId",
	"3 PUT /v1/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"2 DELETE /v1/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"5 POST /v1/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector?",
	"4 PUT /v1/ns/service serviceName! groupName? namespaceId! protectThreshold! metadata? selector?",
	"3 DELETE /v1/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/service/list pageNo! pageSize! groupName? namespaceId= selector",
	"2 GET /v1/ns/service/names namespaceId= expr? responsibleOnly",
	"2 GET /v1/ns/service/subscribers serviceName! groupName? namespaceId! pageNo? pageSize? aggregation?",
	"1 GET /v1/ns/service/selector/types",
	"4 PUT /v1/ns/cluster serviceName! groupName? namespaceId! clusterName! checkPort! useInstancePort4Check! healthChecker! metadata?",
	"3 PUT /v1/ns/health serviceName! groupName? namespaceId! ip! port! clusterName? healthy! valid",
	"1 PUT /v1/ns/health/instance serviceName! groupName? namespaceId! ip! port! clusterName? healthy!",
	"1 GET /v1/ns/health/checkers",
	"2 GET /v1/ns/catalog/service serviceName! groupName? namespaceId!",
	"3 GET /v1/ns/catalog/instances serviceName! groupName? namespaceId! clusterName! pageNo! pageSize!",
	"3 GET /v1/ns/catalog/services namespaceId= pageNo! pageSize! withInstances? serviceNameParam? groupNameParam? containedInstance? hasIpCount? instance",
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

	"9 POST /v2/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? healthy? ephemeral? metadata? clusterName?",
	"4 PUT /v2/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? healthy? ephemeral? metadata? clusterName?",
	"4 PATCH /v2/ns/instance serviceName! ip! port! groupName? namespaceId! weight? enabled? metadata? clusterName?",
	"5 DELETE /v2/ns/instance serviceName! ip! port! groupName? namespaceId! ephemeral? clusterName?",
	"4 GET /v2/ns/instance serviceName! ip! port! groupName? namespaceId! clusterName?",
	"6 GET /v2/ns/instance/list serviceName! groupName? namespaceId! clusterName? ip port healthyOnly? app",
	"4 PUT /v2/ns/instance/beat serviceName! namespaceId! groupName beat? ip! port! clusterName?",
	"3 PUT /v2/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"2 DELETE /v2/ns/instance/metadata/batch serviceName! groupName? namespaceId! consistencyType? instances? metadata!",
	"5 POST /v2/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector? ephemeral?",
	"4 PUT /v2/ns/service serviceName! groupName? namespaceId! protectThreshold? metadata? selector?",
	"3 DELETE /v2/ns/service serviceName! groupName? namespaceId!",
	"4 GET /v2/ns/service serviceName! groupName? namespaceId!",
	"3 GET /v2/ns/service/list pageNo? pageSize? groupName? namespaceId= selector?",
	"3 PUT /v2/ns/health serviceName! groupName? namespaceId! ip! port! clusterName? healthy!",
	"3 GET /v2/ns/catalog/instances serviceName! namespaceId! clusterName? pageNo? pageSize? healthyOnly? enabledOnly?",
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

// values are what parameters usually say. Those of names that end in the run's own token are this sequence's alone.
var values = map[string][]string{
	"serviceName": {"s-${run}", "s-${run}", "s-${run}", "t-${run}", "g-${run}@@s-${run}", "DEFAULT_GROUP@@s-${run}"},
	"groupName":   {"DEFAULT_GROUP", "g-${run}", "g-${run}"},
	"namespaceId": {"n-${run}", "n-${run}", "n-${run}", "n-${run}", "n-${run}", "n-${run}", "public"},
	"namespace":   {"n-${run}"}, "customNamespaceId": {"n-${run}"},
	"namespaceName": {"shop", "a b"}, "namespaceShowName": {"shop"}, "namespaceDesc": {"orders", ""},
	"ip": {host + "1", host + "1", host + "2"}, "port": {"8080", "8080", "80"},
	"clusterName": {"DEFAULT", "c1"}, "cluster": {"c1"}, "clusters": {"", "DEFAULT", "c1", "DEFAULT,c1", "c2"},
	"weight": {"1", "1.0", "2.5", "0", "100"}, "protectThreshold": {"0", "0.5", "0.8", "1"},
	"metadata": {`{"version":"1"}`, `{"a":"b","c":"d"}`, "version=1", "a=b,c=d", "{}", ""},
	"selector": {`{"type":"none"}`, `{"type":"label","expression":"CONSUMER.label.zone = PROVIDER.label.zone"}`, ""},
	"pageNo":   {"1", "1", "1", "2"}, "pageSize": {"10", "10", "1", "100"},
	"clientIP": {host + "9"}, "app": {"shop", ""}, "tenant": {""}, "env": {""}, "isCheck": {"false"},
	"key": {"n-${run}##DEFAULT_GROUP@@s-${run}", "DEFAULT_GROUP@@s-${run}"}, "expr": {"s-.*", "", "s-${run}"},
	"consistencyType": {"ephemeral", "persist"}, "checkPort": {"80", "0"}, "aggregation": {"false", "true"},
	"healthChecker": {
		`{"type":"TCP"}`, `{"type":"NONE"}`, `{"type":"HTTP","path":"/up","headers":"a:b","expectedResponseCode":200}`,
		`{"type":"HTTP"}`, `{"type":"MYSQL","user":"u","pwd":"p","cmd":"select 1"}`,
	},
	"serviceNameParam": {"s-", "t-${run}", ""}, "groupNameParam": {"g-${run}", "DEFAULT", ""},
	"containedInstance": {host + "1", ""}, "instance": {host + "1:8080"},
	"clientId": {host + "1:8080#true", host + "1:8080#false", host + "2:8080#true", "none"},
	"keyword":  {"127.", "none"}, "address": {"127", "none"},
	"state": {"UP", "DOWN"}, "show": {"all"}, "onlyStatus": {"true"}, "checkNamespaceIdExist": {"true"},
}

// flags are parameters that are true or false.
var flags = strings.Fields(
	"enabled enable healthy ephemeral healthyOnly enabledOnly withInstances hasIpCount useInstancePort4Check valid responsibleOnly")

// odd are values that any parameter may have now and then.
var odd = []string{
	"", "", "", " ", "null", "0", "1", "-1", "1.5", "1e3", "65535", "65536", "99999999999999999999", "true", "TRUE",
	"yes", "off", "abc", "ü", "日本", "a b", " a ",
	"@@", "a@@", "@@a", "a@@b@@c", "a:b", "a/b", "a%20b", "a+b", "a#b", "a,b", "NaN", "Infinity", "0x10", "007", "+5",
	"{}", "[]", "{", `{"a":1}`, `{"a":null}`, `"a"`,
	`{"a":{"b":[1,true]}}`, "a=b=c", "a=b,c", "=", ",", ".*", "[", "1d", "5f", "1 ", "\u00a0", "\t",
	strings.Repeat("x", 300), strings.Repeat("x", 2000),
}

// host begins the addresses of instances. Each play of a sequence gets addresses that no other has (see fresh): what is
// known of a client over HTTP is known by its address.
const host = "198.18.0."

// sequence is a list of steps as recordings have them, without answers.
type sequence []json.RawMessage

// draw makes one sequence.
type draw struct {
	*rand.Rand
	steps []json.RawMessage
	// routes are what is drawn from.
	routes []string
	// oddly is how many values in a hundred are odd ones.
	oddly int
	// open are the connections that there are; pushed those that subscribed.
	open, pushed []string
	// wrote says that something was asked for that may show in lists only after a moment.
	wrote bool
}

// grammar holds the settings that determine all sequences.
type grammar struct {
	seed uint64
	// only is "http", "grpc", nacos1, or "" for everything.
	only string
	// oddly is the percentage of odd values; 0 draws one for each sequence.
	oddly int
	// length is the most requests of a sequence before its final reads.
	length int
}

// sequence draws the sequence with this number.
func (g grammar) sequence(number uint64) sequence {
	d := &draw{Rand: rand.New(rand.NewPCG(g.seed, number)), routes: weighted}
	if g.only == nacos1 {
		d.routes = weightedNacos1
	}
	d.oddly = cmp.Or(g.oddly, pick(d, []int{0, 2, 5, 10, 20}))
	grpc := g.only == "grpc" || g.only == "" && d.IntN(3) == 0
	for range 1 + d.IntN(g.length) {
		if grpc && (g.only == "grpc" && len(d.open) == 0 || d.IntN(3) > 0) {
			d.rpc()
		} else {
			d.request(pick(d, d.routes))
		}
	}
	d.look(g.only == nacos1)
	return d.steps
}

// nacos1 is what is drawn for the generation that knows only version 1 of the API, and no gRPC.
const nacos1 = "nacos1"

var (
	weighted       = weigh(routes)
	weightedNacos1 = slices.DeleteFunc(weigh(routes), func(route string) bool {
		return !strings.Contains(route, " /v1/") || strings.Contains(route, "/metrics") // which tell how the machine is doing
	})
)

// weigh repeats each route as often as its number says.
func weigh(routes []string) []string {
	var list []string
	for _, route := range routes {
		often, rest, _ := strings.Cut(route, " ")
		list = append(list, slices.Repeat([]string{rest}, int(often[0]-'0'))...)
	}
	return list
}

func pick[T any](d *draw, list []T) T { return list[d.IntN(len(list))] }

// chance is true so many times in a hundred.
func (d *draw) chance(percent int) bool { return d.IntN(100) < percent }

func (d *draw) add(step map[string]any) {
	text, err := json.Marshal(step)
	if err != nil {
		panic(err) // it is made of texts and numbers
	}
	d.steps = append(d.steps, text)
}

// settle lets what was written show, before it is read.
func (d *draw) settle() {
	if d.wrote {
		d.add(map[string]any{"wait_ms": settleMillis})
		d.wrote = false
	}
}

// settleMillis is longer than a view of a service is put off after a change (Nacos: PushConfig, 500 ms).
const settleMillis = 700

// request adds an HTTP request.
func (d *draw) request(route string) {
	fields := strings.Fields(route)
	method, path := fields[0], fields[1]
	if d.chance(d.oddly/4) && path != "/v1/console/namespaces" { // a plain GET there lists those of all sequences
		method = pick(d, []string{"GET", "POST", "PUT", "DELETE", "PATCH"})
	}
	given := d.parameters(fields[2:])
	if method == "POST" && strings.Trim(given["serviceName"], " \t\u00a0") == "" {
		delete(given, "serviceName") // after it has created a nameless service, Nacos cannot list any
	}
	anyNamespace := isolate(path, given)
	request := map[string]any{"method": method, "path": "/nacos" + path}
	switch {
	case d.chance(d.oddly / 2):
		request["path"] = "/nacos" + path + "?" + d.rawQuery(given, anyNamespace)
	case method != "GET" && d.chance(30):
		request["form"] = given
	default:
		request["query"] = given
	}
	if method == "GET" {
		d.settle()
	} else {
		d.wrote = true
	}
	d.add(map[string]any{"node": 0, "request": request})
}

// parameters draws values for some of a route's parameters.
func (d *draw) parameters(marked []string) map[string]string {
	given := map[string]string{}
	for _, each := range marked {
		name := strings.TrimRight(each, "=!?")
		percent := map[string]int{"!": 97, "?": 30, "": 4}[each[len(name):]]
		if each == "namespaceId!" {
			percent = 85
		}
		if strings.HasSuffix(each, "=") {
			given[name] = values[name][0]
		} else if d.chance(percent) {
			given[name] = d.value(name)
		}
	}
	return given
}

// own reports whether a value contains the token of its sequence.
func own(value any) bool { return strings.Contains(fmt.Sprint(value), "${run}") }

// namespaceID matches the ids that the console accepts.
var namespaceID = regexp.MustCompile(`^ ?[\w-]+ ?$`)

// isolate keeps a request away from the state of other sequences, which reach the two servers in different orders. It
// reports whether the service's name alone does that, in any namespace.
func isolate(path string, given map[string]string) bool {
	if strings.Contains(path, "/console/") {
		for _, name := range []string{"namespace", "namespaceId", "customNamespaceId"} {
			if id := strings.TrimSpace(given[name]); namespaceID.MatchString(given[name]) {
				given[name] = strings.Replace(given[name], id, id+"-${run}", 1)
			}
		}
		return true
	}
	name, named := given["serviceName"]
	if strings.HasPrefix(path, "/v2/") { // where the part before @@ is the name
		name, _, _ = strings.Cut(name, "@@")
	}
	if own(name) && !strings.Contains(given["groupName"], "@@") {
		return true
	}
	if named {
		given["namespaceId"] = "n-${run}"
	}
	return false
}

// rawQuery is a query as no library would write it.
func (d *draw) rawQuery(given map[string]string, anyNamespace bool) string {
	var pairs []string
	for name, value := range given {
		pairs = append(pairs, url.QueryEscape(name)+"="+url.QueryEscape(value))
	}
	slices.Sort(pairs)
	for i := range pairs {
		pairs[i] = strings.ReplaceAll(pairs[i], url.QueryEscape("${run}"), "${run}")
	}
	for range 1 + d.IntN(2) {
		at := d.IntN(len(pairs) + 1)
		odd := pick(d, []string{
			"", "=", "a", "a=%", "a=%zz", "a;b=c", "groupName=g-${run}", "groupName", "metadata=a;b",
			"serviceName=u-${run}", "weight=3", "%61=b", "namespaceId=",
		})
		if anyNamespace || odd != "namespaceId=" {
			pairs = slices.Insert(pairs, at, odd)
		}
	}
	return strings.Join(pairs, "&")
}

// value is one of a parameter.
func (d *draw) value(name string) string {
	if d.chance(d.oddly) {
		return pick(d, odd)
	}
	switch {
	case slices.Contains(flags, name):
		return pick(d, []string{"true", "false"})
	case name == "beat":
		return d.written(map[string]any{
			"ip": d.value("ip"), "port": number(d.value("port")), "serviceName": "DEFAULT_GROUP@@s-${run}",
			"cluster": d.value("clusterName"), "weight": 1, "metadata": map[string]any{"a": "b"}, "scheduled": true,
		})
	case name == "instances":
		instance := map[string]any{
			"ip": d.value("ip"), "port": number(d.value("port")), "ephemeral": d.chance(70), "clusterName": "DEFAULT",
		}
		if d.chance(d.oddly) {
			maps.Copy(instance, map[string]any{
				"instanceId": "a", "weight": 1, "healthy": true, "enabled": true, "serviceName": "s-${run}",
				"metadata": map[string]any{"a": "b"},
			})
		}
		return d.written([]any{instance})
	case values[name] == nil:
		panic("no values for " + name)
	}
	value := pick(d, values[name])
	if strings.HasPrefix(value, "{") && d.chance(d.oddly) {
		var object any
		if json.Unmarshal([]byte(value), &object) == nil {
			return d.written(object)
		}
	}
	return value
}

func number(text string) any {
	var n json.Number
	if json.Unmarshal([]byte(text), &n) != nil {
		return text
	}
	return n
}

// written is a JSON value as a text, parts of it made odd now and then.
func (d *draw) written(value any) string {
	text, err := json.Marshal(d.spoil(value))
	if err != nil {
		panic(err)
	}
	return string(text)
}

// spoil changes parts of a JSON value now and then.
func (d *draw) spoil(value any) any {
	if d.chance(d.oddly / 2) {
		text := fmt.Sprint(value)
		return pick(d, []any{
			nil, nil, "", text, text, []any{}, []any{value}, map[string]any{}, 1, 0, -1, 1.5, true, false, " ",
			"null", 1e20, "ü", "true", "1",
		})
	}
	switch value := value.(type) {
	case map[string]any:
		changed := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if !d.chance(d.oddly / 2) {
				changed[name] = d.spoil(value[name])
			}
		}
		if d.chance(d.oddly / 4) {
			changed["more"] = pick(d, []any{nil, 1, "a", map[string]any{}})
		}
		return changed
	case []any:
		changed := make([]any, len(value))
		for i := range value {
			changed[i] = d.spoil(value[i])
		}
		return changed
	}
	return value
}

// look adds requests that show what the others left behind.
func (d *draw) look(one bool) {
	d.settle()
	for _, name := range d.pushed {
		d.add(map[string]any{"conn": name, "gather_ms": settleMillis})
	}
	read := func(path string, query ...string) {
		parameters := map[string]string{"namespaceId": "n-${run}"}
		for i := 0; i < len(query); i += 2 {
			parameters[query[i]] = query[i+1]
		}
		d.add(map[string]any{
			"node": 0, "request": map[string]any{"method": "GET", "path": "/nacos" + path, "query": parameters},
		})
	}
	read("/v1/ns/catalog/services", "pageNo", "1", "pageSize", "100", "withInstances", "false")
	if !one {
		read("/v1/ns/service/names", "expr", ".*")
		read("/v1/ns/service/names", "namespaceId", "public", "expr", "${run}")
		read("/v2/ns/client/publish/list", "clientId", host+"1:8080#true")
		read("/v2/ns/client/publish/list", "clientId", host+"1:8080#false")
	}
	for _, group := range []string{"DEFAULT_GROUP", "g-${run}"} {
		service := []string{"groupName", group, "serviceName", "s-${run}"}
		read("/v1/ns/instance/list", service...)
		read("/v1/ns/service", service...)
		if one {
			read("/v1/ns/catalog/instances", "serviceName", group+"@@s-${run}", "clusterName", "DEFAULT",
				"pageNo", "1", "pageSize", "100")
			continue
		}
		read("/v2/ns/service", service...)
		read("/v2/ns/client/service/publisher/list", service...)
		read("/v2/ns/client/service/subscriber/list", service...)
		read("/v2/ns/catalog/instances", "serviceName", group+"@@s-${run}", "pageNo", "1", "pageSize", "100")
	}
}
