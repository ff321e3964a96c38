package checker_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// lasts is the length of every history.
const lasts = 130 * time.Second

var idealService = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "ephemeral-1"}

// world is a simulation of an ideal registry, its clients and a plan of faults. It follows
// docs/reference/obligations.md and shares no code with the checkers, so that each can test the other.
type world struct {
	dice
	seed uint64
	// promised are the bounds that the registry keeps, and written those that the scenario states.
	promised, written history.Bounds
	load              model.Load
	faults            faults
	// forgetful nodes lose their memory and their unsent messages when they are killed, which needs tolerances.
	forgetful bool
	// With sessions, a node refuses a client that has read a later write than the node has.
	sessions bool
	// monotonicUntil is 0 without sessions. With them, it is when a client first sees an instance return from its
	// expiry without a registration. That happens when heartbeats that went to other nodes arrive after a fault.
	monotonicUntil time.Duration
	// unanswered is the share of the writes and heartbeats that time out without a fault.
	unanswered float64

	names   []string
	nodes   []*node
	now     time.Duration
	agenda  []event // the next one is last
	records []model.Record
}

type event struct {
	at time.Duration
	do func()
}

// simulate returns the world of a seed at its end.
func simulate(seed uint64) *world {
	w := &world{dice: newDice(seed, 0), seed: seed}
	main := theme(seed % uint64(themes))
	for i := range main.minNodes() + w.IntN(6-main.minNodes()) {
		w.names = append(w.names, fmt.Sprint("n", i+1))
	}
	w.faults = drawFaults(w.dice, main, w.names)
	w.forgetful = w.chance(0.4) &&
		slices.ContainsFunc(w.faults, func(f run.Injection) bool { return f.Kind == run.KindKill })
	if w.sessions = !w.forgetful && w.chance(0.8); w.sessions {
		w.monotonicUntil = lasts
	}
	w.unanswered = []float64{0, 0, 0.03}[w.IntN(3)]
	w.drawLoad()
	w.drawBounds()
	w.startNodes()
	w.startClients()
	for len(w.agenda) > 0 {
		next := w.agenda[len(w.agenda)-1]
		w.agenda, w.now = w.agenda[:len(w.agenda)-1], next.at
		next.do()
	}
	return w
}

func (w *world) drawLoad() {
	w.load = model.Load{
		EphemeralClients: len(habits), EphemeralServices: 1, Subscribers: w.IntN(3), Protocol: model.HTTP,
		OperationsPerSecond: float64(len(habits)) / pace.Seconds(), ReadShare: 0.7,
		Timeout: w.between(time.Second, 5*time.Second), BeatInterval: w.between(3*time.Second, 5*time.Second),
		ObserveInterval: w.between(time.Second, 2*time.Second), WarmUp: time.Second,
		Stop: lasts - 20*time.Second,
	}
	if w.chance(0.3) {
		w.load.Protocol = model.GRPC
	}
}

func (w *world) drawBounds() {
	b := &w.written
	if w.chance(0.6) {
		b.Sync, b.Converge = w.between(2*time.Second, 6*time.Second), w.between(15*time.Second, 25*time.Second)
		b.Detect = w.between(15*time.Second, 30*time.Second)
		if !w.overGRPC() {
			b.UnhealthyAfter = w.load.BeatInterval + b.Sync + w.between(4*time.Second, 8*time.Second)
			b.ExpirySlack = b.Sync + w.between(0, 3*time.Second)
			b.RemovedAfter = b.UnhealthyAfter + b.ExpirySlack + w.between(5*time.Second, 9*time.Second)
		}
	}
	w.promised = w.written.OrDefaults()
	if w.overGRPC() {
		w.promised = w.promised.OfConnections()
		if w.chance(0.5) { // as the catalog does, and a user's file does not
			w.written = w.written.OfConnections()
		}
	}
}

func (w *world) overGRPC() bool { return w.load.Protocol == model.GRPC }

// after schedules an action, unless the run ends first.
func (w *world) after(delay time.Duration, do func()) {
	if at := w.now + max(0, delay); at < lasts {
		i := sort.Search(len(w.agenda), func(i int) bool { return w.agenda[i].at <= at })
		w.agenda = slices.Insert(w.agenda, i, event{at, do})
	}
}

func (w *world) record(r model.Record) {
	r.T = w.now
	w.records = append(w.records, r)
}

// transit returns how long a message that is sent now takes over TCP. It reports false if the message never arrives.
func (w *world) transit(from, to string) (time.Duration, bool) {
	delay := time.Millisecond
	f := w.faults.onLink(from, to, w.now)
	if f == nil {
		return delay, true
	}
	for wait := 200 * time.Millisecond; w.chance(f.Share); wait *= 2 {
		if delay += wait; delay > 5*time.Second {
			return 0, false
		}
	}
	return delay + f.Delay, !cuts(*f)
}

// input returns what a stage would have recorded, with the given history.
func (w *world) input(records []model.Record) checker.Input {
	details, err := json.Marshal(map[string]any{"load": w.load, "bounds": w.written, "lasts_ns": lasts})
	if err != nil {
		panic(err)
	}
	r := run.Run{Format: run.Format, Stage: "simulated", Profile: "nacos2", Lasted: lasts, Details: details}
	if w.overGRPC() {
		r.Protocol = string(model.GRPC)
	}
	for _, name := range w.names {
		r.Machines = append(r.Machines, run.Machine{Name: name, Role: "node"})
	}
	r.Machines = append(r.Machines, run.Machine{Name: clientsMachine, Role: "workload"})
	var tolerances []verdict.Tolerance
	if w.forgetful {
		tolerances = []verdict.Tolerance{verdict.UnreplicatedWrite, verdict.MemoryOnly, verdict.LostUpdate}
	}
	history.RecordTolerances(&r, tolerances)
	header := model.Header{Format: model.HistoryFormat, Stage: r.Stage, Profile: r.Profile, Nodes: w.names, End: lasts}
	h := model.History{Header: header, Records: records}
	return checker.Input{Run: r.Upgraded(h), Plan: w.faults.plan(), Bounds: w.written, History: h}
}

// String describes the world for the message of a failure.
func (w *world) String() string {
	b := w.promised
	text := fmt.Sprintf("seed %d: %d nodes, %s, timeout %v, heartbeats every %v, forgetful %t\n"+
		"  sync %v, converge %v, detect %v, unhealthy after %v, removed after %v, slack %v",
		w.seed, len(w.nodes), w.load.Protocol, w.load.Timeout, w.load.BeatInterval, w.forgetful,
		b.Sync, b.Converge, b.Detect, b.UnhealthyAfter, b.RemovedAfter, b.ExpirySlack)
	for _, f := range w.faults {
		text += fmt.Sprintf("\n  %v to %v: %s", f.At, f.Until, f.Text)
	}
	return text
}
