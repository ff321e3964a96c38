package history

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// This file is the one place that says when a client has left. Only its own decision or a stop of its own machine
// counts. A client whose connection a node or a fault has closed is still there, and so is one that has merely finished
// its script or its operations.

// departure is a client's leaving, which ends its subscriptions. In its span, a list that the client records was
// already under way. A later one shows that it is back.
type departure struct {
	facts.Span
	// only is the service that it has left, or zero for all.
	only model.Service
	// disconnects is set if it has given up the connection that its calls need.
	disconnects bool
}

// presence says when one client was there. Its slices are in the order of time.
type presence struct {
	departures []departure
	// deaths last until a new process takes the client's name. They are among departures.
	deaths []facts.Span
	// pauses are the periods after which the same process resumes, with its subscriptions and lists.
	pauses []facts.Span
}

// leavesAt returns the first moment from a given one on at which the client leaves a service, or never.
func (p *presence) leavesAt(service model.Service, from time.Duration) time.Duration {
	for _, d := range p.departures {
		if d.From >= from && d.concerns(service) {
			return d.From
		}
	}
	return facts.Never
}

// isGone reports whether the client has left a service before a moment, and cannot be back yet.
func (p *presence) isGone(service model.Service, at time.Duration) bool {
	return slices.ContainsFunc(p.departures, func(d departure) bool {
		return d.From < at && at < d.To && d.concerns(service)
	})
}

func (d departure) concerns(service model.Service) bool {
	return d.only == model.Service{} || d.only == service
}

// LeavesAt returns the first moment from a given one on at which a client leaves altogether, or never.
func (in Input) LeavesAt(client string, from time.Duration) time.Duration {
	return in.index.presences.of(client).leavesAt(model.Service{}, from)
}

// Restarts returns how often a new process has taken a client's name by a moment.
func (in Input) Restarts(client string, by time.Duration) (n int) {
	for _, death := range in.index.presences.of(client).deaths {
		if death.To <= by {
			n++
		}
	}
	return n
}

// presences holds the presence of each client that has ever left or been paused.
type presences map[string]*presence

var alwaysPresent presence

func (all presences) of(client string) *presence { return cmp.Or(all[client], &alwaysPresent) }

// connectedCalls are the calls that a script over gRPC sends on its connection.
var connectedCalls = []model.Call{model.Register, model.Deregister, model.Heartbeat, model.Observe, model.Send}

// failedByLeaving reports whether an operation reached no node, because its client had given up its connection.
func (all presences) failedByLeaving(o *model.Operation) bool {
	wasUnsent := o.Completed.Phase == model.Fail && o.Completed.Status == 0
	if !wasUnsent || !slices.Contains(connectedCalls, o.Invoked.Call) {
		return false
	}
	return slices.ContainsFunc(all.of(o.Invoked.Client).departures, func(d departure) bool {
		return d.disconnects && d.Holds(o.Invoked.T)
	})
}

// edit is like of, for a caller that changes the result.
func (all presences) edit(client string) *presence {
	if all[client] == nil {
		all[client] = &presence{}
	}
	return all[client]
}

// presencesOf returns when the clients of a run were there. The index must have the scenario and the operations.
func presencesOf(in Input, x *index) presences {
	all := presences{}
	stops := WorkloadStops(in)
	slices.SortStableFunc(stops, func(a, b run.Injection) int { return cmp.Compare(a.At, b.At) })
	for _, needsBoot := range []bool{true, false} { // a death ends a pause
		for _, s := range stops {
			if s.Kind.NeedsBoot() == needsBoot {
				all.addStop(s, clientsOn(in, s.Machines))
			}
		}
	}
	all.addSilences(in.History, x.scenario)
	for _, o := range x.operations {
		if service, ends := unsubscribes(o); ends {
			p := all.edit(o.Invoked.Client)
			request := facts.Span{From: o.Invoked.T, To: o.Completed.T}
			p.departures = append(p.departures, departure{Span: request, only: service})
		}
	}
	for _, p := range all {
		slices.SortStableFunc(p.departures, func(a, b departure) int { return cmp.Compare(a.From, b.From) })
		p.pauses = facts.Joined(p.pauses)
	}
	return all
}

// clientsOn returns the clients that certainly ran on some machines.
func clientsOn(in Input, machines []string) (clients []string) {
	for _, machine := range machines {
		clients = append(clients, in.Run.Clients[machine]...)
	}
	isSpared := func(m run.Machine) bool { return m.Role == "workload" && !slices.Contains(machines, m.Name) }
	if len(in.Run.Clients) > 0 || slices.ContainsFunc(in.Run.Machines, isSpared) {
		return clients
	}
	seen := map[string]bool{}
	for i := range in.History.Records {
		if client := in.History.Records[i].Client; !seen[client] {
			seen[client] = true
			clients = append(clients, client)
		}
	}
	return clients
}

// addStop adds a fault that stops the machine of some clients.
func (all presences) addStop(s run.Injection, clients []string) {
	stopped := facts.Span{From: s.At, To: cmp.Or(s.Until, facts.Never)}
	for _, client := range clients {
		switch p := all.edit(client); {
		case s.Kind.NeedsBoot():
			p.deaths = append(p.deaths, stopped)
			p.departures = append(p.departures, departure{Span: stopped})
		case s.Until > 0:
			p.pauses = append(p.pauses, stopped)
		default:
			p.departures = append(p.departures, departure{Span: p.restOfProcess(s.At)})
		}
	}
}

// restOfProcess returns the period from a moment until the client's process dies.
func (p *presence) restOfProcess(from time.Duration) facts.Span {
	for _, death := range p.deaths {
		if death.From >= from {
			return facts.Span{From: from, To: death.From + 1}
		}
	}
	return facts.Span{From: from, To: facts.Never}
}

// addSilences adds the clients that fall silent, whether or not they hang up. A script has then lost the use of its
// gRPC connection, and is back only if it says so. Any other client may subscribe again without an event.
func (all presences) addSilences(h model.History, scenario Scenario) {
	silences := map[string][]int{} // the indexes in a client's departures, since it was last back
	for i := range h.Records {
		r := &h.Records[i]
		if r.Phase != model.Event {
			continue
		}
		switch r.Call {
		case model.ClientSilent:
			p := all.edit(r.Client)
			silence := departure{Span: facts.Span{From: r.T, To: r.T}}
			if script, _ := scenario.script(r.Client); script.Protocol == model.GRPC {
				silence = departure{Span: p.restOfProcess(r.T), disconnects: true}
			}
			silences[r.Client] = append(silences[r.Client], len(p.departures))
			p.departures = append(p.departures, silence)
		case model.ClientResumed, model.Subscribed:
			for _, n := range silences[r.Client] {
				silence := &all[r.Client].departures[n]
				silence.To = min(silence.To, r.T)
			}
			delete(silences, r.Client)
		}
	}
}

// script returns the script of a client, and whether it has one.
func (s Scenario) script(client string) (_ model.Scripted, found bool) {
	load, _ := s.registryLoad()
	n := slices.IndexFunc(load.Scripted, func(script model.Scripted) bool { return script.Name == client })
	if n < 0 {
		return model.Scripted{}, false
	}
	return load.Scripted[n], true
}

// unsubscribes returns the service whose subscription a script's own request may have ended, if there is one.
func unsubscribes(o *model.Operation) (_ model.Service, ends bool) {
	names := o.Invoked.Names
	isSubscription := o.Invoked.Call == model.Send && len(names) == 2 && names[0] == "SubscribeServiceRequest"
	if !isSubscription || o.Completed.Phase == model.Fail {
		return model.Service{}, false
	}
	var request struct {
		Namespace string `json:"namespace"`
		Group     string `json:"groupName"`
		Service   string `json:"serviceName"`
		Subscribe bool   `json:"subscribe"`
	}
	err := json.Unmarshal([]byte(names[1]), &request)
	service := model.Service{
		Namespace: cmp.Or(request.Namespace, model.DefaultNamespace), Group: request.Group, Name: request.Service,
	}
	return service, err == nil && !request.Subscribe
}
