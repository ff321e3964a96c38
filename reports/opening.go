package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/engine/words"
)

// This file has the words of a run's first screen.

// headline names the result of one run, and returns its CSS class.
func headline(r Result) (text, mood string) {
	named := func(verdicts []checker.Verdict, outcome checker.Outcome, one, many string) string {
		var names []string
		for _, v := range verdicts {
			if v.Outcome == outcome {
				names = append(names, string(v.Property))
			}
		}
		const most = 4
		switch {
		case len(names) == 0:
			return ""
		case len(names) == 1:
			return names[0] + " " + one
		case len(names) > most:
			names = append(names[:most-1], fmt.Sprint(len(names)-most+1, " more"))
		}
		return words.ListOf(names) + " " + many
	}
	unexpected := r.Unexpected()
	failed := cmp.Or(named(unexpected, checker.Violated, "is violated", "are violated"),
		named(unexpected, checker.Holds, "holds, but should be violated", "hold, but should be violated"))
	violated := r.violated()
	switch {
	case failed != "":
		return "Failed: " + failed, "bad"
	case !r.Judged:
		return "Not judged", "unsure"
	case len(unexpected) > 0:
		return "Undecided: " + named(unexpected, checker.Undecided, "has no verdict", "have no verdict"), "unsure"
	case r.Unchecked():
		return "Undecided: " + nothingChecked, "unsure"
	case len(violated) > 0 && violated[0].Expected == "":
		return "Passed, but " + named(violated, checker.Violated, "is violated", "are violated"), "quiet"
	case len(violated) > 0:
		return "As expected: " + named(violated, checker.Violated, "is violated", "are violated"), "bad"
	}
	holding := slices.DeleteFunc(slices.Clone(r.Verdicts), func(v checker.Verdict) bool {
		return v.Outcome != checker.Holds
	})
	hold := words.Plural(len(holding), "property holds", "properties hold")
	if r.Run.Interrupted != "" {
		return "Interrupted: " + hold + " until then", "unsure"
	}
	return "Passed: " + hold, "good"
}

// urgency orders verdicts for a reader. Those below routine need attention.
func urgency(v checker.Verdict) int {
	return slices.Index([]bool{
		v.Outcome == checker.Violated && !v.AsExpected(),
		v.Outcome == checker.Violated && v.Expected != "",
		v.Outcome == checker.Violated,
		!v.AsExpected(),
		routine: true,
	}, true)
}

const routine = 4

// byUrgency returns the run's verdicts, the violated ones first.
func (r Result) byUrgency() []checker.Verdict {
	return slices.SortedStableFunc(slices.Values(r.Verdicts), func(a, b checker.Verdict) int {
		return cmp.Compare(urgency(a), urgency(b))
	})
}

// violated returns the violated verdicts, the unexpected ones first.
func (r Result) violated() []checker.Verdict {
	return slices.DeleteFunc(r.byUrgency(), func(v checker.Verdict) bool { return v.Outcome != checker.Violated })
}

// answer is one sentence of the first screen.
type answer struct {
	Topic, Text string
	// T is when the described event began, or 0.
	T time.Duration
}

// answers selects up to three sentences: what clients suffered, what decided the verdict, and the fault behind it.
func (s *story) answers(told []checker.Sentence) (all []answer) {
	var onset time.Duration
	if at := slices.IndexFunc(told, func(s checker.Sentence) bool { return s.About == checker.AboutClients }); at >= 0 {
		all, onset = append(all, answer{"Clients", firstSentence(told[at]), told[at].T}), told[at].T
	}
	if verdicts := s.byUrgency(); len(verdicts) > 0 && urgency(verdicts[0]) < routine {
		v := verdicts[0]
		one := answer{Topic: "Reason", Text: v.Reason}
		if at := slices.IndexFunc(told, func(s checker.Sentence) bool { return s.Property == v.Property }); at >= 0 {
			one, onset = answer{"Evidence", firstSentence(told[at]), told[at].T}, told[at].T
		}
		all = append(all, one)
	}
	if fault, ok := s.faultBehind(told, cmp.Or(onset, s.timeline.Lasted)); ok {
		all = append(all, answer{"Fault", firstSentence(fault), fault.T})
	}
	return all
}

// faultBehind returns the story's sentence on the latest fault that was in force at a moment, or else on the last one
// before it.
func (s *story) faultBehind(told []checker.Sentence, moment time.Duration) (fault checker.Sentence, ok bool) {
	active := false
	for i, injection := range s.plan.Strikes {
		if injection.At > moment || !injection.Harms() || !injection.Bit {
			continue
		}
		at := slices.IndexFunc(told, func(s checker.Sentence) bool { return s.T == injection.At && s.Property == "" })
		if lasts := endOf(s.plan, i, s.timeline.Lasted) >= moment; at >= 0 && (lasts || !active) {
			fault, ok, active = told[at], true, lasts
		}
	}
	return fault, ok
}

// firstSentence returns a story's clauses up to the first full stop.
func firstSentence(s checker.Sentence) string {
	var texts []string
	for _, c := range s.Clauses {
		if texts = append(texts, c.Text); strings.HasSuffix(c.Text, ".") {
			break
		}
	}
	return cmp.Or(strings.Join(texts, " "), s.Text)
}
