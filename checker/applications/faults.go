package applications

import (
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Calm returns the periods of a run in which discovery must recover, in order. Each step ends one. None overlaps a
// fault, unless that has only stopped applications or a minority of the nodes for good. Applications that know only one
// node need them all.
func Calm(r run.Run, a model.Applications, steps []run.Injection) []facts.Span {
	spare := (len(r.Nodes()) - 1) / 2
	commands := a.Provider + a.Consumer
	if strings.Contains(commands, "{server}") || strings.Contains(commands, "{host}") {
		spare = 0
	}
	var disturbed []facts.Span
	var stopped []string
	for _, s := range steps {
		if s.Skipped != "" {
			continue
		}
		period := facts.Span{From: s.At, To: max(s.At, s.Until)}
		if s.Began > 0 {
			period.From = s.Began
		}
		if facts.OutlastsRun(s) && s.Kind.NeedsBoot() {
			stopped = append(stopped, slices.DeleteFunc(slices.Clone(s.Machines), r.HasApplication)...)
		}
		isSurvivable := s.Kind.NeedsBoot() && len(stopped) <= spare
		if facts.OutlastsRun(s) && !isSurvivable {
			period.To = facts.Never
		}
		disturbed = append(disturbed, period)
	}
	var calm []facts.Span
	from := time.Duration(0)
	for _, period := range disturbed {
		if period.From > from {
			calm = append(calm, facts.Span{From: from, To: period.From})
		}
		from = max(from, period.To)
	}
	if from < facts.Never {
		calm = append(calm, facts.Span{From: from, To: facts.Never})
	}
	return calm
}

// LastChange returns when the last of some steps began or ended.
func LastChange(steps []run.Injection) (at time.Duration) {
	for _, s := range steps {
		if s.Skipped == "" {
			at = max(at, s.At, s.Until)
		}
	}
	return at
}
