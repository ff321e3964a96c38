// Package signature defines when two failures are the same. Sweeps and searches group runs by it, and shrinking
// preserves it.
package signature

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Signature identifies a kind of failure. Compare them with ==.
type Signature struct {
	// Property is empty for a run that ended early although no server exited.
	Property verdict.Property
	Outcome  verdict.Outcome
	// Kind tells failures of one property apart. It omits counts, times, addresses and names.
	Kind string
	// Incident is the worst kind among the verdict's incidents. It is empty if there are none.
	Incident verdict.IncidentKind `json:",omitempty"`
}

// Of returns a verdict's signature. Its Kind is the verdict's cause and subject, so it does not depend on the words of
// the reason. The subject of an exit is the program's last output, so different panics have different signatures.
func Of(v verdict.Verdict) Signature {
	kind := string(v.Cause)
	switch {
	case v.Cause == "":
		return OfText(v)
	case v.Cause == verdict.CauseExited && v.Subject != "":
		kind += ": " + words.Generalized(v.Subject)
	case v.Subject != "":
		kind += ": " + v.Subject
	}
	s := Signature{Property: v.Property, Outcome: v.Outcome, Kind: kind}
	if len(v.Incidents) > 0 {
		s.Incident = v.Incidents[0].Kind
	}
	return s
}

// OfText returns the signature of a verdict without a cause, such as a Go test's own. Its Kind is the checker's wording
// where that identifies the failure, and otherwise comes from the first evidence.
func OfText(v verdict.Verdict) Signature {
	kind := v.Wording
	if v.Property == verdict.Running || !strings.ContainsFunc(kind, unicode.IsLetter) {
		_, text := FirstEvidence(run.Run{}, v)
		kind = words.Generalized(text)
	}
	return Signature{Property: v.Property, Outcome: v.Outcome, Kind: kind}
}

// OfEarlyEnd returns the signature of a run that ended early or was never judged.
func OfEarlyEnd(r run.Run) Signature {
	return Signature{Outcome: verdict.Undecided, Kind: words.Generalized(r.Interrupted)}
}

// Failure is one occurrence of a signature.
type Failure struct {
	Signature
	// T and Text are the true time and the full text of its first evidence.
	T    time.Duration
	Text string
}

// Failures returns what went wrong in a run: its unexpected verdicts, and an early end that no verdict explains.
// Verdicts that are undecided only because the run ended early are left out.
func Failures(r run.Run, judged bool, verdicts []verdict.Verdict) []Failure {
	early := r.Ending().Kind != run.Completed
	// A server's exit is either a failure of its own, known, or what the scenario expects.
	explained := verdict.EndedByKnown(r, verdicts) || slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Property == verdict.Running && v.Outcome == verdict.Violated && !v.Known
	})
	var failures []Failure
	for _, v := range verdicts {
		if v.AsExpected() || early && v.Outcome == verdict.Undecided {
			continue
		}
		at, text := FirstEvidence(r, v)
		failures = append(failures, Failure{Of(v), at, text})
	}
	if (early || !judged) && !explained {
		s := OfEarlyEnd(r)
		return append([]Failure{{s, r.Lasted, r.Interrupted}}, failures...)
	}
	return failures
}

// FirstEvidence returns the time and text of a verdict's first evidence, or else the run's end and the reason.
func FirstEvidence(r run.Run, v verdict.Verdict) (time.Duration, string) {
	if len(v.Evidence) > 0 {
		return v.Evidence[0].T, v.Evidence[0].Text
	}
	return r.Lasted, v.Reason
}

// Label returns a label shared by log lines of one kind: the line's first words that contain no digit.
func Label(line run.LogLine) string {
	const maxWords = 8
	text := line.Text
	if event, ok := run.ParseNodeEvent("", line); ok {
		text = event.Name + " " + event.Text("state") + " " + event.Text("change")
	}
	plain := slices.DeleteFunc(strings.Fields(text), func(word string) bool {
		return strings.ContainsFunc(word, unicode.IsDigit)
	})
	return strings.ToValidUTF8(strings.Join(plain[:min(len(plain), maxWords)], " "), "?")
}
