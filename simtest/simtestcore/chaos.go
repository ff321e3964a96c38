package simtestcore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/run"
	"muster/model/seeded"
	"muster/model/spelling"
	"muster/scenarios"
)

// This file draws the faults of a test's phase of chaos. A scenarios.Planner chooses their kinds, times and
// strength. It chooses the machines, and pairs each fault with its end, so that a list of faults stands by
// itself and stays valid if some are removed.

// Roles returns the roles that name machines.
func Roles(machines ...string) (roles []scenarios.Role) {
	for _, name := range machines {
		roles = append(roles, scenarios.Role(name))
	}
	return roles
}

// Group is a set of targets. A fault that has several takes them from one group.
type Group struct {
	Machines []string
	// MaxAffected is how many of them may have a fault at a time.
	MaxAffected int
	// Own are further kinds of faults, which the test injects itself. They are instantaneous.
	Own []run.Kind
	// SparesDisks spares the machines the disk faults under which a program may exit.
	SparesDisks bool
}

// Space is what the faults of a phase are drawn from.
type Space struct {
	Lasts  time.Duration
	Groups []Group
	// Programs are all machines with a program, and Clients are the machines that call them.
	Programs, Clients []string
	// Kinds are the allowed kinds. Each is a kind that the function Kinds returns, or a group's own.
	Kinds []run.Kind
	// Long makes faults last for a good part of the phase.
	Long bool
}

// Kinds returns the kinds that can be drawn for any program.
func Kinds() []run.Kind {
	return slices.DeleteFunc(run.Kinds(), func(kind run.Kind) bool {
		return scenarios.ClassOf(kind) == "" && !kind.Has(run.Preempts) || len(kind.Fault().Needs) > 0 ||
			kind.Stays()
	})
}

// Select returns the kinds that names mention, by kind or by family.
func Select(kinds, names []run.Kind) ([]run.Kind, error) {
	var selected, known []run.Kind
	for _, kind := range kinds {
		family := run.Kind(kind.Family())
		if slices.Contains(names, kind) || family != "" && slices.Contains(names, family) {
			selected = append(selected, kind)
		}
		if known = append(known, kind); family != "" && !slices.Contains(known, family) {
			known = append(known, family)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("cannot draw faults of kind %q: %s", name, spelling.Hint(name, known))
		}
	}
	return selected, nil
}

// AimFault is a fault's time and first target.
type AimFault struct {
	At      time.Duration
	Machine string
}

// Draw returns the faults of a phase, in order of time. All end within it.
func (s Space) Draw(random *rand.Rand) []cases.Fault {
	d := &drawing{Space: s, random: random}
	d.plan(nil)
	d.preempt()
	return d.finish(0)
}

// Vary keeps the faults that begin before aim, injects one there if it can, and draws the rest again.
func (s Space) Vary(random *rand.Rand, faults []cases.Fault, aim AimFault) []cases.Fault {
	d := &drawing{Space: s, random: random}
	d.faults = slices.DeleteFunc(slices.Clone(faults), func(f cases.Fault) bool { return f.At >= aim.At })
	d.plan(&aim)
	return d.finish(aim.At)
}

// drawing is the state of Draw and Vary.
type drawing struct {
	Space
	random *rand.Rand
	faults []cases.Fault
}

// round is the length of a phase in which a planner makes a handful of steps.
const round = 10 * time.Second

// pace returns by how much to stretch the planner's times. Its faults last for seconds, which a lease or a cache may
// outlast, so a long phase often has fewer and longer ones.
func (d *drawing) pace() time.Duration {
	slowest := max(d.Lasts/round, 1)
	if d.Long {
		return slowest
	}
	paces := slices.DeleteFunc([]time.Duration{1, 10, 30}, func(pace time.Duration) bool { return pace > slowest })
	return seeded.Pick(d.random, paces...)
}

// plan adds the faults of a planner.
func (d *drawing) plan(aim *AimFault) {
	pace := d.pace()
	p := scenarios.Planner{Random: d.random, Intensity: scenarios.Strong, Until: d.Lasts / pace}
	p.Kinds = scenarios.Swarm(d.random, func(kind run.Kind) bool { return slices.Contains(d.Kinds, kind) })
	for _, g := range d.Groups {
		p.Nodes = max(p.Nodes, len(g.Machines))
	}
	if len(p.Kinds) == 0 {
		return
	}
	var from time.Duration
	if aim != nil {
		from = (aim.At + pace - 1) / pace
		p.Inject(from, p.Kinds[0], scenarios.Role(aim.Machine))
	}
	plan := p.Finish(from)
	for i, step := range plan {
		f := cases.Fault{At: step.At * pace, Fault: step.Fault}
		if end := slices.IndexFunc(plan[i:], func(later scenarios.Step) bool {
			return slices.Contains(f.Kind.UndoneBy(), later.Fault.Kind)
		}); end >= 0 {
			f.Until = plan[i+end].At * pace
		}
		if !f.Kind.Ends() && (f.Until > f.At || !f.Kind.Lasts()) && d.place(&f) {
			d.faults = append(d.faults, f)
		}
	}
}

// preempt adds preemption to some phases, or to all if no other kind is allowed. It does not count towards a group's
// limit.
func (d *drawing) preempt() {
	if !run.AnyHas(d.Kinds, run.Preempts) {
		return
	}
	var targets []string
	for _, g := range d.Groups {
		targets = append(targets, g.Machines...)
	}
	often := scenarios.PreemptSome
	if len(d.Kinds) == 1 {
		often = scenarios.PreemptAll
	}
	plan := often.Draw(d.random, len(targets), 0, d.Lasts)
	if plan == nil {
		return
	}
	f := cases.Fault{At: plan[0].At, Until: plan[1].At, Fault: plan[0].Fault}
	f.On = nil
	for i, name := range targets {
		if on := plan[0].Fault.On; on[0] == scenarios.Others || slices.Contains(on, scenarios.Node(i+1)) {
			f.On = append(f.On, scenarios.Role(name))
		}
	}
	d.faults = append(d.faults, f)
}

// finish adds the groups' own faults from a time on, and returns all.
func (d *drawing) finish(from time.Duration) []cases.Fault {
	planned := slices.Clone(d.faults)
	between := func(from, until time.Duration) time.Duration {
		return from + time.Duration(d.random.Int64N(int64(max(until-from, 1)))).Truncate(time.Millisecond)
	}
	for _, g := range d.Groups {
		for _, kind := range g.Own {
			if !slices.Contains(d.Kinds, kind) {
				continue
			}
			own := scenarios.Fault{Kind: kind, On: Roles(g.Machines...)}
			d.faults = append(d.faults, cases.Fault{At: between(from, d.Lasts), Fault: own})
			// Such a fault matters most if somebody misses it, so it often comes late in another fault.
			for _, f := range planned {
				if f.At >= from && f.Until > 0 && d.random.IntN(2) == 0 {
					d.faults = append(d.faults, cases.Fault{At: between((f.At+f.Until)/2, f.Until), Fault: own})
				}
			}
		}
	}
	slices.SortStableFunc(d.faults, func(a, b cases.Fault) int { return cmp.Compare(a.At, b.At) })
	return d.faults
}
