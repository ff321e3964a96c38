package run

import (
	"regexp"
	"strings"
)

// EndKind says how a run ended.
type EndKind string

// The kinds of end.
const (
	// Completed means that the run lasted as planned.
	Completed EndKind = ""
	// Exited means that a program exited, and no fault explains it.
	Exited EndKind = "exited"
	// Canceled means that the user stopped the run.
	Canceled EndKind = "canceled"
	// InjectionFailed means that a fault of the plan could not be injected.
	InjectionFailed EndKind = "unplayable"
	// Aborted means that the stage or the host failed.
	Aborted EndKind = "aborted"
	// Unfinished means that the run is in progress, or that muster was killed.
	Unfinished EndKind = "unfinished"
)

// End says how a run ended. Run.Interrupted says the same in a sentence for people.
type End struct {
	Kind EndKind `json:"kind"`
	// Machine and Reason are set for Exited: where the program ran, and its exit status and last output.
	Machine string `json:"machine,omitempty"`
	Reason  string `json:"reason,omitempty"`
}

// exitSentence matches the Run.Interrupted of a program's exit in a run without Run.End.
var exitSentence = regexp.MustCompile(
	`(?s)the program on (\S+) ended at [^:]*(?:: (.*?))?(?: \(what it said is in [^)]*\))?$`)

// Ending returns how the run ended. For a run of an older build, which recorded only Run.Interrupted, it derives that
// from the sentence.
func (r Run) Ending() End {
	if r.End.Kind != Completed || r.Interrupted == "" {
		return r.End
	}
	if found := exitSentence.FindStringSubmatch(r.Interrupted); found != nil {
		return End{Kind: Exited, Machine: found[1], Reason: found[2]}
	}
	switch {
	case strings.HasPrefix(r.Interrupted, "whoever ran it stopped it"):
		return End{Kind: Canceled}
	case strings.HasPrefix(r.Interrupted, "not over:"):
		return End{Kind: Unfinished}
	}
	return End{Kind: Aborted}
}
