package scenarios

import (
	"fmt"
	"iter"
	"reflect"
	"slices"

	"muster/model/run"
)

// This file finds the steps of a plan that have nothing to undo, as far as the plan shows that without a run.

// undoesOnly reports whether a kind of step does nothing but take back another.
func undoesOnly(kind run.Kind) bool {
	return kind.Ends() || kind == run.KindBringOnline || kind.HasOnly(run.ListsNodes)
}

// takesBack reports whether a step undoes an earlier one, if they have a target in common.
func (f Fault) takesBack(earlier Fault) bool {
	return f.Reverts(earlier) || f.Undoes == "" && earlier.Kind.Remedy() == f.Kind
}

// bootsAfterExit reports whether a step boots a node that an earlier fault may have made exit.
func (f Fault) bootsAfterExit(earlier Fault) bool {
	kind := earlier.Kind.Fault()
	return f.Kind.Has(run.Boots) && kind.MayCauseExit() && !kind.Stops()
}

// isFixed reports whether a role names the same target at all times.
func (r Role) isFixed() bool { return r.number(nodePrefix)+r.number("e")+r.number("p") > 0 }

// mayMeet reports whether two steps may have a target in common.
func (f Fault) mayMeet(other Fault) bool {
	areFixed := len(f.On) > 0 && len(other.On) > 0 && forAll(slices.Concat(f.On, other.On), Role.isFixed)
	return !areFixed || slices.ContainsFunc(f.On, func(role Role) bool { return slices.Contains(other.On, role) })
}

// covers reports whether a step surely has all targets of an earlier one.
func (f Fault) covers(earlier Fault) bool {
	if f.Kind.Has(run.HealsNetwork) || slices.Contains(f.On, Victims) || slices.Contains(f.On, All) {
		return true
	}
	return forAll(earlier.On, func(role Role) bool { return role.isFixed() && slices.Contains(f.On, role) })
}

// hasOneTarget reports whether a fault surely hits a single machine.
func (f Fault) hasOneTarget() bool {
	return len(f.On) == 1 && (f.On[0].isFixed() || slices.Contains([]Role{Leader, Follower, Any}, f.On[0]))
}

// undoneTwice yields the index of each fault with Fault.For that a written step undoes too, and that of the step.
func (p Plan) undoneTwice() iter.Seq2[int, int] {
	return func(yield func(fault, undo int) bool) {
		if !slices.ContainsFunc(p, func(step Step) bool { return step.Fault.For > 0 }) {
			return
		}
		isUndone := make([]bool, len(p)) // by a written step
		for undo, step := range p {
			f := step.Fault
			if !undoesOnly(f.Kind) {
				continue
			}
			var open, ended []int // faults with For
			hasOtherUse := f.Optional
			for i, earlier := range p[:undo] {
				switch e := earlier.Fault; {
				case !f.mayMeet(e):
				case f.bootsAfterExit(e):
					hasOtherUse = true
				case !f.takesBack(e) || isUndone[i]:
				case e.For <= 0:
					hasOtherUse = true
					isUndone[i] = f.covers(e)
				case earlier.At+e.For > step.At:
					open = append(open, i)
				default:
					ended = append(ended, i)
				}
			}
			for _, i := range open {
				isOnlyUse := !hasOtherUse && len(open) == 1 && p[i].Fault.hasOneTarget()
				if (isOnlyUse || f.covers(p[i].Fault)) && !yield(i, undo) {
					return
				}
			}
			if !hasOtherUse && len(open) == 0 && len(ended) > 0 && !yield(ended[len(ended)-1], undo) {
				return
			}
		}
	}
}

// idleUndo refuses the first step of a user's plan that only undoes, although no earlier fault that it undoes can
// be in force at its targets. Its run could never pass.
func (s Scenario) idleUndo() []problem {
	if s.IsBuiltIn() || s.IsReproducer() {
		return nil
	}
	plan := s.WrittenPlan()
	var open []Fault
	for i, step := range plan {
		f := step.Fault
		isUndone := func(earlier Fault) bool {
			return f.mayMeet(earlier) && (f.takesBack(earlier) || f.bootsAfterExit(earlier))
		}
		hasUse := !undoesOnly(f.Kind) || f.Optional || slices.ContainsFunc(open, isUndone)
		open = slices.DeleteFunc(open, func(earlier Fault) bool {
			isSurelyNamed := len(earlier.On) > 0 && forAll(f.On, Role.isFixed) && len(f.On) > 0
			return isSurelyNamed && f.takesBack(earlier) && f.covers(earlier) && !earlier.Kind.MayCauseExit()
		})
		if !slices.ContainsFunc(open, func(other Fault) bool { return reflect.DeepEqual(other, f) }) {
			open = append(open, f)
		}
		if hasUse {
			continue
		}
		remedy := "put the fault before it"
		if fault := usualFault(f.Kind); fault != "" {
			remedy = fmt.Sprintf("write the fault instead, as in {kind: %s, for: 10s}, which ends with a %s",
				fault, f.Kind)
		}
		err := fmt.Errorf("step %d: %s has nothing to undo; %s", i+1, f.Kind, remedy)
		return []problem{{fmt.Sprintf("plan[%d].fault.kind", i), err}}
	}
	return nil
}
