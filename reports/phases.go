package reports

import (
	"fmt"
	"slices"

	"muster/model/run"
	"muster/model/words"
)

// untriedPhases returns how many phases none of the runs has had. It is 0 if their seeds do not choose the phase.
func untriedPhases(results []Result) int {
	tried := map[int]bool{}
	for _, r := range results {
		if phase := r.Run.Phase; phase != nil {
			tried[phase.Part] = true
		}
	}
	if len(tried) == 0 {
		return 0
	}
	return run.Phases - len(tried)
}

// phasesMatter says why a result of too few seeds may be too good.
const phasesMatter = "the figures depend on when the faults begin, so other seeds may be worse"

// allPhasesFlag is the flag that tries all phases.
var allPhasesFlag = fmt.Sprint("--seeds ", run.Phases)

// onePhase says that the run has had only one phase, and returns the command for all of them. Both are empty unless its
// seed has chosen the phase.
func (r Result) onePhase() (note, command string) {
	phase := r.Run.Phase
	if phase == nil {
		return "", ""
	}
	note = phasesMatter
	if phase.Shift > 0 {
		note += fmt.Sprintf("; this seed began them %s later than written", words.Bound(phase.Shift))
	}
	if r.Run.Replay == "" {
		return note, ""
	}
	return note, commandOf([]Result{r}) + " " + allPhasesFlag
}

// phaseNote says that the seeds of some scenario have not had all phases, or returns "".
func phaseNote(results []Result) string {
	if !slices.ContainsFunc(groups(results), func(g group) bool { return untriedPhases(g.results) > 0 }) {
		return ""
	}
	return phasesMatter + "; use " + allPhasesFlag
}

// omits reports whether the run has an omission of a kind.
func (r Result) omits(kind run.OmissionKind) bool {
	return slices.ContainsFunc(r.Omitted, func(o run.Omission) bool { return o.Kind == kind })
}
