package checker

import (
	"cmp"
	"math"
	"slices"
	"time"

	"muster/model"
)

// The values that advice gives to fields of a load.
const (
	advisedClients      = 2
	advisedRate         = 10
	advisedReadShare    = 0.5
	advisedBeatInterval = 5 * time.Second
)

// scripts reports whether a scripted client has a step that matches.
func (a adviser) scripts(matches func(model.Scripted, model.Action) bool) bool {
	return slices.ContainsFunc(a.load.Scripted, func(s model.Scripted) bool {
		return slices.ContainsFunc(s.Deeds, func(d model.Action) bool { return matches(s, d) })
	})
}

func (a adviser) scriptsCall(call model.Call) bool {
	return a.scripts(func(_ model.Scripted, d model.Action) bool { return d.Do == call })
}

// registers reports whether a scripted or varied client registers instances of one kind.
func (a adviser) registers(ephemeral bool) bool {
	return a.load.Variety.Shares() || a.scripts(func(s model.Scripted, d model.Action) bool {
		return s.Ephemeral == ephemeral && d.Do == model.Register
	})
}

// paced reports whether the load has clients that operations_per_second applies to.
func (a adviser) paced() bool { return a.load.EphemeralClients+a.load.PersistentClients > 0 }

// busy returns for how long the clients invoke operations.
func (a adviser) busy() time.Duration {
	return min(cmp.Or(a.load.Stop, a.times.end), a.times.end) - a.load.WarmUp
}

// withClients returns the edits that give a load clients of a kind, "ephemeral" or "persistent", and what they need.
func (a adviser) withClients(kind string, count, services int) []Edit {
	edits := []Edit{setTo("load."+kind+"_clients", count)}
	edits = append(edits, unless(services > 0, setTo("load."+kind+"_services", 1)).edits...)
	if kind == "ephemeral" {
		edits = append(edits, a.withBeats()...)
	}
	return edits
}

func (a adviser) withBeats() []Edit {
	return unless(a.load.BeatInterval > 0, setTo("load.heartbeat_interval", advisedBeatInterval)).edits
}

// hasPersistent accepts scripted and varied clients only for Durable, because they make no queries.
func hasPersistent(a adviser) advice {
	return unless(a.load.PersistentClients > 0 || a.verdict.Property == Durable && a.registers(false),
		a.withClients("persistent", advisedClients, a.load.PersistentServices)...)
}

func hasEphemeral(a adviser) advice {
	return unless(a.load.EphemeralClients > 0 || a.registers(true),
		a.withClients("ephemeral", advisedClients, a.load.EphemeralServices)...)
}

func hasOperations(a adviser) advice {
	if a.busy() <= 0 {
		return advice{edits: []Edit{setTo("load.warm_up", (a.busy()+a.load.WarmUp)/4)}}
	}
	return unless(a.load.OperationsPerSecond > 0 || !a.paced(), setTo("load.operations_per_second", advisedRate))
}

// callsOften asks for enough operations that chance does not decide whether each kind occurs.
func callsOften(a adviser) advice {
	const enough = 20
	return unless(!a.paced() || a.load.OperationsPerSecond*a.busy().Seconds() >= enough,
		setTo("load.operations_per_second", math.Ceil(2*enough/a.busy().Seconds())))
}

func hasWrites(a adviser) advice {
	return unless(a.load.ReadShare < 1, setTo("load.read_share", advisedReadShare))
}

func hasReads(a adviser) advice {
	return unless(a.load.ReadShare > 0, setTo("load.read_share", advisedReadShare))
}

func hasReadMode(mode model.ReadMode) precondition {
	return func(a adviser) advice {
		if len(a.load.ReadModes) == 0 { // the default must stay, for the other properties
			return unless(mode == model.ReadLinearizable, setTo("load.read_modes", "[linearizable, local]"))
		}
		return unless(slices.Contains(a.load.ReadModes, mode), addTo("load.read_modes", "%s", mode))
	}
}

// searchable spreads the operations over more services and makes them fewer, so that fewer are concurrent.
func searchable(a adviser) advice {
	if limit := DefaultBounds().Linearize; a.Bounds.Linearize < limit {
		return advice{edits: []Edit{setTo("bounds.linearize", limit)}}
	}
	if a.load.PersistentServices < a.load.PersistentClients {
		return advice{edits: []Edit{setTo("load.persistent_services", 2*a.load.PersistentServices)}}
	}
	return advice{edits: []Edit{setTo("load.operations_per_second", a.load.OperationsPerSecond/2)}}
}

func hasHeartbeats(a adviser) advice {
	return unless(a.load.Protocol != model.GRPC, setTo("load.protocol", model.HTTP))
}

func (a adviser) observeOften() Edit {
	return setTo("load.observe_interval", min(500*time.Millisecond, a.Bounds.Sync/2))
}

func hasObservers(a adviser) advice { return unless(a.load.ObserveInterval > 0, a.observeOften()) }

func observedOften(a adviser) advice {
	return unless(2*a.load.ObserveInterval <= a.Bounds.Sync, a.observeOften())
}

func hasSubscribers(a adviser) advice {
	return unless(a.load.Subscribers+a.load.Variety.Consumers > 0 || a.scriptsCall(model.Pushed),
		append(unless(a.load.EphemeralClients > 0, a.withClients("ephemeral", advisedClients,
			a.load.EphemeralServices)...).edits, setTo("load.subscribers", 1))...)
}

func hasOperators(a adviser) advice {
	return unless(a.load.Variety.Operators > 0, slices.Concat([]Edit{setTo("load.variety.operators", 1)},
		unless(a.load.Variety.Shares(), setTo("load.variety.providers", 1)).edits, a.withBeats())...)
}

// calmFrom returns when the clients have started and the cluster has recovered from all faults.
func (a adviser) calmFrom() time.Duration { return max(a.times.settled, a.load.WarmUp) }

// hasOutage asks for a server that goes down and comes back after all faults, while another stays up.
func hasOutage(a adviser) advice {
	from := a.calmFrom() + a.Bounds.ProbedUp // by then the others are known to be up
	if a.load.Servers > 1 {
		for _, o := range a.load.Outages {
			if o.From >= from && o.For > a.Bounds.ProbedDown+a.Bounds.Sync {
				return a.lasts(o.From + o.For + a.Bounds.ProbedUp + 2*a.Bounds.Sync)
			}
		}
	}
	server := max(a.load.Servers+1, 2) // a new one has no other outage
	return advice{edits: []Edit{
		setTo("load.servers", server), addTo("load.outages", "{server: %d, from: %s, for: %s}", server,
			wholeSeconds(from), wholeSeconds(a.Bounds.ProbedDown+2*a.Bounds.Sync)),
	}}
}

// hasSilence asks for a client that falls silent for long enough to expire, after all faults.
func hasSilence(a adviser) advice {
	long := func(s model.Silence) bool { return s.From > a.calmFrom() && (s.For == 0 || s.For > a.expiry()) }
	if slices.ContainsFunc(a.load.Silences, long) || a.scriptsCall(model.ClientSilent) {
		return advice{}
	}
	client := 1
	for slices.ContainsFunc(a.load.Silences, func(s model.Silence) bool { return s.Client == client }) {
		client++
	}
	// The clients that leave are the last ones, and must not include this one.
	clients := client + a.load.Leaving
	edits := unless(clients <= a.load.EphemeralClients,
		a.withClients("ephemeral", clients, a.load.EphemeralServices)...).edits
	return advice{edits: append(edits,
		addTo("load.silences", "{client: %d, from: %s}", client, wholeSeconds(a.calmFrom()+a.Bounds.Sync)))}
}

// hasDepartures asks for an instance that is deregistered or expires, early enough to be seen gone.
func hasDepartures(a adviser) advice {
	switch {
	case a.load.Leaving > 0:
		return a.stops()
	case !hasSilence(a).exists():
		return outlastsExpiry(a)
	case a.load.EphemeralClients == 0:
		return advice{edits: append(a.withClients("ephemeral", 1, a.load.EphemeralServices), setTo("load.leaving", 1))}
	}
	return advice{edits: []Edit{setTo("load.leaving", 1)}}
}

// loadStops asks for a time without writes at the end of the run.
func loadStops(a adviser) advice {
	if a.load.Stop == 0 && a.load.OperationsPerSecond == 0 && !a.load.Variety.Shares() {
		return advice{}
	}
	return a.stops()
}

// quiet returns how long a run should continue after the last write.
func (a adviser) quiet() time.Duration { return 3 * a.Bounds.Sync }

func (a adviser) stops() advice {
	quiet := a.quiet()
	if a.load.Stop > 0 {
		return a.lasts(a.load.Stop + quiet)
	}
	stop := max(a.times.end-quiet, a.load.WarmUp+a.Bounds.Sync).Truncate(time.Second)
	return advice{edits: append([]Edit{setTo("load.stop", stop)}, a.lasts(stop+quiet).edits...)}
}
