// Package eurekaclient registers, renews and lists instances over Eureka's REST interface.
package eurekaclient

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"muster/model"
	"muster/model/sleep"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/eureka"
)

// answerLimit is the longest list that is read, in bytes.
const answerLimit = 16 << 20

// Registry is Eureka with its clients.
type Registry struct{ eureka.Registry }

// client is one process that registers with Eureka and discovers other instances.
type client struct {
	options registries.Options

	mutex     sync.Mutex
	suspended bool
	transport *http.Transport
	// changed holds the lastDirtyTimestamp of each instance's latest registration, by resource.
	changed map[string]int64
}

// Connect creates a client.
func (Registry) Connect(options registries.Options) (registries.Client, error) {
	return &client{options: options, changed: map[string]int64{}, transport: &http.Transport{
		DialContext:     (&net.Dialer{Timeout: options.Timeout}).DialContext,
		TLSClientConfig: options.Access.TLS, TLSHandshakeTimeout: options.Timeout,
	}}, nil
}

// instance is Eureka's JSON representation of an instance.
type instance struct {
	ID       string            `json:"instanceId"`
	Host     string            `json:"hostName"`
	App      string            `json:"app"`
	IP       string            `json:"ipAddr"`
	Status   string            `json:"status"`
	Port     endpoint          `json:"port"`
	Where    where             `json:"dataCenterInfo"`
	Lease    lease             `json:"leaseInfo"`
	Metadata map[string]string `json:"metadata"`
	// Changed orders the versions of an instance. It is the client's time in Unix milliseconds.
	Changed json.Number `json:"lastDirtyTimestamp"`
}

type endpoint struct {
	Number  int    `json:"$"`
	Enabled string `json:"@enabled"`
}

type where struct {
	Class string `json:"@class"`
	Name  string `json:"name"`
}

type lease struct {
	Renewal int `json:"renewalIntervalInSecs"`
	Lasts   int `json:"durationInSecs"`
}

const (
	up = "UP"
	// clusterKey and weightKey are metadata keys. Eureka has no such fields.
	clusterKey = "muster-cluster"
	weightKey  = "muster-weight"
	// class is the Java class of a data centre outside AWS.
	class = "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo"
)

// application returns a service's name in upper case, as Eureka stores it.
func application(service model.Service) string {
	return strings.ToUpper(strings.ReplaceAll(service.String(), "/", "."))
}

func resource(service model.Service, of model.Instance) string {
	return application(service) + "/" + url.PathEscape(of.Address())
}

func (c *client) Register(ctx context.Context, node int, service model.Service, of model.Instance) error {
	metadata := map[string]string{clusterKey: of.Cluster, weightKey: strconv.FormatFloat(of.Weight, 'g', -1, 64)}
	maps.Copy(metadata, of.Metadata)
	seconds := int(c.options.Lease / time.Second)
	body, err := json.Marshal(map[string]instance{"instance": {
		ID: of.Address(), Host: of.IP, App: application(service), IP: of.IP, Port: endpoint{of.Port, "true"},
		Status: up, Where: where{class, "MyOwn"}, Lease: lease{max(1, seconds/3), seconds}, Metadata: metadata,
		Changed: json.Number(strconv.FormatInt(c.change(resource(service, of)), 10)),
	}})
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	_, err = c.call(ctx, node, http.MethodPost, application(service), body)
	return err
}

// change returns the timestamp of a new version of an instance. Timestamps increase even if the clock does not.
func (c *client) change(resource string) int64 {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.changed[resource] = max(c.changed[resource]+1, time.Now().UnixMilli())
	return c.changed[resource]
}

// Renew sends the instance's version, as Eureka's own client does. A server that holds an older one answers 404, so
// that the client registers again.
func (c *client) Renew(ctx context.Context, node int, service model.Service, of model.Instance) error {
	at, query := resource(service, of), url.Values{"status": {up}}
	c.mutex.Lock()
	if changed, registered := c.changed[at]; registered {
		query.Set("lastDirtyTimestamp", strconv.FormatInt(changed, 10))
	}
	c.mutex.Unlock()
	_, err := c.call(ctx, node, http.MethodPut, at+"?"+query.Encode(), nil)
	return err
}

func (c *client) Deregister(ctx context.Context, node int, service model.Service, of model.Instance) error {
	_, err := c.call(ctx, node, http.MethodDelete, resource(service, of), nil)
	if errors.Is(err, registries.ErrNotRegistered) {
		return nil
	}
	return err
}

// List returns the server's list. Eureka has only one read mode.
func (c *client) List(ctx context.Context, node int, service model.Service,
	_ model.ReadMode) ([]model.Instance, error) {
	instances := []model.Instance{}
	body, err := c.call(ctx, node, http.MethodGet, application(service), nil)
	if errors.Is(err, registries.ErrNotRegistered) {
		return instances, nil
	}
	if err != nil {
		return nil, err
	}
	var answer struct {
		Application struct {
			Instances []instance `json:"instance"`
		} `json:"application"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return nil, fmt.Errorf("response must be the JSON of an application: %w", err)
	}
	for _, found := range answer.Application.Instances {
		weight, err := strconv.ParseFloat(found.Metadata[weightKey], 64)
		if err != nil {
			return nil, fmt.Errorf("weight of %s: %w", found.ID, err)
		}
		listed := model.Instance{
			IP: found.IP, Port: found.Port.Number, Cluster: found.Metadata[clusterKey], Weight: weight,
			Healthy: found.Status == up, Enabled: true, Ephemeral: true,
		}
		delete(found.Metadata, clusterKey)
		delete(found.Metadata, weightKey)
		delete(found.Metadata, "@class") // the Java type of the map
		if len(found.Metadata) > 0 {
			listed.Metadata = found.Metadata
		}
		instances = append(instances, listed)
	}
	slices.SortFunc(instances, func(a, b model.Instance) int { return cmp.Compare(a.Address(), b.Address()) })
	return instances, nil
}

// fetchEvery is the polling interval. Spring's default is 30 s.
const fetchEvery = time.Second

// Watch polls, since Eureka pushes nothing.
func (c *client) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	last := ""
	for {
		asked, answered := context.WithTimeout(ctx, c.options.Timeout)
		instances, err := c.List(asked, node, service, model.ReadLocal)
		answered()
		if err != nil {
			return err
		}
		if now := fmt.Sprint(instances); now != last {
			last = now
			learned(instances)
		}
		if !sleep.For(ctx, fetchEvery) {
			return ctx.Err()
		}
	}
}

// call sends a request to one server and returns its body. Status 404 means that there is no such instance or
// application.
func (c *client) call(ctx context.Context, node int, method, at string, body []byte) ([]byte, error) {
	c.mutex.Lock()
	suspended := c.suspended
	c.mutex.Unlock()
	if suspended {
		return nil, fmt.Errorf("%w: the client is suspended", registries.ErrNotDone)
	}
	request, err := http.NewRequestWithContext(ctx, method,
		c.options.Access.Scheme()+"://"+c.options.Nodes[node]+"/eureka/apps/"+at, bytes.NewReader(body))
	if err == nil {
		err = c.options.Access.Authorize(request)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	request.Header.Set("Accept", "application/json")
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	answer, err := c.transport.RoundTrip(request)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil, fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(io.LimitReader(answer.Body, answerLimit))
	switch {
	case err != nil:
		return nil, err
	case answer.StatusCode == http.StatusNotFound:
		return nil, registries.ErrNotRegistered
	case answer.StatusCode == http.StatusUnauthorized, answer.StatusCode == http.StatusForbidden:
		return nil, fmt.Errorf("%w: %w: %s", registries.ErrNotDone, access.ErrDenied, answer.Status)
	case answer.StatusCode/100 == 4:
		return nil, fmt.Errorf("%w: %s", registries.ErrNotDone, answer.Status)
	case answer.StatusCode/100 != 2:
		return nil, errors.New(answer.Status)
	}
	return text, nil
}

// Suspend refuses further calls. None is in flight, since a client makes one call at a time.
func (c *client) Suspend() { c.suspend(true) }

// Resume allows calls again.
func (c *client) Resume() { c.suspend(false) }

func (c *client) suspend(suspended bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = suspended
	c.transport.CloseIdleConnections()
}

func (c *client) Close() { c.Suspend() }
