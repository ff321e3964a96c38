package reports

import "time"

// This file has what only live runs show, so that an operator can match a report with other logs and dashboards.

// addresses maps the nodes of a live run to their addresses. It is empty for a simulated run.
func (r Result) addresses() map[string]string {
	all := map[string]string{}
	for _, m := range r.Run.Machines {
		if m.Role == "node" && !r.Run.Began.IsZero() {
			all[m.Name] = m.Address
		}
	}
	return all
}

// Began returns the date and time of a live run's start, in the time zone of its host, or "".
func (p runPage) Began() string {
	if p.Run.Began.IsZero() {
		return ""
	}
	if _, offset := p.Run.Began.Zone(); offset != 0 {
		return p.Run.Began.Format(time.DateTime + " UTC-07:00")
	}
	return p.Run.Began.Format(time.DateTime + " UTC")
}

// Clock returns the time of day of a moment of a live run, or "".
func (p runPage) Clock(t time.Duration) string {
	if p.Run.Began.IsZero() {
		return ""
	}
	return p.Run.Began.Add(t).Format(time.TimeOnly + ".000")
}
