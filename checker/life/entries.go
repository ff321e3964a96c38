package life

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/checker/internal/track"
	"muster/model"
	"muster/model/words"
)

// This file words the calls, the events of clients and the changes of lists.

// ofClients returns the calls about an instance, and what happened to the clients that made them.
func (x Index) ofClients(id facts.InstanceID) (all []Entry) {
	for _, o := range slices.Concat(x.calls[id], facts.Selected(x.requests, mentions(id.Key))) {
		all = append(all, x.ofCall(o))
	}
	for _, client := range x.clientsOf(id) {
		all = append(all, x.ofEvents(client, id)...)
	}
	owner, gaps := lapse.SkippedHeartbeats(x.in, id)
	for _, gap := range gaps {
		all = append(all, x.absence(owner, gap, "sent no heartbeat"))
	}
	return all
}

// clientsOf returns the clients that have made calls about an instance, in the order of their first calls. A provider
// is its own client.
func (x Index) clientsOf(id facts.InstanceID) (clients []string) {
	for _, o := range x.calls[id] {
		if !slices.Contains(clients, o.Invoked.Client) {
			clients = append(clients, o.Invoked.Client)
		}
	}
	if provider := x.providerOf(id); provider != "" {
		clients = append(clients, provider)
	}
	return clients
}

// values matches the addresses and numbers in a request.
var values = regexp.MustCompile(`[\w.]+`)

// mentions returns a function that reports whether a script's request has the IP address and the port of an instance.
func mentions(key model.InstanceKey) func(*model.Operation) bool {
	return func(o *model.Operation) bool {
		request := strings.Join(o.Invoked.Names, " ")
		unescaped, _ := url.QueryUnescape(request) // empty if it is not escaped
		all := values.FindAllString(cmp.Or(unescaped, request), -1)
		return slices.Contains(all, key.IP) && slices.Contains(all, strconv.Itoa(key.Port))
	}
}

func (x Index) ofCall(o *model.Operation) Entry {
	r := o.Invoked
	e := Entry{
		T: r.T, Took: facts.Took(o).Length(), Kind: Call, Client: r.Client, Node: history.NodeOf(o), Call: r.Call,
		Result: o.Completed.Phase, Error: o.Completed.Error,
	}
	e.Machines = x.machinesOf(e.Client, e.Node)
	what := cmp.Or(words.Nouns[r.Call], string(r.Call))
	where := "to " + cmp.Or(e.Node, "no node")
	switch r.Call {
	case model.Send:
		what = "request"
		where += " (" + strings.Join(r.Names, " ") + ")"
	case model.Update:
		written := *r.Instance
		written.Healthy = true // an update has no such parameter
		what = "update"
		where += " (" + look(written) + ")"
	case model.Register, model.SetHealth, model.ProbeWrite:
		where += " (" + look(*r.Instance) + ")"
	}
	outcome := "succeeded in"
	switch e.Result {
	case model.Fail:
		outcome = "failed after"
		e.trouble = failed
	case model.Unknown:
		outcome = "ended with an unknown outcome after"
		e.trouble = unanswered
	}
	if facts.IsCutShort(o, x.in.End()) {
		e.trouble = none
	}
	e.Text = fmt.Sprintf("%s's %s %s %s %s", e.Client, what, where, outcome, duration(e.Took))
	if e.Error == model.ClosedConnection {
		e.Text = fmt.Sprintf("%s closed its connection to %s, which deregisters the instance", e.Client, e.Node)
		e.Error = ""
		e.trouble = absent
	}
	return e
}

func look(i model.Instance) string {
	return history.Look(facts.View{Listed: []model.Instance{i}}, i.Key())
}

// clientEvents holds the words that follow the name of a client.
var clientEvents = map[model.Call]struct {
	text    string
	trouble trouble
}{
	model.ClientResumed:   {"resumed", none},
	model.ClientStopped:   {"finished its work", none},
	model.ClientUnserved:  {"failed to connect or to subscribe", failed},
	model.ServerListens:   {"began to serve at the instance's address", none},
	model.ServerGone:      {"stopped serving at the instance's address", absent},
	model.ProviderStarted: {"was started", none},
	model.ProgramStopped:  {"was stopped", absent},
	model.ProgramExited:   {"exited", none},
	model.ProgramKilled:   {"was killed at the end of its grace period", absent},
	model.ProgramPaused:   {"was paused", absent},
	model.ProgramResumed:  {"resumed", none},
}

// ofEvents returns the absences and other events of one client of an instance.
func (x Index) ofEvents(client string, id facts.InstanceID) (all []Entry) {
	for _, s := range x.silences[client] {
		all = append(all, x.absence(client, s, "fell silent"))
	}
	for _, s := range history.WorkloadStops(x.in) {
		if s.HadEffect && !x.in.Run.HasApplication(client) && history.HitsClient(x.in.Run, s, client) {
			what := fmt.Sprintf("was stopped with its machine (%s)", s.Kind)
			all = append(all, x.absence(client, facts.Span{From: s.At, To: cmp.Or(s.Until, x.in.End())}, what))
		}
	}
	for _, r := range x.events[client] {
		isOfOtherService := r.Service != model.Service{} && r.Service != id.Service
		isOfOtherInstance := r.Instance != nil && history.InCluster(*r.Instance).Key() != id.Key
		if isOfOtherService || isOfOtherInstance {
			continue
		}
		e := Entry{
			T: r.T, Kind: Client, Client: client, Node: r.Node, Machines: x.machinesOf(client, r.Node),
			Text: client + " " + clientEvents[r.Call].text, Error: cmp.Or(r.Error, r.Body, words.ListOf(r.Names)),
			trouble: clientEvents[r.Call].trouble,
		}
		if r.Node != "" {
			e.Text += " at " + r.Node
		}
		all = append(all, e)
	}
	return all
}

func (x Index) absence(client string, during facts.Span, what string) Entry {
	until := words.Tenths(during.To)
	if during.To >= x.in.End() {
		until = "the end"
	}
	return Entry{
		T: during.From, Took: during.Length(), Kind: Client, Client: client, Machines: x.machinesOf(client),
		Text: fmt.Sprintf("%s %s until %s", client, what, until), trouble: absent,
	}
}

// machinesOf returns the machines of some nodes, applications and clients.
func (x Index) machinesOf(names ...string) (machines []string) {
	r := x.in.Run
	for _, m := range r.Machines {
		runs := func(name string) bool {
			isClient := name != "" && !r.HasApplication(name) && !slices.Contains(r.Nodes(), name)
			hasAllClients := m.Role == "workload" && len(r.Clients) == 0
			hasClient := isClient && hasAllClients
			return m.Name == name || hasClient || slices.Contains(r.Clients[m.Name], name)
		}
		if slices.ContainsFunc(names, runs) {
			machines = append(machines, m.Name)
		}
	}
	return machines
}

// ofLists returns an entry for each change of what a viewer has listed of an instance.
func (x Index) ofLists(i Instance) (all []Entry) {
	for _, v := range i.viewers {
		for _, lists := range [][]*facts.View{v.Lists, v.FromLeader} {
			v.Lists = slices.SortedStableFunc(slices.Values(lists), func(a, b *facts.View) int {
				return cmp.Compare(a.Answered, b.Answered)
			})
			phases := v.Track(i.ID.Key)
			if len(phases) > 1 && phases[0].Entry == nil { // it had yet to be registered
				phases = phases[1:]
			}
			for _, p := range phases {
				all = append(all, x.ofPhase(p))
			}
		}
	}
	return all
}

func (x Index) ofPhase(p track.Phase) Entry {
	v := p.Lists[0]
	e := Entry{T: v.Answered, Kind: List, Node: v.Node, Machines: x.machinesOf(v.Node), Text: v.Node}
	if v.Pushed() {
		e.Client = v.Client
		e.Node = v.Sender
		e.Machines = x.machinesOf(v.Client, v.Sender)
		e.Text = "The subscriber " + v.Client
	}
	switch {
	case p.Entry == nil:
		e.Text += " does not list it"
	case p.Entry.Port == 0: // only the name of a provider is known
		e.Text += " lists it"
	default:
		e.Text += " lists it with " + look(*p.Entry)
	}
	if p.IsDuplicated {
		e.Text += ", twice"
	}
	if v.FromLeader() {
		e.Text += fmt.Sprintf(", in a %s read", v.Read)
	}
	if v.Pushed() && v.Sender != "" {
		e.Text += ", as pushed by " + v.Sender
	}
	if v.During().Length() >= facts.Noticeable {
		e.Text += ", in answer to a request of " + words.Seconds(v.Asked)
	}
	return e
}
