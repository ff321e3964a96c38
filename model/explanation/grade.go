package explanation

import (
	"fmt"
	"strconv"

	"muster/model/words"
)

// FewRuns is the number of failing or passing runs below which a difference may well be chance.
const FewRuns = 5

// Grade says how far the comparison of runs narrows down the code. It is not the chance that the ranking is right.
type Grade string

const (
	// Narrow means that some shown lines separate the runs, and no other ranked line does.
	Narrow Grade = "narrow"
	// Broad means that both shown lines and others separate the runs.
	Broad Grade = "broad"
	// Indirect means that no shown line separates the runs.
	Indirect Grade = "indirect"
)

// Rate returns the share as a number from 0 to 1.
func (s Share) Rate() float64 { return float64(s.Count) / float64(max(s.Of, 1)) }

// separating returns the ranks of the shown lines that separate the runs well, and the number of others that do.
func (e Explanation) separating() (shown []string, others int) {
	const clearGap = 0.75
	for i, s := range e.Lines {
		switch {
		case s.Damage || min(s.Failing.Of, s.Passing.Of) < FewRuns || s.Failing.Rate()-s.Passing.Rate() < clearGap:
		case i < Top:
			shown = append(shown, "#"+strconv.Itoa(i+1))
		default:
			others++
		}
	}
	return shown, others
}

// Grade grades the evidence for the shown lines.
func (e Explanation) Grade() Grade {
	switch shown, others := e.separating(); {
	case len(shown) == 0:
		return Indirect
	case others > 0:
		return Broad
	}
	return Narrow
}

// EvidenceText states the grade and its reason.
func (e Explanation) EvidenceText() string {
	shown, others := e.separating()
	switch e.Grade() {
	case Narrow:
		return "Narrow: of the ranked lines, failing and passing runs differ clearly only at " +
			words.ListOf(shown) + "."
	case Broad:
		return fmt.Sprintf("Broad: failing and passing runs differ clearly at %s, and at %s in %s.",
			words.ListOf(shown), words.Counted(others, "more line"), File)
	default:
		return "Indirect: the runs differ clearly at none of these lines. The bug may be in code that always runs."
	}
}
