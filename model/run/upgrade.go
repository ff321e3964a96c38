package run

import (
	"regexp"
	"strings"
)

// This file derives the fields that earlier releases did not record, from the sentences that they wrote instead.

// upgrade completes a plan that has just been read.
func (p Plan) upgrade() {
	for i, s := range p.Injections {
		if s.SkipCause == "" && strings.Contains(s.Skipped, "this stage cannot strike it") {
			p.Injections[i].SkipCause = SkipUnsupported
		}
	}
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
