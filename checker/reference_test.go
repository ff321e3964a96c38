package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// reference is a run of a correct cluster of three nodes, in which every registry property holds. The seed draws the
// instances, the nodes that clients use, each node's lag and up to two seconds of delay for each of these times:
//
//	2 s    all instances are registered, except late
//	11 s   silent gives its last beat, and its server stops listening
//	20 s   steady is registered again, and left is deregistered
//	50 s   the server listens again
//	62 s   steady is registered a third time, so the end does not show the second
//	80 s   n3 is down until 110 s; meanwhile late is registered, and early is deregistered
//	145 s  the run ends
//
// Each kind of service exists in three scopes, with the same name and mostly the same addresses.
type reference struct {
	*sketch
	random                         *rand.Rand
	persistent, ephemeral, servers []*roster
	lag                            map[string]float64
}

// roster holds the instances of one service by their roles.
type roster struct {
	service   model.Service
	ephemeral bool
	// home is the node that takes the writes and heartbeats.
	home string
	// old, steady and next are the three versions of one instance.
	old, steady, next                 model.Instance
	left, hidden, silent, early, late model.Instance
	// own has an address that no other scope has.
	own model.Instance
	// changes say what a node without lag lists.
	changes []listChange
}

type listChange struct {
	t        float64
	instance model.Instance
	listed   bool
}

const (
	referenceEnd     = 145
	crashAt, startAt = 80, 110
)

func newReference(seed uint64) *reference {
	r := &reference{
		sketch: newSketch("", false, referenceEnd), random: rand.New(rand.NewPCG(seed, 4)), lag: map[string]float64{},
	}
	for _, node := range r.in.History.Header.Nodes {
		r.lag[node] = r.random.Float64()
	}
	for number, scope := range [][2]string{{"public", "DEFAULT_GROUP"}, {"staging", "DEFAULT_GROUP"}, {"public", "g"}} {
		named := func(name string) model.Service {
			return model.Service{Namespace: scope[0], Group: scope[1], Name: name}
		}
		r.persistent = append(r.persistent, r.providers(r.newRoster(named("persistent"), false, number)))
		r.ephemeral = append(r.ephemeral, r.providers(r.newRoster(named("ephemeral"), true, number)))
		r.servers = append(r.servers, r.probedServers(r.newRoster(named("servers"), false, number)))
	}
	for _, c := range slices.Concat(r.persistent, r.ephemeral, r.servers) {
		r.readers(c)
	}
	n3 := []string{"n3"}
	r.in.Plan.Injections = []run.Injection{
		{At: at(crashAt), Until: at(startAt), Kind: run.KindCrash, Text: "crash n3", Machines: n3, HadEffect: true},
		{At: at(startAt), Kind: run.KindRestart, Text: "restart n3", Machines: n3, HadEffect: true},
	}
	r.logs(1, "n3", run.EventRaftState, map[string]any{"state": "leader", "term": 2.0})
	r.logs(r.about(crashAt), r.survivor(), run.EventRaftState, map[string]any{"state": "leader", "term": 3.0})
	r.records = r.input().History.Records // sorted once for all corruptions
	r.in.Sometimes = []history.Condition{history.LeaderChanged}
	r.in.Run.Expect = map[string]string{string(Linearizable): string(Holds), string(NoLoss): string(Holds)}
	return r
}

func (r *reference) about(t float64) float64 { return t + 2*r.random.Float64() }

// survivor draws a node that stays up.
func (r *reference) survivor() string { return []string{"n1", "n2"}[r.random.IntN(2)] }

func (r *reference) newRoster(service model.Service, ephemeral bool, scope int) *roster {
	cluster := []string{model.DefaultCluster, "east"}[r.random.IntN(2)]
	drawn := func(number int) model.Instance {
		i := instance(number, fmt.Sprint(r.random.Uint64()))
		i.Cluster, i.Weight, i.Ephemeral = cluster, float64(1+r.random.IntN(9)), ephemeral
		return i
	}
	c := &roster{
		service: service, ephemeral: ephemeral, home: r.survivor(), old: drawn(1), steady: drawn(1), next: drawn(1),
		left: drawn(2), hidden: drawn(3), silent: drawn(4), early: drawn(5), late: drawn(6), own: drawn(10 + scope),
	}
	c.hidden.Enabled = false
	return c
}

// write adds an acknowledged write, and returns when it took effect.
func (r *reference) write(c *roster, call model.Call, i model.Instance, t float64) float64 {
	r.service, r.sketch.ephemeral = c.service, c.ephemeral
	r.does(c.client(i), call, c.home, t, t+0.02, model.OK, func(invoked, _ *model.Record) { invoked.Instance = &i })
	if call != model.Heartbeat {
		c.changes = append(c.changes, listChange{t + 0.01, i, call == model.Register && i.Enabled})
	}
	return t + 0.01
}

func (c *roster) client(i model.Instance) string { return c.service.String() + " " + i.IP }

// live registers an instance and, if it is ephemeral, sends heartbeats until a time. It returns the last sign of life.
func (r *reference) live(c *roster, i model.Instance, from, until float64) float64 {
	last := r.write(c, model.Register, i, from)
	for t := from + 3; c.ephemeral && t < until; t += 3 {
		last = r.write(c, model.Heartbeat, i, t)
	}
	return last
}

func (r *reference) providers(c *roster) *roster {
	r.live(c, c.old, r.about(2), 19)
	r.live(c, c.steady, r.about(20), 61)
	r.live(c, c.next, r.about(62), referenceEnd-1)
	r.live(c, c.own, r.about(2), referenceEnd-1)
	r.live(c, c.hidden, r.about(2), referenceEnd-1)
	r.live(c, c.left, r.about(2), 19)
	r.write(c, model.Deregister, c.left, r.about(20))
	r.live(c, c.early, r.about(2), crashAt)
	r.write(c, model.Deregister, c.early, r.about(crashAt+1))
	r.live(c, c.late, r.about(crashAt+1), referenceEnd-1)
	if c.ephemeral {
		last := r.live(c, c.silent, r.about(2), 13)
		r.event(c.client(c.silent), model.ClientSilent, last+0.1)
		c.changes = append(c.changes,
			listChange{r.about(last + 15), sick(c.silent), true}, listChange{r.about(last + 30), c.silent, false})
	}
	return c
}

// probedServers has own and steady listen throughout, and silent stop for a while.
func (r *reference) probedServers(c *roster) *roster {
	happens := func(call model.Call, i model.Instance, t float64) float64 {
		r.records = append(r.records, model.Record{
			T: at(t), Client: c.client(i), Phase: model.Event, Call: call, Service: c.service, Instance: &i,
		})
		return t
	}
	for _, i := range []model.Instance{c.own, c.steady, c.silent} {
		r.write(c, model.Register, i, r.about(happens(model.ServerListens, i, 2)))
	}
	c.changes = append(c.changes,
		listChange{r.about(happens(model.ServerGone, c.silent, r.about(11))), sick(c.silent), true},
		listChange{r.about(happens(model.ServerListens, c.silent, r.about(50))), c.silent, true})
	return c
}

// readers adds each node's observer, and for persistent services a client that reads without lag in both modes.
func (r *reference) readers(c *roster) {
	r.service, r.sketch.ephemeral = c.service, c.ephemeral
	for _, node := range r.in.History.Header.Nodes {
		for t := r.about(0); t < referenceEnd-1; t += 2 {
			if node == "n3" && crashAt-1 < t && t < startAt {
				continue
			}
			r.does("observer-"+node, model.Observe, node, t, t+0.01, model.OK, func(_, completed *model.Record) {
				completed.Instances = c.listAt(t - r.lag[node])
			})
		}
	}
	for t, turn := r.about(0), 0; !c.ephemeral && t < referenceEnd-1; t, turn = t+2, turn+1 {
		mode := []model.ReadMode{model.ReadLinearizable, model.ReadLocal}[turn%2]
		r.reads("reader", r.survivor(), mode, t, t+0.02, c.listAt(t+0.01)...)
	}
}

// listAt returns what the service holds at a time.
func (c *roster) listAt(t float64) []model.Instance {
	last := map[model.InstanceKey]listChange{}
	for _, change := range c.changes {
		if key := change.instance.Key(); change.t <= t && change.t >= last[key].t {
			last[key] = change
		}
	}
	listed := []model.Instance{}
	for _, key := range facts.SortedKeys(last, model.InstanceKey.Compare) {
		if last[key].listed {
			listed = append(listed, last[key].instance)
		}
	}
	return listed
}

// answers returns the answers to the lists of a service that match and were requested in a period, in order.
func (r *reference) answers(c *roster, from, to time.Duration, match func(invoked model.Record) bool) []*model.Record {
	var found []*model.Record
	asked := map[int64]bool{}
	for i := range r.records {
		switch record := &r.records[i]; {
		case record.Call != model.Observe && record.Call != model.Query:
		case record.Phase == model.Invoke && record.Service == c.service && from <= record.T && record.T <= to:
			asked[record.Op] = match(*record)
		case asked[record.Op]:
			found = append(found, record)
		}
	}
	return found
}
