package scenarios

import (
	"cmp"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// fillLulls makes the load light wherever nothing changes for long.
func (s *Scenario) fillLulls() {
	const lead, shortest = 2 * time.Second, 10 * time.Second
	l := &s.Load
	bounds := s.Bounds.OrDefaults()
	busy := []facts.Span{{To: l.WarmUp}}
	if s.Draw != nil {
		busy[0].To = s.Draw.Until
	} else if len(s.Plan) == 0 || l.Variety.AddsClients() {
		busy[0].To = cmp.Or(l.Stop, s.Lasts)
	}
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		span := facts.Span{From: step.At, To: step.end()}
		if step.Fault.keepsChanging() {
			span.To, _ = undoneAt(i)
		}
		if !step.Fault.Kind.Ends() { // the figures of a failover need frequent calls
			span.To = max(span.To, step.At+bounds.Elect-2*bounds.Sync)
		}
		busy = append(busy, span)
	}
	for _, client := range l.Scripted {
		for _, action := range client.Actions {
			busy = append(busy, facts.Span{From: action.At, To: action.At})
		}
	}
	for i := range busy {
		busy[i].From -= lead
		busy[i].To += 2 * bounds.Sync
	}
	l.Lulls = nil
	for _, idle := range (facts.Span{To: s.Lasts}).Without(facts.Joined(busy)) {
		switch {
		case idle.Length() < shortest || len(l.Lulls) >= maxPeriods:
		case idle.To == s.Lasts:
			l.Lulls = append(l.Lulls, model.Lull{From: idle.From})
		default:
			l.Lulls = append(l.Lulls, model.Lull{From: idle.From, For: idle.Length()})
		}
	}
}

// keepsChanging reports whether a fault may have a new effect at any time, as a flapping link or a failing disk does.
func (f Fault) keepsChanging() bool {
	failing := f.Kind.MayCauseExit() && !f.Kind.Stops()
	return f.Period > 0 || f.Share > 0 || failing || f.Kind.Family() == run.SchedulingFamily
}
