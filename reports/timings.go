package reports

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"

	"muster/model/run"
	"muster/model/timing"
	"muster/model/words"
	"muster/reports/plots"
)

// The files that WriteTimings writes.
const (
	TimingsFile         = "timings.html"
	TimingsMarkdownFile = "timings.md"
	TimingsDataFile     = "timings.json"
)

// Timings holds the results of experiments beside measurements of a real cluster.
type Timings struct {
	// Source says how the real cluster was measured.
	Source string `json:"source"`
	// AsNacos is set if the nodes behaved as Nacos.
	AsNacos bool `json:"as_nacos,omitempty"`
	// NacosRelease is the release that they imitated, if one was named.
	NacosRelease string `json:"nacos_release,omitempty"`
	// Defects are the defects enabled in the nodes.
	Defects []string `json:"defects,omitempty"`
	// Experiments are in the order in which they ran.
	Experiments []TimedExperiment `json:"experiments"`
	// Rows are the figures of all of them.
	Rows []timing.Row `json:"rows"`
	// Omitted names the experiments that were asked for and not measured.
	Omitted []run.Omission `json:"omitted,omitempty"`
}

// TimedExperiment describes one experiment.
type TimedExperiment struct {
	Name  string `json:"name"`
	Claim string `json:"claim"`
	Runs  int    `json:"runs"`
}

// WriteTimings writes the page, its pictures and its data into the folder out.
func WriteTimings(ctx context.Context, out string, t Timings) error {
	shown := timingsPage{Timings: t, Missing: OmissionLines(t.Omitted)}
	count := timing.Count(t.Rows)
	shown.Headline, shown.Mood = tallied(count), "good"
	if count.Unexplained() > 0 || count.Compared == 0 || len(t.Omitted) > 0 {
		shown.Mood = "unsure"
	}
	shown.Within, shown.Kinds, shown.Rule, shown.Worse = count.Within, kinds(count), timing.Criteria, worse(count)
	for _, e := range t.Experiments {
		shown.Shown = append(shown.Shown, timedExperiment(e, t.Rows))
	}
	body, err := page("timings.html", shown)
	if err != nil {
		return err
	}
	folder := run.Folder(out)
	for _, e := range shown.Shown {
		if err := writePictures(ctx, folder, e.Pictures); err != nil {
			return err
		}
	}
	if err := folder.WriteFile(TimingsFile, body); err != nil {
		return fmt.Errorf("writing the timings: %w", err)
	}
	if err := folder.WriteFile(TimingsMarkdownFile, t.markdown()); err != nil {
		return fmt.Errorf("writing the timings: %w", err)
	}
	return folder.WriteJSON(TimingsDataFile, t)
}

// tallied formats a tally.
func tallied(count timing.Tally) string {
	text := fmt.Sprintf("%d of %s within the measured spread",
		count.Within, words.Counted(count.Compared, "figure"))
	for _, k := range kinds(count) {
		text += fmt.Sprintf(", %d %s", k.Count, k.Kind)
	}
	return text + fmt.Sprintf(", %d unexplained", count.Unexplained())
}

// worse returns the sentence about worst cases.
func worse(count timing.Tally) string {
	return fmt.Sprintf("The worst simulated value is worse than the worst measured one in %d of %s.",
		count.Worse, words.Counted(count.Compared, "figure"))
}

// countedKind is how many rows differ for reasons of a kind.
type countedKind struct {
	Kind  timing.Kind
	Count int
}

func kinds(count timing.Tally) []countedKind {
	var counted []countedKind
	for _, kind := range timing.Kinds() {
		if n := count.Explained[kind]; n > 0 {
			counted = append(counted, countedKind{kind, n})
		}
	}
	return counted
}

// timingsPage is what the template timings.html shows.
type timingsPage struct {
	Timings
	Headline, Mood string
	Missing        []string
	// Within counts the figures that agree. Kinds counts the others by reason.
	Within      int
	Kinds       []countedKind
	Rule, Worse string
	Shown       []shownExperiment
}

type shownExperiment struct {
	TimedExperiment
	Headline string
	Pictures []shownPicture
	Rows     []shownTiming
	// Reasons has the first row of each reason, in order.
	Reasons []shownTiming
}

type shownTiming struct {
	timing.Row
	MeasuredText, SimulatedText, Mood string
	// Number is the number of the row's reason, from 1; 0 if it has none.
	Number int
}

func timedExperiment(e TimedExperiment, rows []timing.Row) shownExperiment {
	one := shownExperiment{TimedExperiment: e}
	rows = slices.DeleteFunc(slices.Clone(rows), func(r timing.Row) bool { return r.Experiment != e.Name })
	one.Headline = tallied(timing.Count(rows))
	var pairs []plots.Pair
	var reasons reasonList
	for _, r := range rows {
		shown := shownTiming{r, r.Measured.String(), r.Simulated.String(), timingMood(r), reasons.number(r)}
		one.Rows = append(one.Rows, shown)
		if len(reasons) > len(one.Reasons) {
			one.Reasons = append(one.Reasons, shown)
		}
		pair := plots.Pair{Name: r.Quantity + ", " + r.At, One: extent(r.Measured), Other: extent(r.Simulated)}
		if r.Differs() {
			pair.Name += " · " + string(r.Standing())
		}
		if r.Unit == "" && (pair.One != nil || pair.Other != nil) {
			pairs = append(pairs, pair)
		}
	}
	short, long := atScale(pairs)
	picture := func(title, suffix string, pairs []plots.Pair) {
		if len(pairs) > 0 {
			one.Pictures = append(one.Pictures,
				shownPicture{Picture: plots.Beside("timing-"+anchor(e.Name)+suffix, title,
					"Bars run from the minimum to the worst value, with a line at the median. Events that never "+
						"happened have no bar.", "seconds",
					"measured", "simulated", pairs)})
		}
	}
	picture(e.Name, "", short)
	picture(e.Name+": longer times", "-longer", long)
	return one
}

// scaleStep is the ratio above which long times get a separate picture. They would shrink the others to dots.
const scaleStep = 3

// atScale splits pairs at the largest ratio between neighbouring maxima, if that is at least scaleStep.
func atScale(pairs []plots.Pair) (short, long []plots.Pair) {
	var maximum []float64
	for _, p := range pairs {
		maximum = append(maximum, p.Most())
	}
	slices.Sort(maximum)
	limit, widest := math.Inf(1), float64(scaleStep)
	for i := 1; i < len(maximum); i++ {
		if below := max(maximum[i-1], 1); maximum[i] >= widest*below {
			limit, widest = maximum[i], maximum[i]/below
		}
	}
	for _, p := range pairs {
		if p.Most() < limit {
			short = append(short, p)
		} else {
			long = append(long, p)
		}
	}
	return short, long
}

// extent returns the extent of samples, or nil if there are none.
func extent(s timing.Samples) *plots.Extent {
	all := s.Summary()
	if all.N == 0 {
		return nil
	}
	return &plots.Extent{Least: all.Least, Median: all.Median, Greatest: all.Greatest}
}

// timingMood returns the CSS class that colours a row.
func timingMood(r timing.Row) string {
	switch {
	case r.Standing() == timing.Within:
		return "good"
	case r.Unexplained():
		return "unsure"
	}
	return "quiet"
}

// TimingsTable writes the figures as a table, followed by the reasons for the figures outside the measured spread.
func TimingsTable(w io.Writer, rows []timing.Row) error {
	writer := plainTable()
	writer.AppendHeader(table.Row{timingUnits, "measured", "simulated", ""})
	experiment := ""
	var reasons reasonList
	for _, r := range rows {
		if r.Experiment != experiment {
			experiment = r.Experiment
			writer.AppendRow(table.Row{strings.ToUpper(experiment)})
		}
		writer.AppendRow(table.Row{"  " + timingName(r), r.Measured, r.Simulated, reasons.status(r)})
	}
	var below strings.Builder
	for i, r := range reasons {
		fmt.Fprintf(&below, "[%d] %s: %s\n", i+1, r.Kind, r.Reason)
	}
	count := timing.Count(rows)
	_, err := fmt.Fprintf(w, "%s\n%s%s\n%s %s\n", writer.Render(), below.String(), tallied(count),
		timing.Criteria, worse(count))
	return err
}

// timingUnits is the heading of the first column.
const timingUnits = "min / p50 / worst, seconds"

func timingName(r timing.Row) string {
	name := r.Quantity + ", " + r.At
	if r.Unit != "" {
		name += " (" + r.Unit + ")"
	}
	return name
}

// reasonList holds the first row of each distinct reason.
type reasonList []timing.Row

// number returns the number of a row's reason, from 1, adding it if it is new. It returns 0 if there is none.
func (l *reasonList) number(r timing.Row) int {
	if r.Reason == "" {
		return 0
	}
	at := slices.IndexFunc(*l, func(known timing.Row) bool { return known.Reason == r.Reason })
	if at < 0 {
		at, *l = len(*l), append(*l, r)
	}
	return at + 1
}

// status formats a row's status with the number of its reason.
func (l *reasonList) status(r timing.Row) string {
	if number := l.number(r); number > 0 {
		return fmt.Sprintf("%s [%d]", r.Standing(), number)
	}
	return string(r.Standing())
}
