package connected

import (
	"context"
	"fmt"
	"net/http"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/rpc"
)

// List returns a service's healthy and unhealthy instances, sorted by address. An unknown service has none. Nacos
// ignores the read mode and reads locally.
func (c *Client) List(ctx context.Context, service model.Service, read model.ReadMode) (client.Listing, client.Answer) {
	var response QueryServiceResponse
	answer, _ := c.request(ctx, ServiceQueryRequest{named: name(service), Read: read}, &response, false)
	return listing(response.ServiceInfo, service, answer)
}

// Select is like List for a local read of the instances that match a filter.
func (c *Client) Select(
	ctx context.Context, service model.Service, filter model.Filter,
) (client.Listing, client.Answer) {
	var response QueryServiceResponse
	request := ServiceQueryRequest{named: name(service), Cluster: filter.Clusters, HealthyOnly: filter.HealthyOnly}
	answer, _ := c.request(ctx, request, &response, false)
	return listing(response.ServiceInfo, service, answer)
}

// listing parses the list of a successful response.
func listing(body []byte, service model.Service, answer client.Answer) (client.Listing, client.Answer) {
	if answer.Outcome != model.OK {
		return client.Listing{}, answer
	}
	listed, err := client.ParseListing(body, service)
	if err != nil {
		answer.Outcome, answer.Err, answer.Malformed = model.Fail, err, true
	}
	return listed, answer
}

// ListServices returns one page of a group's service names, and their total count. Pages start at 1.
func (c *Client) ListServices(
	ctx context.Context, group string, page, size int,
) (names []string, count int, answer client.Answer) {
	var response ServiceListResponse
	scope := named{Module: module, Namespace: c.options.Namespace, Group: group}
	request := ServiceListRequest{named: scope, Page: page, Size: size}
	answer, _ = c.request(ctx, request, &response, false)
	return response.Names, response.Count, answer
}

// Beat sends a health check now, in addition to the automatic ones. It fails with client.ErrNotRegistered unless the
// service's publication is Registered.
func (c *Client) Beat(ctx context.Context, service model.Service) client.Answer {
	index, _ := c.Server()
	if c.Published(service) != Registered {
		err := fmt.Errorf("heartbeat for %s: %w", service, client.ErrNotRegistered)
		return client.Answer{Outcome: model.Fail, Node: index, Err: err}
	}
	c.mu.Lock()
	n := c.current
	c.mu.Unlock()
	limited, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	err := n.call(limited, rpc.HealthCheckRequest{}, new(rpc.HealthCheckResponse))
	if err == nil {
		return client.Answer{Outcome: model.OK, Node: n.server, Status: http.StatusOK}
	}
	n.suspect(err)
	return client.Answer{Outcome: outcome(err, true), Node: n.server, Status: code(err), Err: err}
}
