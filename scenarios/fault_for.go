package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/model/run"
)

// A file says how long a fault lasts with Fault.For. Reading replaces that by a step, which all other code sees:
//
//	{at: 10s, for: 40s, kind: isolate, on: [n1]}    {at: 10s, kind: isolate, on: [n1], id: isolate-1}
//	{at: 20s, kind: isolate, on: [n2]}              {at: 20s, kind: isolate, on: [n2]}
//	                                                {at: 50s, kind: heal, undoes: isolate-1}
//
// The fault gets an id only if a plain step could undo more or end it early, or would not share its delay. It always
// gets Step.Postpones, so that it keeps its length if it comes late.

// Reverts reports whether this step undoes an earlier fault, on the machines that both have.
func (f Fault) Reverts(earlier Fault) bool {
	return Reverts(f.Kind, f.Undoes, earlier.Kind, earlier.ID)
}

// Reverts is [Fault.Reverts] for the kinds of the two steps, the Undoes of the later one and the ID of the earlier one.
func Reverts(remedy run.Kind, undoes string, fault run.Kind, id string) bool {
	return (undoes == "" || undoes == id) && slices.Contains(fault.Fault().UndoneBy, remedy)
}

// remedies returns for each step the index of the first one that reverts it, or the length of the plan.
func (p Plan) remedies() []int {
	type remedy struct {
		kind   run.Kind
		undoes string
	}
	next := map[remedy]int{}
	all := make([]int, len(p))
	for i := len(p) - 1; i >= 0; i-- {
		fault := &p[i].Fault
		all[i] = len(p)
		for _, kind := range fault.Kind.Fault().UndoneBy {
			for _, undoes := range []string{"", fault.ID} {
				if at, found := next[remedy{kind, undoes}]; found {
					all[i] = min(all[i], at)
				}
			}
		}
		if fault.Kind.Ends() {
			next[remedy{fault.Kind, fault.Undoes}] = i
		}
	}
	return all
}

// WrittenPlan returns the plan as the scenario's file has it, with each Fault.For instead of its step. The paths of
// [Scenario.Edited] refer to this plan.
func (s Scenario) WrittenPlan() Plan {
	if s.writtenPlan != nil {
		return slices.Clone(s.writtenPlan)
	}
	return s.Plan
}

// withoutFor returns a copy of the plan in which the faults stay.
func (p Plan) withoutFor() Plan {
	p = slices.Clone(p)
	for i := range p {
		p[i].Fault.For = 0
		p[i].Fault.Gap = 0
	}
	return p
}

// moment is a written step, or the end of its Fault.For.
type moment struct {
	at    time.Duration
	step  int
	isEnd bool
}

// moments returns the steps of a written plan and the ends of their faults, in order. An end precedes the steps of the
// same time, so that one fault can follow another directly.
func (p Plan) moments() (all []moment) {
	var ends []moment
	for i, step := range p {
		if f := step.Fault; f.For > 0 && f.Kind.Remedy() != "" {
			ends = append(ends, moment{step.At + f.For, i, true})
		}
	}
	slices.SortStableFunc(ends, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	for i, step := range p {
		for len(ends) > 0 && ends[0].at <= step.At && ends[0].step < i {
			all = append(all, ends[0])
			ends = ends[1:]
		}
		all = append(all, moment{step.At, i, false})
	}
	return append(all, ends...)
}

// expanded returns the plan with a step for each valid Fault.For.
func (p Plan) expanded() (plan Plan) {
	taken := map[string]bool{}
	for _, step := range p {
		taken[step.Fault.ID] = true
	}
	// open counts the faults that may be in force, by the kind that undoes them. Only their own ends count as such.
	open := map[run.Kind]int{}
	// pauses counts the pauses among them. A plain restart may end those too.
	pauses := 0
	// lastBoot is the index of the latest written step that starts nodes, which may end a pause too.
	lastBoot := -1
	// held counts the steps such as take-offline that are in force, by target.
	held := map[Role]int{}
	position := make([]int, len(p))
	for _, m := range p.moments() {
		step := p[m.step]
		kind := step.Fault.Kind
		remedy := Step{At: m.at, Within: step.Within, Postpones: step.Postpones, Fault: Fault{Kind: kind.Remedy()}}
		switch {
		case !m.isEnd:
			open[remedy.Fault.Kind]++
			if kind.Has(run.Pauses) {
				pauses++
			}
			if kind.Has(run.Boots) {
				lastBoot = m.step
			}
			if f := kind.Fault(); f.MayCauseExit() && !f.Stops() { // the node may exit, which a restart undoes
				open[run.KindRestart]++
			}
			for _, role := range step.Fault.On {
				if !kind.Lasts() && kind.Remedy() != "" {
					held[role]++
				}
			}
			position[m.step] = len(plan)
			step.Postpones = step.Postpones || step.Fault.For > 0
			step.Fault.For = 0
			plan = append(plan, step)
			continue
		case !kind.Lasts():
			for _, role := range step.Fault.On {
				if held[role]--; held[role] == 0 {
					remedy.Fault.On = append(remedy.Fault.On, role)
				}
			}
			if len(remedy.Fault.On) == 0 {
				continue
			}
		case !remedy.Fault.Kind.Has(run.HealsNetwork):
			remedy.Fault.On = Side(Victims)
		}
		open[remedy.Fault.Kind]--
		mayEndPause := kind.NeedsBoot() && pauses > 0
		mayUndoMore := open[remedy.Fault.Kind] > 0 || mayEndPause
		if kind.Has(run.Pauses) {
			pauses--
			mayUndoMore = mayUndoMore || lastBoot > m.step
		}
		if fault := &plan[position[m.step]].Fault; kind.Lasts() && (mayUndoMore || step.Within > 0) {
			for id := fmt.Sprintf("%s-%d", kind, m.step+1); fault.ID == ""; id += "x" {
				if !taken[id] {
					fault.ID = id
				}
			}
			remedy.Fault.Undoes = fault.ID
		}
		plan = append(plan, remedy)
	}
	return plan
}

// forProblems returns what is wrong with the Fault.For of a written plan, in a run of some length. isSet reports
// whether the file gives a step one.
func (p Plan) forProblems(lasts time.Duration, isSet func(step int) bool) (wrong []problem) {
	complain := func(step int, format string, arguments ...any) {
		err := fmt.Errorf("step %d: %w", step+1, fmt.Errorf(format, arguments...))
		wrong = append(wrong, problem{fmt.Sprintf("plan[%d].fault.for", step), err})
	}
	for i, step := range p {
		f := step.Fault
		isUnnumbered := func(role Role) bool { return role.number(nodePrefix) == 0 }
		switch end := step.At + step.Within + f.For; {
		case !isSet(i) || !f.Kind.Known():
		case f.Kind.Ends() && usualFault(f.Kind) == "":
			complain(i, "%s does not last; remove for, and stop the node for that time in an earlier step", f.Kind)
		case f.Kind.Ends():
			complain(i, "%s only undoes a fault; give for to the fault itself, as in {kind: %s, for: %v}, which "+
				"ends with a %[1]s", f.Kind, usualFault(f.Kind), f.For)
		case f.Kind.Remedy() == "":
			complain(i, "%s cannot be undone; remove for", f.Kind)
		case f.For <= 0:
			complain(i, "for must be above 0, got %v; omit it for a fault that stays", f.For)
		case !f.Kind.Lasts() && step.Within > 0:
			complain(i, "%s cannot have both for and within; add a step of kind %s", f.Kind, f.Kind.Remedy())
		case f.Kind.HasOnly(run.UnlistsNodes) && slices.ContainsFunc(f.On, isUnnumbered):
			complain(i, "only its number names a node after %s; write on: [n2] or the like", f.Kind)
		case end >= lasts && step.At+step.Within < lasts:
			complain(i, "the fault ends at %v, but the run lasts only %v; omit lasts, or shorten for", end, lasts)
		}
	}
	moments := p.moments()
	for i, m := range moments {
		if len(wrong) > maxProblems {
			break
		}
		if i > 0 && (m.isEnd || moments[i-1].isEnd) {
			previous := moments[i-1]
			if latest := previous.at + p[previous.step].Within; previous.step != m.step && m.at < latest {
				end, other := m, previous
				if !m.isEnd {
					end, other = previous, m
				}
				complain(end.step, "with within, the fault may end before or after step %d; "+
					"steps must be in order, so move one of them by %v", other.step+1, latest-m.at)
			}
		}
	}
	for fault, undo := range p.undoneTwice() {
		if len(wrong) > maxProblems {
			break
		}
		kind, end := p[undo].Fault.Kind, p[fault].At+p[fault].Fault.For
		if p[undo].At < end {
			complain(fault, "the %s of step %d already undoes this fault at %v; remove that step, and "+
				"give each fault its own for", kind, undo+1, p[undo].At)
		} else {
			complain(fault, "for ends this fault at %v, so the %s of step %d has nothing to undo; remove that step",
				end, kind, undo+1)
		}
	}
	return wrong
}
