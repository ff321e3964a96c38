package measure

import (
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/internal/requests"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// This file measures what wrong clocks did.
//
//	a wrong clock   |=====================================|<- recovery ->|
//	a cut                        |======|<- recovery ->|
//	                [   alone    ][      beside        ][     alone      ]

// clocks returns Account.Clocks.
func (t *tabulator) clocks(verdicts []verdict.Verdict) *account.Clocks {
	var wrong, others []facts.Span
	for _, s := range t.steps {
		if s.Kind.Family() == run.ClockFamily && !s.Assumed { // a clock that may be right shows nothing
			wrong = append(wrong, s.during)
		} else {
			others = append(others, s.during)
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	recovery := max(t.in.Bounds.Converge, t.in.Bounds.Detect)
	others = facts.Extended(others, recovery)
	var alone, beside []facts.Span
	for _, period := range facts.Extended(wrong, recovery) {
		alone = append(alone, period.Without(others)...)
		beside = append(beside, period.Within(others)...)
	}
	c := &account.Clocks{ExceededAlone: exceedsBound(verdicts, alone)}
	c.ExceededBeside = c.ExceededAlone || exceedsBound(verdicts, beside) // only the first excused case is known
	for _, period := range facts.Joined(wrong) {
		c.Alone += totalLength(period.Without(others))
		c.Beside += totalLength(period.Within(others))
	}
	for _, row := range account.Rows {
		isNew := !slices.ContainsFunc(c.Paths, func(e account.ClockEffect) bool { return e.Path == row.Path })
		if len(t.calls[row]) > 0 && isNew {
			c.Paths = append(c.Paths, t.clockEffect(row.Path, alone))
		}
	}
	return c
}

// clockEffect returns what began to go wrong on a path in some periods.
func (t *tabulator) clockEffect(path account.Path, periods []facts.Span) account.ClockEffect {
	isInside := func(at time.Duration) bool { return facts.Within(periods, at, at+facts.Noticeable) }
	effect := account.ClockEffect{Path: path}
	for _, row := range account.Rows {
		if row.Path == path {
			effect.Troubled += len(selected(t.calls[row], func(o *model.Operation) bool {
				if !troubled(o) || !isInside(o.Invoked.T) {
					return false
				}
				duties := requests.DutiesOf(t.in)
				standing, _ := duties.Standing(o)
				return standing != account.ByDesign && !duties.IsClientsFault(o)
			}))
		}
	}
	for _, v := range t.vacancies {
		if path != account.Distro && isInside(v.Span.From) {
			effect.Elections++
		}
	}
	effect.Flawed = t.worstFlaw(facts.Span{To: t.in.End()}, func(f *flaw) bool {
		// A subscriber that polls is often some seconds behind, whatever the clocks say.
		mayBePolling := f.Lists[0].Pushed() && f.Span.Length() <= t.in.Bounds.Converge
		return f.path == path && f.Late && !mayBePolling && isInside(f.Span.From)
	})
	return effect
}

// exceedsBound reports whether an incident began in some periods, or would have without a tolerance for clocks.
func exceedsBound(verdicts []verdict.Verdict, periods []facts.Span) bool {
	for _, v := range verdicts {
		for _, i := range v.Incidents {
			if facts.Within(periods, i.From, i.From) {
				return true
			}
		}
		for _, e := range v.Excused {
			if slices.Contains(clockTolerances, e.Tolerance) && facts.Within(periods, e.First.T, e.First.T) {
				return true
			}
		}
	}
	return false
}

// clockTolerances are those that apply only while a clock is wrong.
var clockTolerances = []verdict.Tolerance{verdict.WallClock, verdict.DriftedTimer, verdict.TokenClock}
