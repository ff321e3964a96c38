package clients

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/sleep"
)

// steadyPause is the pause before a steady client that stays at its node repeats a request.
const steadyPause = time.Second

// pacer begins a task at each interval, whatever the earlier tasks are doing. It gives each to the first lane that is
// free, and opens another lane if none is. So each lane is an ordinary client, which does one thing at a time.
type pacer struct {
	roster *roster
	// name begins the names of its lanes.
	name string
	// home is the index of the node at which it begins. Unless it roams, it stays there.
	home  int
	roams bool
	// first is the time of the first task.
	first, interval time.Duration
	task            func(ctx context.Context, l *lane, turn int)

	mutex sync.Mutex
	lanes []*lane
	// node is where the next task begins.
	node int
}

// lane is one client of a pacer.
type lane struct {
	*worker.Worker
	pacer *pacer
	// number counts the pacer's lanes from 1.
	number              int
	isBusy, isConnected bool
	// provider holds the lane's ephemeral instance. It may be nil.
	provider *ephemeralClient
	// usedAt is when its last task ended. It is zero before the first.
	usedAt time.Time
}

// joinSteady adds the clients of the steady calls, and returns the services that observers must list.
func (r *roster) joinSteady() (ephemeral, persistent []model.Service) {
	calls := r.Load.SteadyCalls
	names := r.Services()
	if calls.Interval == 0 {
		return nil, nil
	}
	if r.Load.Registers(true) {
		ephemeral = []model.Service{names.Named(model.SteadyEphemeral), names.Named(model.SteadySecond)}
	}
	if r.Load.Registers(false) {
		persistent = []model.Service{names.Named(model.SteadyPersistent)}
	}
	for node := range r.Cluster.Nodes {
		r.joinPulses(node, false)
		r.joinVisitors(node, ephemeral, persistent)
	}
	homes := slices.Concat(r.placement.Ephemeral, r.placement.Persistent, r.placement.Subscribers)
	if at := slices.IndexFunc(homes, r.runsClientsOf); at >= 0 && calls.RoamingInterval > 0 {
		r.joinPulses(homes[at], true)
	}
	return ephemeral, persistent
}

func (r *roster) steadyFrom() time.Duration { return max(r.Load.WarmUp, r.Load.SteadyCalls.From) }

// joinPulses adds a pacer for the writes and for each mode of reads, of each kind of instance.
func (r *roster) joinPulses(node int, roams bool) {
	calls := r.Load.SteadyCalls
	names := r.Services()
	interval := calls.Interval
	if roams {
		interval = calls.RoamingInterval
	}
	// The nodes take turns, so that together they show the end of an outage sooner.
	delay := interval * time.Duration(node) / time.Duration(len(r.Cluster.Nodes))
	add := func(role string, task func(context.Context, *lane, int)) {
		r.joinPacer(&pacer{name: role, home: node, roams: roams, first: delay, interval: interval, task: task})
	}
	for _, ephemeral := range []bool{true, false} {
		if !r.Load.Registers(ephemeral) {
			continue
		}
		kind := "persistent"
		write := writePersistent
		if ephemeral {
			kind = "ephemeral"
			write = writeEphemeral
		}
		add(kind+"-writer", write)
		// A load may repeat a mode to give it more weight.
		for _, mode := range slices.Compact(slices.Sorted(slices.Values(r.Load.ReadModesOf(ephemeral)))) {
			isPolled := mode == model.ReadLocal && r.Load.ObserveInterval > 0 && r.Load.Protocol != model.GRPC
			if isPolled && !roams {
				continue
			}
			// A lane changes its session, so it may see an older list than before. An empty one never changes.
			query := model.Record{
				Call: model.Query, Service: names.Named(model.SteadyEmpty), Ephemeral: ephemeral, Read: mode,
			}
			add(fmt.Sprintf("%s-%s-reader", kind, mode), func(ctx context.Context, l *lane, turn int) {
				query := query
				if mode == model.ReadLinearizable && !ephemeral {
					query.Service = r.writtenAt(turn % len(r.Cluster.Nodes))
				}
				l.attempt(ctx, query)
			})
		}
	}
}

// writtenAt returns the service of the persistent writes that begin at a node. In one service, the concurrent calls of
// all nodes could have too many orders to search.
func (r *roster) writtenAt(node int) model.Service {
	return r.Services().Named(model.SteadyPersistentWrites + "-" + r.Cluster.Nodes[node].Name)
}

// joinPacer completes the name and the first time of a pacer, and adds it.
func (r *roster) joinPacer(p *pacer) {
	prefix := model.PinnedPrefix
	if p.roams {
		prefix = model.RoamingPrefix
	}
	p.roster = r
	p.name = prefix + r.Cluster.Nodes[p.home].Name + "-" + p.name
	p.first += r.steadyFrom()
	p.node = p.home
	if r.takes(p.home) {
		r.enlist(p, p.home)
	}
}

func (p *pacer) work(ctx context.Context) {
	var working sync.WaitGroup
	defer working.Wait()
	for turn := 0; ; turn++ {
		at := p.first + time.Duration(turn)*p.interval
		due := p.roster.began.Add(at)
		if !sleep.Until(ctx, due) {
			return
		}
		// A process that was paused does not make up for the turns that it has missed.
		if resumes, _ := worker.Active(p.roster.Load, at); resumes > at || time.Since(due) >= p.interval {
			continue
		}
		l, err := p.take()
		if err != nil {
			p.roster.printer.Abort(err)
			return
		}
		working.Go(func() {
			// Like the load's clients, one that roams tries the next node at once. The next turn would overstate each
			// outage that a timeout ends.
			if p.run(ctx, l, turn) {
				p.run(ctx, l, turn)
			}
			p.release(l)
		})
	}
}

// take returns a lane that is ready for a task.
func (p *pacer) take() (*lane, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	at := slices.IndexFunc(p.lanes, func(l *lane) bool { return !l.isBusy })
	if at < 0 {
		at = len(p.lanes)
		w, err := p.newWorker(at + 1)
		if err != nil {
			return nil, err
		}
		p.lanes = append(p.lanes, &lane{Worker: w, pacer: p, number: at + 1})
	}
	l := p.lanes[at]
	l.isBusy = true
	l.Preferred = p.node
	mayHaveLostLease := l.Driven != nil && time.Since(l.usedAt) > p.roster.Load.BeatInterval
	if !l.isConnected || mayHaveLostLease {
		return l, l.reconnect()
	}
	return l, nil
}

// newWorker returns the client with a number.
func (p *pacer) newWorker(number int) (*worker.Worker, error) {
	w, err := p.roster.newWorker(fmt.Sprintf("%s-%d", p.name, number), p.roster.Load.Timeout)
	if err != nil {
		return nil, err
	}
	w.Lockstep = 0
	if p.roams {
		p.roster.balance(w)
	} else {
		w.Stay(steadyPause)
	}
	return w, nil
}

// run runs the task in a lane. The first lane that leaves its node takes the others along. run reports whether this
// lane did so because of a failure.
func (p *pacer) run(ctx context.Context, l *lane, turn int) bool {
	began := l.Preferred
	p.task(ctx, l, turn)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	isFirst := p.node == began && l.Preferred != began
	if isFirst {
		p.node = l.Preferred
	}
	return isFirst && l.IsFailing() && ctx.Err() == nil // some clients also move after a success
}

func (p *pacer) release(l *lane) {
	if l.IsFailing() && !p.roams { // its connection would wait for a backoff, which would hide the recovery
		l.disconnect()
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	l.isBusy = false
	l.usedAt = time.Now()
}

func (p *pacer) Close() {
	for _, l := range p.lanes {
		l.Close()
	}
}

// reconnect gives the lane a new connection or session.
func (l *lane) reconnect() (err error) {
	switch isNew := l.usedAt.IsZero(); {
	case l.Driven == nil:
		err = l.Connect(cmp.Or(l.Load.Namespace, model.DefaultNamespace), l.InvokeRedo)
	case !isNew:
		l.disconnect()
		err = l.Redrive()
	}
	l.isConnected = true
	return err
}

func (l *lane) disconnect() {
	l.Disconnect()
	l.provider = nil
	l.isConnected = false
}

// attempt makes a call once, and returns its outcome.
func (l *lane) attempt(ctx context.Context, operation model.Record) model.Phase {
	outcome := l.Ask(ctx, l.Preferred, operation).Outcome
	if outcome == model.OK {
		l.Recover()
	} else {
		l.MoveOn()
	}
	return outcome
}

// address returns the IP address of the lane's instances.
func (l *lane) address() string {
	if l.pacer.roams {
		return naming.RoamingClients.Address(l.pacer.home + 1)
	}
	return naming.PinnedClients.Address(l.pacer.home + 1)
}

// provide gives the lane an ephemeral instance in each of some services, which is not registered yet. It has the load's
// lease, and none of its other habits.
func (l *lane) provide(ip string, port int, services ...model.Service) {
	const usualInterval = 5 * time.Second // a load of scripts over gRPC has none
	load := model.Load{
		Protocol: l.Load.ProtocolOf(l.Name), BeatInterval: cmp.Or(l.Load.BeatInterval, usualInterval),
		Lease: l.Load.Lease, UnhealthyAfter: l.Load.UnhealthyAfter, Timeout: l.Load.Timeout,
	}
	all := make([]*ephemeralClient, len(services))
	for i, service := range services {
		all[i] = newInstance(l.Worker, &load, 0, 1, port, service)
		all[i].instance.IP = ip
		all[i].all = all
		all[i].renew()
	}
	l.provider = all[0]
	l.RedoDue.Store(0)
}

// writeEphemeral registers the lane's instance with new values, and sends a heartbeat if one is due.
func writeEphemeral(ctx context.Context, l *lane, _ int) {
	if l.provider == nil {
		l.provide(l.address(), instancePort+l.number, l.pacer.roster.Services().Named(model.SteadyEphemeralWrites))
		l.provider.aliveAt = time.Now()
	}
	e := l.provider
	e.renew()
	if l.attempt(ctx, e.operation(model.Register)) != model.OK {
		return
	}
	if isDue := time.Until(e.aliveAt) < l.pacer.interval; isDue {
		e.aliveAt = time.Now().Add(e.interval)
		l.attempt(ctx, e.operation(model.Heartbeat))
	}
}

// writePersistent registers the lane's instance with a new version. The reads thus show which writes of unknown outcome
// have taken effect.
func writePersistent(ctx context.Context, l *lane, _ int) {
	// All lanes share one instance, to keep the list short. A probe would find it unhealthy, and write that.
	instance := model.Instance{
		IP: l.address(), Port: instancePort, Cluster: model.DefaultCluster, Weight: 1, Enabled: true,
		Healthy: l.Driven != nil, Metadata: map[string]string{naming.VersionKey: nextVersion(l.Worker)},
	}
	service := l.pacer.roster.writtenAt(l.pacer.home)
	l.attempt(ctx, model.Record{Call: model.Register, Service: service, Instance: &instance})
}
