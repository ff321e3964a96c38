// Package consulclient registers services at a Consul agent with a TTL check, through the official package api.
package consulclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/consul/api"

	"muster/model"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/consul"
	"muster/registries/entries"
)

// Registry is Consul with its clients.
type Registry struct{ consul.Registry }

// client is one process that registers with Consul and discovers other instances.
type client struct {
	options   registries.Options
	transport *http.Transport
	nodes     []*api.Client

	mutex sync.Mutex
	// connected is canceled when the client is suspended.
	connected context.Context
	suspend   context.CancelFunc
	// agents holds, by service ID, the agent that acknowledged the latest registration of an ephemeral instance.
	agents map[string]int
}

// Connect implements registries.Connector.
func (Registry) Connect(options registries.Options) (registries.Client, error) {
	return Connect(options)
}

// Connect creates a client.
func Connect(options registries.Options) (registries.Client, error) {
	c := &client{
		options: options, agents: map[string]int{},
		transport: &http.Transport{
			DialContext:     (&net.Dialer{Timeout: options.Timeout}).DialContext,
			TLSClientConfig: options.Access.TLS, TLSHandshakeTimeout: options.Timeout,
			DisableCompression: true, // compressing each list would take a sixth of a simulated run
		},
	}
	for _, node := range options.Nodes {
		at, err := api.NewClient(&api.Config{
			Address: node, Scheme: options.Access.Scheme(),
			HttpClient: &http.Client{
				Transport: authorized{c.transport, options.Access},
				// A redirect would take the token to another host.
				CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
			},
		})
		if err != nil {
			return nil, fmt.Errorf("client of %s: %w", node, err)
		}
		c.nodes = append(c.nodes, at)
	}
	c.Resume()
	return c, nil
}

// authorized gives requests the login, namespace and partition of an Access, and no others. Package api takes them from
// the CONSUL_* environment variables, even for a cluster that muster has started, and has no option to turn that off.
type authorized struct {
	http.RoundTripper
	access access.Access
}

func (a authorized) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Del("X-Consul-Token")
	query := request.URL.Query()
	for name, value := range map[string]string{"ns": a.access.Namespace, "partition": a.access.Partition} {
		if query.Del(name); value != "" {
			query.Set(name, value)
		}
	}
	request.URL.RawQuery = query.Encode()
	if err := a.access.Authorize(request); err != nil {
		return nil, err
	}
	return a.RoundTripper.RoundTrip(request)
}

// begin returns the context of a call, which ends early if the client is suspended.
func (c *client) begin(ctx context.Context) (context.Context, context.CancelFunc, error) {
	c.mutex.Lock()
	connected := c.connected
	c.mutex.Unlock()
	if connected.Err() != nil {
		return nil, nil, fmt.Errorf("%w: the client is suspended", registries.ErrNotDone)
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(connected, cancel)
	return ctx, func() { stop(); cancel() }, nil
}

// explain wraps registries.ErrNotDone or registries.ErrNotRegistered around an error, where one applies.
func explain(err error) error {
	var answer api.StatusError
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	case errors.As(err, &answer) && (answer.Code == http.StatusUnauthorized || answer.Code == http.StatusForbidden):
		return fmt.Errorf("%w: %w: %w", registries.ErrNotDone, access.ErrDenied, err)
	case errors.As(err, &answer) && strings.Contains(answer.Body, "No cluster leader"):
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	case errors.As(err, &answer) && (answer.Code == http.StatusNotFound || strings.Contains(answer.Body, "Unknown ")):
		return fmt.Errorf("%w: %w", registries.ErrNotRegistered, err)
	}
	return err
}

const (
	// clusterKey and weightKey are metadata keys. Consul has no clusters, and only integer weights.
	clusterKey = "muster-cluster"
	weightKey  = "muster-weight"
	// externalKey marks a host without an agent. The name is Consul's convention.
	externalKey = "external-node"
	// deregisterAfter is how long a service stays critical before its agent drops it. This is Consul's minimum.
	deregisterAfter = "1m"
)

// nameOf returns a service's name as a DNS label, since Consul also serves it by DNS.
func nameOf(service model.Service) string {
	return strings.NewReplacer("/", "-", "_", "-").Replace(service.String())
}

// idOf returns an instance's service ID at its agent.
func idOf(service model.Service, instance model.Instance) string {
	return nameOf(service) + "-" + instance.Address()
}

// externalNode returns the catalog's node that holds a persistent instance.
func externalNode(service model.Service, instance model.Instance) string {
	return externalPrefix(service.Namespace) + instance.IP
}

// externalPrefix begins the names of a namespace's external nodes, so that runs do not share any.
func externalPrefix(namespace string) string { return namespace + "-external-" }

// RemoveNamespace removes a namespace's external nodes, which stay in the catalog after their last instance is gone.
func (c *client) RemoveNamespace(ctx context.Context, node int, namespace string) error {
	catalog := c.nodes[node].Catalog()
	query := &api.QueryOptions{RequireConsistent: true, NodeMeta: map[string]string{externalKey: "true"}}
	hosts, _, err := catalog.Nodes(query.WithContext(ctx))
	for _, host := range hosts {
		if err == nil && strings.HasPrefix(host.Node, externalPrefix(namespace)) {
			_, err = catalog.Deregister(&api.CatalogDeregistration{Node: host.Node},
				(&api.WriteOptions{}).WithContext(ctx))
		}
	}
	return explain(err)
}

// Register registers an ephemeral instance at an agent. A persistent one goes into the catalog as an external service,
// because an agent's services are lost with the agent.
func (c *client) Register(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return err
	}
	defer end()
	weight := strconv.FormatFloat(instance.Weight, 'g', -1, 64)
	about := map[string]string{clusterKey: instance.Cluster, weightKey: weight}
	maps.Copy(about, instance.Metadata)
	if !instance.Ephemeral {
		_, err := c.nodes[node].Catalog().Register(&api.CatalogRegistration{
			Node: externalNode(service, instance), Address: instance.IP,
			NodeMeta: map[string]string{externalKey: "true"},
			Service: &api.AgentService{
				ID: idOf(service, instance), Service: nameOf(service),
				Address: instance.IP, Port: instance.Port, Meta: about,
			},
		}, (&api.WriteOptions{}).WithContext(ctx))
		return explain(err)
	}
	err = c.nodes[node].Agent().ServiceRegisterOpts(&api.AgentServiceRegistration{
		ID: idOf(service, instance), Name: nameOf(service), Address: instance.IP, Port: instance.Port, Meta: about,
		Check: &api.AgentServiceCheck{
			TTL: c.options.Lease.String(), Status: api.HealthPassing, DeregisterCriticalServiceAfter: deregisterAfter,
		},
	}, api.ServiceRegisterOpts{}.WithContext(ctx))
	if err != nil {
		return explain(err)
	}
	c.mutex.Lock()
	c.agents[idOf(service, instance)] = node
	c.mutex.Unlock()
	// Registering again does not reset a critical check. If this renewal fails, the registration has still happened.
	if err := c.pass(ctx, node, service, instance); err != nil {
		return fmt.Errorf("registered, but passing the TTL check failed: %v", err)
	}
	return nil
}

// Renew passes the instance's TTL check. Only its own agent knows the check. An agent that the client has left may
// still have the instance with older values, so the client has to register there again.
func (c *client) Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return err
	}
	defer end()
	id := idOf(service, instance)
	c.mutex.Lock()
	own, registered := c.agents[id]
	c.mutex.Unlock()
	if !registered || own == node {
		return explain(c.pass(ctx, node, service, instance))
	}
	if _, _, err := c.nodes[node].Agent().Service(id, (&api.QueryOptions{}).WithContext(ctx)); err != nil {
		return explain(err)
	}
	return fmt.Errorf("%w: this agent has only an earlier registration", registries.ErrNotRegistered)
}

func (c *client) pass(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.nodes[node].Agent().UpdateTTLOpts("service:"+idOf(service, instance), "", api.HealthPassing,
		(&api.QueryOptions{}).WithContext(ctx))
}

// Deregister removes a persistent instance from the catalog. It removes an ephemeral one from the given agent, and
// other agents' entries from the catalog. Those agents may restore their entries until the TTL runs out.
func (c *client) Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return err
	}
	defer end()
	at, id := c.nodes[node], idOf(service, instance)
	remove := func(host string) error {
		_, err := at.Catalog().Deregister(&api.CatalogDeregistration{Node: host, ServiceID: id},
			(&api.WriteOptions{}).WithContext(ctx))
		return err
	}
	if !instance.Ephemeral {
		return explain(remove(externalNode(service, instance)))
	}
	err = explain(at.Agent().ServiceDeregisterOpts(id, (&api.QueryOptions{}).WithContext(ctx)))
	if err != nil && !errors.Is(err, registries.ErrNotRegistered) {
		return err
	}
	// In the default mode, a new leader may answer from a state that lacks the entry.
	consistent := &api.QueryOptions{RequireConsistent: true}
	entries, _, err := at.Catalog().Service(nameOf(service), "", consistent.WithContext(ctx))
	if err != nil {
		return fmt.Errorf("look up the instance at other agents: %v", err)
	}
	for _, entry := range entries {
		if entry.ServiceID != id {
			continue
		}
		if err := remove(entry.Node); err != nil {
			return fmt.Errorf("remove the instance from agent %s: %v", entry.Node, err)
		}
	}
	return nil
}

// List returns the instances that pass their checks. The read modes local, leader and linearizable are Consul's stale,
// default and consistent.
func (c *client) List(ctx context.Context, node int, service model.Service,
	read model.ReadMode) ([]model.Instance, error) {
	listing, err := c.ListAll(ctx, node, service, read)
	return listing.Instances, err
}

// ListAll implements registries.Skipper.
func (c *client) ListAll(ctx context.Context, node int, service model.Service,
	read model.ReadMode) (registries.Listing, error) {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return registries.Listing{}, err
	}
	defer end()
	listing, _, err := c.list(ctx, node, service, &api.QueryOptions{
		AllowStale: !read.NeedsLeader(), RequireConsistent: read == model.ReadLinearizable,
	})
	return listing, err
}

// list is like ListAll, but also returns the catalog's index.
func (c *client) list(ctx context.Context, node int, service model.Service,
	options *api.QueryOptions) (listing registries.Listing, index uint64, _ error) {
	entries, about, err := c.health(node, service, options.WithContext(ctx))
	if err != nil {
		return listing, 0, explain(err)
	}
	if about.ResultsFilteredByACLs {
		return listing, 0, fmt.Errorf("%w: the token may not read all instances and their nodes", access.ErrDenied)
	}
	// A client that has switched agents is known to both until the old one drops it. The newest entry counts.
	slices.SortStableFunc(entries, func(a, b *api.ServiceEntry) int {
		return cmp.Compare(b.Service.ModifyIndex, a.Service.ModifyIndex)
	})
	instances := map[string]model.Instance{}
	for _, entry := range entries {
		instance, err := parse(entry)
		if err != nil {
			return registries.Listing{}, 0, err
		}
		if _, superseded := instances[entry.Service.ID]; superseded || !instance.Healthy {
			listing.Skipped = append(listing.Skipped, instance)
		} else {
			instances[entry.Service.ID] = instance
		}
	}
	listing.Instances = registries.Sorted(instances)
	return listing, about.LastIndex, nil
}

// serviceEntries holds the entries of recent lists, for all clients of the process.
var serviceEntries entries.DecodeCache[api.ServiceEntry]

// health sends the request of api.Health.Service. The caller must not change the entries.
func (c *client) health(node int, service model.Service,
	options *api.QueryOptions) ([]*api.ServiceEntry, *api.QueryMeta, error) {
	var texts []json.RawMessage
	about, err := c.nodes[node].Raw().Query("/v1/health/service/"+nameOf(service), &texts, options)
	entries := make([]*api.ServiceEntry, len(texts))
	for i := 0; i < len(texts) && err == nil; i++ {
		entries[i], err = serviceEntries.Unmarshal(texts[i])
	}
	return entries, about, err
}

func parse(entry *api.ServiceEntry) (model.Instance, error) {
	weight, err := strconv.ParseFloat(entry.Service.Meta[weightKey], 64)
	if err != nil {
		return model.Instance{}, fmt.Errorf("weight of %s: %w", entry.Service.ID, err)
	}
	instance := model.Instance{
		IP: entry.Service.Address, Port: entry.Service.Port, Cluster: entry.Service.Meta[clusterKey], Weight: weight,
		Ephemeral: entry.Node.Meta[externalKey] == "", Enabled: true,
		Healthy: entry.Checks.AggregatedStatus() == api.HealthPassing,
	}
	for key, value := range entry.Service.Meta {
		if key == clusterKey || key == weightKey {
			continue
		}
		if instance.Metadata == nil {
			instance.Metadata = map[string]string{}
		}
		instance.Metadata[key] = value
	}
	return instance, nil
}

// Watch follows a service with blocking queries.
func (c *client) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	last := ""
	return c.WatchAll(ctx, node, service, func(listing registries.Listing) {
		if text := fmt.Sprint(listing.Instances); text != last {
			last = text
			learned(listing.Instances)
		}
	})
}

// WatchAll implements registries.Skipper.
func (c *client) WatchAll(
	ctx context.Context, node int, service model.Service, learned func(registries.Listing),
) error {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return err
	}
	defer end()
	last := ""
	waitTime := cmp.Or(c.options.WatchWait, model.DefaultWatchWait) // Consul adds up to a sixteenth
	for index, longest := uint64(0), time.Duration(0); ; longest = waitTime + waitTime/16 {
		asked, answered := context.WithTimeout(ctx, longest+c.options.Timeout)
		listing, now, err := c.list(asked, node, service,
			&api.QueryOptions{AllowStale: !c.options.WatchesLeader, WaitIndex: index, WaitTime: waitTime})
		answered()
		if err != nil {
			return cmp.Or(ctx.Err(), err)
		}
		if text := fmt.Sprint(listing); text != last {
			last = text
			learned(listing)
		}
		if now < index {
			now = 0 // the server's index was reset
		}
		index = max(1, now) // 0 would not wait
	}
}

func (c *client) Suspend() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspend()
	c.transport.CloseIdleConnections()
}

func (c *client) Resume() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.connected, c.suspend = context.WithCancel(context.Background())
}

func (c *client) Close() { c.Suspend() }
