// Package requests generates sequences of requests to the API of Nacos, over HTTP and gRPC, and reduces them. Optional
// parameters are left out at random, and a few values are unusual.
//
// Both kinds of sequences use the same routes, values and messages. Grammar.Sequence is for one real server, and draws
// each request independently. Cluster.Sequence is for simulated nodes, where waiting is cheap: it keeps to a few
// instances, and moves between the nodes.
package requests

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

	"muster/model/api"
)

// Sequence is a list of steps. In its names, ${run} stands for a token that is unique to the sequence. Its instances
// have the addresses Host+"1" and Host+"2".
type Sequence []api.Step

// JSON returns the steps as the recordings of package golden have them, without answers.
func (s Sequence) JSON() (steps []json.RawMessage) {
	for _, step := range s {
		steps = append(steps, encode(step))
	}
	return steps
}

// draw holds the state of generating one random sequence.
type draw struct {
	*rand.Rand
	steps Sequence
	// oddPercent is the percentage of unusual values, and optionalPercent that of the optional parameters given.
	oddPercent, optionalPercent int
	// open names the open connections, and pushed the connections that have subscribed.
	open, pushed []string
	// wrote is set after a write that lists may not show yet.
	wrote bool
	// subject, if not nil, is what the next request is about. Otherwise each name is drawn independently.
	subject *subject
	// fixed holds parameters that have this value if they are given.
	fixed map[string]string
	// plain is set if the next request is to show as much of its subject as it can, and rich if it is to leave little
	// at its default.
	plain, rich bool
	// nodes is the number of nodes that requests are spread over.
	nodes int
}

// Grammar holds the settings that determine the sequences for one real server.
type Grammar struct {
	Seed uint64
	// Only is "http", "grpc", Nacos1, or "" for everything.
	Only string
	// OddPercent is the percentage of unusual values; 0 picks a random percentage for each sequence.
	OddPercent int
	// Length is the maximum number of requests in a sequence before its final reads.
	Length int
}

// Sequence generates the sequence with this number.
func (g Grammar) Sequence(number uint64) Sequence {
	d := &draw{Rand: rand.New(rand.NewPCG(g.Seed, number)), optionalPercent: 30, nodes: 1}
	routes := weighted
	if g.Only == Nacos1 {
		routes = weightedNacos1
	}
	d.oddPercent = cmp.Or(g.OddPercent, pick(d, []int{0, 2, 5, 10, 20}))
	grpc := g.Only == "grpc" || g.Only == "" && d.IntN(3) == 0
	for range 1 + d.IntN(g.Length) {
		if grpc && (g.Only == "grpc" && len(d.open) == 0 || d.IntN(3) > 0) {
			d.rpc(pick(d, messages))
		} else {
			d.request(pick(d, routes))
		}
	}
	d.addFinalReads(g.Only == Nacos1)
	return d.steps
}

// Nacos1 restricts a Grammar to version 1 of the HTTP API.
const Nacos1 = "nacos1"

var (
	weighted       = api.Weighted(api.Nacos2Routes)
	weightedNacos1 = slices.DeleteFunc(slices.Clone(weighted), func(r api.Route) bool {
		return !strings.HasPrefix(r.Path, "/v1/") || api.IsMetrics(r.Path)
	})
)

func pick[T any](d *draw, list []T) T { return list[d.IntN(len(list))] }

func (d *draw) chance(percent int) bool { return d.IntN(100) < percent }

func (d *draw) add(step api.Step) { d.steps = append(d.steps, step) }

func encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // value holds only strings and numbers
	}
	return text
}

// settle adds a pause after writes. In a sequence with a subject, each write has its own pause.
func (d *draw) settle() {
	if d.wrote && d.subject == nil {
		d.add(api.Step{Wait: settleMillis})
		d.wrote = false
	}
}

// settleMillis exceeds the delay of a service's view after a change (Nacos: PushConfig, 500 ms).
const settleMillis = 700

// request adds an HTTP request.
func (d *draw) request(route api.Route) {
	method, path := route.Method, route.Path
	if d.chance(d.oddPercent/4) && path != "/v1/console/namespaces" { // a plain GET there lists all namespaces
		method = pick(d, []string{"GET", "POST", "PUT", "DELETE", "PATCH"})
	}
	given := d.parameters(route)
	if method == "POST" && strings.Trim(given["serviceName"], " \t\u00a0") == "" {
		delete(given, "serviceName") // after it has created a nameless service, Nacos cannot list any
	}
	anyNamespace := isolate(path, given)
	request := &api.Request{Method: method, Path: "/nacos" + path}
	switch {
	case d.chance(d.oddPercent / 2):
		request.Path += "?" + d.rawQuery(given, anyNamespace)
	case method != "GET" && d.chance(30):
		request.Form = given
	default:
		request.Query = given
	}
	request.Headers = d.headers(given)
	if method == "GET" || method == "OPTIONS" {
		d.settle()
	} else {
		d.wrote = true
	}
	d.add(api.Step{Node: d.IntN(d.nodes), Request: request})
}

// headers draws a request's headers, or returns nil. Nodes push over UDP only to agents that they know.
func (d *draw) headers(given map[string]string) map[string]string {
	switch {
	case given["udpPort"] != "":
		return map[string]string{"User-Agent": pick(d, agents)}
	case d.subject != nil && d.chance(d.oddPercent):
		return pick(d, oddHeaders)
	}
	return nil
}

// parameters draws values for some of a route's parameters.
func (d *draw) parameters(route api.Route) map[string]string {
	given := map[string]string{}
	percents := map[api.Mark]int{
		api.Required: 97, api.Grouped: 97, api.Optional: d.optionalPercent, api.Rare: 4,
	}
	for _, p := range route.Parameters {
		percent := percents[p.Mark]
		if p.Name == "namespaceId" && p.Mark == api.Required {
			percent = 85
		} else if d.plain && percent > 50 {
			percent = 100
		}
		if p.Mark == api.Fixed {
			given[p.Name] = slices.Concat(values[p.Name], moreValues[p.Name])[0]
		} else if d.chance(percent) {
			given[p.Name] = d.value(p.Name)
		}
	}
	if d.subject != nil {
		d.address(route, given)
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
	if strings.Contains(path, "/console/") || strings.Contains(path, "/core/namespace") {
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
	if value := cmp.Or(d.fixed[name], d.subject.names()[name]); value != "" {
		return value
	}
	switch {
	case d.subject != nil && moreValues[name] != nil && (values[name] == nil || d.chance(30)):
		return pick(d, moreValues[name])
	case d.rich && (name == "enabled" || name == "healthy") && d.chance(50):
		return "false"
	case slices.Contains(flags, name):
		return pick(d, []string{"true", "false"})
	case name == "beat":
		return d.written(map[string]any{
			"ip": d.value("ip"), "port": number(d.value("port")), "serviceName": "DEFAULT_GROUP@@s-${run}",
			"cluster": d.value("clusterName"), "weight": pick(d, []any{1, 2.5}), "metadata": map[string]any{"a": "b"},
			"scheduled": true,
		})
	case name == "instances":
		instance := map[string]any{
			"ip": d.value("ip"), "port": number(d.value("port")), "ephemeral": d.chance(70), "clusterName": "DEFAULT",
		}
		if s := d.subject; s != nil {
			instance["ephemeral"], instance["clusterName"] = s.ephemeral, s.cluster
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
func (d *draw) written(value any) string { return string(encode(d.mutate(value))) }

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
		d.add(api.Step{Connection: name, Gather: new(settleMillis)})
	}
	read := func(path string, query ...string) {
		parameters := map[string]string{"namespaceId": "n-${run}"}
		for i := 0; i < len(query); i += 2 {
			parameters[query[i]] = query[i+1]
		}
		d.add(api.Step{Request: &api.Request{Method: "GET", Path: "/nacos" + path, Query: parameters}})
	}
	read("/v1/ns/catalog/services", "pageNo", "1", "pageSize", "100", "withInstances", "false")
	if !onlyV1 {
		read("/v1/ns/service/names", "expr", ".*")
		read("/v1/ns/service/names", "namespaceId", "public", "expr", "${run}")
		read("/v2/ns/client/publish/list", "clientId", Host+"1:8080#true")
		read("/v2/ns/client/publish/list", "clientId", Host+"1:8080#false")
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
