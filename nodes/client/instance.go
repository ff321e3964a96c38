package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"muster/model"
)

// Codes in the answer to a heartbeat (naming/misc/NamingResponseCode).
const (
	beatTaken         = 10200
	beatNotRegistered = 20404
)

// Register adds an instance to a service, or replaces what was registered under its address
// (InstanceController.register).
func (c *Client) Register(ctx context.Context, route Route, service model.Service, instance model.Instance) Answer {
	parameters := describe(service, instance)
	parameters.Set("healthy", strconv.FormatBool(instance.Healthy))
	return c.call(ctx, route, c.versioned(v3Client, write(http.MethodPost, "/instance", parameters)))
}

// Update sets an instance's weight, enabled flag and metadata as an operator. They override the registered values from
// then on (InstanceController.update).
func (c *Client) Update(ctx context.Context, route Route, service model.Service, instance model.Instance) Answer {
	return c.call(ctx, route, c.versioned(v3Admin, write(http.MethodPut, "/instance", describe(service, instance))))
}

// PatchExcept is like Update, but fails if the node does not have the instance (InstanceController.patch). It keeps
// some of the operator's values as they are; see model.Record.Names.
func (c *Client) PatchExcept(
	ctx context.Context, route Route, service model.Service, instance model.Instance, kept []string,
) Answer {
	r := write(http.MethodPatch, "/instance", describe(service, instance))
	for _, name := range kept {
		r.parameters.Del(name)
	}
	if c.api == 3 {
		r = c.versioned(v3Admin, write(http.MethodPut, "/instance/partial", r.parameters))
	}
	return c.call(ctx, route, r)
}

// EditMetadata adds the instance's metadata to the operator's metadata of that instance, or removes their keys. It
// fails with ErrNotRegistered if the node does not list the instance (InstanceController.batchUpdateInstanceMetadata).
func (c *Client) EditMetadata(
	ctx context.Context, route Route, service model.Service, instance model.Instance, remove bool,
) Answer {
	targets, _ := json.Marshal([]map[string]any{{ // these types always marshal
		"ip": instance.IP, "port": instance.Port, "clusterName": instance.Cluster, "ephemeral": instance.Ephemeral,
	}})
	r := write(http.MethodPut, "/instance/metadata/batch", url.Values{
		"namespaceId": {service.Namespace}, "serviceName": {service.GroupedName()},
		"instances": {string(targets)}, "metadata": {encodeMetadata(instance.Metadata)},
	})
	if remove {
		r.method = http.MethodDelete
	}
	r.accept = func(body []byte) error {
		var answer struct {
			Updated []string `json:"updated"`
		}
		if err := json.Unmarshal(body, &answer); err != nil || answer.Updated == nil {
			return fmt.Errorf("the answer must be an object with the list updated, got %s", quote(body))
		}
		if len(answer.Updated) == 0 {
			return ErrNotRegistered
		}
		return nil
	}
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// Deregister removes an instance. It succeeds even if there was none (InstanceController.deregister).
func (c *Client) Deregister(ctx context.Context, route Route, service model.Service, instance model.Instance) Answer {
	parameters := address(service, instance)
	parameters.Set("ephemeral", strconv.FormatBool(instance.Ephemeral))
	return c.call(ctx, route, c.versioned(v3Client, write(http.MethodDelete, "/instance", parameters)))
}

// Beat sends a light heartbeat, which only names the instance, as the SDKs do (InstanceController.beat). For an unknown
// instance it fails with ErrNotRegistered, whereas a full heartbeat would register it.
func (c *Client) Beat(ctx context.Context, route Route, service model.Service, instance model.Instance) Answer {
	r := write(http.MethodPut, "/instance/beat", address(service, instance))
	r.accept = acceptBeat
	switch c.api {
	case 2: // with the parameters and the answer of version 1
		r.prefix = v2Prefix
	case 3:
		r.parameters.Set("heartBeat", "true")
		r = c.versioned(v3Client, write(http.MethodPost, "/instance", r.parameters))
	}
	return c.call(ctx, route, r)
}

// FullHeartbeat sends a heartbeat with the instance's weight and metadata, with version 1 of the API. It registers an
// unknown instance as ephemeral, enabled and healthy, and changes no known one (InstanceController.beat).
func (c *Client) FullHeartbeat(
	ctx context.Context, route Route, service model.Service, instance model.Instance,
) Answer {
	r := write(http.MethodPut, "/instance/beat", address(service, instance))
	described, err := json.Marshal(map[string]any{
		"serviceName": service.GroupedName(), "cluster": r.parameters.Get("clusterName"), "ip": instance.IP,
		"port": instance.Port, "weight": instance.Weight, "metadata": instance.Metadata,
	})
	if err != nil {
		return Answer{Outcome: model.Fail, Err: fmt.Errorf("the weight must be finite, got %v", instance.Weight)}
	}
	r.parameters.Set("beat", string(described))
	r.parameters.Del("ip") // so that the node must route the request by the heartbeat
	r.parameters.Del("port")
	r.accept = acceptBeat
	return c.call(ctx, route, r)
}

func acceptBeat(body []byte) error {
	var answer struct {
		Code     int   `json:"code"`
		Interval int64 `json:"clientBeatInterval"` // decoded only to check its type
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return fmt.Errorf("the answer to a heartbeat must be JSON such as {\"code\":%d}, got %s: %w",
			beatTaken, quote(body), err)
	}
	switch answer.Code {
	case beatTaken:
		return nil
	case beatNotRegistered:
		return ErrNotRegistered
	}
	return fmt.Errorf("the answer to a heartbeat must have code %d or %d, got %s",
		beatTaken, beatNotRegistered, quote(body))
}

// write returns a modifying request that expects the response "ok".
func write(method, path string, parameters url.Values) request {
	return request{method: method, path: path, parameters: parameters, write: true, accept: func(body []byte) error {
		if string(body) != "ok" {
			return fmt.Errorf("the answer must be \"ok\", got %s", quote(body))
		}
		return nil
	}}
}

// address returns the parameters that identify an instance. Like the Java client, it puts the group into the service
// name.
func address(service model.Service, instance model.Instance) url.Values {
	return url.Values{
		"namespaceId": {service.Namespace},
		"serviceName": {service.GroupedName()},
		"clusterName": {cmp.Or(instance.Cluster, model.DefaultCluster)},
		"ip":          {instance.IP},
		"port":        {strconv.Itoa(instance.Port)},
	}
}

// describe returns the parameters of a full instance.
func describe(service model.Service, instance model.Instance) url.Values {
	parameters := address(service, instance)
	parameters.Set("groupName", service.Group)
	parameters.Set("weight", strconv.FormatFloat(instance.Weight, 'g', -1, 64))
	parameters.Set("enabled", strconv.FormatBool(instance.Enabled))
	parameters.Set("ephemeral", strconv.FormatBool(instance.Ephemeral))
	parameters.Set("metadata", encodeMetadata(instance.Metadata))
	return parameters
}

// encodeMetadata returns metadata as a JSON object.
func encodeMetadata(metadata map[string]string) string {
	if len(metadata) == 0 {
		return "{}"
	}
	text, _ := json.Marshal(metadata) // strings always marshal
	return string(text)
}
