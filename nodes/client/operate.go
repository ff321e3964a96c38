package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"muster/model"
)

// CommandRaft sends a command to Raft, such as transferLeader. Its value is a comma-separated list of Raft addresses
// (CoreOpsController.raftOps).
func (c *Client) CommandRaft(ctx context.Context, route Route, command, value string) Answer {
	return c.call(ctx, route, request{
		method: http.MethodPost, prefix: fmt.Sprintf("/nacos/v%d/core", min(c.api, 2)), path: "/ops/raft", write: true,
		body: encodeMetadata(map[string]string{"command": command, "value": value}),
		accept: func(body []byte) error {
			_, err := unwrap(body, http.StatusOK)
			return err
		},
	})
}

// SetSwitch sets a switch of the whole cluster (OperatorController.updateSwitch).
func (c *Client) SetSwitch(ctx context.Context, route Route, entry, value string) Answer {
	r := write(http.MethodPut, "/ops/switches", url.Values{"entry": {entry}, "value": {value}})
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// Switch returns the value of a switch as JSON (OperatorController.switches).
func (c *Client) Switch(ctx context.Context, route Route, name string) (string, Answer) {
	var switches map[string]json.RawMessage
	answer := c.call(ctx, route, c.versioned(v3Admin, request{
		method: http.MethodGet, path: "/ops/switches",
		accept: func(body []byte) error {
			if err := json.Unmarshal(body, &switches); err != nil || switches[name] == nil {
				return fmt.Errorf("the answer must be an object with the field %s, got %s", name, quote(body))
			}
			return nil
		},
	}))
	return string(switches[name]), answer
}

// SetHealthChecker sets how the instances of a cluster are checked at their own ports. The checker is JSON such as
// {"type":"TCP"} (ClusterController.update).
func (c *Client) SetHealthChecker(
	ctx context.Context, route Route, service model.Service, cluster, checker string,
) Answer {
	r := write(http.MethodPut, "/cluster", url.Values{
		"namespaceId": {service.Namespace}, "serviceName": {service.GroupedName()}, "clusterName": {cluster},
		"checkPort": {"80"}, "useInstancePort4Check": {"true"}, "healthChecker": {checker},
	})
	if c.onlyV3 {
		r = c.versioned(v3Admin, r)
	}
	return c.call(ctx, route, r)
}

// SetHealth sets the health of a persistent instance whose cluster has no health checker (HealthController.update).
func (c *Client) SetHealth(ctx context.Context, route Route, service model.Service, instance model.Instance) Answer {
	parameters := address(service, instance)
	parameters.Set("healthy", strconv.FormatBool(instance.Healthy))
	return c.call(ctx, route, c.versioned(v3Admin, write(http.MethodPut, "/health/instance", parameters)))
}
