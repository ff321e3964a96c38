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

// allPhasesFlag is the flag that tries all phases.
var allPhasesFlag = fmt.Sprint("--seeds ", run.Phases)

// onePhase says that the run has had only one phase, and returns the command for all of them. Both are empty unless its
// seed has chosen the phase.
func (r Result) onePhase() (note, command string) {
	phase := r.Run.Phase
	if phase == nil {
		return "", ""
	}
	note = fmt.Sprintf("one seed tries 1 of %d timings of the faults against heartbeats and periodic tasks", run.Phases)
	if phase.Shift > 0 {
		note += fmt.Sprintf(", here %s later than written", words.Bound(phase.Shift))
	}
	if r.Run.Replay == "" {
		return note, ""
	}
	return note, commandOf([]Result{r}) + " " + allPhasesFlag
}

// phaseNote says that the study's seeds have not had all phases, or returns "".
func (s study) phaseNote() string {
	untried := 0
	for _, c := range s.combinations {
		untried = max(untried, untriedPhases(c.results))
	}
	if untried == 0 {
		return ""
	}
	return fmt.Sprintf("the runs cover %d of %d timings of the faults against periodic tasks; for the worst, use %s",
		run.Phases-untried, run.Phases, allPhasesFlag)
}

// phaseNotes returns the different phase notes of the results' studies.
func phaseNotes(results []Result) (notes []string) {
	for _, s := range studies(results) {
		if note := s.phaseNote(); note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// omits reports whether the run has an omission of a kind.
func (r Result) omits(kind run.OmissionKind) bool {
	return slices.ContainsFunc(r.Omitted, func(o run.Omission) bool { return o.Kind == kind })
}
