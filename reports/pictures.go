package reports

import (
	"maps"
	"slices"
	"time"

	"muster/checker/account"
	"muster/model"
	"muster/model/run"
	"muster/reports/plots"
)

// outcomeOf returns how an operation ended. A swap that found another value is no sign of trouble.
func outcomeOf(o *model.Operation) plots.Outcome {
	switch {
	case account.Succeeded(o):
		return plots.OK
	case o.Completed.Phase == model.Fail:
		return plots.Fail
	}
	return plots.Unknown
}

// pictures draws every plot for which the folder has data.
func (s *shownRun) pictures() []plots.Picture {
	var all []plots.Picture
	if len(s.applications) > 0 {
		all = append(all, plots.Applications(s.timeline, s.applications))
	}
	var titles []string
	var timed []plots.Operation
	var available []plots.Available
	for _, row := range account.Rows {
		if len(s.calls()[row]) == 0 {
			continue
		}
		available = append(available, s.availability(row))
		title := row.Title()
		titles = append(titles, title)
		for _, o := range s.calls()[row] {
			timed = append(timed, plots.Operation{
				Kind: title, Invoked: o.Invoked.T, Took: o.Completed.T - o.Invoked.T, Outcome: outcomeOf(o),
			})
		}
	}
	if len(available) > 0 {
		all = append(all, plots.Availability(s.timeline, available))
	}
	if len(timed) > 0 {
		all = append(all, plots.Latency(s.timeline, titles, timed))
	}
	if len(s.events) > 0 && !s.fromTest() {
		all = append(all, plots.Lanes(s.timeline, s.lanes()))
	}
	if views := s.views(); slices.ContainsFunc(views, func(v plots.NodeViews) bool { return len(v.Views) > 0 }) {
		all = append(all, plots.Views(s.timeline, views))
	}
	// Clocks that were always correct need no picture.
	if slices.ContainsFunc(s.clocks, func(c run.ClockSample) bool { return c.Offset != 0 }) {
		all = append(all, plots.Clocks(s.timeline, s.offsets()))
	}
	return all
}

// availability counts the calls of a row per second, and adds the outages of the row's clients.
func (s *shownRun) availability(row account.Row) plots.Available {
	byStart := map[time.Duration]plots.Second{}
	for _, o := range s.calls()[row] {
		start := o.Invoked.T.Truncate(time.Second)
		second := byStart[start]
		second.At = start
		switch outcomeOf(o) {
		case plots.OK:
			second.OK++
		case plots.Fail:
			second.Fail++
		default:
			second.Unknown++
		}
		byStart[start] = second
	}
	available := plots.Available{Kind: row.Title()}
	for _, start := range slices.Sorted(maps.Keys(byStart)) {
		available.Seconds = append(available.Seconds, byStart[start])
	}
	for _, l := range s.lapses() {
		if l.Kind == account.Stopped && l.Row == row && l.IsOutage() {
			available.Outages = append(available.Outages, plots.Outage{From: l.From, Until: l.To})
		}
	}
	return available
}

// offsets groups the clock samples by machine, in the order of run.json.
func (s *shownRun) offsets() []plots.Clock {
	var clocks []plots.Clock
	at := map[string]int{}
	for _, m := range s.Run.Machines {
		at[m.Name] = len(clocks)
		clocks = append(clocks, plots.Clock{Machine: m.Name})
	}
	for _, sample := range s.clocks {
		i, known := at[sample.Machine]
		if !known {
			i = len(clocks)
			at[sample.Machine] = i
			clocks = append(clocks, plots.Clock{Machine: sample.Machine})
		}
		clocks[i].Samples = append(clocks[i].Samples, plots.Offset{At: sample.T, Offset: sample.Offset})
	}
	return slices.DeleteFunc(clocks, func(c plots.Clock) bool { return len(c.Samples) == 0 })
}
