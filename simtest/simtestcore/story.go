package simtestcore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
)

const (
	// A story shows all operations or all delays if there are no more than these. maxLines limits its length.
	maxOperations = 16
	maxDelays     = 8
	maxLines      = 40
)

// margin is the width of a story's times.
const margin = "             "

// Summary says what shrinking has achieved, given the original execution.
func (s Shrunk) Summary(original Result) string {
	switch {
	case s.Flaky:
		return "the same faults did not fail again, so the test is not deterministic and cannot be shrunk; " +
			"look for state that its runs share, map iteration, or goroutines that race outside the world"
	case s.Runs == 0:
		return "not shrunk: there was no time for it (-muster.shrink, -timeout)"
	}
	text := fmt.Sprintf("shrunk in %d runs from %s to %s", s.Runs, original.size(), s.size())
	if !s.Thorough {
		text += "; more time (-muster.shrink, -timeout) may make it smaller"
	}
	return text
}

func (r Result) size() string {
	faults, calls := len(r.Actual.Faults()), r.Actual.Load.calls()
	if len(r.Actual.Load) == 0 {
		return words.Counted(faults, "fault")
	}
	return words.Counted(faults, "fault") + " and " + words.Counted(calls, "client call")
}

// Story returns a failed execution's faults up to its first failure, with the operations if they are few, and then that
// failure.
func (r Result) Story() string {
	type line struct {
		at   time.Duration
		text string
	}
	var lines []line
	few := len(r.Delays) <= maxDelays
	for _, s := range r.Injections {
		if !s.Kind.HasOnly(run.DelaysGoroutine) || !s.HadEffect || !few { // otherwise the delay says it all
			lines = append(lines, line{s.At, DescribeInjection(s)})
		}
		if s.Losses != "" {
			lines = append(lines, line{s.At, s.Losses})
		}
	}
	for _, d := range r.Delays {
		if few {
			lines = append(lines, line{d.T, d.String()})
		}
	}
	if ops := r.ops(); len(ops) <= maxOperations {
		for _, o := range ops {
			lines = append(lines, line{o.Invoked, o.String()})
		}
	}
	failure := r.Failures()[0]
	end := r.timeOf(failure)
	lines = slices.DeleteFunc(lines, func(l line) bool { return l.at > end })
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var text strings.Builder
	if earlier := len(lines) - maxLines; earlier > 0 {
		fmt.Fprintf(&text, "%11s  %s\n", "…", words.Counted(earlier, "earlier step"))
		lines = lines[earlier:]
	}
	for _, l := range lines {
		fmt.Fprintf(&text, "%9.3f s  %s\n", l.at.Seconds(), l.text)
	}
	fmt.Fprintf(&text, "%9.3f s  %s", end.Seconds(), strings.ReplaceAll(Describe(failure), "\n", "\n"+margin))
	return text.String()
}

// Brief describes a failed execution, with the faults that preceded its first failure.
func (r Result) Brief() brief.Brief {
	b := brief.Of(run.Run{}, r.verdictsByProperty())
	if len(b.Items) == 0 || len(b.Items[0].Before.Events) > 0 {
		return b
	}
	end, before := r.timeOf(r.Failures()[0]), &b.Items[0].Before
	for _, s := range slices.Backward(r.Injections) {
		if s.At <= end && s.HadEffect && s.Skipped == "" {
			text := fmt.Sprintf("At %s: %s.", words.Tenths(s.At), s.Text)
			before.Events = append(before.Events, verdict.Event{T: s.At, Text: text})
		}
	}
	return b
}

// DescribeInjection returns the text of a step, and says so if it had no effect.
func DescribeInjection(s run.Injection) string {
	switch {
	case s.Skipped != "":
		return fmt.Sprintf("%s was skipped: %s", s.Text, s.Skipped)
	case !s.HadEffect:
		return fmt.Sprintf("%s had no effect: %s", s.Text, s.Evidence)
	}
	return s.Text
}

// Describe returns a failure as the test's log shows it, with the operations or stacks that it cites.
func Describe(v verdict.Verdict) string {
	var lines []string
	switch {
	case len(v.Evidence) == 0:
		return v.Reason
	case v.Property == verdict.Asserted:
		return v.Evidence[0].Text
	case v.Property == verdict.Unblocked:
		for _, e := range v.Evidence {
			lines = append(append(lines, e.Text), strings.Split(e.Stack, "\n")...)
		}
	case len(v.Incidents) > 0 && v.Incidents[0].AtFault != "":
		for _, e := range v.Evidence {
			lines = append(lines, e.Text)
			if e.Stack != "" {
				lines = append(lines, strings.Split(e.Stack, "\n")...)
			}
		}
	case v.Evidence[0].Orders != "":
		for _, e := range append(slices.Clone(v.Evidence[1:]), v.Evidence[0]) {
			lines = append(lines, e.Text)
		}
	default:
		return v.Reason
	}
	return strings.Join(append([]string{v.Reason + ":"}, lines...), "\n  ")
}
