package story

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model"
)

// The values that advice gives to fields of a load.
const (
	advisedClients           = 2
	advisedRate              = 10
	advisedReadShare         = 0.5
	advisedHeartbeatInterval = 5 * time.Second
)

// scripts reports whether a scripted client has a step that matches.
func (a Adviser) scripts(matches func(model.Scripted, model.Action) bool) bool {
	return slices.ContainsFunc(a.Load.Scripted, func(s model.Scripted) bool {
		return slices.ContainsFunc(s.Actions, func(d model.Action) bool { return matches(s, d) })
	})
}

func (a Adviser) scriptsCall(call model.Call) bool {
	return a.scripts(func(_ model.Scripted, d model.Action) bool { return d.Do == call })
}

// registers reports whether a scripted or varied client registers instances of one kind.
func (a Adviser) registers(ephemeral bool) bool {
	return a.Load.Variety.Shares() || a.scripts(func(s model.Scripted, d model.Action) bool {
		return s.Ephemeral == ephemeral && d.Do == model.Register
	})
}

// paced reports whether the load has clients that operations_per_second applies to.
func (a Adviser) paced() bool { return a.Load.EphemeralClients+a.Load.PersistentClients > 0 }

// busy returns for how long the clients invoke operations.
func (a Adviser) busy() time.Duration {
	return min(cmp.Or(a.Load.Stop, a.End), a.End) - a.Load.WarmUp
}

// withClients returns the edits that give a load clients of a kind, "ephemeral" or "persistent", and what they need.
func (a Adviser) withClients(kind string, count, services int) []Edit {
	edits := []Edit{setTo("load."+kind+"_clients", count)}
	edits = append(edits, unless(services > 0, setTo("load."+kind+"_services", 1)).Edits...)
	if kind == "ephemeral" {
		edits = append(edits, a.withHeartbeats()...)
	}
	return edits
}

func (a Adviser) withHeartbeats() []Edit {
	return unless(a.Load.BeatInterval > 0, setTo("load.heartbeat_interval", advisedHeartbeatInterval)).Edits
}

// hasPersistent accepts scripted and varied clients only for Durable, because they make no queries.
func hasPersistent(a Adviser) Advice {
	return unless(a.Load.PersistentClients > 0 || a.Property == verdict.Durable && a.registers(false),
		a.withClients("persistent", advisedClients, a.Load.PersistentServices)...)
}

func hasEphemeral(a Adviser) Advice {
	return unless(a.Load.EphemeralClients > 0 || a.registers(true),
		a.withClients("ephemeral", advisedClients, a.Load.EphemeralServices)...)
}

func hasOperations(a Adviser) Advice {
	if a.busy() <= 0 {
		return Advice{Edits: []Edit{setTo("load.warm_up", (a.busy()+a.Load.WarmUp)/4)}}
	}
	return unless(a.Load.OperationsPerSecond > 0 || !a.paced(), setTo("load.operations_per_second", advisedRate))
}

// callsOften asks for enough operations that chance does not decide whether each kind occurs.
func callsOften(a Adviser) Advice {
	const enough = 20
	return unless(!a.paced() || a.Load.OperationsPerSecond*a.busy().Seconds() >= enough,
		setTo("load.operations_per_second", math.Ceil(2*enough/a.busy().Seconds())))
}

func hasWrites(a Adviser) Advice {
	return unless(a.Load.ReadShare < 1, setTo("load.read_share", advisedReadShare))
}

func hasReads(a Adviser) Advice {
	return unless(a.Load.ReadShare > 0, setTo("load.read_share", advisedReadShare))
}

func hasReadMode(mode model.ReadMode) precondition {
	return func(a Adviser) Advice {
		if len(a.Load.ReadModes) == 0 { // the default must stay, for the other properties
			return unless(mode == model.ReadLinearizable, setTo("load.read_modes", "[linearizable, local]"))
		}
		return unless(slices.Contains(a.Load.ReadModes, mode), addTo("load.read_modes", "%s", mode))
	}
}

// offersLinearizableReads advises against expecting the property of a system whose reads are all local.
func offersLinearizableReads(a Adviser) Advice {
	if traits := a.Run.Traits; traits == nil || !traits.OnlyLocalReads {
		return Advice{}
	}
	system, _, _ := strings.Cut(a.Run.Registry(), "@")
	return Advice{
		suspicion: cmp.Or(system, "this system") + " has no linearizable reads",
		Edits:     []Edit{{Field: "expect." + string(verdict.Linearizable)}},
	}
}

// searchable spreads the operations over more services and makes them fewer, so that fewer are concurrent.
func searchable(a Adviser) Advice {
	if a.Bounds.Linearize < a.DefaultLinearize {
		return Advice{Edits: []Edit{setTo("bounds.linearize", a.DefaultLinearize)}}
	}
	if calls := a.Load.SteadyCalls; a.Subject == verdict.OfSteadyCalls { // they pile up while a node does not answer
		return Advice{Edits: []Edit{
			setTo("load.steady_calls.interval", 4*calls.Interval),
			setTo("load.steady_calls.roaming_interval", 4*cmp.Or(calls.RoamingInterval, calls.Interval)),
			setTo("load.steady_calls.hold", 2*calls.Hold),
		}}
	}
	if a.Load.PersistentServices < a.Load.PersistentClients {
		return Advice{Edits: []Edit{setTo("load.persistent_services", 2*a.Load.PersistentServices)}}
	}
	if a.Load.OperationsPerSecond == 0 || !a.paced() {
		return Advice{
			suspicion: "no value of load.operations_per_second helps, because it does not pace these calls",
			rewrite:   "let fewer clients write to one service",
		}
	}
	return Advice{Edits: []Edit{setTo("load.operations_per_second", a.Load.OperationsPerSecond/2)}}
}

func hasHeartbeats(a Adviser) Advice {
	return unless(a.Load.Protocol != model.GRPC, setTo("load.protocol", model.HTTP))
}

func (a Adviser) observeOften() Edit {
	return setTo("load.observe_interval", min(500*time.Millisecond, a.Bounds.Sync/2))
}

func hasObservers(a Adviser) Advice { return unless(a.Load.ObserveInterval > 0, a.observeOften()) }

func observedOften(a Adviser) Advice {
	return unless(2*a.Load.ObserveInterval <= a.Bounds.Sync, a.observeOften())
}

func hasSubscribers(a Adviser) Advice {
	return unless(a.Load.Subscribers+a.Load.Variety.Consumers > 0 || a.scriptsCall(model.Pushed),
		append(unless(a.Load.EphemeralClients > 0, a.withClients("ephemeral", advisedClients,
			a.Load.EphemeralServices)...).Edits, setTo("load.subscribers", 1))...)
}

func hasOperators(a Adviser) Advice {
	return unless(a.Load.Variety.Operators > 0, slices.Concat([]Edit{setTo("load.variety.operators", 1)},
		unless(a.Load.Variety.Shares(), setTo("load.variety.providers", 1)).Edits, a.withHeartbeats())...)
}

// calmFrom returns when the clients have started and the cluster has recovered from all faults.
func (a Adviser) calmFrom() time.Duration { return max(a.Settled, a.Load.WarmUp) }

// hasOutage asks for a server that goes down and comes back after all faults, while another stays up.
func hasOutage(a Adviser) Advice {
	from := a.calmFrom() + a.Bounds.ProbedUp // by then the others are known to be up
	if a.Load.Servers > 1 {
		for _, o := range a.Load.Outages {
			if o.From >= from && o.For > a.Bounds.ProbedDown+a.Bounds.Sync {
				return a.lasts(o.From + o.For + a.Bounds.ProbedUp + 2*a.Bounds.Sync)
			}
		}
	}
	server := max(a.Load.Servers+1, 2) // a new one has no other outage
	length := a.Bounds.ProbedDown + 2*a.Bounds.Sync
	return Advice{Edits: append([]Edit{
		setTo("load.servers", server),
		addTo("load.outages", "{server: %d, from: %s, for: %s}", server, wholeSeconds(from), wholeSeconds(length)),
	}, a.lasts(from+length+a.Bounds.ProbedUp+2*a.Bounds.Sync).Edits...)}
}

// hasSteadyCalls asks for calls at each node until the end. Other clients stay with the node that last served them, so
// they may never try again where they have failed, however long they call.
func hasSteadyCalls(a Adviser) Advice {
	registers := a.Load.Registers(true) || a.Load.Registers(false)
	return unless(a.Load.SteadyCalls.Interval > 0 || !registers, setTo("load.steady_calls.interval", time.Second))
}

func hasDeaths(a Adviser) Advice {
	return unless(a.Load.SteadyCalls.Deaths, setTo("load.steady_calls.deaths", true))
}

// loadStops asks for a time without writes at the end of the run.
func loadStops(a Adviser) Advice {
	if a.Load.Stop == 0 && a.Load.OperationsPerSecond == 0 && !a.Load.Variety.Shares() {
		return Advice{}
	}
	quiet := 3 * a.Bounds.Sync
	if a.Load.Stop > 0 {
		return a.lasts(a.Load.Stop + quiet)
	}
	stop := max(a.End-quiet, a.Load.WarmUp+a.Bounds.Sync).Truncate(time.Second)
	return a.within(stop+quiet, setTo("load.stop", stop))
}
