package clients

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

const (
	// batchPorts is the number of instances that a batcher chooses from.
	batchPorts = 4
	// ballastInstances with ballastBytes of metadata each do not fit into one message between nodes.
	ballastInstances, ballastBytes = 840, 1000
)

// batcher keeps a set of ephemeral instances on one connection, like a proxy that registers its backends. Each batch
// replaces the previous one. The history shows it as concurrent operations: a registration of each instance that it
// has, and a deregistration of each that it drops. Ballast is disabled, so it appears in no list and in no record.
//
// After a write of unknown outcome the set stays as it is for the settling time, because that write may still arrive.
type batcher struct {
	*worker.Worker
	service model.Service
	ip      string
	ballast []model.Instance

	// mu guards the rest, which the connection's redos use too.
	mu sync.Mutex
	// batch is the wanted set. dropped are the instances whose removal has not been acknowledged.
	batch, dropped []model.Instance
	settled        time.Time
}

// joinBatchers adds the batchers, which register in the ephemeral clients' services.
func (r *roster) joinBatchers(services []model.Service) {
	for i := range r.Load.Variety.Batchers {
		r.join(fmt.Sprint(model.Batcher, i+1), (i+1)%r.Cluster.Members(), func(w *worker.Worker) (actor, error) {
			b := newBatcher(w, i+1, services[i%len(services)])
			return b, w.Connect(b.service.Namespace, b.recordRedo)
		})
	}
}

func newBatcher(w *worker.Worker, number int, service model.Service) *batcher {
	b := &batcher{Worker: w, service: service, ip: naming.Batchers.Address(number)}
	if w.Load.Variety.Ballast && number == 1 {
		padding := map[string]string{"padding": strings.Repeat("x", ballastBytes)}
		for i := range ballastInstances {
			instance := b.instance(10_000+i, padding)
			instance.Enabled = false
			b.ballast = append(b.ballast, instance)
		}
	}
	return b
}

func (b *batcher) instance(port int, metadata map[string]string) model.Instance {
	return model.Instance{
		IP: b.ip, Port: port, Cluster: clusters[port%len(clusters)], Weight: draw.Weight(b.Random), Healthy: true,
		Enabled: true, Ephemeral: true, Metadata: metadata,
	}
}

// work checks the connection once in each heartbeat interval, or sends a new batch instead.
func (b *batcher) work(ctx context.Context) {
	changeEvery := 2
	if b.ballast != nil { // such a batch is expensive
		changeEvery = 5
	}
	for next := b.At(b.Load.WarmUp + b.Jitter(time.Second/2)); b.Until(ctx, next); {
		working := b.IsWorking()
		b.mu.Lock()
		free := working && !time.Now().Before(b.settled)
		b.mu.Unlock()
		node, _ := b.GRPC.Server()
		switch state := b.GRPC.Published(b.service); {
		case state == connected.Pending: // the connection is redoing it
		case state == connected.Absent, free && b.Random.IntN(changeEvery) == 0:
			sent := b.redraw()
			complete := b.record(node, model.Register)
			complete(b.GRPC.RegisterBatch(ctx, b.service, sent))
		default:
			complete := b.record(node, model.Heartbeat)
			complete(b.GRPC.Beat(ctx, b.service))
		}
		next = time.Now().Add(b.Load.BeatInterval)
	}
}

// redraw keeps, changes, adds and drops instances. It returns the new batch with the ballast in its middle.
func (b *batcher) redraw() []model.Instance {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.batch) > 0 && repeats(b.Worker) {
		b.batch, b.dropped = nil, append(b.dropped, b.batch...)
		return b.ballast
	}
	version := map[string]string{naming.VersionKey: nextVersion(b.Worker)}
	var batch []model.Instance
	certain := b.Random.IntN(batchPorts)
	only := -1 // the one instance that may change
	if changesLittle(b.Worker) {
		only = b.Random.IntN(batchPorts)
		certain = -1
		if len(b.batch) <= 1 {
			certain = only
		}
	}
	for i := range batchPorts {
		at := slices.IndexFunc(b.batch, func(old model.Instance) bool { return old.Port == 8080+i })
		switch stays := i == certain || b.Random.IntN(3) > 0; {
		case only >= 0 && i != only:
			if at >= 0 {
				batch = append(batch, b.batch[at])
			}
		case stays && at >= 0 && i == only:
			batch = append(batch, stepTowards(b.Random, b.batch[at], b.instance(8080+i, version)))
		case stays && at >= 0 && b.Random.IntN(3) > 0:
			batch = append(batch, b.batch[at])
		case stays:
			batch = append(batch, b.instance(8080+i, version))
			b.dropped = slices.DeleteFunc(b.dropped, func(old model.Instance) bool { return old.Port == 8080+i })
		case at >= 0:
			b.dropped = append(b.dropped, b.batch[at])
		}
	}
	b.batch = batch
	return slices.Concat(batch[:len(batch)/2], b.ballast, batch[len(batch)/2:])
}

func (b *batcher) recordRedo(redo connected.Redo) func(client.Answer) {
	return b.record(redo.Server, model.Register)
}

// record records the invocation of a call for the whole batch, and returns the function that records its completion.
func (b *batcher) record(node int, call model.Call) func(client.Answer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var completions []func(model.Record, client.Answer)
	invoke := func(call model.Call, instances []model.Instance) {
		for _, instance := range instances {
			completions = append(completions,
				b.Invoke(node, model.Record{Call: call, Service: b.service, Ephemeral: true, Instance: &instance}))
		}
	}
	invoke(call, b.batch)
	if call == model.Register {
		invoke(model.Deregister, b.dropped)
	}
	return func(answer client.Answer) {
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, complete := range completions {
			complete(model.Record{}, answer)
		}
		switch {
		case call == model.Register && answer.Outcome == model.OK:
			b.dropped = nil
		case call == model.Register && answer.Outcome == model.Unknown:
			b.settled = time.Now().Add(settling)
		}
	}
}
