package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
)

// partError is an error that concerns one key of a step, such as "at" or "fault.on".
type partError struct {
	error
	part string
}

func (e partError) Unwrap() error { return e.error }

// cause returns the path of the value from which a problem follows.
func (p problem) cause() string {
	if wrong, ofStep := errors.AsType[partError](p.err); ofStep {
		step, _, _ := strings.Cut(p.field, ".")
		return step + "." + wrong.part
	}
	return p.field
}

// planProblems returns what is wrong with the plan.
func (s Scenario) planProblems() []problem {
	var wrong []problem
	named := map[string]Fault{}
	for i, step := range s.Plan {
		if len(wrong) > maxProblems {
			break
		}
		field := fmt.Sprintf("plan[%d]", i)
		complain := func(part, format string, arguments ...any) {
			wrong = append(wrong, problem{field + part, fmt.Errorf(format, arguments...)})
		}
		switch {
		case step.At < 0 || step.Within < 0:
			complain(".at", "step %d: at and within must be 0 or more, got %v and %v", i+1, step.At, step.Within)
		case step.AfterWrite && step.Within == 0:
			complain(".after_write", "step %d: after_write needs within, the longest wait for a write, such as 2s", i+1)
		case step.At+step.Within >= s.Lasts && s.Lasts > 0:
			complain(".at", "step %d may come as late as %v, but the run lasts only %v", i+1,
				step.At+step.Within, s.Lasts)
		case i > 0 && !step.follows(s.Plan[i-1]):
			complain(".at",
				"step %d may come at %v, before step %d, which may come as late as %v; steps must be in order",
				i+1, step.At, i, s.Plan[i-1].At+s.Plan[i-1].Within)
		}
		if err := s.validateTargets(step.Fault); err != nil {
			complain(".fault", "step %d: %w", i+1, err)
		} else {
			for _, mistake := range withForm(step.Fault, step.Fault.mistakes(s.Cluster.Nodes, s.Cluster.Spares)) {
				part := ".fault"
				if !step.Fault.Kind.Known() && mistake.part == "fault.kind" {
					part = ".fault.kind"
				}
				complain(part, "step %d: %w", i+1, mistake)
			}
		}
		mayBackUp := func(kind run.Kind) bool { return kind.Has(run.CopiesData) || !kind.Known() }
		if step.Fault.Kind.Has(run.RestoresData) && !slices.ContainsFunc(s.Plan[:i].Kinds(), mayBackUp) {
			complain(".fault.kind", "step %d: %s needs an earlier step of kind %s", i+1, run.KindRestoreDisk,
				run.KindBackUpDisk)
		}
		if err := s.validateOperation(step); err != nil {
			complain(".fault", "step %d: %w", i+1, partError{err, "at"})
		}
		for _, role := range step.Fault.Roles() {
			if err := role.validateClient(s.Load, step.At); err != nil {
				complain(".fault", "step %d: %w", i+1, partError{err, "at"})
			}
		}
		if id := step.Fault.Undoes; id != "" && step.Fault.Kind.Known() {
			if earlier, found := named[id]; !found {
				complain(".fault.undoes", "step %d: no earlier fault has the id %q", i+1, id)
			} else if earlier.Kind.Known() && !step.Fault.Reverts(earlier) {
				complain(".fault.undoes", "step %d: %s does not undo %s; `muster scenarios --faults` says what does",
					i+1, step.Fault.Kind, earlier.Kind)
			}
		}
		if id := step.Fault.ID; id != "" {
			if _, isTaken := named[id]; isTaken {
				complain(".fault.id", "step %d: an earlier fault has the id %q; ids must be unique", i+1, id)
			}
			named[id] = step.Fault
		}
	}
	return wrong
}

// follows reports whether a step cannot come before another. One that undoes the other's fault shares its delay.
func (s Step) follows(previous Step) bool {
	sharesDelay := s.Fault.Undoes != "" && s.Fault.Undoes == previous.Fault.ID && s.Within >= previous.Within
	return s.At >= previous.At+previous.Within || sharesDelay && s.At >= previous.At
}
