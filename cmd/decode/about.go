package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
)

// object is a JSON object.
type object map[string]any

// objectOf parses a JSON object. It returns nil for any other text.
func objectOf(text string) (o object) {
	if !strings.HasPrefix(text, "{") || json.Unmarshal([]byte(text), &o) != nil {
		return nil
	}
	return o
}

// text returns the first of the named fields that is present.
func (o object) text(names ...string) string {
	for _, name := range names {
		if value := o[name]; value != nil {
			return fmt.Sprint(value)
		}
	}
	return ""
}

func (o object) list(name string) []any {
	list, _ := o[name].([]any)
	return list
}

// publishers holds every instance that each client has published. Distro verifies and removes a client by id alone, and
// withdraws an instance by omitting it.
type publishers map[string][]string

// about returns the instances that a body concerns, for run.Message.About.
func (p publishers) about(body string) (found []string) {
	for line := range strings.Lines(body) {
		found = append(found, p.within(line, "")...)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// within finds the instances in a JSON value. Each belongs to the innermost enclosing service name.
func (p publishers) within(value any, service string) (found []string) {
	switch v := value.(type) {
	case string:
		if inner := objectOf(v); inner != nil { // heartbeats and UDP pushes carry JSON in a string
			return p.withinObject(inner, service)
		}
	case []any:
		for _, each := range v {
			found = append(found, p.within(each, service)...)
		}
	case map[string]any:
		return p.withinObject(v, service)
	}
	return found
}

func (p publishers) withinObject(o object, service string) (found []string) {
	if name := o.text("serviceName", "service", "Service", "name"); name != "" {
		service = name[strings.LastIndexAny(name, "@/")+1:]
	}
	if ip, port := o.text("ip"), o.text("port"); ip != "" && port != "" && service != "" {
		return []string{service + " " + net.JoinHostPort(ip, port)}
	}
	if id := o.text("metadata_id"); strings.Contains(id, ":") { // ip:port:cluster
		return []string{service + " " + id[:strings.LastIndex(id, ":")]}
	}
	if client := o.text("clientId"); client != "" {
		services, instances := o.list("serviceNames"), o.list("instancePublishInfos")
		for i := range min(len(services), len(instances)) {
			p[client] = append(p[client], p.within(instances[i], fmt.Sprint(services[i]))...)
		}
		slices.Sort(p[client])
		p[client] = slices.Compact(p[client])
		return p[client]
	}
	for _, name := range slices.Sorted(maps.Keys(o)) {
		found = append(found, p.within(o[name], service)...)
	}
	return found
}
