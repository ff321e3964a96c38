package apimodel

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"muster/model"
)

// Routine returns the ordinary operation that a script's request over HTTP amounts to: an Update of an instance, or a
// CreateService or UpdateService. ok is false for any other request, and if servers may differ in how they read it.
// Unlike the model, it ignores further parameters, such as those that Nacos's console adds.
//
// The operation does not say whether the instance is ephemeral: an update finds its instance by the address alone.
func Routine(line, body string) (operation model.Record, ok bool) {
	r := request{Exchange: Exchange{Request: line, Body: body}}
	route := r.readHTTP()
	p := r.parameters
	operation.Service = r.namedService()
	metadata, ok := anyMetadata(p["metadata"])
	switch route {
	case "PUT /instance", "PATCH /instance":
		operation.Call = model.Update
		instance, valid := r.operatorValues()
		instance.Metadata, operation.Instance = metadata, &instance
		for _, part := range []string{model.KeepsWeight, model.KeepsEnabled, model.KeepsMetadata} {
			if route == "PATCH /instance" && !r.has(part) {
				operation.Names = append(operation.Names, part)
			}
		}
		return operation, ok && valid
	case "PUT /service":
		operation.Call = model.UpdateService
	case "POST /service":
		operation.Call = model.CreateService
	default:
		return operation, false
	}
	threshold, err := strconv.ParseFloat(cmp.Or(p["protectThreshold"], "0"), 64)
	operation.Settings = &model.ServiceSettings{ProtectThreshold: threshold, Metadata: metadata}
	return operation, ok && err == nil
}

// namedService returns the service that a request over HTTP is about.
func (r request) namedService() model.Service {
	p := r.parameters
	group, name, hasGroup := strings.Cut(p["serviceName"], "@@")
	if !hasGroup {
		group, name = cmp.Or(p["groupName"], model.DefaultGroup), group
	}
	namespace := cmp.Or(p["namespaceId"], model.DefaultNamespace)
	return model.Service{Namespace: namespace, Group: group, Name: name}
}

// operatorValues returns the instance that an update describes, without its metadata. Omitted values are the defaults.
func (r request) operatorValues() (_ model.Instance, valid bool) {
	p := r.parameters
	enabled, cluster := p["enabled"], p["clusterName"]
	if r.api == version1 { // it still takes the former names
		enabled = cmp.Or(enabled, p["enable"])
	}
	if r.api == version1 || r.method == "PATCH" {
		cluster = cmp.Or(cluster, p["cluster"])
	}
	enabled = strings.ToLower(cmp.Or(enabled, "true"))
	port, portErr := strconv.Atoi(p["port"])
	weight, weightErr := strconv.ParseFloat(cmp.Or(p["weight"], "1"), 64)
	isBoolean := enabled == "true" || enabled == "false"
	return model.Instance{
		IP: p["ip"], Port: port, Cluster: cmp.Or(cluster, model.DefaultCluster), Weight: weight,
		Healthy: true, Enabled: enabled == "true",
	}, isBoolean && portErr == nil && weightErr == nil
}

// anyMetadata decodes a JSON object of strings, or pairs such as "a=1,b=2".
func anyMetadata(text string) (metadata map[string]string, ok bool) {
	if text == "" || json.Unmarshal([]byte(text), &metadata) == nil {
		return metadata, true
	}
	metadata = map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		key, value, found := strings.Cut(pair, "=")
		if !found || strings.Contains(value, "=") {
			return nil, false
		}
		metadata[key] = value
	}
	return metadata, true
}
