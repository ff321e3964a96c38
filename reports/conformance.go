package reports

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/opening"
)

// ConformanceFile is the page that WriteConformance writes.
const ConformanceFile = "conformance.html"

// Tested is what a conformance report says about one system on one stage.
type Tested struct {
	Name    string
	Results []Result
	// NotRun names the scenarios that are not applicable.
	NotRun []run.Omission
}

// WriteConformance writes a page into out that shows, for each system, each guarantee under each family of faults. The
// run folders must be below out.
func WriteConformance(out string, systems []Tested) error {
	var data struct{ Systems []conformance }
	var all []Result
	for _, system := range systems {
		all = append(all, system.Results...)
	}
	guarantees := guaranteesOf(all) // the same rows for all, so that they can be compared
	for _, system := range systems {
		c, err := conformanceOf(out, system, guarantees)
		if err != nil {
			return err
		}
		data.Systems = append(data.Systems, c)
	}
	text, err := page("conformance.html", data)
	if err != nil {
		return err
	}
	return run.Folder(out).WriteFile(ConformanceFile, text)
}

// conformance is the matrix of one system.
type conformance struct {
	Name, Headline, Mood string
	Families             []run.Family
	Rows                 []guaranteeRow
	// Violations lists the failing runs, and Unexercised the runs that count only if they fail.
	Violations, Unexercised []linkedRun
	// Excused counts what each tolerance has excused. NotRun lists scenarios by the reason.
	Excused map[verdict.Tolerance]int
	NotRun  map[string][]string
}

type linkedRun struct{ Name, Link, Text string }

type guaranteeRow struct {
	Property  verdict.Property
	Guarantee string
	// Unpromised is set if runs left the property out, and none judged it.
	Unpromised bool
	Cells      []guaranteeCell
}

// guaranteeCell holds the verdicts on one property under one family of faults.
type guaranteeCell struct {
	// Outcome is the worst one, and Link leads to the first run that has it. Count of the Runs have it.
	Outcome     verdict.Outcome
	Link        string
	Count, Runs int
}

// worstLast orders the outcomes of a cell. An undecided run counts only if no run is decided.
var worstLast = []verdict.Outcome{verdict.Undecided, verdict.Holds, verdict.Violated}

func (c *guaranteeCell) add(outcome verdict.Outcome, link string) {
	c.Runs++
	if slices.Index(worstLast, outcome) > slices.Index(worstLast, c.Outcome) {
		c.Outcome, c.Link, c.Count = outcome, link, 0
	}
	if outcome == c.Outcome {
		c.Count++
	}
}

// Mood returns the cell's CSS class.
func (c guaranteeCell) Mood() string {
	return mood(verdict.Verdict{Outcome: c.Outcome, Expected: verdict.Holds})
}

// The columns for runs without faults, and with faults of several families.
const (
	noFaults    run.Family = "no faults"
	mixedFaults run.Family = "mixed"
)

var familyColumns = []run.Family{
	noFaults, run.NetworkFamily, run.MachineFamily, run.ClockFamily, run.DiskFamily, run.SchedulingFamily,
	run.MembershipFamily, run.DefectFamily, mixedFaults,
}

// familyOf returns the column of a plan. A machine's fault does not count beside one other family, because many faults
// show only after a restart.
func familyOf(plan run.Plan) run.Family {
	var families []run.Family
	for _, s := range plan.Injections {
		if family := s.Kind.Family(); s.Harms() && !slices.Contains(families, family) {
			families = append(families, family)
		}
	}
	if len(families) == 2 {
		families = slices.DeleteFunc(families, func(f run.Family) bool { return f == run.MachineFamily })
	}
	switch {
	case len(families) == 0:
		return noFaults
	case len(families) == 1 && slices.Contains(familyColumns, families[0]):
		return families[0]
	}
	return mixedFaults
}

// promised returns a run's verdict on a property, if that must hold.
func promised(r Result, property verdict.Property) (verdict.Verdict, bool) {
	v, isJudged := r.verdict(property)
	return v, isJudged && v.Expected == verdict.Holds
}

// unpromised reports whether a run left a property out because of its system. Two properties depend on the stage
// instead, and the catalog expects linearizable local reads of no system.
func unpromised(r Result, property verdict.Property) bool {
	return property != verdict.Released && property != verdict.Unblocked && property != verdict.LocalReads &&
		slices.ContainsFunc(r.Omitted, func(o run.Omission) bool {
			return o.Kind == run.NotChecked && o.What == string(property)
		})
}

// guaranteesOf returns the properties that runs have judged or left out.
func guaranteesOf(results []Result) []verdict.Property {
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		return p == verdict.Exercised || !slices.ContainsFunc(results, func(r Result) bool {
			_, judged := promised(r, p)
			return judged || unpromised(r, p)
		})
	})
}

func conformanceOf(out string, system Tested, guarantees []verdict.Property) (conformance, error) {
	c := conformance{Name: system.Name, Excused: map[verdict.Tolerance]int{}, NotRun: map[string][]string{}}
	var families []run.Family
	for _, r := range system.Results {
		plan, err := r.Folder.ReadPlan()
		if err != nil {
			return c, err
		}
		families = append(families, familyOf(plan))
	}
	c.Families = slices.DeleteFunc(slices.Clone(familyColumns), func(f run.Family) bool {
		return !slices.Contains(families, f)
	})
	for _, property := range guarantees {
		c.Rows = append(c.Rows, guaranteeRow{Property: property, Cells: make([]guaranteeCell, len(c.Families))})
	}
	for i, r := range system.Results {
		link, err := filepath.Rel(out, r.Folder.Path(run.ReportFile))
		if err != nil {
			return c, err
		}
		c.add(r, slices.Index(c.Families, families[i]), filepath.ToSlash(link))
	}
	for _, o := range system.NotRun {
		c.NotRun[o.Why] = append(c.NotRun[o.Why], o.What)
	}
	c.conclude(len(system.Results))
	return c, nil
}

// add counts the verdicts of a run in a column.
func (c *conformance) add(r Result, column int, link string) {
	name := fmt.Sprintf("%s, seed %d", r.Run.Scenario, r.Run.Seed)
	exercised, judged := promised(r, verdict.Exercised)
	idle := judged && exercised.Outcome != verdict.Holds
	if idle {
		c.Unexercised = append(c.Unexercised, linkedRun{name, link, exercised.Reason})
	}
	var violated []string
	for i := range c.Rows {
		row := &c.Rows[i]
		row.Unpromised = row.Unpromised || unpromised(r, row.Property)
		v, judged := promised(r, row.Property)
		switch {
		case !judged:
			continue
		case v.Outcome == verdict.Violated && v.Known:
			violated = append(violated, v.Property.Described()+" (known)")
		case v.Outcome == verdict.Violated:
			violated = append(violated, v.Property.Described())
		case idle:
			v.Outcome = verdict.Undecided
		}
		row.Cells[column].add(v.Outcome, link)
		if row.Guarantee == "" || c.Families[column] != noFaults {
			row.Guarantee = cmp.Or(v.Guarantee, row.Guarantee) // calm runs may have shorter bounds
		}
		for _, excuse := range v.Excused {
			c.Excused[excuse.Tolerance] += excuse.Count
		}
	}
	if len(violated) > 0 {
		c.Violations = append(c.Violations, linkedRun{name, link, strings.Join(violated, ", ")})
	}
}

// conclude sets the headline.
func (c *conformance) conclude(runs int) {
	rows := map[verdict.Outcome]int{}
	for i, row := range c.Rows {
		var whole guaranteeCell
		for _, cell := range row.Cells {
			whole.add(cell.Outcome, "")
		}
		rows[whole.Outcome]++
		c.Rows[i].Unpromised = row.Unpromised && whole.Outcome == ""
	}
	judged := words.Counted(len(c.Rows)-rows[""], "guarantee")
	switch of := words.Counted(runs, "run"); {
	case rows[verdict.Violated] > 0:
		c.Headline = fmt.Sprintf("%d of %s violated, in %d of %s",
			rows[verdict.Violated], judged, len(c.Violations), of)
		c.Mood = "bad"
	case rows[verdict.Undecided] > 0 || rows[verdict.Holds] == 0:
		c.Headline, c.Mood = fmt.Sprintf("%d of %s undecided in %s", rows[verdict.Undecided], judged, of), "unsure"
	default:
		c.Headline, c.Mood = fmt.Sprintf("%s checked in %s, none violated", judged, of), "good"
	}
}

// Allowed describes what each tolerance has excused.
func (c conformance) Allowed() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(c.Excused)) {
		all = append(all, opening.DescribeTolerance(name, words.Counted(c.Excused[name], "case")))
	}
	return all
}
