package compared

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/live"
	"muster/model/run"
	"muster/model/stats"
	"muster/model/words"
)

// Question is a scenario of the comparison, with the heading of its table.
type Question struct {
	// Scenario is the scenario's name in the catalog.
	Scenario string
	// Text is the heading: "The leader is killed". Update finds a page's tables by it.
	Text string
}

// Questions returns the scenarios of the comparison, in the order of their tables.
func Questions() []Question {
	return []Question{
		{"leader-killed", "The leader is killed, and started again after the others have taken over"},
		{"zone-cut-off", "The leader's zone is cut off for 20 s, with the clients in it"},
		{"one-way-cut", "A follower does not hear the leader for 20 s, which hears it"},
		{"node-paused", "The leader is paused for 12 s"},
		{"all-restarted", "All nodes are killed at once, and started again 6 s later"},
		{"silent-clients", "Three of six clients die silently"},
		{"long-isolation", "A follower is cut off from the other nodes for 43 s"},
	}
}

// Row is what one registry did in one scenario.
type Row struct {
	Scenario, Registry string
	// Folder holds the first of the runs, and Command repeats that run.
	Folder  run.Folder
	Command string
	Outages []Outage
	// Loads are the host's load averages, run by run.
	Loads []string
	// Hosts are the measured loads of the runs that have one.
	Hosts []run.HostLoad
	// Unmeasured has the reason for each run whose faults did not happen. Such a run has no outage.
	Unmeasured []string
}

// ErrNotMeasured is wrapped by the error for a run whose faults did not happen, so that its figures would mislead.
var ErrNotMeasured = errors.New("not measured")

// Add measures a judged run and adds it to the row. If the error wraps ErrNotMeasured, the row has the reason instead.
func (r *Row) Add(folder run.Folder) error {
	outage, err := Measure(folder)
	if err != nil {
		return err
	}
	made, err := folder.ReadRun()
	if err != nil {
		return err
	}
	plan, err := folder.ReadPlan()
	if err != nil {
		return err
	}
	why := missedFault(plan)
	if r.Folder == "" || len(r.Outages) == 0 && why == "" {
		r.Folder, r.Command = folder, made.Replay
	}
	if why != "" {
		r.Unmeasured = append(r.Unmeasured, why)
		return fmt.Errorf("%w: %s", ErrNotMeasured, why)
	}
	r.Outages, r.Loads = append(r.Outages, outage), append(r.Loads, made.Options[live.OptionLoad])
	if made.Host != nil {
		r.Hosts = append(r.Hosts, *made.Host)
	}
	return nil
}

// missedFault returns why a run does not answer its question, or "": a fault was skipped, or none had an effect.
func missedFault(plan run.Plan) string {
	faults := slices.DeleteFunc(slices.Clone(plan.Injections), func(s run.Injection) bool { return !s.Harms() })
	for _, fault := range faults {
		if fault.Skipped != "" {
			return fmt.Sprintf("%s was not injected: %s", fault.Text, fault.Skipped)
		}
	}
	if len(faults) > 0 && !slices.ContainsFunc(faults, func(s run.Injection) bool { return s.HadEffect }) {
		return fmt.Sprintf("%s had no effect: %s", faults[0].Text, faults[0].Evidence)
	}
	return ""
}

// Columns returns the column headings: for a row's registry, its Cells and its command.
func Columns() []string {
	return []string{
		"", "could not register", "could not read", "dead instances listed", "live instances missing",
		"writes lost or stale", "non-monotonic reads", "runs", "again",
	}
}

// Legend says what the columns mean.
func Legend() []string {
	return []string{
		"Could not register, could not read: a client's longest period of failed attempts, for the median client and " +
			"the worst one. Dead instances listed: the longest time after their last sign of life. " +
			"Live instances missing: the longest gap, and how many it concerned. Writes lost or stale: a list " +
			"lacked an acknowledged persistent write for longer than the faults explain. Non-monotonic reads: a " +
			"client read older data than it had read before.",
		"Figures are medians over the runs, with the range in brackets. " + nothing +
			" means not guaranteed or not measured.",
		"Other load is the share of the host's processors that other processes used in the busiest ten seconds. " +
			"The times of an OVERLOADED run may reflect the host rather than the registry.",
	}
}

// Cells returns the figures of a row that has at least one run, measured or not.
func (r Row) Cells() []string {
	if len(r.Outages) == 0 {
		reason := fmt.Sprintf("%v: %s", ErrNotMeasured, strings.ReplaceAll(r.Unmeasured[0], "|", "/"))
		return []string{reason, nothing, nothing, nothing, nothing, nothing, r.runs()}
	}
	return []string{
		clients(r.Outages, func(o Outage) []time.Duration { return o.Registering }),
		clients(r.Outages, func(o Outage) []time.Duration { return o.Reading }),
		dead(r.Outages), missing(r.Outages), lost(r.Outages), back(r.Outages), r.runs(),
	}
}

// runs returns the number of runs and, for live ones, how busy other processes kept the host.
func (r Row) runs() string {
	text := strconv.Itoa(len(r.Outages))
	if len(r.Unmeasured) > 0 {
		text += fmt.Sprintf(", %d %v", len(r.Unmeasured), ErrNotMeasured)
	}
	if len(r.Hosts) == 0 {
		return text
	}
	overloaded, peak := 0, 0.0
	for _, host := range r.Hosts {
		peak = max(peak, host.Others.Peak/float64(host.Processors))
		if host.Overloaded != "" {
			overloaded++
		}
	}
	if overloaded > 0 {
		text += fmt.Sprintf(", %d OVERLOADED", overloaded)
	}
	return fmt.Sprintf("%s (other load %.0f %%)", text, 100*peak)
}

// Write writes a table for each question that has rows.
func Write(w io.Writer, rows []Row) error {
	_, err := io.WriteString(w, tablesOf(rows).String())
	return err
}

// Update merges rows into tables that Write wrote earlier. Each replaces the row of the same question and registry, and
// all other rows stay.
func Update(written string, rows []Row) string {
	t := parseTables(written)
	t.put(tablesOf(rows))
	return t.String()
}

// nothing marks a cell that was not measured or is not guaranteed.
const nothing = "–"

// clients formats the longest outage of the median client and of the worst one, as medians over the runs.
func clients(outages []Outage, of func(Outage) []time.Duration) string {
	var middle, worst []time.Duration
	for _, o := range outages {
		if all := of(o); len(all) > 0 {
			middle, worst = append(middle, stats.LowerMedian(all)), append(worst, slices.Max(all))
		}
	}
	if len(worst) == 0 {
		return nothing
	}
	typical := words.Tenths(stats.LowerMedian(middle)) + ", at worst "
	if stats.LowerMedian(middle) == never {
		typical = ""
	}
	slices.Sort(worst)
	switch recovered := slices.Index(worst, never); recovered {
	case -1:
		return typical + spread(worst)
	case 0:
		return typical + verdict.NeverRecovered
	default:
		return fmt.Sprintf("%s%s in %d of %d runs", typical, verdict.NeverRecovered, len(worst)-recovered, len(worst))
	}
}

func dead(outages []Outage) string {
	var all []time.Duration
	stays := false
	for _, o := range outages {
		if o.Dead.Value > 0 {
			all = append(all, time.Duration(o.Dead.Value*float64(time.Millisecond)))
			stays = stays || o.Dead.AtLeast
		}
	}
	switch {
	case len(all) == 0:
		return nothing
	case stays:
		return "at least " + spread(all)
	}
	return spread(all)
}

func missing(outages []Outage) string {
	var counts []int
	var longest []time.Duration
	for _, o := range outages {
		counts, longest = append(counts, o.Missing), append(longest, o.MissingTime)
	}
	switch {
	case slices.Max(counts) == 0:
		return "none"
	case stats.LowerMedian(counts) == 0:
		return fmt.Sprintf("none (up to %d for %s)", slices.Max(counts), words.Tenths(slices.Max(longest)))
	}
	return fmt.Sprintf("%d for %s", stats.LowerMedian(counts), spread(longest))
}

func lost(outages []Outage) string {
	judged, violated := 0, 0
	for _, o := range outages {
		switch o.Lost {
		case verdict.Violated:
			judged, violated = judged+1, violated+1
		case verdict.Holds:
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

// spread returns the median of times, and their range if they differ.
func spread(times []time.Duration) string {
	minimum, maximum := slices.Min(times), slices.Max(times)
	if words.Tenths(minimum) == words.Tenths(maximum) {
		return words.Tenths(maximum)
	}
	return fmt.Sprintf("%s (%.1f–%.1f)", words.Tenths(stats.LowerMedian(times)), minimum.Seconds(), maximum.Seconds())
}
