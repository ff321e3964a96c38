package requests

import (
	"maps"
	"slices"
	"strings"

	"muster/model/api"
)

// setups are connection setups, weighted by repetition.
var setups = []map[string]any{
	usual, usual, usual, usual, usual,
	{
		"clientVersion": "Nacos-Java-Client:v2.5.0", "tenant": "", "labels": map[string]any{"source": "sdk",
			"module": "naming", "AppName": "shop"}, "abilityTable": map[string]any{},
	},
	{
		"clientVersion": "Nacos-Java-Client:v2.5.0", "labels": map[string]any{"source": "sdk", "module": "config"},
		"abilityTable": map[string]any{},
	},
	{"clientVersion": "Nacos-Go-Client:v2.3.2", "labels": map[string]any{"source": "sdk"}},
	{"labels": map[string]any{"module": "naming"}},
	{},
}

var usual = map[string]any{
	"clientVersion": "Nacos-Java-Client:v2.5.0", "tenant": "",
	"labels": map[string]any{"source": "sdk", "module": "naming"}, "abilityTable": map[string]any{},
}

// messages are the types of gRPC requests, weighted by repetition.
var messages = []string{
	"InstanceRequest", "InstanceRequest", "InstanceRequest", "BatchInstanceRequest", "BatchInstanceRequest",
	"PersistentInstanceRequest",
	"ServiceQueryRequest", "ServiceQueryRequest", "ServiceListRequest", "SubscribeServiceRequest",
	"SubscribeServiceRequest", "HealthCheckRequest",
}

// rpc adds a gRPC request of a type, and the connection that it needs.
func (d *draw) rpc(kind string) {
	name := pick(d, []string{"a", "a", "b"})
	if s := d.subject; s != nil && strings.HasSuffix(kind, "InstanceRequest") && d.chance(95) {
		// If two connections register one address, their generated ids may decide which of them is listed.
		name = map[bool]string{true: "a", false: "b"}[s.ip == Host+"1"]
	}
	if !slices.Contains(d.open, name) {
		setup := pick(d, setups)
		if d.chance(d.oddPercent / 2) {
			setup = d.mutateMembers(setup)
		}
		if d.subject != nil && d.chance(70) {
			setup = usual
		}
		opening := &api.Opening{Setup: encode(setup), Await: true}
		d.add(api.Step{Node: d.IntN(d.nodes), Connection: name, Open: opening})
		d.open = append(d.open, name)
	}
	service := map[string]any{
		"namespace":   pick(d, []string{"n-${run}", "n-${run}", "n-${run}", "public"}),
		"serviceName": pick(d, []string{"s-${run}", "s-${run}", "t-${run}"}),
		"groupName":   pick(d, values["groupName"]), "module": "naming",
	}
	if s := d.subject; s != nil {
		service["namespace"], service["groupName"], service["serviceName"] = s.namespace, s.group, s.service
	}
	about := func(more map[string]any) map[string]any { maps.Copy(service, more); return service }
	var body map[string]any
	switch kind {
	case "InstanceRequest", "PersistentInstanceRequest":
		action := pick(d, []string{"registerInstance", "registerInstance", "deregisterInstance"})
		if d.subject != nil && d.subject.absent {
			action = "registerInstance"
		}
		body = about(map[string]any{"type": action, "instance": d.instance(d.subject)})
		d.wrote = true
	case "BatchInstanceRequest":
		list := []any{}
		for s, n := d.subject, d.IntN(4); len(list) < n; s = nil {
			instance := d.instance(s)
			if d.subject != nil {
				instance["ip"] = d.subject.ip
			}
			list = append(list, instance)
		}
		body = about(map[string]any{"type": "batchRegisterInstance", "instances": list})
		d.wrote = true
	case "ServiceQueryRequest":
		d.settle()
		body = about(map[string]any{"cluster": pick(d, values["clusters"]), "healthyOnly": d.chance(30), "udpPort": 0})
		if d.subject != nil && d.chance(10) {
			body["read"] = pick(d, moreValues["read"])
		}
	case "ServiceListRequest":
		d.settle()
		body = about(map[string]any{
			"namespace": "n-${run}", "pageNo": pick(d, []int{1, 1, 1, 2}), "pageSize": pick(d, []int{1, 10, 100}),
			"selector": "",
		})
	case "SubscribeServiceRequest":
		d.settle()
		body = about(map[string]any{"clusters": pick(d, values["clusters"]), "subscribe": d.chance(75)})
		if d.subject != nil && d.chance(50) {
			body["clusters"] = ""
		}
		if !slices.Contains(d.pushed, name) {
			d.pushed = append(d.pushed, name)
		}
		d.wrote = true
	case "HealthCheckRequest":
		body = map[string]any{"module": "internal"}
	}
	if d.plain {
		for member, all := range map[string]any{"cluster": "", "healthyOnly": false, "pageNo": 1, "pageSize": 100} {
			if body[member] != nil {
				body[member] = all
			}
		}
	}
	body = d.mutateMembers(body)
	if in := body["namespace"]; in != nil && !own(in) && (kind == "ServiceListRequest" || !own(body["serviceName"])) {
		body["namespace"] = "n-${run}" // see isolate
	}
	d.add(api.Step{Connection: name, Call: &api.Message{Type: kind, JSON: encode(body)}})
}

// mutateMembers is like mutate, but the result stays an object.
func (d *draw) mutateMembers(object map[string]any) map[string]any {
	for {
		if mutated, still := d.mutate(object).(map[string]any); still {
			return mutated
		}
	}
}

// instance draws an instance as SDKs send it. It is the subject's, unless that is nil.
func (d *draw) instance(s *subject) map[string]any {
	instance := map[string]any{
		"ip": pick(d, values["ip"]), "port": pick(d, []int{8080, 8080, 80}), "weight": pick(d, []any{1.0, 2, 0.5}),
		"healthy": d.chance(90), "enabled": d.chance(90),
		"ephemeral": d.chance(90), "clusterName": pick(d, []string{"DEFAULT", "DEFAULT", "c1", ""}),
		"metadata": map[string]any{},
	}
	if d.chance(30) {
		instance["metadata"] = map[string]any{"version": "1"}
	}
	if s != nil {
		instance["ip"], instance["port"], instance["clusterName"] = s.ip, s.port, s.cluster
		instance["ephemeral"], instance["healthy"], instance["enabled"] = s.ephemeral, d.chance(75), d.chance(80)
		for _, optional := range []string{"weight", "healthy", "enabled", "metadata"} {
			if d.chance(15) {
				delete(instance, optional)
			}
		}
	}
	if d.chance(20) {
		instance["serviceName"] = pick(d, []string{"s-${run}", "g-${run}@@s-${run}"})
	}
	if d.chance(5) {
		instance["instanceId"] = "own"
	}
	return instance
}
