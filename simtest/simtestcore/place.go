package simtestcore

import (
	"slices"

	"muster/internal/search/cases"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// place replaces the roles of a planned fault by machines. It reports whether there were any to choose.
func (d *drawing) place(f *cases.Fault) bool {
	if f.Kind.Fault().Names == run.NamesLinks && len(f.Sides) == 0 {
		if d.isEverywhere() {
			return true
		}
		f.Sides = scenarios.Between(scenarios.Side(scenarios.Any), scenarios.Side(scenarios.Others))
	}
	if f.Kind == run.KindIsolate && len(d.Programs) == 1 { // only clients are left to cut it off from
		f.Kind, f.On, f.Sides = run.KindPartition, nil, scenarios.Between(f.On, scenarios.Side(scenarios.Others))
	}
	if len(f.Sides) == 0 {
		f.Targets = d.targets(*f, f.On)
		f.On = Roles(f.Targets...)
		return len(f.On) > 0
	}
	// Only a cut has a direction, and its targets may be its destination.
	reversed := f.Sides[0][0] == scenarios.Others
	sides := slices.Clone(f.Sides)
	if reversed {
		slices.Reverse(sides)
	}
	targets := d.targets(*f, sides[0])
	if len(targets) == 0 {
		return false
	}
	f.Targets = targets
	f.Sides = scenarios.Between(Roles(targets...), Roles(d.opposite(targets, sides[1][0])...))
	if reversed {
		slices.Reverse(f.Sides)
	}
	return true
}

// isEverywhere reports whether a fault may affect all machines at once.
func (d *drawing) isEverywhere() bool {
	maxAffected := 0
	for _, g := range d.Groups {
		maxAffected += g.MaxAffected
	}
	return maxAffected >= len(d.Programs)
}

// targets draws up to one machine for each role, all from one group. It spares stopped machines, and keeps to the
// group's limit.
func (d *drawing) targets(f cases.Fault, roles []scenarios.Role) (chosen []string) {
	faulty, stopped := d.affected(f)
	candidates := func(g Group) []string {
		affected := slices.DeleteFunc(slices.Clone(g.Machines), func(name string) bool { return !faulty[name] })
		atLimit := len(affected) >= g.MaxAffected
		return slices.DeleteFunc(slices.Clone(g.Machines), func(name string) bool {
			return atLimit && !faulty[name] || stopped[name] || slices.Contains(chosen, name)
		})
	}
	groups := slices.DeleteFunc(slices.Clone(d.Groups), func(g Group) bool {
		left := candidates(g)
		spared := g.SparesDisks && f.Kind.MayCauseExit()
		lacksNamed := roles[0] != scenarios.Any && !slices.Contains(left, string(roles[0]))
		return len(left) == 0 || spared || lacksNamed
	})
	if len(groups) == 0 {
		return nil
	}
	group := seeded.Pick(d.random, groups...)
	for _, role := range roles {
		left := candidates(group)
		if len(left) == 0 {
			break
		}
		name := string(role)
		if role == scenarios.Any {
			name = seeded.Pick(d.random, left...)
		}
		chosen, faulty[name] = append(chosen, name), true
	}
	slices.Sort(chosen)
	return chosen
}

// affected returns the targets of the faults that are in force when f begins, and which of them are stopped.
func (d *drawing) affected(f cases.Fault) (faulty, stopped map[string]bool) {
	faulty, stopped = map[string]bool{}, map[string]bool{}
	for _, other := range d.faults {
		if other.Until <= f.At {
			continue
		}
		for _, name := range other.Targets {
			faulty[name], stopped[name] = true, stopped[name] || other.Kind.Stops()
		}
	}
	return faulty, stopped
}

// opposite returns the machines on the other side of a network fault. There is at least one.
func (d *drawing) opposite(targets []string, role scenarios.Role) []string {
	isTarget := func(name string) bool { return slices.Contains(targets, name) }
	others := slices.DeleteFunc(slices.Clone(d.Programs), isTarget)
	switch {
	case len(others) == 0 || role == scenarios.Clients:
		return d.Clients
	case role == scenarios.Any:
		return []string{seeded.Pick(d.random, others...)}
	}
	return others
}
