package checker

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Those who take part in hour, and how often they do what. It makes 100,000 operations, more than half of them
// observers' lists.
const (
	hourEphemeral, hourPersistent = 12, 8 // clients
	hourServices                  = 3     // ephemeral ones, and as many persistent ones
	hourObserves                  = 1020 * time.Millisecond
	hourBeats                     = 5 * time.Second
	hourActs                      = 2500 * time.Millisecond
)

// hour returns a run of an hour as a scenario's load leaves it, on a registry that does everything right: clients that
// write, read and heartbeat, each of the ephemeral ones silent for a minute once, and an observer at each of three
// nodes. A node is cut off twice.
func hour(random *rand.Rand) Input {
	s := newSketch("", true, 3600).fault(run.KindIsolate, 1000, 1030).fault(run.KindIsolate, 2000, 2030)
	h := &hourOf{
		random: random, op: map[string]int64{}, listed: map[facts.InstanceID]model.Instance{},
		beat: map[facts.InstanceID]time.Duration{},
	}
	type action struct {
		at time.Duration
		do func(now time.Duration)
	}
	var actions []action
	every := func(interval time.Duration, do func(now time.Duration)) {
		for at := time.Duration(1 + random.Int64N(int64(interval))); at < s.in.Run.Lasted-time.Second; at += interval {
			actions = append(actions, action{at, do})
		}
	}
	for number := range hourEphemeral + hourPersistent {
		client, ephemeral := fmt.Sprintf("c%d", number+1), number < hourEphemeral
		id := facts.InstanceID{Service: hourService(ephemeral, number%hourServices), Key: instance(number+1, "").Key()}
		silence := facts.Span{From: time.Duration(number+1) * 4 * time.Minute,
			To: time.Duration(number+1)*4*time.Minute + time.Minute}
		every(hourActs, func(now time.Duration) {
			if !ephemeral || !silence.Holds(now) {
				h.act(now, client, id)
			}
		})
		if ephemeral {
			every(hourBeats, func(now time.Duration) {
				if _, registered := h.listed[id]; registered && !silence.Holds(now) {
					h.write(now, client, model.Heartbeat, id)
				}
			})
		}
	}
	for _, node := range s.in.History.Header.Nodes {
		for number := range 2 * hourServices {
			service := hourService(number < hourServices, number%hourServices)
			every(hourObserves, func(now time.Duration) { h.list(now, "observer-"+node, model.Observe, node, service) })
		}
	}
	slices.SortStableFunc(actions, func(a, b action) int { return cmp.Compare(a.at, b.at) })
	for _, d := range actions {
		d.do(d.at)
	}
	slices.SortStableFunc(h.records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	s.in.History.Records = h.records
	s.in.Run = s.in.Run.Upgraded(s.in.History)
	return s.in
}

func hourService(ephemeral bool, number int) model.Service {
	kind := "persistent"
	if ephemeral {
		kind = "ephemeral"
	}
	return model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: fmt.Sprintf("%s-%d", kind, number+1)}
}

// hourOf is the registry of an hour, and what its clients did so far.
type hourOf struct {
	random  *rand.Rand
	records []model.Record
	op      map[string]int64
	listed  map[facts.InstanceID]model.Instance
	beat    map[facts.InstanceID]time.Duration // the last sign of life of ephemeral instances
}

// act has a client do one of the things that it does besides beating.
func (h *hourOf) act(now time.Duration, client string, id facts.InstanceID) {
	_, registered := h.listed[id]
	switch draw := h.random.IntN(20); {
	case registered && draw == 0:
		h.write(now, client, model.Deregister, id)
	case !registered || draw < 10:
		h.write(now, client, model.Register, id)
	default:
		h.list(now, client, model.Query, fmt.Sprintf("n%d", 1+h.random.IntN(3)), id.Service)
	}
}

func (h *hourOf) write(now time.Duration, client string, call model.Call, id facts.InstanceID) {
	ephemeral := id.Service.Name[0] == 'e'
	i := model.Instance{
		IP: id.Key.IP, Port: id.Key.Port, Cluster: id.Key.Cluster, Weight: 1, Healthy: true,
		Enabled: true, Ephemeral: ephemeral,
	}
	switch call {
	case model.Register:
		i.Metadata = map[string]string{"version": fmt.Sprint(h.op[client])}
		h.listed[id], h.beat[id] = i, now
	case model.Heartbeat:
		h.beat[id] = now
	case model.Deregister:
		delete(h.listed, id)
		delete(h.beat, id)
	}
	h.add(now, model.Record{Client: client, Call: call, Node: "n1", Service: id.Service,
		Ephemeral: ephemeral, Instance: &i}, nil)
}

// list answers what a service's instances are: ephemeral ones turn unhealthy 17 s after their last sign of life, and go
// after 32 s.
func (h *hourOf) list(now time.Duration, client string, call model.Call, node string, service model.Service) {
	listed := []model.Instance{}
	for number := range hourEphemeral + hourPersistent {
		id := facts.InstanceID{Service: service, Key: instance(number+1, "").Key()}
		i, registered := h.listed[id]
		silent := now - h.beat[id]
		if !registered || i.Ephemeral && silent > 32*time.Second {
			continue
		}
		i.Healthy = !i.Ephemeral || silent < 17*time.Second
		listed = append(listed, i)
	}
	r := model.Record{Client: client, Call: call, Node: node, Service: service, Ephemeral: service.Name[0] == 'e'}
	if call == model.Query && !r.Ephemeral {
		r.Read = model.ReadLinearizable
	}
	h.add(now, r, listed)
}

// add has an operation take effect at a moment, a little after it was invoked and a little before it was answered.
func (h *hourOf) add(now time.Duration, r model.Record, listed []model.Instance) {
	h.op[r.Client]++
	r.Op, r.Phase, r.T = h.op[r.Client], model.Invoke, now-time.Duration(h.random.IntN(5000))*time.Microsecond
	answer := model.Record{
		Client: r.Client, Op: r.Op, Phase: model.OK, Call: r.Call, Node: r.Node, Status: 200, Instances: listed,
		T: now + time.Duration(h.random.IntN(5000))*time.Microsecond,
	}
	h.records = append(h.records, r, answer)
}

// BenchmarkJudgeHour judges and measures 100,000 operations, which must take less than 2 s of CPU time and 500 MB.
func BenchmarkJudgeHour(b *testing.B) {
	in := hour(rand.New(rand.NewPCG(1, 1)))
	expected := map[Property]Outcome{}
	for _, property := range []Property{
		Linearizable, Durable, Converged, NoLoss, Kept, NoGhost, Expiry, AsWritten, Scoped, Exercised,
	} {
		expected[property] = Holds
	}
	b.ReportAllocs()
	for b.Loop() {
		taken := in.indexed()
		for _, verdict := range judge(context.Background(), taken, expected, nil) {
			require.Equal(b, Holds, verdict.Outcome, verdict)
		}
		require.NotEmpty(b, measure.Measure(taken, nil).Values)
	}
	b.ReportMetric(float64(len(in.History.Operations())), "operations")
}
