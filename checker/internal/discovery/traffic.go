package discovery

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
)

// This file gathers what a run with requests has recorded: the requests, and the evidence about their failures.

// address is a port of a provider. The port is 0 if an entry names none.
type address struct {
	provider string
	port     int
}

// listing is a period in which some node listed an address. It ends with the first poll after which none did.
type listing struct {
	facts.Span
	// lastSeen is the last poll that had the address.
	lastSeen time.Duration
}

// endpoint is what is known of an address.
type endpoint struct {
	address
	listings []listing
	// closed holds the periods in which it certainly accepted no connection, give or take model.ProbeInterval.
	closed []facts.Span
	// probed is set if muster has tried to connect, and accepted if that has ever worked.
	probed, accepted bool
}

// registryFault is a moment at which the registry was failing others than the applications.
type registryFault struct {
	at      time.Duration
	because string
}

// traffic is the evidence of a run with requests.
type traffic struct {
	in history.Input
	// interval is the time between two requests. lag is how much later than a consumer muster may see a list.
	interval, lag time.Duration
	// providers and consumers are the machines that have been started.
	providers, consumers []string
	lives                map[string][]applications.Life
	requests             map[string]applications.Requests
	endpoints            []*endpoint
	// vacant holds the periods in which no provider ran, or a node listed none of those that did.
	vacant         []facts.Span
	registryFaults []registryFault
	// disturbances are the faults that may keep a change of the providers from reaching the consumers.
	disturbances []disturbance
	// steps are the moments at which a fault began, or an application was started or stopped, in order.
	steps []time.Duration
	// calm holds the periods in which requests must recover. endsCalm is set if no fault remains that could prevent it.
	calm     []facts.Span
	endsCalm bool
}

func trafficOf(in history.Input) *traffic {
	load, _ := in.Load()
	given := in.Scenario().Applications
	t := &traffic{
		in: in, interval: cmp.Or(given.Request, &model.Request{}).Interval(),
		lag:   cmp.Or(load.ObserveInterval+load.Timeout, 4*time.Second),
		lives: applications.LivesOf(in.History), requests: applications.RequestsOf(in.History),
	}
	for _, m := range in.Run.Applications() {
		switch {
		case len(t.lives[m.Name]) == 0:
		case m.Role == run.RoleProvider:
			t.providers = append(t.providers, m.Name)
		default:
			t.consumers = append(t.consumers, m.Name)
		}
		for _, l := range t.lives[m.Name] {
			t.steps = append(t.steps, l.From, l.To)
		}
	}
	for _, s := range t.faults() {
		t.steps = append(t.steps, s.At)
	}
	slices.Sort(t.steps)
	t.antedateStops()
	t.findCalm()
	t.disturbances = t.findDisturbances()
	t.replay()
	for _, e := range t.endpoints {
		e.closed = facts.Joined(append(e.closed, t.absences(e.provider)...))
	}
	return t
}

// antedateStops ends each life that a step has stopped when that step began. A real process is dead, and fails
// requests, before the stage returns, and a history may have the stop only then.
func (t *traffic) antedateStops() {
	for _, s := range t.faults() {
		began := inForce(s).From
		for _, machine := range s.Machines {
			n := applications.LifeAt(t.lives[machine], began)
			if n < 0 || t.lives[machine][n].Cause != string(s.Kind) {
				continue
			}
			life := &t.lives[machine][n]
			life.To = min(life.To, began)
			if requests, isConsumer := t.requests[machine]; isConsumer {
				t.requests[machine] = slices.DeleteFunc(requests, func(r applications.Request) bool {
					return life.To <= r.To && r.From < life.Exited
				})
			}
		}
	}
}

// replay follows the lists and the probes through the history.
func (t *traffic) replay() {
	var state applications.State
	// known holds the lists of the nodes that answer. While none does, it keeps the last ones.
	var known []applications.Node
	for _, r := range t.in.History.Records {
		if r.Call == model.Requested {
			continue
		}
		state.Apply(r)
		if r.Call == model.ProviderProbed {
			t.noteProbe(r)
		}
		if r.Call == model.NodeListed && r.Error == "" {
			known = slices.DeleteFunc(slices.Collect(maps.Values(state.Nodes)),
				func(n applications.Node) bool { return n.Error != "" })
			t.noteList(r, known)
			if because := state.RegistryFault(r.T); because != "" {
				t.registryFaults = append(t.registryFaults, registryFault{r.T, because})
			}
		}
		offersNone := func(n applications.Node) bool {
			return !slices.ContainsFunc(n.List, func(name string) bool {
				p, isCurrent := state.Providers[name]
				return isCurrent && p.Runs()
			})
		}
		t.vacant = marked(t.vacant, r.T, slices.ContainsFunc(known, offersNone))
	}
}

// marked begins or ends the last of some periods at a moment, so that it is open exactly if a condition holds.
func marked(periods []facts.Span, at time.Duration, holds bool) []facts.Span {
	switch isOpen := len(periods) > 0 && periods[len(periods)-1].To == facts.Never; {
	case holds && !isOpen:
		return append(periods, facts.Span{From: at, To: facts.Never})
	case isOpen && !holds:
		periods[len(periods)-1].To = at
	}
	return periods
}

// addressesIn returns the addresses in a list.
func addressesIn(entries []model.Entry) (all []address) {
	for _, entry := range entries {
		if len(entry.Ports) == 0 {
			all = append(all, address{provider: entry.Provider})
		}
		for _, port := range entry.Ports {
			all = append(all, address{entry.Provider, port})
		}
	}
	return all
}

// endpointAt returns the endpoint with an address, which it adds if there is none.
func (t *traffic) endpointAt(a address) *endpoint {
	if at := slices.IndexFunc(t.endpoints, func(e *endpoint) bool { return e.address == a }); at >= 0 {
		return t.endpoints[at]
	}
	t.endpoints = append(t.endpoints, &endpoint{address: a})
	return t.endpoints[len(t.endpoints)-1]
}

// noteList notes a successful poll. nodes are all that answer.
func (t *traffic) noteList(r model.Record, nodes []applications.Node) {
	for _, a := range addressesIn(r.Entries) {
		e := t.endpointAt(a)
		if len(e.listings) == 0 || e.listings[len(e.listings)-1].To != facts.Never {
			e.listings = append(e.listings, listing{Span: facts.Span{From: r.T, To: facts.Never}})
		}
		e.listings[len(e.listings)-1].lastSeen = r.T
	}
	for _, e := range t.endpoints {
		lists := func(n applications.Node) bool { return slices.Contains(addressesIn(n.Entries), e.address) }
		if last := len(e.listings) - 1; last >= 0 && !slices.ContainsFunc(nodes, lists) {
			e.listings[last].To = min(e.listings[last].To, r.T)
		}
	}
}

func (t *traffic) noteProbe(r model.Record) {
	for _, a := range addressesIn(r.Entries) {
		e, since := t.endpointAt(a), r.T
		lives := t.lives[a.provider]
		if n := applications.LifeAt(lives, r.T); n >= 0 && !e.probed { // it is probed only once it is listed
			since = lives[n].From
		}
		e.closed = marked(e.closed, since, r.Error != "")
		e.probed = true
		e.accepted = e.accepted || r.Error == ""
	}
}

// absences returns the periods after each exit of a provider in which it had no process, or had only just been started.
func (t *traffic) absences(provider string) (periods []facts.Span) {
	lives := t.lives[provider]
	for n, l := range lives {
		switch {
		case n+1 < len(lives):
			periods = append(periods, facts.Span{From: l.Exited, To: lives[n+1].From + model.ProbeInterval})
		case l.Exited != facts.Never:
			periods = append(periods, facts.Span{From: l.Exited, To: facts.Never})
		}
	}
	return periods
}

// closedDuring returns the first period in which the endpoint may have refused a connection during another.
func (e *endpoint) closedDuring(during facts.Span) (_ facts.Span, found bool) {
	during.To += model.ProbeInterval
	if periods := during.Among(e.closed); len(periods) > 0 {
		return periods[0], true
	}
	return facts.Span{}, false
}

// listedDuring returns the last listing that overlaps a period.
func (e *endpoint) listedDuring(during facts.Span) (_ listing, found bool) {
	for _, l := range slices.Backward(e.listings) {
		if l.Overlaps(during) {
			return l, true
		}
	}
	return listing{}, false
}

// runningAt returns the providers that had been started at a moment, and not been stopped.
func (t *traffic) runningAt(at time.Duration) []string {
	return slices.DeleteFunc(slices.Clone(t.providers), func(provider string) bool {
		n := applications.LifeAt(t.lives[provider], at)
		return n < 0 || t.lives[provider][n].To <= at
	})
}

// later adds a duration to a moment, which may be facts.Never.
func later(at, by time.Duration) time.Duration { return min(at, facts.Never-by) + by }
