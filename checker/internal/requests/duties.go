package requests

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Duties says which calls the nodes of a run had to serve.
type Duties struct {
	*reach.Groups
	in history.Input
	// handovers are the periods in which an operator's transfer of the leadership may keep Raft from serving.
	handovers []facts.Span
	// exited are the nodes that stopped on their own. They owe answers whenever the rest of the cluster is calm.
	exited []string
	// silences holds the silent periods of each client.
	silences        map[string][]facts.Span
	undisturbed     undisturbed
	checksAvailable bool
	// rules only finds tolerances. A checker counts them in a value of its own.
	rules *tolerance.Excuses[*model.Operation]
}

// DutiesOf returns the duties of a run.
func DutiesOf(in history.Input) *Duties {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) *Duties {
		d := &Duties{
			Groups: reach.Of(in), in: in, silences: facts.Silences(in.History, in.End()),
			undisturbed: undisturbedIn(in), rules: tolerance.Available.For(in, "outage"),
			checksAvailable: checksAvailable(in),
			// The successor does not wait for a timeout, so its election is as fast as one attempt to replicate.
			handovers: history.Handovers(in, in.Bounds.Sync/3),
		}
		for _, exit := range in.Plan.Exits { // unlike a node that the plan has stopped, it is meant to serve
			isCrippled := slices.ContainsFunc(in.Plan.Injections,
				func(s run.Injection) bool { return cripples(s, exit) })
			lostData := slices.ContainsFunc(in.DataLoss.Exits, func(e history.Exit) bool { return e.Exit == exit })
			if !isCrippled && !lostData {
				d.exited = append(d.exited, exit.Machine)
			}
		}
		return d
	})
}

// cripples reports whether a step has left a node that exited without a usable disk: it damaged the data, or is a fault
// that was never undone.
func cripples(s run.Injection, exit run.Exit) bool {
	fault := s.Kind.Fault()
	permanent := fault.Stays() || fault.Stops() || s.Until == 0
	return s.Skipped == "" && fault.MayCauseExit() && s.At <= exit.At && slices.Contains(s.Machines, exit.Machine) &&
		permanent
}

// owes reports whether a node has to serve an operation throughout a period.
func (d *Duties) owes(o *model.Operation, period facts.Span) bool {
	exitedInCalm := slices.Contains(d.exited, history.NodeOf(o)) && d.Calm(period)
	return d.MustAnswer(o, period) || d.StandsIn(o, period) || exitedInCalm
}

// owesInTheEnd reports whether a node would have to serve an operation once all bounds have passed.
func (d *Duties) owesInTheEnd(o model.Operation, node string) bool {
	o.Invoked.Node = node
	o.Completed.Node = node
	end := max(d.Final().From, d.Bounds.Start)
	return d.MustAnswer(&o, facts.Span{From: end, To: end})
}

// Standing returns the standing that a call which failed or was slow gives to its outage, if that lasts. Violated means
// that the call had to succeed. The tolerance is set if the call is Excused.
func (d *Duties) Standing(o *model.Operation) (account.Standing, verdict.Tolerance) {
	took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	like := d.judgedAs(o)
	switch isOwed := d.owes(like, took); {
	case account.Succeeded(o), d.IsClientsFault(o):
		return account.WithinBound, ""
	case !isOwed && d.isUnpromised(like, took):
		return account.NotJudged, ""
	case !isOwed && d.isImpossible(like, took):
		return account.ByDesign, ""
	case !isOwed && d.isImpaired(like, took), d.ScriptOutOfTime(o), d.TimeoutTooShort(o, took):
		return account.NotJudged, ""
	case !isOwed, history.MayNeedLeader(like) && slices.ContainsFunc(d.handovers, took.Overlaps):
		return account.WithinBound, ""
	case !d.judges(o):
		return account.NotJudged, ""
	}
	if name := d.rules.Find(like); name != "" {
		return account.Excused, name
	}
	return account.Violated, ""
}

// IsClientsFault reports whether a call has been refused and may have had to be, or was sent on a connection that its
// client had neglected.
func (d *Duties) IsClientsFault(o *model.Operation) bool {
	took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	isAnsweredScript := o.Invoked.Call == model.Send && o.Completed.Status != 0
	return rightlyRefused(d.Groups, o) || d.mayBeRefused(o, took) || d.mayBeInvalid(o) || isAnsweredScript ||
		d.followsSilence(o)
}

// checksAvailable reports whether an outage that never ends fails a run. A user's file need not name Available for
// that. But a search leaves it out on purpose, and nodes that have lost their data may never serve again.
func checksAvailable(in history.Input) bool {
	name := string(verdict.Available)
	switch {
	case in.IsGoTest():
		return false
	case in.Run.Expect[name] != "":
		return true
	case slices.Contains(in.Traits().Unpromised, name), facts.IsSearched(in.Run.Scenario):
		return false
	case in.Scenario().File != "":
		return in.ConsensusUntil() == facts.Never
	}
	return len(in.Run.Expect) == 0 // the caller of the checkers has the expectations
}

// judges reports whether Available can judge a call. It knows nothing of stores.
func (d *Duties) judges(o *model.Operation) bool {
	isKnown := len(seriesOf(o)) > 0 || history.WritesSettings(o) || o.Invoked.Call == model.ProbeWrite
	return isKnown && d.checksAvailable
}

// IsFollowed reports whether Available judges a call that had to succeed even if later ones do. It judges probes, and
// calls whose node is unknown, only if they never recover.
func IsFollowed(o *model.Operation) bool {
	return history.NodeOf(o) != "" && o.Invoked.Call != model.ProbeWrite
}

// judgedAs returns a call with the same duties as a call. One that no series has may need the leader, like a persistent
// write. Behind a load balancer the node is unknown, so the call counts as one to a member that need not serve it, if
// there is any.
func (d *Duties) judgedAs(o *model.Operation) *model.Operation {
	like := *o
	if len(seriesOf(o)) == 0 && !history.WritesSettings(o) {
		like.Invoked.Call = model.Register
		like.Invoked.Ephemeral = false
	}
	if history.NodeOf(o) != "" {
		return &like
	}
	for _, like.Completed.Node = range d.NamesOf(d.Epochs[d.At(o.Invoked.T)].Members) {
		if !d.MustAnswer(&like, facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}) {
			break
		}
	}
	return &like
}

// isUnpromised reports whether the system promises nothing about a call that a node need not serve: under a partial
// partition, or under a series of changes that left it no time to adapt.
func (d *Duties) isUnpromised(o *model.Operation, took facts.Span) bool {
	node, known := d.Numbers[history.NodeOf(o)]
	isReached := func(e *reach.Epoch) bool { return e.ServingNodes[d.Homes[o.Invoked.Client]].Has(node) }
	writes := slices.Contains([]model.Call{model.Register, model.Heartbeat, model.Deregister}, o.Invoked.Call)
	isWithinBound := writes && o.Invoked.Ephemeral && d.in.Traits().AnyNodeServes // or it would be owed an answer
	if !known || isWithinBound || took.From < d.Bounds.Start || !d.Always(took, isReached) {
		return false
	}
	lately := facts.Span{From: d.Earliest(took.From, d.Bounds.Detect), To: took.To}
	neverStable := d.Always(lately, func(e *reach.Epoch) bool { return !e.StableNodes.Has(node) })
	outlastsBound := neverStable && !history.MayNeedLeader(o)
	return outlastsBound || d.InNoGroup(node, took)
}

// isImpossible reports whether no design could serve a call throughout a period: its node is down or cut off from the
// client, or cannot reach a majority that the call needs.
func (d *Duties) isImpossible(o *model.Operation, period facts.Span) bool {
	node, known := d.Numbers[history.NodeOf(o)]
	return known && !d.Always(period, func(e *reach.Epoch) bool {
		return e.PossibleNodes[d.Homes[o.Invoked.Client]].Has(node) && e.CanServe(node, history.MayNeedLeader(o))
	})
}

// isImpaired reports whether a call had to cross a bad link to its node, or needed a leader that a slow cluster may be
// unable to keep.
func (d *Duties) isImpaired(o *model.Operation, took facts.Span) bool {
	node, known := d.Numbers[history.NodeOf(o)]
	return known && !d.Always(took, func(e *reach.Epoch) bool {
		mayLackLeader := history.MayNeedLeader(o) && !e.Quorum.Has(node) && !e.Majority.Has(node)
		return e.ReachedNodes[d.Homes[o.Invoked.Client]].Has(node) && !mayLackLeader
	})
}

// Servable returns the nodes at which a failed call could have been served from its start to the end of the run,
// had it arrived, whatever the system promises. It returns none if the client is at fault.
func (d *Duties) Servable(o *model.Operation) (nodes []string) {
	if d.IsClientsFault(o) {
		return nil
	}
	needsMajority := history.MayNeedLeader(d.judgedAs(o)) || d.in.Tolerates(verdict.NeedsMajority)
	for number, node := range d.Nodes {
		isAble := func(e *reach.Epoch) bool { return e.CanServe(number, needsMajority) }
		if d.Always(facts.Span{From: o.Invoked.T, To: d.in.End()}, isAble) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// Overdue returns the last of the failed calls of one outage, if they had to succeed for Bounds.Sync without a break,
// and still have to in the end. It also returns that period. The call is nil otherwise.
func (d *Duties) Overdue(failed []*model.Operation) (last *model.Operation, period facts.Span) {
	since := facts.Never
	for _, o := range failed {
		like := d.judgedAs(o)
		soFar := facts.Span{From: since, To: max(o.Invoked.T, o.Completed.T)}
		switch standing, _ := d.Standing(o); {
		case standing == account.Excused:
			since = facts.Never
			last = nil
		case standing != account.Violated:
		case since == facts.Never || !d.owes(like, soFar):
			since = o.Invoked.T
		case o.Invoked.T < d.Latest(since, d.Bounds.Sync):
		case d.owesInTheEnd(*like, history.NodeOf(like)) || slices.Contains(d.exited, history.NodeOf(o)):
			last = o
			period = soFar
		}
	}
	return last, period
}
