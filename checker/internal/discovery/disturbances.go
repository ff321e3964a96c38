package discovery

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/model/run"
)

// This file says what each fault of a plan can reach.

// disturbance is a fault that may keep a change of the providers from reaching the consumers.
type disturbance struct {
	// Span includes the time that clients may need to reconnect.
	facts.Span
	fault run.Injection
	// endsLeases is set if it may cost a running provider its entry.
	endsLeases bool
}

// noticeWithin is how long a client may take to notice that its connection is dead, by a keepalive or a timeout.
const noticeWithin = 30 * time.Second

// faults returns the steps of the plan that did harm.
func (t *traffic) faults() []run.Injection {
	return slices.DeleteFunc(slices.Clone(t.in.Plan.Injections), func(s run.Injection) bool {
		return s.Skipped != "" || !s.Harms()
	})
}

// inForce returns when a fault was in force, from the moment at which the stage began to inject it. A clock that stays
// wrong disturbs only as it changes.
func inForce(s run.Injection) facts.Span {
	during := facts.Span{From: cmp.Or(s.Began, s.At), To: max(s.At, s.Until)}
	if facts.OutlastsRun(s) {
		during.To = facts.Never
	}
	return during
}

func (t *traffic) findDisturbances() (all []disturbance) {
	for _, s := range t.faults() {
		ofRegistry := t.hitsRegistry(s)
		if s.Kind.NeedsBoot() && !ofRegistry {
			continue
		}
		during := inForce(s)
		isSurvived := s.Kind.NeedsBoot() && t.endsCalm
		if during.To == facts.Never && isSurvived {
			during.To = s.At
		}
		// A client that backs off exponentially waits at most as long again as it has been failing.
		during.To = later(during.To, min(t.in.Bounds.Recover, later(during.Length(), noticeWithin)))
		endsLeases := ofRegistry || slices.ContainsFunc(s.Machines, t.isProvider)
		if len(s.Links) > 0 {
			endsLeases = affects(s, t.isNode, t.isNode) || affects(s, t.isNode, t.isProvider)
		}
		all = append(all, disturbance{during, s, endsLeases})
	}
	return all
}

// findCalm sets the periods in which requests must recover. Unlike a list, they must do so while a provider is still
// down, provided that another runs.
func (t *traffic) findCalm() {
	steps := slices.DeleteFunc(slices.Clone(t.in.Plan.Injections), func(s run.Injection) bool {
		return s.Kind.NeedsBoot() && !slices.ContainsFunc(s.Machines, t.isNoProvider)
	})
	calm := applications.Calm(t.in.Run, t.in.Scenario().Applications, steps)
	t.endsCalm = len(calm) > 0 && calm[len(calm)-1].To == facts.Never
	var running []facts.Span
	for _, provider := range t.providers {
		for _, l := range t.lives[provider] {
			running = append(running, l.Span)
		}
	}
	for _, period := range calm {
		t.calm = append(t.calm, period.Within(facts.Joined(running))...)
	}
}

// isDisturbed reports whether a disturbance overlaps a period.
func (t *traffic) isDisturbed(during facts.Span) bool {
	return slices.ContainsFunc(t.disturbances, func(d disturbance) bool { return d.Overlaps(during) })
}

// hitsRegistry reports whether a fault affects a node, or a link between a node and a node or an application.
func (t *traffic) hitsRegistry(s run.Injection) bool {
	if len(s.Links) > 0 {
		return affects(s, t.isNode, t.isNode) || affects(s, t.isNode, t.in.Run.HasApplication)
	}
	return len(s.Machines) == 0 || facts.HitsNode(t.in.Run, s)
}

// hindersRequests reports whether a fault affects a machine or a link that a request to a consumer needs. The
// applications that are stopped do not count, because their lives say more.
func (t *traffic) hindersRequests(s run.Injection, consumer string) bool {
	isConsumer := func(machine string) bool { return machine == consumer }
	if len(s.Links) > 0 {
		return affects(s, isConsumer, t.isProvider) || affects(s, isConsumer, t.isWorkload)
	}
	hitsApplication := slices.Contains(s.Machines, consumer) || slices.ContainsFunc(s.Machines, t.isProvider)
	if hitsApplication && !s.Kind.NeedsBoot() {
		return true
	}
	return slices.ContainsFunc(s.Machines, t.isWorkload)
}

// affects reports whether a fault affects a link between two kinds of machine, in either direction.
func affects(s run.Injection, one, other func(machine string) bool) bool {
	for from, targets := range s.Links {
		forth := one(from) && slices.ContainsFunc(targets, other)
		back := other(from) && slices.ContainsFunc(targets, one)
		if forth || back {
			return true
		}
	}
	return false
}

func (t *traffic) roleOf(machine string) string {
	if at := slices.IndexFunc(t.in.Run.Machines, func(m run.Machine) bool { return m.Name == machine }); at >= 0 {
		return t.in.Run.Machines[at].Role
	}
	return ""
}

func (t *traffic) isProvider(machine string) bool { return t.roleOf(machine) == run.RoleProvider }

func (t *traffic) isNoProvider(machine string) bool { return !t.isProvider(machine) }

func (t *traffic) isWorkload(machine string) bool { return t.roleOf(machine) == "workload" }

func (t *traffic) isNode(machine string) bool {
	return !t.isWorkload(machine) && !t.in.Run.HasApplication(machine)
}
