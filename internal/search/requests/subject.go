package requests

import (
	"strconv"
	"strings"

	"muster/model/api"
)

const defaultGroup = "DEFAULT_GROUP"

// subject is an instance that requests are about, or whose service they are about.
type subject struct {
	namespace, group, service, cluster, ip string
	port                                   int
	ephemeral                              bool
	// absent is set if the next request is to register it.
	absent bool
}

// defaults holds what a node assumes if a request does not name that part of its subject.
var defaults = map[string]string{
	"namespaceId": "public", "groupName": defaultGroup, "clusterName": "DEFAULT", "cluster": "DEFAULT",
	"ephemeral": "true", "consistencyType": "ephemeral",
}

// firstPage selects all items of a list.
var firstPage = map[string]string{"pageNo": "1", "pageSize": "100"}

// newSubject draws the main subject of a sequence.
func (d *draw) newSubject() subject {
	return subject{
		namespace: pick(d, values["namespaceId"]), group: pick(d, []string{defaultGroup, "g-${run}"}),
		service: "s-${run}", cluster: pick(d, []string{"DEFAULT", "DEFAULT", "c1"}), ip: Host + "1", port: 8080,
		ephemeral: d.chance(60),
	}
}

// neighbour returns a subject that differs from s in one part, so that it shows if a node confuses the two.
func (d *draw) neighbour(s subject) subject {
	other := func(is, a, b string) string {
		if is == a {
			return b
		}
		return a
	}
	switch d.IntN(12) {
	case 0:
		s.namespace = other(s.namespace, "public", "n-${run}")
	case 1:
		s.group = other(s.group, defaultGroup, "g-${run}")
	case 2, 3:
		s.service = "t-${run}"
	case 4:
		s.ephemeral = !s.ephemeral
	case 5, 6:
		s.cluster = other(s.cluster, "DEFAULT", "c1")
	case 7:
		s.port = 80
	default:
		s.ip = Host + "2"
	}
	return s
}

// names returns the parameters that name the subject. A nil subject has none.
func (s *subject) names() map[string]string {
	if s == nil {
		return nil
	}
	grouped, port, ephemeral := s.group+"@@"+s.service, strconv.Itoa(s.port), strconv.FormatBool(s.ephemeral)
	consistency := "persist"
	if s.ephemeral {
		consistency = "ephemeral"
	}
	return map[string]string{
		"namespaceId": s.namespace, "groupName": s.group, "serviceName": s.service, "dom": grouped,
		"clusterName": s.cluster, "cluster": s.cluster, "ip": s.ip, "port": port, "ephemeral": ephemeral,
		"consistencyType": consistency, "key": s.namespace + "##" + grouped,
		"clientId": s.ip + ":" + port + "#" + ephemeral,
	}
}

// address completes the drawn parameters of a route, so that nearly all requests find their subject.
func (d *draw) address(route api.Route, given map[string]string) {
	s, names, path := d.subject, d.subject.names(), route.Path
	// For a list, these select among the instances.
	filters := strings.HasSuffix(path, "/list") || strings.HasSuffix(path, "/v2/ns/catalog/instances")
	for _, p := range route.Parameters {
		name := p.Name
		usual, optional := defaults[name]
		_, drawn := given[name]
		omitted, isFilter := optional && !drawn && p.Mark != api.Rare, filters && name == "clusterName"
		if omitted && names[name] != usual && !isFilter && (d.plain || d.chance(98)) {
			given[name] = names[name]
		}
		if all, paging := firstPage[name]; paging && (d.plain || !drawn && d.chance(50)) {
			given[name] = all
		}
	}
	if given["serviceName"] == s.service &&
		(route.Parameters.Has("serviceName", api.Grouped) || strings.HasPrefix(path, "/v1/") && d.chance(10)) {
		given["serviceName"] = names["dom"]
		delete(given, "groupName")
	}
	if strings.Contains(path, "/namespace") && given["namespaceId"] == "public" && d.chance(90) {
		given["namespaceId"] = "n-${run}"
	}
	if _, switching := given["entry"]; switching {
		entry := pick(d, switches)
		given["entry"], given["value"] = entry[0], pick(d, entry[1:])
	}
	if id := given["clientId"]; id != "" && len(d.open) > 0 && d.chance(60) {
		given["clientId"] = "${conn:" + pick(d, d.open) + "}"
	}
}
