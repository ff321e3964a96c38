package reports

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports/opening"
)

// study holds runs that differ only in their seeds and in the values of --vary. Without --vary it has no fields, and
// one combination.
type study struct {
	title  string
	fields []string
	// combinations are sorted by their values.
	combinations []combination
	objectives   []verdict.Property
}

// combination holds the runs that have the same values, sorted by seed.
type combination struct {
	run.Variation
	results []Result
}

// studyOf identifies the study of a varied run. Runs of different programs must not share a table.
func studyOf(r Result) string {
	programs := sha256.New()
	for _, guest := range r.Run.Guests {
		programs.Write([]byte(guest.SHA256))
	}
	return fmt.Sprintf("%s-%.3x", r.Run.Varied.Study, programs.Sum(nil))
}

// studies sorts results into studies.
func studies(results []Result) (all []study) {
	byStudy := map[string][]Result{}
	for _, r := range results {
		name := "" // the fields are part of it, so that even a damaged run.json gives no row without a value
		for _, value := range r.Run.Varied.Values {
			name += strconv.Quote(studyOf(r) + value.Field)
		}
		byStudy[name] = append(byStudy[name], r)
	}
	for _, name := range slices.Sorted(maps.Keys(byStudy)) {
		if name != "" {
			all = append(all, newStudy(groups(byStudy[name])))
			continue
		}
		for _, g := range groups(byStudy[name]) {
			all = append(all, newStudy([]group{g}))
		}
	}
	slices.SortStableFunc(all, func(a, b study) int { return cmp.Compare(a.title, b.title) })
	return all
}

// newStudy returns the study that has a combination for each group. Its title says only what all groups share.
func newStudy(all []group) (s study) {
	shared := all[0]
	shared.nodes = all[0].results[0].unvaried().Nodes()
	for _, g := range all {
		if g.profile != shared.profile {
			shared.profile = ""
		}
		if g.protocol != shared.protocol {
			shared.protocol = ""
		}
		if g.results[0].unvaried().Nodes() != shared.nodes {
			shared.nodes = ""
		}
		s.combinations = append(s.combinations, combination{g.results[0].Run.Varied, g.results})
	}
	slices.SortStableFunc(s.combinations, func(a, b combination) int { return compareValues(a.Values, b.Values) })
	s.title = shared.title()
	for _, value := range s.combinations[0].Values {
		s.fields = append(s.fields, value.Field)
	}
	results := s.results()
	s.objectives = slices.DeleteFunc(group{results: results}.properties(), func(name verdict.Property) bool {
		return !slices.ContainsFunc(results, func(r Result) bool {
			v, _ := r.verdict(name)
			return v.Objective != nil
		})
	})
	return s
}

// unvaried returns the result without its record of --vary.
func (r Result) unvaried() Result {
	r.Run.Varied = run.Variation{}
	return r
}

// results returns the runs of all combinations.
func (s study) results() (all []Result) {
	for _, c := range s.combinations {
		all = append(all, c.results...)
	}
	return all
}

// varies reports whether the study compares several values.
func (s study) varies() bool { return len(s.combinations) > 1 }

// severalSeeds reports whether some combination has several runs.
func (s study) severalSeeds() bool { return len(s.results()) > len(s.combinations) }

// mainFigures take the place of the objectives in a scenario that has none.
var mainFigures = []verdict.Property{
	"dead_listed", "live_missing", "change_delay", "write_outage", "read_outage", "failed_calls", "elections",
}

// columns returns the objectives. If there are none, it returns the main figures that some run measured, and apart
// from them those that are always 0.
func (s study) columns() (shown []verdict.Property, zero []string) {
	if len(s.objectives) > 0 {
		return s.objectives, nil
	}
	all := combination{results: s.results()}
	for _, name := range mainFigures {
		switch o := all.overSeeds(name); {
		case len(o.measured) == 0:
		case o.worst().Value == 0:
			zero = append(zero, string(name))
		default:
			shown = append(shown, name)
		}
	}
	return shown, zero
}

// compareValues orders lists of values by field. Numbers and durations are in ascending order, before other texts.
func compareValues(a, b []run.Value) int {
	return slices.CompareFunc(a, b, func(a, b run.Value) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(magnitude(a.Text), magnitude(b.Text)),
			cmp.Compare(a.Text, b.Text))
	})
}

// magnitude returns the size of a finite number, or of a duration in seconds. It returns +Inf for other texts.
func magnitude(text string) float64 {
	if d, err := time.ParseDuration(text); err == nil {
		return d.Seconds()
	}
	if number, err := strconv.ParseFloat(text, 64); err == nil && -1e300 < number && number < 1e300 {
		return number
	}
	return math.Inf(1)
}

// overSeeds sums up one figure in the runs of a combination.
type overSeeds struct {
	// measured is sorted by rank. It lacks the runs that could not measure the figure.
	measured []verdict.Impact
	// worstRun has the greatest value, or else is the first run.
	worstRun Result
	// objective is nil if the figure has no limit.
	objective *verdict.Objective
	// met and missed count runs. In the others, the objective is undecided.
	runs, met, missed int
	// unmeasurable is set if the objective is not measurable in some run.
	unmeasurable bool
}

// overSeeds sums up the figure with a name.
func (c combination) overSeeds(name verdict.Property) overSeeds {
	o := overSeeds{runs: len(c.results), worstRun: c.results[0]}
	for _, r := range c.results {
		var measured *verdict.Impact
		if at := slices.IndexFunc(r.Figures.Impacts, func(i verdict.Impact) bool { return i.Name == name }); at >= 0 {
			measured = &r.Figures.Impacts[at]
		}
		if v, _ := r.verdict(name); v.Objective != nil {
			o.objective, measured = cmp.Or(o.objective, v.Objective), v.Objective.Measured
			o.unmeasurable = o.unmeasurable || v.Cause == verdict.CauseNotMeasurable
			switch v.Outcome {
			case verdict.Holds:
				o.met++
			case verdict.Violated:
				o.missed++
			}
		}
		if measured == nil {
			continue
		}
		at, _ := slices.BinarySearchFunc(o.measured, verdict.Rank(*measured),
			func(i verdict.Impact, value float64) int { return cmp.Compare(verdict.Rank(i), value) })
		if at == len(o.measured) {
			o.worstRun = r
		}
		o.measured = slices.Insert(o.measured, at, *measured)
	}
	return o
}

// link returns the address of the worst value's lapse, given that of each run's page. It is "" without a page.
func (o overSeeds) link(linkOf func(Result) string) string {
	page := linkOf(o.worstRun)
	if page == "" || len(o.measured) == 0 {
		return page
	}
	return page + opening.LinkToImpact(new(o.worst()))
}

// outcome is Holds only if every run met the objective.
func (o overSeeds) outcome() verdict.Outcome {
	switch {
	case o.missed > 0:
		return verdict.Violated
	case o.met < o.runs:
		return verdict.Undecided
	}
	return verdict.Holds
}

// mood returns the CSS class of the outcome, or "" without an objective.
func (o overSeeds) mood() string {
	if o.objective == nil {
		return ""
	}
	return mood(verdict.Verdict{Outcome: o.outcome(), Expected: verdict.Holds})
}

func stillGrowing(i verdict.Impact) bool { return i.AtLeast }

// median needs a measured run. As in the table, it is the value of one run: the lower of two in the middle. It is a
// lower bound if a value up to there is one.
func (o overSeeds) median() verdict.Impact {
	middle := (len(o.measured) - 1) / 2
	median := o.measured[middle]
	median.AtLeast = slices.ContainsFunc(o.measured[:middle+1], stillGrowing)
	return median
}

// worst needs a measured run. It is a lower bound if any value is one.
func (o overSeeds) worst() verdict.Impact {
	worst := o.measured[len(o.measured)-1]
	worst.AtLeast = slices.ContainsFunc(o.measured, stillGrowing)
	return worst
}

// impactCell formats an impact for a table: "181.0 s", or "≥45.0 s" for a lower bound.
func impactCell(i verdict.Impact) string {
	if i.AtLeast && !i.NeverRecovered {
		return "≥" + verdict.FormatImpact(i.Value, i.Unit)
	}
	return i.String()
}

// parts returns the texts of a table's cell: the value, or with several seeds the median, the worst value and the share
// of runs that met the objective.
func (o overSeeds) parts(severalSeeds bool) (parts []string) {
	switch {
	case len(o.measured) == 0 && o.unmeasurable:
		parts = []string{verdict.NotMeasurable}
	case len(o.measured) == 0:
		parts = []string{"not measured"}
	case severalSeeds:
		parts = []string{impactCell(o.median()), impactCell(o.worst())}
	default:
		parts = []string{impactCell(o.worst())}
	}
	if o.objective == nil {
		return parts
	}
	parts[0] = symbol(o.outcome()) + " " + parts[0]
	if severalSeeds {
		parts = append(parts, strconv.Itoa(o.met)+" of "+strconv.Itoa(o.runs))
	}
	return parts
}

// legend explains the parts of the cells, or returns "" if a cell has only one.
func (s study) legend() string {
	switch {
	case !s.severalSeeds():
		return ""
	case len(s.objectives) == 0:
		return "Cells have the median / the worst value."
	}
	return "Cells have the median / the worst value / the runs that met the objective."
}

// limit returns an objective's limit for the head of its column.
func (s study) limit(name verdict.Property) string {
	limits := map[float64]bool{}
	text := ""
	for _, c := range s.combinations {
		if o := c.overSeeds(name).objective; o != nil {
			limits[o.Limit], text = true, limitText(o)
		}
	}
	if len(limits) > 1 {
		return "limit varies"
	}
	return text
}
