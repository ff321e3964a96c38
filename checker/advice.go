package checker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// loadOf returns the load of the run's scenario. ok is false for a run without one, such as a Go test's, and for the
// loads of stores, which no scenario file has.
func loadOf(in Input) (load model.Load, ok bool) {
	var scenario struct {
		Load *model.Load `json:"load"`
	}
	if json.Unmarshal(in.Run.Details, &scenario) != nil || scenario.Load == nil {
		return load, false
	}
	return *scenario.Load, scenario.Load.Store == ""
}

// advised appends to the reason of an undecided verdict the change of the scenario that is most likely to decide it.
// The verdict's Wording stays, so that its signature does.
func advised(in Input, v Verdict) Verdict {
	if v.Outcome != Undecided || in.Run.Interrupted != "" || strings.HasPrefix(v.Wording, checkerFailed) {
		return v
	}
	load, ok := loadOf(in)
	if !ok || strings.Contains(v.Reason, "lasts must be") { // see unsettled
		return v
	}
	a := adviser{Input: in, load: load, times: timesOf(in), reason: v.Reason}
	for _, unmet := range preconditions[v.Property] {
		if change := unmet(a); change != "" {
			v.Reason += "; to decide it, " + change
			break
		}
	}
	return v
}

// adviser is what advice depends on.
type adviser struct {
	Input
	load   model.Load
	times  times
	reason string
}

// precondition returns the change of a scenario that would meet it, or "" if it is met.
type precondition func(adviser) string

// preconditions lists those of each property, the most basic first. The last one always returns a change.
var preconditions = map[Property][]precondition{
	Linearizable: {
		hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLinearizable), searchable, callMore,
	},
	LocalReads: {hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLocal), searchable,
		callMore},
	MonotonicReads: {hasOperations, hasWrites, hasReads, callMore},
	Durable: {
		hasPersistent, hasOperations, hasWrites, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops,
		ifReason("no persistent write", callMore), runLonger,
	},
	Converged: {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops, runLonger},
	NoLoss:    {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops, runLonger},
	Kept:      {hasEphemeral, hasHeartbeats, hasObservers, observedOften, runLonger},
	Spread: {
		hasEphemeral, hasOperations, hasWrites, hasObservers,
		advise("let plan kill or crash one node, with no other fault, for longer than bounds.sync before load.stop"),
	},
	NoGhost: {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, hasDepartures, outlastsExpiry},
	Expiry:  {hasEphemeral, hasHeartbeats, hasObservers, hasSilence, faultsEnd, observedOften, outlastsExpiry},
	Probed: {hasOutages, hasObservers, advise("give load.outages an entry, outside faults, that lasts longer than " +
		"bounds.probed_down and ends more than bounds.probed_up before lasts")},
	AsWritten: {hasObservers, faultsEnd, outlastsRecovery, runLonger},
	Scoped:    {hasObservers, hasOperations, hasWrites, runLonger},
	Services:  {hasOperators, faultsEnd, outlastsRecovery, runLonger},
	Pushed:    {hasSubscribers, hasObservers, faultsEnd, outlastsRecovery, loadStops, runLonger},
	NoRepeat:  {hasSubscribers, faultsEnd, outlastsRecovery, loadStops, runLonger},
	Available: {faultsEnd, outlastsRecovery, hasObservers, observedOften, runLonger},
	OneLeader: {advise("raise lasts; if the nodes never log their elections, remove one-leader from expect")},
	Released:  {faultsEnd, advise("use muster simulate, or remove released from expect")},
	Unblocked: {faultsEnd, advise("use muster simulate, or remove unblocked from expect")},
	Asserted:  {advise("use a node that has such assertions, or remove asserted from expect")},
	Exercised: {
		ifReason("was not injected", advise("change that step's at or roles in plan")),
		ifReason("had no effect", advise("let that step of plan last longer, or aim it at machines with traffic")),
		ifReason("did not occur", advise("add a fault to plan that causes the condition, or remove it from sometimes")),
		ifReason("fewer than", hasOperations),
		ifReason("of kind persistent", hasPersistent), ifReason("of kind ephemeral", hasEphemeral),
		ifReason("write succeeded", hasWrites), ifReason("read succeeded", hasReads),
		ifReason(string(LinearizableRead), hasPersistent),
		ifReason(string(LinearizableRead), hasReadMode(model.ReadLinearizable)),
		ifReason(string(LocalRead), hasReadMode(model.ReadLocal)),
		ifReason("of kind "+string(Heartbeat), hasEphemeral), ifReason("of kind "+string(Heartbeat), hasHeartbeats),
		ifReason("of kind "+string(Heartbeat), advise("lower load.beat_interval or bounds.min_operations")),
		ifReason("fewer than", advise("raise load.operations_per_second or load.stop, or lower bounds.min_operations")),
		advise("lower load.observe_interval or load.timeout"),
	},

	Stored: ofStores, KeysLinearizable: ofStores, Fresh: ofStores, Watched: ofStores, Leased: ofStores, Alike: ofStores,
}

var ofStores = []precondition{advise(
	"use muster find, whose clients use a key-value store; otherwise remove it from expect")}

var (
	callMore  = advise("raise load.operations_per_second or load.stop")
	runLonger = advise("raise lasts")

	searchable = ifReason("too many possible orders",
		advise("raise load.persistent_services, or lower load.persistent_clients or load.operations_per_second"))
)

// advise returns a precondition that is never met.
func advise(text string) precondition { return func(adviser) string { return text } }

// ifReason restricts a precondition to verdicts whose reason contains a text.
func ifReason(text string, then precondition) precondition {
	return func(a adviser) string { return unless(!strings.Contains(a.reason, text), "%s", then(a)) }
}

// unless returns a change, or "" if met is true.
func unless(met bool, format string, arguments ...any) string {
	if met {
		return ""
	}
	return fmt.Sprintf(format, arguments...)
}

// scripts reports whether a scripted client has a step that matches.
func (a adviser) scripts(matches func(model.Scripted, model.Deed) bool) bool {
	return slices.ContainsFunc(a.load.Scripted, func(s model.Scripted) bool {
		return slices.ContainsFunc(s.Deeds, func(d model.Deed) bool { return matches(s, d) })
	})
}

func (a adviser) scriptsCall(call model.Call) bool {
	return a.scripts(func(_ model.Scripted, d model.Deed) bool { return d.Do == call })
}

// registers reports whether a scripted or varied client registers instances of one kind.
func (a adviser) registers(ephemeral bool) bool {
	return a.load.Variety.Shares() || a.scripts(func(s model.Scripted, d model.Deed) bool {
		return s.Ephemeral == ephemeral && d.Do == model.Register
	})
}

func hasPersistent(a adviser) string {
	return unless(a.load.PersistentClients > 0 || a.registers(false),
		"set load.persistent_clients and load.persistent_services above 0")
}

func hasEphemeral(a adviser) string {
	return unless(a.load.EphemeralClients > 0 || a.registers(true),
		"set load.ephemeral_clients and load.ephemeral_services above 0")
}

func hasOperations(a adviser) string {
	if a.load.Stop > 0 && a.load.Stop <= a.load.WarmUp || a.load.WarmUp >= a.times.end {
		return "lower load.warm_up, so that the clients start before they stop"
	}
	return unless(a.load.OperationsPerSecond > 0 || a.load.EphemeralClients+a.load.PersistentClients == 0,
		"set load.operations_per_second above 0")
}

func hasWrites(a adviser) string { return unless(a.load.ReadShare < 1, "set load.read_share below 1") }

func hasReads(a adviser) string { return unless(a.load.ReadShare > 0, "set load.read_share above 0") }

func hasReadMode(mode model.ReadMode) precondition {
	return func(a adviser) string {
		byDefault := len(a.load.ReadModes) == 0 && mode == model.ReadLinearizable
		return unless(byDefault || slices.Contains(a.load.ReadModes, mode), "add %s to load.read_modes", mode)
	}
}

func hasHeartbeats(a adviser) string {
	return unless(a.load.Protocol != model.GRPC, "set load.protocol to http, whose clients send heartbeats")
}

func hasObservers(a adviser) string {
	return unless(a.load.ObserveInterval > 0 || a.scriptsCall(model.Observe),
		"set load.observe_interval, for example to 500ms")
}

func observedOften(a adviser) string {
	return unless(2*a.load.ObserveInterval <= a.Bounds.Sync, "lower load.observe_interval, for example to 500ms")
}

func hasSubscribers(a adviser) string {
	return unless(a.load.Subscribers+a.load.Variety.Consumers > 0 || a.scriptsCall(model.Pushed),
		"set load.subscribers above 0")
}

func hasOperators(a adviser) string {
	return unless(a.load.Variety.Operators > 0, "set load.variety.operators and load.variety.providers above 0")
}

func hasOutages(a adviser) string {
	return unless(a.load.Servers > 1 && len(a.load.Outages) > 0,
		"set load.servers to 2 or more, and give one of them an entry in load.outages")
}

func hasSilence(a adviser) string {
	expiry := a.Bounds.RemovedAfter + a.Bounds.ExpirySlack
	long := func(s model.Silence) bool { return s.For == 0 || s.For > expiry }
	return unless(slices.ContainsFunc(a.load.Silences, long) || a.scriptsCall(model.ClientSilent),
		"add an entry to load.silences that lasts longer than %s", bound(expiry))
}

func hasDepartures(a adviser) string {
	if a.load.Leaving > 0 {
		return loadStops(a)
	}
	return unless(hasSilence(a) == "" || a.scriptsCall(model.Deregister),
		"set load.leaving above 0, or add an entry without an end to load.silences")
}

// faultsEnd blames a fault that keeps the run from settling, since no length of the run would help.
func faultsEnd(a adviser) string {
	blamed := strings.Contains(a.reason, "still active")
	i := slices.IndexFunc(a.Plan.Strikes, func(s run.Strike) bool {
		survived := len(a.times.dead) > 0 && forgets(s.Kind)
		return outlastsRun(s) && (blamed || !survived)
	})
	if i < 0 || a.times.healed < a.times.end && !blamed {
		return ""
	}
	s := a.Plan.Strikes[i]
	if undo := s.Kind.UndoneBy(); len(undo) > 0 {
		return fmt.Sprintf("add a step of the kind %s to plan, since no step undoes the %s at %s", undo[0], s.Kind,
			seconds(s.At))
	}
	return ""
}

func outlastsRecovery(a adviser) string {
	enough := max(a.times.settled, a.load.WarmUp) + 2*a.Bounds.Sync
	return unless(a.times.end >= enough, "set lasts to %s or more", wholeSeconds(enough))
}

func loadStops(a adviser) string {
	quiet := 2 * a.Bounds.Sync
	if a.load.Stop == 0 {
		return unless(a.load.OperationsPerSecond == 0, "set load.stop to a time %s or more before lasts", bound(quiet))
	}
	return unless(a.load.Stop+quiet <= a.times.end, "set lasts to %s or more, or lower load.stop",
		wholeSeconds(a.load.Stop+quiet))
}

// outlastsExpiry asks for a run in which the last silence leads to a removal, after all faults.
func outlastsExpiry(a adviser) string {
	from := max(a.times.settled, a.load.WarmUp)
	for _, s := range a.load.Silences {
		from = max(from, s.From)
	}
	if enough := from + a.Bounds.RemovedAfter + a.Bounds.ExpirySlack + a.Bounds.Sync; a.times.end < enough {
		return fmt.Sprintf("set lasts to %s or more", wholeSeconds(enough))
	}
	return "let an entry of load.silences begin after load.warm_up and after the recovery from the last fault"
}

// wholeSeconds rounds a duration up, and writes it as a scenario file does.
func wholeSeconds(d time.Duration) string {
	return fmt.Sprintf("%ds", (d+time.Second-1)/time.Second)
}
