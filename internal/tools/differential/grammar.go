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

// sequence is a list of steps as recordings have them, without answers.
type sequence []json.RawMessage

// draw holds the state of generating one random sequence.
type draw struct {
	*rand.Rand
	steps  []json.RawMessage
	routes []string
	// oddPercent is the percentage of unusual values.
	oddPercent int
	// open names the open connections, and pushed the connections that have subscribed.
	open, pushed []string
	// wrote is set after a write that lists may not show yet.
	wrote bool
}

// grammar holds the settings that determine all sequences.
type grammar struct {
	seed uint64
	// only is "http", "grpc", nacos1, or "" for everything.
	only string
	// oddPercent is the percentage of unusual values; 0 picks a random percentage for each sequence.
	oddPercent int
	// length is the maximum number of requests in a sequence before its final reads.
	length int
}

// sequence generates the sequence with this number.
func (g grammar) sequence(number uint64) sequence {
	d := &draw{Rand: rand.New(rand.NewPCG(g.seed, number)), routes: weighted}
	if g.only == nacos1 {
		d.routes = weightedNacos1
	}
	d.oddPercent = cmp.Or(g.oddPercent, pick(d, []int{0, 2, 5, 10, 20}))
	grpc := g.only == "grpc" || g.only == "" && d.IntN(3) == 0
	for range 1 + d.IntN(g.length) {
		if grpc && (g.only == "grpc" && len(d.open) == 0 || d.IntN(3) > 0) {
			d.rpc()
		} else {
			d.request(pick(d, d.routes))
		}
	}
	d.addFinalReads(g.only == nacos1)
	return d.steps
}

// nacos1 restricts the grammar to version 1 of the HTTP API.
const nacos1 = "nacos1"

var (
	weighted       = weigh(routes)
	weightedNacos1 = slices.DeleteFunc(weigh(routes), func(route string) bool {
		return !strings.Contains(route, " /v1/") || strings.Contains(route, "/metrics")
	})
)

// weigh repeats each route by its weight.
func weigh(routes []string) []string {
	var list []string
	for _, route := range routes {
		often, rest, _ := strings.Cut(route, " ")
		list = append(list, slices.Repeat([]string{rest}, int(often[0]-'0'))...)
	}
	return list
}

func pick[T any](d *draw, list []T) T { return list[d.IntN(len(list))] }

func (d *draw) chance(percent int) bool { return d.IntN(100) < percent }

func (d *draw) add(step map[string]any) {
	text, err := json.Marshal(step)
	if err != nil {
		panic(err) // step holds only strings and numbers
	}
	d.steps = append(d.steps, text)
}

// settle adds a pause after writes.
func (d *draw) settle() {
	if d.wrote {
		d.add(map[string]any{"wait_ms": settleMillis})
		d.wrote = false
	}
}

// settleMillis exceeds the delay of a service's view after a change (Nacos: PushConfig, 500 ms).
const settleMillis = 700

// request adds an HTTP request.
func (d *draw) request(route string) {
	fields := strings.Fields(route)
	method, path := fields[0], fields[1]
	if d.chance(d.oddPercent/4) && path != "/v1/console/namespaces" { // a plain GET there lists all namespaces
		method = pick(d, []string{"GET", "POST", "PUT", "DELETE", "PATCH"})
	}
	given := d.parameters(fields[2:])
	if method == "POST" && strings.Trim(given["serviceName"], " \t\u00a0") == "" {
		delete(given, "serviceName") // after it has created a nameless service, Nacos cannot list any
	}
	anyNamespace := isolate(path, given)
	request := map[string]any{"method": method, "path": "/nacos" + path}
	switch {
	case d.chance(d.oddPercent / 2):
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
// reports whether the service's name alone isolates the request, in any namespace.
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

// rawQuery encodes a query and inserts malformed or repeated pairs.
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

// value draws a parameter's value.
func (d *draw) value(name string) string {
	if d.chance(d.oddPercent) {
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
		if d.chance(d.oddPercent) {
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
	if strings.HasPrefix(value, "{") && d.chance(d.oddPercent) {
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

// written mutates a value and encodes it as JSON.
func (d *draw) written(value any) string {
	text, err := json.Marshal(d.mutate(value))
	if err != nil {
		panic(err)
	}
	return string(text)
}

// mutate randomly replaces, drops and adds parts of a JSON value.
func (d *draw) mutate(value any) any {
	if d.chance(d.oddPercent / 2) {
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
			if !d.chance(d.oddPercent / 2) {
				changed[name] = d.mutate(value[name])
			}
		}
		if d.chance(d.oddPercent / 4) {
			changed["more"] = pick(d, []any{nil, 1, "a", map[string]any{}})
		}
		return changed
	case []any:
		changed := make([]any, len(value))
		for i := range value {
			changed[i] = d.mutate(value[i])
		}
		return changed
	}
	return value
}

// addFinalReads adds the reads that compare the final state.
func (d *draw) addFinalReads(onlyV1 bool) {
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
	if !onlyV1 {
		read("/v1/ns/service/names", "expr", ".*")
		read("/v1/ns/service/names", "namespaceId", "public", "expr", "${run}")
		read("/v2/ns/client/publish/list", "clientId", host+"1:8080#true")
		read("/v2/ns/client/publish/list", "clientId", host+"1:8080#false")
	}
	for _, group := range []string{"DEFAULT_GROUP", "g-${run}"} {
		service := []string{"groupName", group, "serviceName", "s-${run}"}
		read("/v1/ns/instance/list", service...)
		read("/v1/ns/service", service...)
		if onlyV1 {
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
