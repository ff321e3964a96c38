package client

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"muster/model"
	"muster/nodes/jsonscan"
)

// Where versions 2 and 3 of the naming API are served.
const (
	v2Prefix = "/nacos/v2/ns"
	v3Client = "/nacos/v3/client/ns"
	v3Admin  = "/nacos/v3/admin/ns"
	v3Core   = "/nacos/v3/admin/core"
)

// codeInstanceUnknown is how version 3 answers the heartbeat of an unknown instance.
const codeInstanceUnknown = 21003

// versioned translates a request of version 1 to the client's version. v3Prefix is where version 3 serves it.
func (c *Client) versioned(v3Prefix string, r request) request {
	switch c.api {
	case 1:
		return r
	case 2:
		r.prefix = v2Prefix
	default:
		r.prefix = v3Prefix
	}
	if group, name, grouped := strings.Cut(r.parameters.Get("serviceName"), "@@"); grouped {
		r.parameters.Set("groupName", group)
		r.parameters.Set("serviceName", name)
	}
	accept := r.accept
	r.accept = func(body []byte) error {
		data, err := unwrap(body, 0)
		if err != nil {
			return err
		}
		return accept(data)
	}
	return r
}

// versionedList is like versioned for a list of instances.
func (c *Client) versionedList(service model.Service, r request) request {
	if c.onlyV3 {
		r.parameters.Del("clientIP")
		r.parameters.Del("udpPort")
	}
	if c.api == 1 || r.parameters.Has("udpPort") {
		return r
	}
	r.parameters["clusterName"] = r.parameters["clusters"]
	r.parameters.Del("clusters")
	if c.api == 2 || r.parameters.Get("healthyOnly") == "true" { // version 3 has no such filter
		return c.versioned(v2Prefix, r)
	}
	accept := r.accept
	r.accept = func(hosts []byte) error {
		name, _ := json.Marshal(service.Name) // strings always marshal
		return accept(fmt.Appendf(nil, `{"name":%s,"hosts":%s}`, name, hosts))
	}
	return c.versioned(v3Client, r)
}

// unwrap returns the data in an envelope that has the code for success. A string is returned without its quotes.
func unwrap(body []byte, success int) ([]byte, error) {
	var envelope struct {
		Code *int            `json:"code"`
		Data json.RawMessage `json:"data"`
	}
	switch err := jsonscan.UnmarshalLarge(body, &envelope, "data", &envelope.Data); {
	case err == nil && envelope.Code != nil && *envelope.Code == codeInstanceUnknown:
		return nil, ErrNotRegistered
	case err != nil || envelope.Code == nil || *envelope.Code != success:
		wrong := fmt.Errorf("the answer must be an object with the code %d, got %s", success, quote(body))
		if err == nil && envelope.Code != nil {
			return nil, declinedError{wrong}
		}
		return nil, wrong
	}
	return bytes.Trim(envelope.Data, `"`), nil
}
