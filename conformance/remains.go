package conformance

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/model"
	"muster/model/api"
	"muster/nodes/client"
)

const (
	// cleanTime is how long Remove keeps trying, and cleanPause the time between two of its rounds. It outlasts an
	// ephemeral instance, since Nacos accepts some that no request can name, such as one without an address.
	cleanTime  = time.Minute
	cleanPause = time.Second
	// maxNamed limits the remains that an error names.
	maxNamed = 10
)

// Remains follows the steps of a replay, to remove what they leave in a cluster. Each attempt at a case has a random
// name, and owns the services and namespaces whose names contain it. The zero value is ready for concurrent use.
type Remains struct {
	mutex sync.Mutex
	runs  map[string]bool
	// groups holds the namespaces and groups that steps have named, as services without a name.
	groups map[model.Service]bool
	// instances holds those that steps have named, because a list omits the disabled ones.
	instances map[model.Service][]model.Instance
}

// Note takes a step of the attempt with a name, before it is sent.
func (r *Remains) Note(run string, step api.Step) {
	service, instance := subjectOf(step)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.runs == nil {
		r.runs = map[string]bool{}
		r.groups = map[model.Service]bool{}
		r.instances = map[model.Service][]model.Instance{}
	}
	r.runs[run] = true
	r.groups[model.Service{Namespace: service.Namespace, Group: service.Group}] = true
	if instance.IP != "" {
		r.instances[service] = append(r.instances[service], instance)
	}
}

// subjectOf returns the service and the instance that a step names, as far as it is well-formed.
func subjectOf(step api.Step) (service model.Service, instance model.Instance) {
	switch {
	case step.Request != nil:
		_, query, _ := strings.Cut(step.Request.Target(), "?")
		query += "&" + step.Request.Form.Encode()
		if body := step.Request.Body; body != nil {
			query += "&" + *body
		}
		given, _ := url.ParseQuery(query)
		service = model.Service{
			Namespace: given.Get("namespaceId"), Group: given.Get("groupName"), Name: given.Get("serviceName"),
		}
		instance = model.Instance{IP: given.Get("ip"), Cluster: cmp.Or(given.Get("clusterName"), given.Get("cluster"))}
		instance.Port, _ = strconv.Atoi(given.Get("port"))
	case step.Call != nil:
		var given struct {
			Namespace, GroupName, ServiceName string
			Instance                          struct {
				IP, ClusterName string
				Port            int
			}
		}
		_ = json.Unmarshal(step.Call.JSON, &given)
		service = model.Service{Namespace: given.Namespace, Group: given.GroupName, Name: given.ServiceName}
		instance = model.Instance{IP: given.Instance.IP, Port: given.Instance.Port, Cluster: given.Instance.ClusterName}
	}
	if group, name, isGrouped := strings.Cut(service.Name, "@@"); isGrouped {
		service.Group = group
		service.Name = name
	}
	service.Namespace = cmp.Or(service.Namespace, model.DefaultNamespace)
	service.Group = cmp.Or(service.Group, model.DefaultGroup)
	instance.Cluster = cmp.Or(instance.Cluster, model.DefaultCluster)
	return service, instance
}

func (r *Remains) owns(name string) bool {
	for run := range r.runs {
		if strings.Contains(name, run) {
			return true
		}
	}
	return false
}

// Remove removes the replay's instances, services and namespaces, as a client with the admin API. It returns nil only
// once no node lists any. Call it when the replay has ended.
func (r *Remains) Remove(ctx context.Context, config client.Config) error {
	cluster, err := client.New(config)
	if err != nil {
		return err
	}
	defer cluster.HangUp()
	// Nacos keeps a registration of version 2 at the node that took it, but forwards a removal of version 1.
	removers := []*client.Client{cluster}
	if config.API = 2; !config.OnlyV3 {
		second, err := client.New(config)
		if err != nil {
			return err
		}
		defer second.HangUp()
		removers = append(removers, second)
	}
	for end := time.Now().Add(cleanTime); len(r.runs) > 0; time.Sleep(cleanPause) {
		isLast := time.Now().After(end)
		var left []string
		for node := range config.Nodes {
			left = append(left, r.sweep(ctx, cluster, removers, node)...)
		}
		slices.Sort(left)
		if left = slices.Compact(left); len(left) == 0 {
			break
		}
		if isLast {
			return fmt.Errorf("the clean-up is incomplete in %d places, such as: %s; delete these by hand",
				len(left), strings.Join(left[:min(len(left), maxNamed)], "; "))
		}
	}
	return nil
}

// sweep tries to remove what a node lists of the replay. It describes that, and whatever it cannot list. The removals
// need no checks, because the next sweep shows what they have left.
func (r *Remains) sweep(ctx context.Context, cluster *client.Client, removers []*client.Client, node int) []string {
	var left []string
	route := client.Only(node)
	for _, group := range slices.SortedFunc(maps.Keys(r.groups), model.Service.Compare) {
		services, answer := cluster.ListServices(ctx, route, group.Namespace, group.Group)
		if isInvalidName := answer.Status == http.StatusBadRequest; answer.Err != nil && !isInvalidName {
			return append(left, fmt.Sprintf("the services that node %d does not list: %v", node+1, answer.Err))
		}
		for _, service := range services {
			if !r.owns(service.String()) {
				continue
			}
			left = append(left, "the service "+service.String())
			if cluster.DeleteService(ctx, route, service).Err == nil {
				continue
			}
			listed, _ := cluster.List(ctx, route, service, model.ReadLocal)
			for _, instance := range slices.Concat(listed, r.instances[service]) {
				for _, remover := range removers {
					for _, instance.Ephemeral = range []bool{true, false} {
						remover.Deregister(ctx, route, service, instance)
					}
				}
			}
		}
	}
	namespaces, _ := cluster.ListNamespaces(ctx, route) // without that route, no case has created one
	for _, namespace := range namespaces {
		if r.owns(namespace) {
			left = append(left, "the namespace "+namespace)
			cluster.DeleteNamespace(ctx, route, namespace)
		}
	}
	return left
}
