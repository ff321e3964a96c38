package compared

import (
	"fmt"
	"io"
	"slices"
	"time"

	"muster/checker"
)

// Question is a scenario and what people ask that it answers.
type Question struct {
	// Scenario by its name in the catalog.
	Scenario string
	// Text is the question: "The leader is killed".
	Text string
}

// Questions returns those that the table answers, in its order.
func Questions() []Question {
	return []Question{
		{"leader-killed", "The leader is killed, and started again 20 s later"},
		{"zone-cut-off", "The leader's zone is cut off for 20 s, with the clients in it"},
		{"one-way-cut", "A follower does not hear the leader for 20 s, which hears it"},
		{"node-paused", "The leader stands still for 12 s"},
		{"all-restarted", "All nodes are killed at once, and started again 6 s later"},
		{"silent-clients", "Three of six clients die silently"},
	}
}

// Row is what one registry did in one scenario.
type Row struct {
	Scenario, Registry string
	// Command runs one of the runs again.
	Command string
	Outages []Outage
	// Loads say how busy the computer was, run by run.
	Loads []string
}

// Write writes a table for each question that there are rows of.
func Write(w io.Writer, rows []Row) error {
	_, err := io.WriteString(w, tablesOf(rows).String())
	return err
}

// Update returns what Write has written earlier with rows in the place of those of the same questions and registries.
// All others stay.
func Update(written string, rows []Row) string {
	t := parseTables(written)
	t.put(tablesOf(rows))
	return t.String()
}

// nothing stands where nothing was measured, or promised.
const nothing = "–"

// clients describes how long a client in the middle of all, and the unluckiest, tried in vain: medians over the runs.
func clients(outages []Outage, of func(Outage) []time.Duration) string {
	var middle, worst []time.Duration
	for _, o := range outages {
		if all := of(o); len(all) > 0 {
			middle, worst = append(middle, all[(len(all)-1)/2]), append(worst, all[len(all)-1])
		}
	}
	if len(worst) == 0 {
		return nothing
	}
	return seconds(median(middle)) + ", at worst " + seconds(median(worst))
}

func dead(outages []Outage) string {
	var all []time.Duration
	for _, o := range outages {
		all = append(all, o.Dead...)
	}
	if len(all) == 0 {
		return nothing
	}
	return seconds(median(all)) + ", at worst " + seconds(slices.Max(all))
}

func missing(outages []Outage) string {
	var most []int
	var longest []time.Duration
	for _, o := range outages {
		most, longest = append(most, o.Missing), append(longest, o.MissingTime)
	}
	if count := median(most); count > 0 {
		return fmt.Sprintf("%d for %s", count, seconds(median(longest)))
	}
	return "none"
}

func lost(outages []Outage) string {
	judged, violated := 0, 0
	for _, o := range outages {
		switch o.Lost {
		case checker.Violated:
			judged, violated = judged+1, violated+1
		case checker.Holds:
			judged++
		}
	}
	switch {
	case judged == 0:
		return nothing
	case violated == 0:
		return "nothing"
	}
	return fmt.Sprintf("yes, in %d of %d runs", violated, judged)
}

func back(outages []Outage) string {
	back, reads := 0, 0
	for _, o := range outages {
		back, reads = back+o.Back, reads+o.Reads
	}
	if back == 0 {
		return fmt.Sprintf("none of %d", reads)
	}
	return fmt.Sprintf("%d of %d", back, reads)
}

// median is the value in the middle, the lower one of two.
func median[T int | time.Duration](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[(len(sorted)-1)/2]
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
