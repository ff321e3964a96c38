package scenarios

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// This file decides which steps of a scenario start a timer, and when.

// timerStarts returns the first and the last time at which a fault may start a timer. restart is how long the plan
// waits for a node that boots.
func (s Scenario) timerStarts(timer run.Timer, restart time.Duration) (starts facts.Span, isStarted bool) {
	if !s.hasSubject(timer.Affects) {
		return starts, false
	}
	causes := timer.StartedBy
	if s.hasConnections() {
		causes |= timer.OverGRPC
	}
	add := func(first, last time.Duration) {
		if !isStarted {
			starts.From = first
		}
		starts.From = min(starts.From, first)
		starts.To = max(starts.To, last)
		isStarted = true
	}
	done := s.Plan.doneTimes(restart)
	for i, step := range s.Plan {
		matches := s.disruptionsOf(step.Fault) & causes
		if matches == 0 {
			continue
		}
		end, isUndone := s.Plan.lastRemedy(i)
		if !isUndone {
			add(step.At, done[i])
			continue
		}
		losesState := matches&run.NodeEnds != 0
		switch {
		case !losesState && done[end]-step.At < timer.MinFault:
		case timer.FromStart:
			add(step.At, done[i])
		default:
			add(step.At, done[end])
		}
	}
	// Nobody knows yet which faults the seed will draw, but they are short, and all are undone.
	if s.Draw != nil && causes&run.AnyOutage != 0 && !timer.FromStart {
		add(s.Load.WarmUp, s.Draw.Until+restart)
	}
	for _, silence := range s.Load.Silences {
		if causes&run.ClientEndsWithNode != 0 && s.mayOrphan(silence) {
			add(silence.From, silence.From+s.lease())
		}
	}
	return starts, isStarted
}

// hasSubject reports whether the scenario has what a timer acts on.
func (s Scenario) hasSubject(subject run.TimerSubject) bool {
	hasInstances := s.Load.Registers(true) || s.Applications.Any()
	switch subject {
	case run.EphemeralInstances:
		return hasInstances
	case run.EphemeralCopies:
		return hasInstances && s.Cluster.Nodes+s.Cluster.Spares > 1
	case run.Overrides:
		overrides := func(kind run.Kind) bool { return kind == run.KindTakeOffline || kind == run.KindSetWeight }
		return hasInstances && slices.ContainsFunc(s.Plan.Kinds(), overrides)
	}
	return true
}

// hasConnections reports whether an instance may depend on a gRPC connection. Applications choose their own protocol.
func (s Scenario) hasConnections() bool {
	registersOverGRPC := func(c model.Scripted) bool { return c.Ephemeral && c.Protocol == model.GRPC }
	hasProvider := s.Applications.Provider != ""
	return s.Load.Protocol == model.GRPC || s.Load.Mixed() || hasProvider ||
		slices.ContainsFunc(s.Load.Scripted, registersOverGRPC)
}

// doneTimes returns the latest time by which each step has taken effect, if each boot takes some time.
func (p Plan) doneTimes(restart time.Duration) []time.Duration {
	times := make([]time.Duration, len(p))
	var ready time.Duration
	for i, step := range p {
		times[i] = max(step.end(), ready)
		if step.Fault.Kind.Has(run.Boots) && restart > 0 {
			times[i] += restart
			ready = times[i]
		}
	}
	return times
}

// lastRemedy returns the index of the step that undoes the fault of another. Machines may come back one by one, so it
// is the last of the remedies that precede the next such fault.
func (p Plan) lastRemedy(step int) (remedy int, exists bool) {
	kind := p[step].Fault.Kind
	for i := step + 1; i < len(p) && kind.Lasts(); i++ {
		switch later := p[i].Fault.Kind; {
		case p[i].Fault.Reverts(p[step].Fault):
			remedy = i
			exists = true
			if later.Fault().Names == run.NamesNobody || p[i].Fault.Undoes != "" { // it undoes all of the fault
				return remedy, true
			}
		case exists && later == kind:
			return remedy, true
		}
	}
	return remedy, exists
}

// disruptionsOf returns what a fault does.
func (s Scenario) disruptionsOf(f Fault) (all run.Disruptions) {
	kind := f.Kind.Fault()
	addIf := func(applies bool, d run.Disruptions) {
		if applies {
			all |= d
		}
	}
	hitsNode := hasNode(f.Roles())
	switch {
	case kind.Stops() || kind.MayCauseExit():
		closes := kind.Has(run.Kills|run.Terminates) || kind.MayCauseExit()
		addIf(hitsNode && !f.Kind.Has(run.Pauses), run.NodeEnds)
		addIf(hitsNode && f.Kind.Has(run.Pauses), run.NodePauses)
		addIf(hitsNode && !closes, run.NodeFallsSilent)
		addIf(hasClient(f.Roles()) && kind.Stops(), run.ClientsCut)
	case kind.Has(run.RetiresNodes):
		all = run.NodeEnds
	case kind.Has(run.UnlistsNodes | run.FalsifiesMembers):
		all = run.NodesCut
	case f.Kind.Has(run.ResetsConnections):
		addIf(hasClient(f.Roles()), run.ClientsReset)
	case kind.Has(run.SeversLinks):
		// No timer waits for datagrams or for Raft's messages alone.
		isPartial := f.UDP || f.Port == run.RaftPort
		addIf(isPartial, run.LinksImpaired)
		addIf(!isPartial && f.separatesNodes(), run.NodesCut)
		addIf(!isPartial && f.separatesClients(), run.ClientsCut)
	case kind.Family == run.NetworkFamily && !f.Kind.Ends():
		_, isMild := f.loses(s.Cluster.Nodes, s.Bounds.OrDefaults().Sync)
		addIf(!isMild, run.LinksImpaired)
	}
	return all
}

// separatesNodes reports whether a fault of links affects one between two nodes.
func (f Fault) separatesNodes() bool {
	if len(f.Sides) == 0 {
		return len(f.On) == 0 || hasNode(f.On)
	}
	sidesWithNodes := 0
	for _, side := range f.Sides {
		if hasNode(side) {
			sidesWithNodes++
		}
	}
	return sidesWithNodes > 1
}

// separatesClients reports whether a fault of links affects one between a client and a node.
func (f Fault) separatesClients() bool {
	hitsAllLinks := f.Kind.Fault().Names == run.NamesLinks && len(f.Sides) == 0
	return hitsAllLinks || f.Kind.Fault().Split == run.SplitZone || hasClient(f.Roles())
}

func hasNode(roles []Role) bool {
	return slices.ContainsFunc(roles, func(r Role) bool { return !r.IsClient() })
}

// hasClient reports whether some roles may name a machine of clients. A zone has its own.
func hasClient(roles []Role) bool {
	return slices.ContainsFunc(roles, func(r Role) bool { return r.IsClient() || r.IsZone() })
}
