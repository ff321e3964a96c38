package story

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// diagnosis finds out why calls failed. It reads the faults, the elections and the addresses in errors, but never an
// error's wording, so it serves any registry.
type diagnosis struct {
	in     Input
	faults []run.Injection
	terms  []term
	// starts holds the periods between each node's starting and its serving.
	starts map[string][]span
	// nodes maps addresses, with and without a port, to nodes. A host that several machines share maps to "".
	nodes map[string]string
	// errors caches normalized errors, most of which repeat.
	errors map[string]string
}

// term is the time from a node's election until it stepped down or started again, or another was elected.
type term struct {
	leader string
	span
}

func newDiagnosis(in Input) *diagnosis {
	d := &diagnosis{in: in, starts: map[string][]span{}, nodes: map[string]string{}, errors: map[string]string{}}
	d.faults, _ = facts.FaultsByEffect(in.Plan)
	for _, m := range in.Run.Machines {
		d.addAddress(m.Address, m.Name)
	}
	started := map[string]time.Duration{}
	for _, e := range in.Events {
		switch e.Name {
		case run.EventNodeStart:
			started[e.Machine] = e.T
			d.addAddress(e.Text("node"), e.Machine)
			d.addState(e)
		case run.EventNodeReady:
			if from, ok := started[e.Machine]; ok {
				d.starts[e.Machine] = append(d.starts[e.Machine], span{From: from, To: e.T})
				delete(started, e.Machine)
			}
		case run.EventRaftState:
			d.addState(e)
		}
	}
	return d
}

// addState ends or begins a term.
func (d *diagnosis) addState(e run.NodeEvent) {
	leads := e.Text("state") == "leader"
	if n := len(d.terms); n > 0 && (leads || e.Machine == d.terms[n-1].leader) {
		d.terms[n-1].To = min(d.terms[n-1].To, e.T)
	}
	if leads {
		d.terms = append(d.terms, term{e.Machine, span{From: e.T, To: facts.Never}})
	}
}

func (d *diagnosis) addAddress(address, machine string) {
	host, _, _ := net.SplitHostPort(address)
	for _, key := range []string{address, host} {
		if other, taken := d.nodes[key]; taken && other != machine {
			d.nodes[key] = ""
		} else if key != "" {
			d.nodes[key] = machine
		}
	}
}

// causesOf groups calls that failed or hung by their cause.
func (d *diagnosis) causesOf(calls []*model.Operation) (all claim.Causes) {
	index := map[claim.Reason]int{}
	for _, o := range calls {
		reason := d.reasonFor(o)
		if _, again := index[reason]; !again {
			index[reason], all = len(all), append(all, claim.Cause{Reason: reason, During: span{From: facts.Never}})
		}
		c := &all[index[reason]]
		c.Calls++
		c.During = span{From: min(c.During.From, o.Invoked.T), To: max(c.During.To, o.Completed.T)}
		if node := o.Invoked.Node; node != "" && !slices.Contains(c.Nodes, node) {
			c.Nodes = words.SortedNames(append(c.Nodes, node))
		}
	}
	slices.SortStableFunc(all, func(a, b claim.Cause) int { return cmp.Compare(b.Calls, a.Calls) })
	return all
}

// addSuccessors notes where calls were forwarded to a leader that had been replaced.
func (d *diagnosis) addSuccessors(causes claim.Causes) {
	for i, c := range causes {
		if at := d.termDuring(c.During); at > 0 && d.terms[at-1].leader == c.Peer && d.terms[at].leader != c.Peer {
			causes[i].Leader, causes[i].Elected = d.terms[at].leader, d.terms[at].From
		}
	}
}

// termDuring returns the index of the term that contains a period, or -1.
func (d *diagnosis) termDuring(s span) int {
	return slices.IndexFunc(d.terms, func(t term) bool { return t.From <= s.From && s.To <= t.To })
}

// reasonFor returns the first obstacle on a call's way: from the client to the node, and on to a leader or a peer.
func (d *diagnosis) reasonFor(o *model.Operation) claim.Reason {
	node, during := o.Invoked.Node, span{From: o.Invoked.T, To: o.Completed.T}
	if status := o.Completed.Status; 400 <= status && status < 500 { // the node works, and rejects the request
		return claim.Reason{Error: d.errorOf(o)}
	}
	if state := d.stopped(node, during); state != "" {
		return claim.Reason{State: state}
	}
	kind, _ := d.in.Design.KindOf(&o.Invoked)
	switch {
	case d.cut(d.machineOf(o.Invoked.Client), node, during):
		return claim.Reason{State: claim.Unreachable}
	case d.inMinority(node, during):
		return claim.Reason{State: claim.CutOff}
	case needsLeader(kind) && d.leaderless(during):
		return claim.Reason{NoLeader: true}
	}
	for _, peer := range d.peersIn(o) {
		if state := d.stopped(peer, during); state != "" {
			return claim.Reason{Peer: peer, State: state}
		} else if cut := d.cut(node, peer, during); cut && d.inMinority(peer, during) {
			return claim.Reason{Peer: peer, State: claim.CutOff}
		} else if cut {
			return claim.Reason{Peer: peer, State: claim.BehindCut}
		}
	}
	return claim.Reason{Error: d.errorOf(o)}
}

// needsLeader reports whether a kind of call goes through the leader in every system that has one.
func needsLeader(kind facts.Kind) bool {
	writes := kind == facts.PersistentWrite || kind == facts.MetadataUpdate || kind == facts.StoreWrite
	return writes || kind == facts.LinearizableRead || kind == facts.LeaderRead
}

// stopped returns why a node did not serve at some time in a period, or "".
func (d *diagnosis) stopped(node string, during span) claim.State {
	for _, s := range d.faults {
		switch {
		case !slices.Contains(s.Machines, node) || !facts.InForce(s).Overlaps(during):
		case s.Kind == run.KindOutage:
			return claim.OutOfService
		case s.Kind.Has(run.Pauses):
			return claim.Paused
		case s.Kind.NeedsBoot():
			return claim.Down
		}
	}
	if slices.ContainsFunc(d.starts[node], during.Overlaps) {
		return claim.Starting
	}
	return ""
}

// cut reports whether all ports between two machines were blocked, in either direction, at some time in a period.
func (d *diagnosis) cut(a, b string, during span) bool {
	return slices.ContainsFunc(d.faults, func(s run.Injection) bool {
		return (slices.Contains(s.Links[a], b) || slices.Contains(s.Links[b], a)) && !s.Partial() &&
			facts.InForce(s).Overlaps(during) && s.Kind.Cuts()
	})
}

// inMinority reports whether cuts kept a node from a majority of the voters. If the plan changes the members, the
// voters at a time are unknown, and it reports false.
func (d *diagnosis) inMinority(node string, during span) bool {
	if slices.ContainsFunc(d.in.Plan.Injections, func(s run.Injection) bool {
		return s.Skipped == "" && s.Kind.Family() == run.MembershipFamily
	}) {
		return false
	}
	lost, voters := 0, facts.VotersAt(d.in.Members, d.in.VoterChanges, during.From)
	for _, other := range voters {
		if d.cut(node, other, during) {
			lost++
		}
	}
	return lost > 0 && 2*lost >= len(voters)
}

// leaderless reports whether a system that logs its elections lacked a working leader at some time in a period.
func (d *diagnosis) leaderless(during span) bool {
	at := d.termDuring(during)
	if at < 0 {
		// A leader of a running cluster may be older than the first poll that found it.
		return len(d.terms) > 0 && (d.in.Run.Stage != "live" || during.From > d.terms[0].From)
	}
	return d.stopped(d.terms[at].leader, during) != "" || d.inMinority(d.terms[at].leader, during)
}

// machineOf returns the machine on which a client runs, or "".
func (d *diagnosis) machineOf(client string) string {
	for _, m := range d.in.Run.Machines {
		if m.Name == client || slices.Contains(d.in.Run.Clients[m.Name], client) {
			return m.Name
		}
	}
	if at := slices.IndexFunc(d.in.Run.Machines, func(m run.Machine) bool { return m.Role == "workload" }); at >= 0 {
		return d.in.Run.Machines[at].Name
	}
	return ""
}

var hostAndPort = regexp.MustCompile(`([\w.-]+):\d+`)

// peersIn returns the other nodes whose addresses a node's answer contains. An error without a status is the client's
// own, and says nothing about what the node did.
func (d *diagnosis) peersIn(o *model.Operation) (peers []string) {
	if o.Completed.Status == 0 || o.Invoked.Node == "" {
		return nil
	}
	for _, found := range hostAndPort.FindAllStringSubmatch(o.Completed.Error, -1) {
		if peer := cmp.Or(d.nodes[found[0]], d.nodes[found[1]]); peer != "" && peer != o.Invoked.Node {
			peers = append(peers, peer)
		}
	}
	return peers
}

func (d *diagnosis) errorOf(o *model.Operation) string {
	if o.Completed.Phase == model.OK {
		return ""
	}
	key := fmt.Sprint(o.Completed.Status, o.Invoked.Service.Name, " ", o.Completed.Error)
	if d.errors[key] == "" {
		d.errors[key] = NormalizedError(*o)
	}
	return d.errors[key]
}
