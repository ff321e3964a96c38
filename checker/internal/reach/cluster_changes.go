package reach

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
)

// This file is the one place that says what the effects of a fault mean for a cluster.

// Change is a change of the cluster at one moment.
type Change struct {
	At    time.Duration
	Apply func()
}

// changes returns the changes that a plan and the operators make, in the order of time.
func (c *cluster) changes(in history.Input) []Change {
	plan := in.Plan
	all := c.removals(in)
	var steps []run.Injection
	for _, step := range plan.Injections {
		for _, s := range step.WithDeferred() {
			if s, remains := withoutApplications(in, s); remains && s.Skipped == "" {
				steps = append(steps, s)
			}
		}
	}
	for i, s := range steps {
		all = append(append(all, c.transition(s)...), c.changesOf(s, steps[i+1:])...)
	}
	for _, exit := range plan.Exits {
		all = append(all, Change{exit.At, func() { c.states[c.number(exit.Machine)].isStopped = true }})
	}
	slices.SortStableFunc(all, func(a, b Change) int { return cmp.Compare(a.At, b.At) })
	return all
}

// withoutApplications returns the part of a step that affects the nodes and muster's own clients, and whether there is
// one.
func withoutApplications(in history.Input, s run.Injection) (_ run.Injection, remains bool) {
	if !in.HasApplications() || len(s.Machines) == 0 {
		return s, true
	}
	others := func(names []string) []string { return slices.DeleteFunc(slices.Clone(names), in.Run.HasApplication) }
	links := map[string][]string{}
	for from, to := range s.Links {
		if to = others(to); len(to) > 0 && !in.Run.HasApplication(from) {
			links[from] = to
		}
	}
	lostLinks := len(s.Links) > 0 && len(links) == 0
	s.Machines = others(s.Machines)
	s.Links = links
	return s, len(s.Machines) > 0 && !lostLinks
}

// transition returns the changes of a step that took more than a moment to inject. Until that is over, its targets or
// the links that it heals may be in either state.
func (c *cluster) transition(s run.Injection) []Change {
	if s.Began == 0 || s.At-s.Began <= facts.MaxDelay(c.bounds.Sync) || facts.LeavesRunning(s) {
		return nil
	}
	meanwhile := run.Injection{At: s.Began, Until: s.At, Machines: s.Machines}
	if s.Kind.Has(run.HealsNetwork) {
		return whileInForce(meanwhile, func(n int) { c.healsInProgress += n })
	}
	return c.whileInForceAtTargets(meanwhile, func(machine, n int) { c.states[machine].stepsInProgress += n })
}

// changesOf returns the changes that one step makes. An effect that it does not know impairs its targets.
func (c *cluster) changesOf(s run.Injection, later []run.Injection) []Change {
	switch fault := s.Kind.Fault(); {
	case s.Kind == run.KindDrainNode, s.Kind == run.KindUndrainNode:
		return []Change{c.atEachTarget(s.At, s,
			func(node int) { c.drainedNodes.Set(node, s.Kind == run.KindDrainNode) })}
	case facts.LeavesRunning(s):
		return nil
	case s.Kind.Has(run.FalsifiesMembers):
		return append(c.whileInForceAtTargets(s, c.impair), c.atEachTarget(s.At, s, c.restartRunning))
	case s.Kind.Has(run.CorrectsMembers):
		return []Change{c.atEachTarget(s.At, s, c.restartRunning)}
	case fault.Family == run.MembershipFamily:
		return []Change{{s.At, func() { c.changeMembers(s) }}}
	case s.Kind.Has(run.ChangesAddress):
		return []Change{c.atEachTarget(s.At, s, c.start), c.atEachTarget(s.At, s, c.markNewcomer)}
	case s.Kind.Has(run.Boots):
		return append([]Change{c.atEachTarget(s.At, s, c.start)}, c.faultsDuringStart(s, later)...)
	case s.Kind.Has(run.Resumes):
		return []Change{c.atEachTarget(s.At, s, c.resume)}
	case s.Ends():
		return nil // the faults that it undoes record that
	case fault.Stops():
		return c.stopChanges(s, later)
	case fault.Family == run.NetworkFamily:
		return slices.Concat(c.linkChanges(s), c.halfOpenChanges(s, later), c.sideEffects(s))
	case fault.Family == run.DiskFamily:
		return c.diskChanges(s, later)
	case fault.Family == run.SchedulingFamily && facts.Slows(s, c.bounds.Sync):
		return c.whileInForceAtTargets(s, c.slowDown)
	}
	return c.whileInForceAtTargets(s, c.impair)
}

// ExcusesNothing reports whether a fault is a normal state of a cluster: a wrong clock, or a fault that only
// moves deadlines.
func ExcusesNothing(s run.Injection, bounds history.Bounds) bool {
	return facts.LeavesRunning(s) || facts.Slows(s, bounds.Sync)
}

// atEachTarget returns a change of every target of a step.
func (c *cluster) atEachTarget(at time.Duration, s run.Injection, apply func(machine int)) Change {
	return Change{at, func() {
		for _, name := range s.Machines {
			apply(c.number(name))
		}
	}}
}

// whileInForceAtTargets returns the changes that add 1 for every target when a fault begins, and -1 when it ends.
func (c *cluster) whileInForceAtTargets(s run.Injection, add func(machine, n int)) []Change {
	return whileInForce(s, func(n int) {
		for _, name := range s.Machines {
			add(c.number(name), n)
		}
	})
}

// whileInForce returns the changes that add 1 when a fault begins, and -1 when it ends.
func whileInForce(s run.Injection, add func(n int)) []Change {
	changes := []Change{{s.At, func() { add(1) }}}
	if s.Until > 0 {
		changes = append(changes, Change{max(s.At+1, s.Until), func() { add(-1) }})
	}
	return changes
}

func (c *cluster) impair(machine, n int) {
	c.states[machine].impairments += n
	c.finishShutdown(machine)
}

func (c *cluster) slowDown(machine, n int) {
	c.states[machine].slowdowns += n
	c.finishShutdown(machine)
}

// finishShutdown ends a shutdown once no fault holds it up.
func (c *cluster) finishShutdown(machine int) {
	m := &c.states[machine]
	m.isShuttingDown = m.isShuttingDown && m.impairments+m.slowdowns > 0
}

func (c *cluster) resume(machine int) { c.states[machine].isPaused = false }

func (c *cluster) start(machine int) {
	m := &c.states[machine]
	m.isStopped = m.mayBeRemoved
	m.isPaused = false
	m.isShuttingDown = false
	m.isBackFromOutage = false
	m.starts++
	m.isStuckOnDisk = m.diskFaults > 0
	m.isUnlisted = machine < len(c.nodes) && !c.members.Has(machine)
}

func (c *cluster) restartRunning(machine int) {
	if m := c.states[machine]; !m.isStopped && !m.isPaused {
		c.start(machine)
	}
}

func (c *cluster) markNewcomer(machine int) {
	if machine < len(c.nodes) {
		c.newcomers.Set(machine, true)
	}
}

func (c *cluster) changeMembers(s run.Injection) {
	c.reconfiguredAt = s.At
	for i, name := range s.Machines {
		node := c.number(name)
		if node >= len(c.nodes) {
			continue
		}
		c.members.Set(node, s.Lists(i))
		c.states[node].isUnlisted = s.Kind.HasOnly(run.UnlistsNodes)
		if s.Lists(i) {
			c.markNewcomer(node)
		}
		switch {
		case s.Kind.OnlyLists(), s.Lists(i) && slices.Contains(s.Down, name):
		case s.Lists(i):
			c.start(node)
		default:
			c.states[node].isStopped = true
		}
	}
}

// stopChanges returns the changes of a fault that stops or pauses machines. The steps that undo it bring them back,
// perhaps one by one. An observed outage has no such step.
func (c *cluster) stopChanges(s run.Injection, later []run.Injection) []Change {
	stop := func(machine int) {
		m := &c.states[machine]
		m.isShuttingDown = s.Kind.Has(run.Terminates) && !m.isStopped && m.impairments+m.slowdowns > 0
		m.isStopped = true
	}
	undo := c.start
	if s.Kind.Has(run.Pauses) {
		stop = func(machine int) { c.states[machine].isPaused = true }
		undo = c.resume
	}
	if s.Kind.Observed() {
		undo = func(machine int) {
			c.start(machine)
			c.states[machine].isBackFromOutage = true
		}
	}
	changes := []Change{c.atEachTarget(s.At, s, stop)}
	undoes := func(step run.Injection) bool {
		return step.At == s.Until && slices.Contains(s.Kind.UndoneBy(), step.Kind)
	}
	endsWithoutStep := s.Kind.Observed() || !slices.ContainsFunc(later, undoes)
	if s.Until > 0 && endsWithoutStep {
		changes = append(changes, c.atEachTarget(max(s.At, s.Until), s, undo))
	}
	if s.Kind.Has(run.ReplacesData) {
		changes = append(append(changes, c.atEachTarget(s.At, s, c.markNewcomer)), c.unnoticedExits(s, later)...)
	}
	return changes
}

// diskChanges returns the changes of a disk's fault. It matters only to writes that need a disk, unless the node exits.
func (c *cluster) diskChanges(s run.Injection, later []run.Injection) []Change {
	if facts.Slows(s, c.bounds.Sync) {
		return nil
	}
	changes := c.whileInForceAtTargets(s, func(machine, n int) {
		m := &c.states[machine]
		m.diskFaults += n
		m.isStuckOnDisk = m.isStuckOnDisk && m.diskFaults > 0
	})
	if s.Kind.MayCauseExit() {
		changes = append(changes, c.unnoticedExits(s, later)...)
	}
	return changes
}

// faultsDuringStart marks the machines of a start as stuck if their disks fail a moment later, before they have
// answered. That is the rule of EarlyDiskFault.
func (c *cluster) faultsDuringStart(start run.Injection, later []run.Injection) (changes []Change) {
	for _, s := range later {
		isLater := s.At > start.At+facts.MaxDelay(c.bounds.Sync) && !s.Kind.IsOperation()
		if !c.allowsEarlyDiskFault || isLater {
			break
		}
		if s.Kind.Family() != run.DiskFamily || s.Ends() || ExcusesNothing(s, c.bounds) {
			continue
		}
		for _, name := range s.Machines {
			if slices.Contains(start.Machines, name) && c.answersAround(name, start.At).To > s.At {
				c.hadEarlyDiskFault = true
				changes = append(changes, Change{s.At, func() { c.states[c.number(name)].isStuckOnDisk = true }})
			}
		}
	}
	return changes
}

// unnoticedExits impairs each target that may have exited under a fault of its disk, from its last answer on. The plan
// has the time of such an exit only if the node stayed a member and never ran again. Otherwise a later step starts the
// node although no step stopped it, or stops or removes it.
func (c *cluster) unnoticedExits(s run.Injection, later []run.Injection) (changes []Change) {
	exitsBy := cmp.Or(s.Until, facts.Never)
	if s.Kind.Stays() {
		exitsBy = facts.Never
	}
	for _, name := range s.Machines {
		stopped := s.Kind.Stops()
		for _, step := range later {
			if !slices.Contains(step.Machines, name) {
				continue
			}
			last := c.answersAround(name, step.At).From
			starts := step.Kind.Has(run.Boots)
			if last > exitsBy {
				break
			}
			hidesExit := starts || losesMemory(step.Kind)
			if !stopped && hidesExit {
				suspect := run.Injection{At: max(s.At, last), Until: step.At, Machines: []string{name}}
				changes = append(changes, c.whileInForceAtTargets(suspect, c.impair)...)
			}
			staysStopped := stopped && !starts
			stopped = step.Kind.NeedsBoot() || staysStopped
		}
	}
	return changes
}

// linkChanges returns the changes of a network fault.
func (c *cluster) linkChanges(s run.Injection) []Change {
	links, exact := c.linksOf(s)
	onLinks := func(add func(link *linkState, n int)) []Change {
		return whileInForce(s, func(n int) {
			for _, link := range links {
				add(link, n)
			}
		})
	}
	switch {
	case s.UDP && c.onlyPushes() && !c.reachesClients(s):
		return whileInForce(s, func(int) {})
	case s.Kind.HasOnly(run.AffectsDatagrams), s.UDP && c.onlyPushes():
		return whileInForce(s, func(n int) { c.datagramFaultCount += n })
	case s.Kind.HasOnly(run.AffectsQueries):
		return onLinks(func(link *linkState, n int) { link.resolverFaults += n })
	case s.Kind.Has(run.ResetsConnections):
		return onLinks(func(link *linkState, _ int) { link.resets++ })[:1]
	case CutsPort(s) && c.portQuality(s) == good:
		return whileInForce(s, func(int) {}) // all protocols need the same epochs
	case CutsPort(s) && c.portQuality(s) == impaired:
	case exact && s.Period == 0 && s.Kind.Has(run.SeversLinks):
		return append(onLinks(func(link *linkState, n int) { link.cuts += n }), whileInForce(s, func(n int) {
			for from, all := range s.Links {
				for _, to := range all {
					c.directedCuts[[2]int{c.number(from), c.number(to)}] += n
				}
			}
		})...)
	case exact && s.Kind.HasOnly(run.DelaysPackets):
		return onLinks(func(link *linkState, n int) { link.delay += time.Duration(n) * s.Delay })
	case facts.Slows(s, c.bounds.Sync):
		return whileInForce(s, func(int) {}) // the pace changes, so an epoch begins
	}
	return onLinks(func(link *linkState, n int) { link.impairments += n })
}

// sideEffects impairs the links from the clients to the targets of a network fault that a user's command injects. Such
// a command may block more than the links between nodes.
func (c *cluster) sideEffects(s run.Injection) []Change {
	if !c.hasExternalFaults {
		return nil
	}
	return c.whileInForceAtTargets(s, func(machine, n int) {
		for home := len(c.nodes); home < c.machineCount && machine < len(c.nodes); home++ {
			c.link(machine, home).impairments += n
		}
	})
}

// linksOf returns the links of a network fault, each once. exact is false if the plan does not record them; they are
// then all that the fault can have affected.
func (c *cluster) linksOf(s run.Injection) (links []*linkState, exact bool) {
	affected := make([]bool, len(c.links))
	for from, all := range s.Links {
		for _, to := range all {
			a := c.number(from)
			b := c.number(to)
			affected[min(a, b)*c.machineCount+max(a, b)] = true
		}
	}
	targets := make([]bool, c.machineCount)
	for _, name := range s.Machines {
		targets[c.number(name)] = true
	}
	onlyTargets := s.Kind.Fault().Names == "" || s.Kind.Has(run.FailsSends) // sides may have left machines out
	for a := range c.machineCount {
		for b := a + 1; b < c.machineCount; b++ {
			inScope := targets[a] || targets[b] || !onlyTargets
			presumed := len(s.Links) == 0 && inScope
			if affected[a*c.machineCount+b] || presumed {
				links = append(links, c.link(a, b))
			}
		}
	}
	return links, len(s.Links) > 0
}

// removals returns the changes that a store's operator makes. A node that may have been removed counts as stopped,
// whatever the plan does to it later. It still counts as a voter, since the call may have had no effect.
func (c *cluster) removals(in history.Input) (changes []Change) {
	for _, o := range history.OperatorCalls(in, model.RemoveMember) {
		changes = append(changes, Change{o.Invoked.T, func() {
			m := &c.states[c.number(o.Invoked.Node)]
			m.isStopped = true
			m.mayBeRemoved = true
		}})
	}
	return changes
}
