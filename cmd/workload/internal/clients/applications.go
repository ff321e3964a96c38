package clients

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/run"
	"muster/nodes/client"
	"muster/registries/entries"
)

// This file observes a team's own applications. Its records hold texts in Names, in which the stage finds the
// providers.

// joinApplicationObservers adds an observer of the applications' service at each node, one of each consumer that serves
// its list, the requesters, the prober, and etcd's compactor.
func (r *roster) joinApplicationObservers() {
	if !r.Applications.Any() {
		return
	}
	ports := r.joinProber()
	r.joinAtEachNode("observer-of-applications-", r.Load.Timeout, func(w *worker.Worker) (actor, error) {
		o := &entryObserver{Worker: w, process: r.Process, ports: ports}
		return periodic{w, r.Load.WarmUp, r.Load.ObserveInterval, o.observe}, nil
	})
	for _, consumer := range r.Consumers {
		r.join("observer-of-"+consumer.Name, 0, func(w *worker.Worker) (actor, error) {
			observe := func(ctx context.Context) { r.observeConsumer(ctx, w, consumer) }
			return periodic{w, r.Load.WarmUp, r.Load.ObserveInterval, observe}, nil
		})
	}
	r.joinRequesters()
	if r.Load.CompactInterval > 0 {
		r.join("compactor", 0, func(w *worker.Worker) (actor, error) {
			compact := func(ctx context.Context) { r.compact(ctx, w) }
			return periodic{w, r.Load.WarmUp, r.Load.CompactInterval, compact}, nil
		})
	}
}

// entryObserver polls the applications' service at one node.
type entryObserver struct {
	*worker.Worker
	process Process
	ports   *listedPorts
	// polls counts its polls. found is set once the service had an entry.
	polls int
	found bool
}

// othersEvery is the number of polls after which an observer reads what else its node has.
const othersEvery = 5

func (o *entryObserver) observe(ctx context.Context) {
	service := o.process.Applications.Scoped()
	texts, err := o.read(ctx, o.process.Applications.Service)
	if ctx.Err() != nil {
		return
	}
	record := model.Record{Call: model.NodeListed, Node: o.Nodes[o.Preferred], Service: service, Names: texts}
	if err != nil {
		record.Names, record.Error = nil, err.Error()
	}
	o.Event(record)
	o.ports.note(record.Names)
	o.polls, o.found = o.polls+1, o.found || len(record.Names) > 0
	if o.found || err != nil || o.polls%othersEvery != 0 {
		return
	}
	if others, err := o.read(ctx, ""); err == nil { // the providers may have registered under another name
		const maxOthers = 20
		o.process.Log.Info(run.EventOtherEntries, "names", others[:min(len(others), maxOthers)])
	}
}

// read is an entries.Reader for the observer's node.
func (o *entryObserver) read(ctx context.Context, service string) ([]string, error) {
	p := o.process
	ctx, cancel := context.WithTimeout(ctx, p.Load.Timeout)
	defer cancel()
	if o.Driven != nil && p.Applications.Provider != "" { // a library has a layout of its own
		type reader interface {
			Entries(ctx context.Context, node int, service string) ([]string, error)
		}
		if c, reads := o.Driven.Client.(reader); reads {
			return c.Entries(ctx, o.Preferred, service)
		}
		if read := entries.Of(p.Cluster.Driver.Facts().Name); read != nil {
			return read(ctx, p.Cluster.Dialer(), p.Cluster.Hosts()[o.Preferred], service)
		}
	}
	if service == "" {
		return o.services(ctx)
	}
	return o.healthy(ctx)
}

// healthy returns the addresses of the service's instances that consumers may call.
func (o *entryObserver) healthy(ctx context.Context) ([]string, error) {
	list := model.Record{Call: model.Observe, Service: o.process.Applications.Scoped(), Read: model.ReadLocal}
	listing, answer := o.AtNode(ctx, o.Preferred, list)
	return callable(listing.Instances), answer.Err
}

// callable returns the addresses of the instances that are healthy and enabled.
func callable(instances []model.Instance) (addresses []string) {
	for _, i := range instances {
		if i.Healthy && i.Enabled {
			addresses = append(addresses, i.Address())
		}
	}
	slices.Sort(addresses)
	return addresses
}

// services returns the names of the services in the applications' namespace and group, if the node can list them.
func (o *entryObserver) services(ctx context.Context) (names []string, _ error) {
	if o.Driven != nil || o.OnlyGRPC() {
		return nil, nil
	}
	scope := o.process.Applications.Scoped()
	services, answer := o.HTTP.ListServices(ctx, client.Only(o.Preferred), scope.Namespace, scope.Group)
	for _, s := range services {
		names = append(names, s.Name)
	}
	return names, answer.Err
}

// maxList limits the response that holds a consumer's list, in bytes.
const maxList = 1 << 20

// observeConsumer records the list that a consumer serves, or why it does not.
func (p Process) observeConsumer(ctx context.Context, w *worker.Worker, consumer protocol.Node) {
	record := model.Record{
		Client: consumer.Name, Phase: model.Event, Call: model.ConsumerListed, Service: p.Applications.Scoped(),
	}
	if text, err := p.fetch(ctx, consumer.URL); err != nil {
		record.Error = err.Error()
	} else {
		record.Names = []string{text}
	}
	if ctx.Err() == nil {
		w.History.Print(record)
	}
}

// fetch returns the text at a URL.
func (p Process) fetch(ctx context.Context, url string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, p.Load.Timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := (&http.Transport{DialContext: p.Cluster.Dialer(), DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return "", fmt.Errorf("GET %s: %w", url, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("GET %s: %s", url, response.Status)
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxList))
	return string(text), err
}

// compact compacts etcd at the worker's node, and turns to the next node if that fails.
func (p Process) compact(ctx context.Context, w *worker.Worker) {
	ctx, cancel := context.WithTimeout(ctx, p.Load.Timeout)
	defer cancel()
	if err := entries.CompactEtcd(ctx, p.Cluster.Dialer(), p.Cluster.Hosts()[w.Preferred]); err != nil {
		w.MoveOn()
		return
	}
	w.Event(model.Record{Call: model.Compact})
}
