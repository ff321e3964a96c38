package reports

import (
	"fmt"
	"strings"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/words"
)

// shownOperations is a row of the table of operations.
type shownOperations struct {
	Kind                    string
	OK, Failed, Unknown     int
	P50, P95, P99, Max      string
	Unavailable, Longest    string
	NodesUnavailable, Times string
}

// shownImpact is a row of the table of impacts. Limit and Mood are empty without an objective. Only the page of a run
// with applications shows Describes.
type shownImpact struct{ Name, Value, Limit, Mood, AtNodes, AtSubscribers, Meaning, Worst, Describes string }

func impactsOf(r Result) (rows []shownImpact) {
	for _, impact := range r.Figures.Impacts {
		optional := func(value *float64) string {
			if value == nil {
				return ""
			}
			return verdict.FormatImpact(*value, impact.Unit)
		}
		row := shownImpact{
			Name: string(impact.Name), Value: impact.String(), AtNodes: optional(impact.AtNodes),
			AtSubscribers: optional(impact.AtSubscribers), Describes: describedBy(impact.Name),
		}
		if meaning := measure.ImpactMeaning(impact.Name); meaning != "" {
			row.Meaning = words.Capitalized(meaning)
		}
		if impact.Worst != nil {
			row.Worst = impact.Worst.Text
		}
		if v, limited := r.verdict(impact.Name); limited && v.Objective != nil {
			row.Limit, row.Mood = optional(&v.Objective.Limit), runMood(v)
		}
		rows = append(rows, row)
	}
	return rows
}

// keyFigures returns the figures that a reader looks for first.
func keyFigures(f measure.Figures) []pair {
	var key []pair
	for _, failover := range f.Failovers {
		key = append(key, pair{"new leader after " + failover.Text, asInTable(failover.Elected)})
		if failover.Write != nil {
			key = append(key, pair{"first write after " + failover.Text, asInTable(*failover.Write)})
		}
	}
	for _, fault := range f.FailedFailovers {
		key = append(key, pair{"writes after " + fault, verdict.NeverRecovered})
	}
	for _, o := range f.Operations {
		if o.Unavailable.Total > 0 {
			key = append(key, pair{kindName(o.Kind) + " unavailable", totalOutage(o.Unavailable)})
		}
	}
	if f.Convergence != nil {
		key = append(key, pair{"convergence after the last fault", asInTable(*f.Convergence)})
	}
	if f.Harm != nil {
		key = append(key, harmFigures(*f.Harm)...)
	}
	return key
}

// harmFigures returns the harm that occurred.
func harmFigures(h measure.Harm) (key []pair) {
	if h.Probe != nil {
		key = append(key, pair{"longest outage of the failover probe", longestOutage(h.Probe.Unavailable)})
	}
	if h.PushDelay != nil {
		key = append(key, pair{"median delay of a push", milliseconds(h.PushDelay.P50)})
	}
	add := func(state string, seconds float64) {
		if seconds > 0 {
			key = append(key, pair{"instance-seconds " + state, fmt.Sprintf("%.1f", seconds)})
		}
	}
	add("missing", h.Missing)
	add("alive but unhealthy", h.Unhealthy)
	add("dead but listed", h.Dead)
	add("stale", h.Stale)
	return key
}

// operationsOf returns the rows of the table of operations.
func operationsOf(f measure.Figures) []shownOperations {
	var rows []shownOperations
	for _, o := range f.Operations {
		row := shownOperations{Kind: kindName(o.Kind), OK: o.OK, Failed: o.Failed, Unknown: o.Unknown}
		if o.Latency != nil {
			row.P50, row.P95 = milliseconds(o.Latency.P50), milliseconds(o.Latency.P95)
			row.P99, row.Max = milliseconds(o.Latency.P99), milliseconds(o.Latency.Max)
		}
		if n := len(o.Unavailable.Windows); n > 0 {
			row.Unavailable = totalOutage(o.Unavailable)
			row.Longest = longestOutage(o.Unavailable)
			row.Times = times(n)
		}
		var nodes []string
		for _, node := range o.NodesUnavailable {
			if node.Total > 0 {
				nodes = append(nodes, fmt.Sprintf("%s\u00a0%s", node.Node, totalOutage(node.Unavailability)))
			}
		}
		row.NodesUnavailable = strings.Join(nodes, ", ")
		rows = append(rows, row)
	}
	return rows
}

func totalOutage(u measure.Unavailability) string {
	return asInTable(verdict.OrNever(u.Total, u.NeverRecovered))
}

func longestOutage(u measure.Unavailability) string {
	return asInTable(verdict.OrNever(u.Longest, u.NeverRecovered))
}

// asInTable is like milliseconds, but rounds seconds to tenths, as the table and the objectives do.
func asInTable(ms float64) string {
	if ms < 1000 || verdict.IsNever(ms) {
		return milliseconds(ms)
	}
	return fmt.Sprintf("%.1f\u00a0s", ms/1000)
}

// milliseconds formats a time with a non-breaking space before the unit. From 1 s on the unit is seconds.
func milliseconds(ms float64) string {
	switch {
	case verdict.IsNever(ms):
		return verdict.NeverRecovered
	case ms == 0:
		return "0\u00a0s"
	case ms >= 1000:
		return fmt.Sprintf("%.2f\u00a0s", ms/1000)
	}
	return strings.TrimSuffix(fmt.Sprintf("%#.3g", ms), ".") + "\u00a0ms"
}

// figureName returns a figure's display name, without its unit.
func figureName(name string) string {
	return strings.ReplaceAll(strings.TrimSuffix(name, "_ms"), "_", " ")
}

// quantity formats a value with its unit, to about four digits.
func quantity(value float64, unit string) string {
	if verdict.IsNever(value) {
		return verdict.NeverRecovered
	}
	text := fmt.Sprintf("%.4g", value)
	if value >= 1000 || value <= -1000 {
		text = fmt.Sprintf("%.0f", value)
	}
	if unit == "" {
		return text
	}
	return text + " " + unit
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}
