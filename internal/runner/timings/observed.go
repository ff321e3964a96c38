package timings

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/records"
	"muster/model/run"
	"muster/scenarios"
)

// observed is a run, indexed for measuring.
type observed struct {
	injections []run.Injection
	operations []model.Operation
	// made are the operations of each client, by call.
	made    map[caller][]model.Operation
	pushes  []model.Record
	events  []run.NodeEvent
	scripts map[string]model.Scripted
	// looks holds the polls of each service at each node, sorted by time.
	looks map[place][]look
	// names maps addresses to node names.
	names map[string]string
	nodes []string
	end   time.Duration
	// silent holds when each client fell silent.
	silent map[string]time.Duration
}

// caller is a client and what it asks for.
type caller struct {
	client string
	call   model.Call
}

type place struct{ service, node string }

// look is the result of one poll.
type look struct {
	asked, received time.Duration
	// healthy has an entry for each listed instance.
	healthy map[string]bool
}

func observe(folder run.Folder) (*observed, error) {
	r, err := folder.ReadRun()
	if err != nil {
		return nil, err
	}
	if r.Interrupted != "" {
		return nil, fmt.Errorf("the run was interrupted: %s", r.Interrupted)
	}
	if err := folder.Intact(r); err != nil {
		return nil, err
	}
	scenario, err := scenarios.Parse(r.Details)
	if err != nil {
		return nil, err
	}
	plan, err := folder.ReadPlan()
	if err != nil {
		return nil, err
	}
	for _, injection := range plan.Injections {
		if injection.Skipped != "" {
			return nil, fmt.Errorf("%s was not injected: %s", injection.Text, injection.Skipped)
		}
	}
	history, err := records.Read(folder)
	if err != nil {
		return nil, err
	}
	o := &observed{
		injections: plan.Injections, operations: history.Operations(), made: map[caller][]model.Operation{},
		scripts: map[string]model.Scripted{}, looks: map[place][]look{},
		names: map[string]string{}, nodes: history.Header.Nodes, end: r.Lasted, silent: map[string]time.Duration{},
	}
	if o.events, err = folder.NodeEvents(); err != nil {
		return nil, err
	}
	for _, machine := range r.Machines {
		o.names[machine.Address] = machine.Name
	}
	for _, script := range scenario.Load.Scripted {
		o.scripts[script.Name] = script
	}
	for _, record := range history.Records {
		switch {
		case record.Call == model.Pushed:
			o.pushes = append(o.pushes, record)
		case record.Call == model.ClientSilent:
			o.silent[record.Client] = record.T
		}
	}
	for _, op := range o.operations {
		by := caller{op.Invoked.Client, op.Invoked.Call}
		o.made[by] = append(o.made[by], op)
	}
	o.look()
	if len(o.looks) == 0 && len(o.pushes) == 0 {
		return nil, errors.New("the history has no successful polls and no pushes")
	}
	return o, nil
}

func (o *observed) look() {
	for _, op := range o.operations {
		if op.Invoked.Call != model.Observe || op.Completed.Phase != model.OK {
			continue
		}
		seen := look{
			asked: op.Invoked.T, received: op.Completed.T, healthy: make(map[string]bool, len(op.Completed.Instances)),
		}
		for _, instance := range op.Completed.Instances {
			seen.healthy[instance.Address()] = instance.Healthy
		}
		at := place{op.Invoked.Service.Name, op.Invoked.Node}
		o.looks[at] = append(o.looks[at], seen)
	}
	for _, looks := range o.looks {
		slices.SortStableFunc(looks, func(a, b look) int { return cmp.Compare(a.received, b.received) })
	}
}

// within returns the polls requested and answered in [from, until].
func (o *observed) within(at place, from, until time.Duration) []look {
	looks := o.looks[at]
	begin, _ := slices.BinarySearchFunc(looks, from, func(l look, from time.Duration) int {
		return cmp.Compare(l.received, from)
	})
	var found []look
	for _, l := range looks[begin:] {
		if l.received > until {
			break
		}
		if l.asked >= from {
			found = append(found, l)
		}
	}
	return found
}

// answered returns when a node first answered a poll requested at or after since.
func (o *observed) answered(node string, since time.Duration) (moment time.Duration, ok bool) {
	for at, looks := range o.looks {
		if at.node != node {
			continue
		}
		for _, l := range looks {
			if l.asked >= since && (!ok || l.received < moment) {
				moment, ok = l.received, true
			}
		}
	}
	return moment, ok
}

// first returns the time until the first poll in [from, until] that matches shows.
func (o *observed) first(at place, from, until time.Duration, shows func(look) bool) lag {
	for _, l := range o.within(at, from, until) {
		if shows(l) {
			return lag{l.received - from, true}
		}
	}
	return lag{}
}

// listed, unlisted and unhealthy match polls by what they show of an instance.
func listed(instance string) func(look) bool {
	return func(l look) bool { _, there := l.healthy[instance]; return there }
}

func unlisted(instance string) func(look) bool {
	return func(l look) bool { return !listed(instance)(l) }
}

func unhealthy(instance string) func(look) bool {
	return func(l look) bool { healthy, there := l.healthy[instance]; return there && !healthy }
}

// pushed returns the time until the first push in [from, until] that matches shows.
func (o *observed) pushed(at place, from, until time.Duration, shows func(model.Record) bool) lag {
	for _, push := range o.pushes {
		if push.Node == at.node && push.Service.Name == at.service && push.T >= from && push.T <= until && shows(push) {
			return lag{push.T - from, true}
		}
	}
	return lag{}
}

// listing matches the pushes that show an instance. without matches the other pushes.
func listing(instance string) func(model.Record) bool {
	return func(push model.Record) bool {
		return slices.ContainsFunc(push.Instances, func(i model.Instance) bool { return i.Address() == instance })
	}
}

func without(instance string) func(model.Record) bool {
	return func(push model.Record) bool { return !listing(instance)(push) }
}

// settled returns the time until all further polls match shows. It is 0 if they all do.
func (o *observed) settled(at place, from, until time.Duration, shows func(look) bool) lag {
	looks := o.within(at, from, until)
	last := -1
	for i, l := range looks {
		if !shows(l) {
			last = i
		}
	}
	switch {
	case len(looks) == 0 || last == len(looks)-1:
		return lag{}
	case last < 0:
		return lag{came: true}
	}
	return lag{looks[last+1].received - from, true}
}

// all matches looks that show all instances, healthy.
func all(instances []string) func(look) bool {
	return func(l look) bool {
		return !slices.ContainsFunc(instances, func(i string) bool { return !l.healthy[i] })
	}
}

// allListed matches polls that list all instances, healthy or not. Persistent instances have no server here, so they
// turn unhealthy.
func allListed(instances []string) func(look) bool {
	return func(l look) bool {
		return !slices.ContainsFunc(instances, func(i string) bool { return !listed(i)(l) })
	}
}

// healthyAt returns the healthy instances in the last poll before a moment. listedAt returns all instances in that
// poll.
func (o *observed) healthyAt(at place, moment time.Duration) []string {
	return o.lastListed(at, moment, func(healthy bool) bool { return healthy })
}

func (o *observed) listedAt(at place, moment time.Duration) []string {
	return o.lastListed(at, moment, func(bool) bool { return true })
}

func (o *observed) lastListed(at place, moment time.Duration, counts func(healthy bool) bool) []string {
	before := o.within(at, 0, moment)
	if len(before) == 0 {
		return nil
	}
	var instances []string
	for instance, healthy := range before[len(before)-1].healthy {
		if counts(healthy) {
			instances = append(instances, instance)
		}
	}
	slices.Sort(instances)
	return instances
}

// registrations returns a client's registrations in the order sent.
func (o *observed) registrations(client string) []model.Operation {
	return o.calls(client, model.Register)
}

func (o *observed) calls(client string, call model.Call) []model.Operation {
	return o.made[caller{client, call}]
}

// instanceOf returns the first instance that a client registered, "" if it never tried.
func (o *observed) instanceOf(client string) string {
	for _, op := range o.registrations(client) {
		return op.Invoked.Instance.Address()
	}
	return ""
}

// clients returns the clients that register in a service, sorted by name.
func (o *observed) clients(service string) []model.Scripted {
	var found []model.Scripted
	for _, s := range o.scripts {
		if s.Service == service && s.Number > 0 {
			found = append(found, s)
		}
	}
	slices.SortFunc(found, func(a, b model.Scripted) int { return strings.Compare(a.Name, b.Name) })
	return found
}

func (o *observed) instances(service string) []string {
	var all []string
	for _, s := range o.clients(service) {
		all = append(all, o.instanceOf(s.Name))
	}
	return all
}

// led returns the leader of the highest term logged by a moment, or "".
func (o *observed) led(moment time.Duration) string {
	leader, term := "", 0.0
	for _, e := range o.events {
		if e.T <= moment && e.Name == run.EventRaftLeader && e.Text("leader") != "" && e.Number("term") >= term {
			leader, term = o.names[e.Text("leader")], e.Number("term")
		}
	}
	return leader
}

// successor returns the first leader other than before that a node logged, and the time until then.
func (o *observed) successor(node, before string, from, until time.Duration) (leader string, l lag) {
	for _, e := range o.events {
		named := o.names[e.Text("leader")]
		if e.Name == run.EventRaftLeader && e.Machine == node && e.T > from && e.T <= until &&
			named != "" && named != before {
			return named, lag{e.T - from, true}
		}
	}
	return "", lag{}
}

// knew returns the lag of successor.
func (o *observed) knew(node, before string, from, until time.Duration) lag {
	_, l := o.successor(node, before, from, until)
	return l
}

// saw returns the time until a node logged a peer's state as UP, SUSPICIOUS or DOWN.
func (o *observed) saw(node, peer, state string, from, until time.Duration) lag {
	for _, e := range o.events {
		if e.Name == run.EventMemberState && e.Machine == node && o.names[e.Text("member")] == peer &&
			e.Text("state") == state && e.T > from && e.T <= until {
			return lag{e.T - from, true}
		}
	}
	return lag{}
}

// wrote returns the time until a client's first acknowledged write sent at or after from.
func (o *observed) wrote(client string, from, until time.Duration) lag {
	first, ok := time.Duration(0), false
	for _, op := range o.registrations(client) {
		if op.Invoked.T >= from && op.Completed.Phase == model.OK && op.Completed.T <= until &&
			(!ok || op.Completed.T < first) {
			first, ok = op.Completed.T, true
		}
	}
	return lag{first - from, ok}
}

// outcomes counts the unacknowledged persistent writes that all living nodes list in the end, and the acknowledged
// writes that any living node lacks.
func (o *observed) outcomes(living []string) (refusedListed, acknowledgedMissing int) {
	for _, s := range o.clients(durableService) {
		for _, op := range o.registrations(s.Name) {
			everywhere := true
			for _, node := range living {
				looks := o.looks[place{durableService, node}]
				if len(looks) == 0 {
					continue
				}
				everywhere = everywhere && listed(op.Invoked.Instance.Address())(looks[len(looks)-1])
			}
			switch {
			case op.Completed.Phase == model.OK && !everywhere:
				acknowledgedMissing++
			case op.Completed.Phase != model.OK && everywhere:
				refusedListed++
			}
		}
	}
	return refusedListed, acknowledgedMissing
}

// others returns all nodes but the given ones.
func (o *observed) others(without ...string) []string {
	return slices.DeleteFunc(slices.Clone(o.nodes), func(node string) bool { return slices.Contains(without, node) })
}
