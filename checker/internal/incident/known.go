package incident

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/verdict"
	"muster/model/run"
)

// MarkKnown applies a run's known failures to its unexpected violations, whose incidents must have their Before.
func MarkKnown(in history.Input, verdicts []verdict.Verdict) {
	r := in.Run
	var scenario struct{ Cluster struct{ Disk string } }
	_ = json.Unmarshal(r.Details, &scenario) // a run without a scenario has the default disk
	possible := slices.DeleteFunc(slices.Clone(r.Known.Failures), func(f run.KnownFailure) bool {
		return f.Disk != "" && f.Disk != cmp.Or(scenario.Cluster.Disk, "ext4")
	})
	for n := range verdicts {
		if v := &verdicts[n]; !v.AsExpected() && len(v.Incidents) > 0 {
			markKnown(in, possible, v)
		}
	}
	knownExit := verdict.EndedByKnown(r, verdicts)
	for n, v := range verdicts {
		if knownExit && v.Outcome == verdict.Undecided && v.Cause != verdict.CauseCheckerFailed {
			verdicts[n].Known = true
		}
	}
}

// markKnown marks the incidents of one verdict. If some remain, the verdict is then about the worst of those, so that
// searches and shrinking follow the new failure.
func markKnown(in history.Input, accepted []run.KnownFailure, v *verdict.Verdict) {
	var known, others []verdict.Incident
	for _, i := range v.Incidents {
		isNoViewer := func(node string) bool { return !slices.Contains(i.Viewers, node) }
		showing := slices.DeleteFunc(in.Run.Nodes(), isNoViewer)
		at := slices.IndexFunc(accepted, func(f run.KnownFailure) bool {
			fewEnough := f.MaxNodes == nil || len(showing) <= *f.MaxNodes
			return fewEnough && accepts(f, v.Property, i) && occurred(f.Since, in.Plan, i.From) &&
				logged(in, f.Logged, showing, i.To)
		})
		if at >= 0 {
			i.Known = accepted[at].Name
			known = append(known, i)
		} else {
			others = append(others, i)
		}
	}
	v.Incidents, v.Known = slices.Concat(others, known), len(others) == 0
	if len(known) > 0 && len(others) > 0 {
		v.Subject, v.Evidence = others[0].Subject, withFirst(v.Evidence, others[0].Evidence)
		v.Reason = "counting known failures too, " + v.Reason
	}
}

func accepts(f run.KnownFailure, property verdict.Property, i verdict.Incident) bool {
	start, isPrefix := strings.CutSuffix(f.Subject, "*")
	sameSubject := f.Subject == i.Subject || isPrefix && start != "" && strings.HasPrefix(i.Subject, start)
	same := f.Kind == string(i.Kind) && sameSubject && slices.Contains(f.Properties, string(property))
	preceded := len(f.After) == 0 ||
		slices.ContainsFunc(f.After, func(kind run.Kind) bool { return slices.Contains(i.Before.Faults, kind) })
	shortEnough := f.AtMost == 0 || i.Lasted() <= f.AtMost
	return same && preceded && shortEnough
}

// occurred reports whether a plan has the required fault by a time.
func occurred(required run.EarlierFault, plan run.Plan, by time.Duration) bool {
	return len(required.Faults) == 0 || slices.ContainsFunc(plan.Strikes, func(s run.Injection) bool {
		lasted := min(cmp.Or(s.Until, by), by) - s.At // negative for a later fault
		return s.Skipped == "" && slices.Contains(required.Faults, s.Kind) && lasted >= required.AtLeast
	})
}

// logged reports whether one of some nodes has logged a text by a time. No nodes stand for all. The empty text needs no
// line.
func logged(in history.Input, text string, nodes []string, by time.Duration) bool {
	if len(nodes) == 0 {
		nodes = in.Run.Nodes()
	}
	hasText := func(line run.LogLine) bool { return line.T <= by && strings.Contains(line.Text, text) }
	return text == "" ||
		slices.ContainsFunc(nodes, func(node string) bool { return slices.ContainsFunc(in.Logs[node], hasText) })
}
