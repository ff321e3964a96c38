package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"muster/model"
)

// CreateService creates an empty persistent service. It fails if the service exists (ServiceController.create).
func (c *Client) CreateService(ctx context.Context, route Route, service model.Service) Answer {
	r := write(http.MethodPost, "/service", nameService(service))
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// CreateServiceWith is like CreateService for a service with settings.
func (c *Client) CreateServiceWith(
	ctx context.Context, route Route, service model.Service, settings model.ServiceSettings,
) Answer {
	r := write(http.MethodPost, "/service", describeService(service, settings))
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// CreateEphemeralService is like CreateServiceWith for a service of ephemeral instances. Version 1 of the API cannot
// ask for that, and creates a service of persistent ones.
func (c *Client) CreateEphemeralService(
	ctx context.Context, route Route, service model.Service, settings model.ServiceSettings,
) Answer {
	r := write(http.MethodPost, "/service", describeService(service, settings))
	r.parameters.Set("ephemeral", "true")
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// UpdateService replaces the settings of a service. It fails if the service does not exist (ServiceController.update).
func (c *Client) UpdateService(
	ctx context.Context, route Route, service model.Service, settings model.ServiceSettings,
) Answer {
	r := write(http.MethodPut, "/service", describeService(service, settings))
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

// DescribeService returns the settings of a service. It fails if the service does not exist
// (ServiceController.detail).
func (c *Client) DescribeService(
	ctx context.Context, route Route, service model.Service,
) (model.ServiceSettings, Answer) {
	var settings model.ServiceSettings
	answer := c.call(ctx, route, c.versioned(v3Admin, request{
		method: http.MethodGet, path: "/service", parameters: nameService(service),
		accept: func(body []byte) error {
			var described struct {
				Threshold *float64          `json:"protectThreshold"`
				Metadata  map[string]string `json:"metadata"`
			}
			if err := json.Unmarshal(body, &described); err != nil || described.Threshold == nil {
				return fmt.Errorf("the answer must have the fields protectThreshold and metadata, got %s", quote(body))
			}
			settings = model.ServiceSettings{ProtectThreshold: *described.Threshold, Metadata: described.Metadata}
			return nil
		},
	}))
	return settings, answer
}

// DeleteService removes a service. It fails if the service has instances or does not exist (ServiceController.remove).
func (c *Client) DeleteService(ctx context.Context, route Route, service model.Service) Answer {
	r := write(http.MethodDelete, "/service", nameService(service))
	return c.call(ctx, route, c.versioned(v3Admin, r))
}

func nameService(service model.Service) url.Values {
	return url.Values{"namespaceId": {service.Namespace}, "groupName": {service.Group}, "serviceName": {service.Name}}
}

// describeService returns the parameters of a service and its settings.
func describeService(service model.Service, settings model.ServiceSettings) url.Values {
	parameters := nameService(service)
	parameters.Set("protectThreshold", strconv.FormatFloat(settings.ProtectThreshold, 'g', -1, 64))
	parameters.Set("metadata", encodeMetadata(settings.Metadata))
	return parameters
}

// listPage is how many names ListServices asks for at once.
const listPage = 500

// ListServices returns the services of a group, sorted (ServiceController.list). It reads page by page, so the result
// is not atomic.
func (c *Client) ListServices(ctx context.Context, route Route, namespace, group string) ([]model.Service, Answer) {
	return c.ListServicesBy(ctx, route, namespace, group, listPage)
}

// ListServicesBy is like ListServices with pages of a given size.
func (c *Client) ListServicesBy(
	ctx context.Context, route Route, namespace, group string, pageSize int,
) ([]model.Service, Answer) {
	var services []model.Service
	for number, seen := 1, 0; ; number++ {
		var page servicePage
		r := request{method: http.MethodGet, path: "/service/list", parameters: url.Values{
			"namespaceId": {namespace}, "pageNo": {strconv.Itoa(number)}, "pageSize": {strconv.Itoa(pageSize)},
		}}
		if c.onlyV3 {
			r.accept = func(body []byte) error { return page.parseV3(body, group) }
			r = c.versioned(v3Admin, r)
		} else {
			r.parameters.Set("groupName", group)
			r.accept = page.parseV1
		}
		answer := c.call(ctx, route, r)
		if answer.Outcome != model.OK {
			return nil, answer
		}
		for _, name := range page.names {
			services = append(services, model.Service{Namespace: namespace, Group: group, Name: name})
		}
		if seen += page.size; page.size < max(pageSize, 1) || seen >= page.total {
			slices.SortFunc(services, func(a, b model.Service) int { return cmp.Compare(a.Name, b.Name) })
			return services, answer
		}
	}
}

// servicePage is one page of a list of services.
type servicePage struct {
	// names are the services of the requested group.
	names []string
	// size and total count the entries of this page and of all pages, including entries of other groups.
	size, total int
}

func (p *servicePage) parseV1(body []byte) error {
	var listed struct {
		Count *int      `json:"count"`
		Names *[]string `json:"doms"`
	}
	if err := json.Unmarshal(body, &listed); err != nil || listed.Count == nil || listed.Names == nil {
		return fmt.Errorf("the answer must be an object with the fields count and doms, got %s", quote(body))
	}
	*p = servicePage{names: *listed.Names, size: len(*listed.Names), total: *listed.Count}
	return nil
}

// parseV3 selects the group itself, because the server's filter is a pattern that also matches longer names
// (CatalogServiceV2Impl.patternServices).
func (p *servicePage) parseV3(body []byte, group string) error {
	var listed struct {
		Count *int `json:"totalCount"`
		Items []struct {
			Name  string `json:"name"`
			Group string `json:"groupName"`
		} `json:"pageItems"`
	}
	if err := json.Unmarshal(body, &listed); err != nil || listed.Count == nil || listed.Items == nil {
		return fmt.Errorf("the answer must have the fields totalCount and pageItems, got %s", quote(body))
	}
	*p = servicePage{size: len(listed.Items), total: *listed.Count}
	for _, item := range listed.Items {
		if item.Group == group {
			p.names = append(p.names, item.Name)
		}
	}
	return nil
}
