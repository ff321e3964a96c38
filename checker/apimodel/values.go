package apimodel

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"

	"muster/model"
)

// usualForms holds the forms in which clients write parameters. Servers differ in what they make of others.
var usualForms = sync.OnceValue(func() map[string]*regexp.Regexp {
	const name, cluster = `[\w-]{1,60}`, `[a-zA-Z0-9-]{1,60}`
	all := map[string]*regexp.Regexp{}
	for names, form := range map[string]string{
		"namespaceId groupName": name,
		"serviceName":           `(` + name + `@@)?` + name,
		"clusterName":           cluster,
		"clusters":              `(` + cluster + `(,` + cluster + `)*)?`,
		"ip":                    `\d{1,3}(\.\d{1,3}){3}`,
		"port checkPort":        `[1-9]\d{0,3}|[1-5]\d{4}|65535`,
		"pageNo pageSize":       `[1-9]\d?|100`,
		"weight":                `-?\d{1,5}(\.\d{1,4})?`,
		"protectThreshold":      `0(\.\d{1,4})?|1(\.0)?`,

		"enabled healthy ephemeral healthyOnly useInstancePort4Check subscribe": `true|false`,
		// They must not be below the interval of heartbeats.
		model.UnhealthyAfterKey + " " + model.RemovedAfterKey: `[5-9]\d{3}|[1-9]\d{4,7}`,
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = regexp.MustCompile(`^(` + form + `)$`)
		}
	}
	return all
})

// usual reports whether a parameter is absent or has its usual form.
func (p parameters) usual(name string) bool {
	value, has := p[name]
	form := usualForms()[name]
	return !has || form == nil || form.MatchString(value)
}

// readValues decodes the parameters, and reports whether all have their usual forms.
func (r *request) readValues() bool {
	if r.reads {
		r.parameters.rename("cluster", "clusters")
	}
	r.parameters.rename("cluster", "clusterName")
	own, usual := readInstance(r.parameters)
	r.instances, r.metadata = []model.Instance{own}, own.Metadata
	switch p := r.parameters; {
	case !usual:
		return false
	case r.has("healthChecker"):
		return r.readChecker()
	case r.has("beat"):
		return r.readBeat()
	case r.has("instance"):
		return r.readInstances("[" + p["instance"] + "]")
	case r.has("instances"):
		return r.readInstances(p["instances"])
	}
	return true
}

// readInstance returns the instance that parameters describe, and reports whether all have their usual forms.
func readInstance(p parameters) (_ model.Instance, usual bool) {
	r := request{parameters: p}
	metadata, usual := readMetadata(p)
	for name := range p {
		usual = usual && p.usual(name)
	}
	return model.Instance{
		IP: p["ip"], Port: int(r.number("port", 0)), Cluster: cmp.Or(p["clusterName"], model.DefaultCluster),
		Weight: r.number("weight", 1), Healthy: r.flag("healthy", true), Enabled: r.flag("enabled", true),
		Ephemeral: r.flag("ephemeral", true), Metadata: metadata,
	}, usual
}

// longestMetadata is the lowest limit that a node's settings can give the length of metadata.
const longestMetadata = 256

// readMetadata decodes a JSON object of strings. Of the reserved keys, the model describes only those of the lease.
func readMetadata(p parameters) (metadata map[string]string, usual bool) {
	text, has := p["metadata"]
	var given map[string]*string
	if has && (json.Unmarshal([]byte(text), &given) != nil || given == nil) {
		return nil, false
	}
	metadata, size := map[string]string{}, 0
	for key, value := range given {
		form := usualForms()[key]
		if value == nil || strings.HasPrefix(key, "preserved.") && (form == nil || !form.MatchString(*value)) {
			return nil, false
		}
		metadata[key], size = *value, size+len(key)+len(*value)
	}
	return metadata, size <= longestMetadata
}

// readInstances decodes a JSON array of different instances.
func (r *request) readInstances(text string) bool {
	var array []json.RawMessage
	if json.Unmarshal([]byte(text), &array) != nil || len(array) == 0 {
		return false
	}
	r.instances = nil
	for _, element := range array {
		p := members(string(element))
		delete(p, "serviceName")
		i, usual := readInstance(p)
		if !usual || i.IP == "" || i.Port == 0 || hasBadWeight(i) ||
			r.api == overGRPC && i.Ephemeral == (r.Request == "PersistentInstanceRequest") ||
			slices.ContainsFunc(r.instances, func(other model.Instance) bool { return other.Key() == i.Key() }) {
			return false
		}
		r.instances = append(r.instances, i)
	}
	return true
}

// readBeat decodes a full heartbeat. It has no default weight, and cannot disable an instance.
func (r *request) readBeat() bool {
	p, named := members(r.parameters["beat"]), r.instance()
	if p["weight"] == "" {
		return false
	}
	p["clusterName"] = cmp.Or(p["cluster"], named.Cluster)
	i, usual := readInstance(p)
	r.instances[0] = i
	return usual && i.IP != "" && i.Port != 0 && i.Ephemeral && i.Enabled && i.Healthy && !hasBadWeight(i) &&
		(!r.has("ip") || named.Address() == i.Address())
}

// readChecker decodes the settings of a health checker.
func (r *request) readChecker() bool {
	if json.Unmarshal([]byte(r.parameters["healthChecker"]), &r.checker) != nil {
		return false
	}
	kind := r.checker["type"]
	_, hasPath := r.checker["path"].(string)
	return len(r.checker) == 1 && (kind == "TCP" || kind == "NONE") || len(r.checker) == 2 && kind == "HTTP" && hasPath
}
