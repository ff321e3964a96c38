package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"muster/model"
	"muster/nodes/jsonscan"
)

// List returns a service's healthy and unhealthy instances, sorted by address (InstanceController.list). An unknown
// service has none. A non-empty read mode is sent as a parameter; Nacos ignores it and reads locally.
func (c *Client) List(
	ctx context.Context, route Route, service model.Service, read model.ReadMode,
) ([]model.Instance, Answer) {
	parameters := url.Values{
		"namespaceId": {service.Namespace},
		"serviceName": {service.GroupedName()},
		"healthyOnly": {"false"},
	}
	if read != "" {
		parameters.Set("read", string(read))
	}
	listing, answer := c.list(ctx, route, service, parameters)
	return listing.Instances, answer
}

// Select is like List for a local read of the instances that match a filter.
func (c *Client) Select(
	ctx context.Context, route Route, service model.Service, filter model.Filter,
) ([]model.Instance, Answer) {
	listing, answer := c.list(ctx, route, service, url.Values{
		"namespaceId": {service.Namespace},
		"serviceName": {service.GroupedName()},
		"clusters":    {filter.Clusters},
		"healthyOnly": {strconv.FormatBool(filter.HealthyOnly)},
	})
	return listing.Instances, answer
}

// Follower describes a UDP subscriber.
type Follower struct {
	// IP and Port receive the pushes. Port 0 asks for none.
	IP   string
	Port int
	// Clusters is a comma-separated filter. Empty means all.
	Clusters string
}

// Follow lists a service and renews a UDP subscription to it (parameters clientIP and udpPort).
func (c *Client) Follow(ctx context.Context, route Route, service model.Service, follower Follower) (Listing, Answer) {
	return c.list(ctx, route, service, url.Values{
		"namespaceId": {service.Namespace},
		"serviceName": {service.GroupedName()},
		"clusters":    {follower.Clusters},
		"clientIP":    {follower.IP},
		"udpPort":     {strconv.Itoa(follower.Port)},
		"healthyOnly": {"false"},
	})
}

func (c *Client) list(
	ctx context.Context, route Route, service model.Service, parameters url.Values,
) (Listing, Answer) {
	var listing Listing
	r := request{
		method: http.MethodGet, path: "/instance/list", parameters: parameters,
		accept: func(body []byte) (err error) {
			listing, err = ParseListing(body, service)
			return err
		},
	}
	answer := c.call(ctx, route, c.versionedList(service, r))
	return listing, answer
}

// Listing is a service as a registry lists it, in an answer or in a push (api/naming/pojo/ServiceInfo.java).
type Listing struct {
	Service model.Service
	// Clusters is the comma-separated filter that was applied. Empty means all.
	Clusters string
	// Instances is sorted by address.
	Instances []model.Instance
	// Made is the node's timestamp in Unix milliseconds (lastRefTime), or 0.
	Made int64
	// CacheFor is how long the listing may be cached (cacheMillis), or 0.
	CacheFor time.Duration
}

// listedService is the part of a ServiceInfo (api/naming/pojo/ServiceInfo.java) that matters here. Pointers distinguish
// an absent field from a zero one.
type listedService struct {
	Name        *string           `json:"name"`
	Clusters    string            `json:"clusters"`
	Hosts       *[]listedInstance `json:"hosts"`
	LastRefTime int64             `json:"lastRefTime"`
	CacheMillis int64             `json:"cacheMillis"`
}

// listedInstance is one host of a list (api/naming/pojo/Instance.java).
type listedInstance struct {
	IP        *string           `json:"ip"`
	Port      *int              `json:"port"`
	Weight    *float64          `json:"weight"`
	Healthy   *bool             `json:"healthy"`
	Enabled   *bool             `json:"enabled"`
	Ephemeral *bool             `json:"ephemeral"`
	Cluster   *string           `json:"clusterName"`
	Metadata  map[string]string `json:"metadata"`
}

// ParseListing decodes a service's instance list. The result becomes evidence in a history, so an incomplete list or
// one of another service is an error.
func ParseListing(body []byte, service model.Service) (Listing, error) {
	listed, remember, ok := scanListed(body, lastLists.load(service))
	if ok {
		lastLists.store(service, remember)
	} else {
		listed = listedService{}
		if err := json.Unmarshal(body, &listed); err != nil {
			return Listing{}, fmt.Errorf("list of %s: must be a JSON object, got %s: %w", service, quote(body), err)
		}
	}
	switch {
	case listed.Name == nil || listed.Hosts == nil:
		return Listing{}, fmt.Errorf("list of %s: must have the fields name and hosts, got %s", service, quote(body))
	case *listed.Name != service.GroupedName() && *listed.Name != service.Name:
		return Listing{}, fmt.Errorf("list of %s: the answer is for another service: %s", service, quote(body))
	}
	instances := make([]model.Instance, 0, len(*listed.Hosts))
	for i, host := range *listed.Hosts {
		instance, err := host.instance()
		if err != nil {
			return Listing{}, fmt.Errorf("list of %s: host %d: %w: %s", service, i, err, quote(body))
		}
		instances = append(instances, instance)
	}
	byKey := func(a, b model.Instance) int { return a.Key().Compare(b.Key()) }
	if !slices.IsSortedFunc(instances, byKey) {
		slices.SortStableFunc(instances, byKey)
	}
	return Listing{
		Service: service, Clusters: listed.Clusters, Instances: instances, Made: listed.LastRefTime,
		CacheFor: time.Duration(listed.CacheMillis) * time.Millisecond,
	}, nil
}

// The fields that are read from a list and from its hosts.
var (
	listFields = []string{"name", "clusters", "hosts", "lastRefTime", "cacheMillis"}
	hostFields = []string{"ip", "port", "weight", "healthy", "enabled", "ephemeral", "clusterName", "metadata"}
)

// scanListed is a fast path for decoding a list as nodes write it. It returns false for any other input. before
// and remember are those of scanHosts.
func scanListed(body []byte, before []scannedHost) (listed listedService, remember []scannedHost, ok bool) {
	s := jsonscan.New(body)
	for field := range s.Object(listFields) {
		switch field {
		case "name":
			name := s.Text()
			listed.Name = &name
		case "clusters":
			listed.Clusters = s.Text()
		case "hosts":
			var hosts []listedInstance
			hosts, remember = scanHosts(s, before)
			listed.Hosts = &hosts
		case "lastRefTime":
			listed.LastRefTime = s.Int64()
		case "cacheMillis":
			listed.CacheMillis = s.Int64()
		}
	}
	return listed, remember, s.Ended()
}

func scanHost(s *jsonscan.Scanner) (host listedInstance) {
	var values model.Instance
	for field := range s.Object(hostFields) {
		switch field {
		case "ip":
			values.IP, host.IP = s.Text(), &values.IP
		case "port":
			values.Port, host.Port = s.Int(), &values.Port
		case "weight":
			values.Weight, host.Weight = s.Float(), &values.Weight
		case "healthy":
			values.Healthy, host.Healthy = s.Bool(), &values.Healthy
		case "enabled":
			values.Enabled, host.Enabled = s.Bool(), &values.Enabled
		case "ephemeral":
			values.Ephemeral, host.Ephemeral = s.Bool(), &values.Ephemeral
		case "clusterName":
			values.Cluster, host.Cluster = s.Text(), &values.Cluster
		case "metadata":
			host.Metadata = s.Texts()
		}
	}
	return host
}

func (h listedInstance) instance() (model.Instance, error) {
	switch {
	case h.IP == nil || h.Port == nil || h.Weight == nil ||
		h.Healthy == nil || h.Enabled == nil || h.Ephemeral == nil || h.Cluster == nil:
		return model.Instance{}, errors.New(
			"must have the fields ip, port, weight, healthy, enabled, ephemeral and clusterName")
	case *h.IP == "":
		return model.Instance{}, errors.New("ip is empty")
	case *h.Port < 0 || *h.Port > 65535:
		return model.Instance{}, fmt.Errorf("port %d: must be between 0 and 65535", *h.Port)
	}
	instance := model.Instance{
		IP: *h.IP, Port: *h.Port, Cluster: *h.Cluster,
		Weight: *h.Weight, Healthy: *h.Healthy, Enabled: *h.Enabled, Ephemeral: *h.Ephemeral,
	}
	if len(h.Metadata) > 0 {
		instance.Metadata = maps.Clone(h.Metadata) // lastLists keeps the original
	}
	return instance, nil
}
