package reports

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"muster/checker"
)

// CompareOptions say when a difference counts. Zero values mean the defaults.
type CompareOptions struct {
	// FalseAlarm is the probability with which a whole comparison may cry wolf by chance. Default 0.01.
	FalseAlarm float64
	// RelevantShare is the least change of a median that matters, as a share of the baseline's. Default 0.10.
	RelevantShare float64
	// Relevant is the least change that matters, by unit; it keeps trifles of figures near zero from counting.
	// Default: RelevantSteps.
	Relevant map[string]float64
	// GrossFactor has no effect: what few runs show may be chance, however gross it looks.
	//
	// Deprecated: more runs tell.
	GrossFactor float64
}

// RelevantSteps are the least changes that matter by default, by the units of checker.Figure.
var RelevantSteps = map[string]float64{"ms": 0.1, "operations": 5}

func (o CompareOptions) withDefaults() CompareOptions {
	if o.FalseAlarm == 0 {
		o.FalseAlarm = 0.01
	}
	if o.RelevantShare == 0 {
		o.RelevantShare = 0.10
	}
	if o.Relevant == nil {
		o.Relevant = RelevantSteps
	}
	return o
}

// Judgement of one compared verdict or figure.
type Judgement string

// The judgements.
const (
	Same      Judgement = "same"
	Unclear   Judgement = "no clear change"
	Improved  Judgement = "improved"
	Regressed Judgement = "REGRESSED"
	// TooFew: with so few runs even a total change could not be told from chance.
	TooFew Judgement = "too few runs"
	New    Judgement = "new"
	Gone   Judgement = "gone"
	// Failing: a verdict is not the one that the scenario expects, and the baseline does not have it.
	Failing Judgement = "FAILS"
)

// VerdictChange compares a property of a scenario.
type VerdictChange struct {
	Scenario          string
	Baseline, Current VerdictSet
	Judgement         Judgement
	// Because says why in a few words.
	Because string
}

// FigureChange compares a figure of a scenario.
type FigureChange struct {
	Scenario          string
	Baseline, Current FigureSet
	Judgement         Judgement
	Because           string
}

// FigureTendency compares a figure over all scenarios that have it on both sides: a small change that each of them
// leaves open may be plain over all.
type FigureTendency struct {
	Name string
	// Scenarios in which the figure varied, and in how many of them its median got worse.
	Scenarios, Worse int
	// Change of the median, as a share of the baseline's: the middle one of the scenarios that it can be told of. Above
	// 0 is worse.
	Change    float64
	Judgement Judgement
	Because   string

	ranks tendency
}

// Comparison of two sets of runs.
type Comparison struct {
	Verdicts   []VerdictChange
	Figures    []FigureChange
	Tendencies []FigureTendency
	// Notes tell what could not be compared, or only with a grain of salt: scenarios that one side lacks, different
	// seeds.
	Notes   []string
	Options CompareOptions
	// BaselineWants and CurrentWants are how many runs more of a scenario it takes on either side to judge all that is
	// TooFew.
	BaselineWants, CurrentWants int
}

// Compare compares two sets of runs.
//
// A verdict gets worse when an outcome turns up that is worse than any the baseline has for that property (as expected,
// then Undecided, then the opposite of what is expected): one broken guarantee is a fact and needs no statistics. Where
// the baseline has such outcomes too, the shares are compared as figures are.
//
// A verdict that the baseline does not have, and that is not the one expected, is Failing.
//
// A figure regresses when its current values rank worse than the baseline's by the one-sided exact
// Wilcoxon-Mann-Whitney test, and its median is worse by a relevant amount. It is tested in each scenario and over all
// of them, and corrected for the number of tests, so that a whole comparison of like with like raises a false alarm
// with a probability of FalseAlarm at most, however many runs and figures there are. The values of one scenario are one
// sample: a changed program draws other random numbers from the same seed, so seeds are not paired. Where even a total
// change could not be told from chance, the judgement is TooFew, and says how many more runs it takes.
func Compare(baseline, current Set, options CompareOptions) (Comparison, error) {
	comparison := Comparison{Options: options.withDefaults()}
	if len(baseline.Scenarios) == 0 {
		return comparison, errors.New("the baseline holds no runs: there is nothing to compare with")
	}
	if len(current.Scenarios) == 0 {
		return comparison, errors.New("the current set holds no runs: there is nothing to compare")
	}
	for _, before := range baseline.Scenarios {
		now, ok := current.find(before)
		if !ok {
			comparison.notef("%s is in the baseline and was not run now", before.title())
			continue
		}
		if before.Nodes != now.Nodes {
			comparison.notef("%s: not the same nodes: in the baseline %s, now %s",
				before.plain().title(), before.nodesInWords(), now.nodesInWords())
		}
		comparison.compareSeeds(before, now)
		comparison.compareVerdicts(before, now)
		comparison.compareFigures(before, now)
	}
	for _, now := range current.Scenarios {
		before, ok := baseline.find(now)
		if ok {
			// Runs of other nodes stand in for those that a side lacks, but only if it lacks them.
			with, _ := current.find(before)
			ok = with.Nodes == now.Nodes
		}
		if !ok {
			comparison.notef("%s is new: the baseline does not have it, so its figures are not judged", now.title())
			comparison.compareVerdicts(ScenarioSet{}, now)
		}
	}
	comparison.judge()
	return comparison, nil
}

// Regressed reports whether anything got worse, or fails that the baseline does not have.
func (c Comparison) Regressed() bool { return c.count(Regressed)+c.count(Failing) > 0 }

// find looks up the runs that are comparable: with the same nodes or else, the first with others.
func (s Set) find(like ScenarioSet) (found ScenarioSet, ok bool) {
	for _, one := range s.Scenarios {
		if one.Scenario != like.Scenario || one.Stage != like.Stage || one.Profile != like.Profile ||
			one.Protocol != like.Protocol {
			continue
		}
		if one.Nodes == like.Nodes {
			return one, true
		}
		if !ok {
			found, ok = one, true
		}
	}
	return found, ok
}

// plain returns the set but for what its nodes were.
func (s ScenarioSet) plain() ScenarioSet {
	s.Nodes = ""
	return s
}

func (s ScenarioSet) nodesInWords() string {
	if s.Nodes == "" {
		return "ours, healthy"
	}
	return s.Nodes
}

func (c *Comparison) notef(format string, arguments ...any) {
	c.Notes = append(c.Notes, fmt.Sprintf(format, arguments...))
}

func (c *Comparison) compareSeeds(before, now ScenarioSet) {
	if !slices.Equal(before.Seeds, now.Seeds) {
		c.notef("%s: other seeds: the baseline has %s, now %s",
			before.title(), seedList(before.Seeds), seedList(now.Seeds))
	}
}

func (c *Comparison) compareVerdicts(before, now ScenarioSet) {
	for _, b := range before.Verdicts {
		change := VerdictChange{Scenario: before.title(), Baseline: b,
			Current: VerdictSet{Property: b.Property}, Judgement: Gone,
			Because: "is not judged any more"}
		if at := slices.IndexFunc(now.Verdicts, func(v VerdictSet) bool { return v.Property == b.Property }); at >= 0 {
			change.Current, change.Judgement, change.Because = now.Verdicts[at], "", ""
		}
		c.Verdicts = append(c.Verdicts, change)
	}
	for _, n := range now.Verdicts {
		if !slices.ContainsFunc(before.Verdicts, func(v VerdictSet) bool { return v.Property == n.Property }) {
			change := VerdictChange{
				Scenario: now.title(), Baseline: VerdictSet{Property: n.Property}, Current: n, Judgement: New,
			}
			if n.unexpected() > 0 {
				change.Judgement, change.Because = Failing,
					n.worst(n.Expected)+n.where()+", and the baseline does not have it"
			}
			c.Verdicts = append(c.Verdicts, change)
		}
	}
}

func (c *Comparison) compareFigures(before, now ScenarioSet) {
	for _, b := range before.Figures {
		change := FigureChange{Scenario: before.title(), Baseline: b, Current: FigureSet{
			Name: b.Name, Unit: b.Unit, LowerIsBetter: b.LowerIsBetter,
		},
			Judgement: Gone, Because: "no run measured it"}
		if at := slices.IndexFunc(now.Figures, func(f FigureSet) bool { return f.Name == b.Name }); at >= 0 {
			change.Current, change.Judgement, change.Because = now.Figures[at], "", ""
			if change.Current.Unit != b.Unit {
				change.Judgement, change.Because = New,
					fmt.Sprintf("was measured in %q, is now in %q", b.Unit, change.Current.Unit)
			}
		}
		c.Figures = append(c.Figures, change)
	}
	for _, n := range now.Figures {
		if !slices.ContainsFunc(before.Figures, func(f FigureSet) bool { return f.Name == n.Name }) {
			c.Figures = append(c.Figures, FigureChange{
				Scenario: now.title(), Baseline: FigureSet{Name: n.Name}, Current: n, Judgement: New,
			})
		}
	}
}

// badness of each outcome, against what is expected: 0 as expected, 1 Undecided, 2 the opposite.
func (v VerdictSet) badness(expected checker.Outcome) []float64 {
	grades := map[checker.Outcome]float64{checker.Holds: 2, checker.Violated: 2, checker.Undecided: 1}
	grades[expected] = 0
	var values []float64
	for _, one := range v.outcomes() {
		values = append(values, slices.Repeat([]float64{grades[one.outcome]}, one.count)...)
	}
	return values
}

type outcomeCount struct {
	outcome checker.Outcome
	count   int
}

func (v VerdictSet) outcomes() []outcomeCount {
	return []outcomeCount{{checker.Holds, v.Holds}, {checker.Violated, v.Violated}, {checker.Undecided, v.Undecided}}
}

// unexpected counts the runs whose outcome is not the one that the scenario expects.
func (v VerdictSet) unexpected() int {
	n := 0
	for _, one := range v.outcomes() {
		if v.Expected != "" && one.outcome != v.Expected {
			n += one.count
		}
	}
	return n
}

// worst names the worst outcomes there are: "violated 2 times".
func (v VerdictSet) worst(expected checker.Outcome) string {
	opposite := checker.Violated
	if expected == checker.Violated {
		opposite = checker.Holds
	}
	for _, look := range []checker.Outcome{opposite, checker.Undecided} {
		for _, one := range v.outcomes() {
			if one.outcome == look && one.count > 0 {
				return fmt.Sprintf("%s %s", one.outcome, times(one.count))
			}
		}
	}
	return ""
}

// where names the runs that were not as expected, so that they can be looked at: " (seeds 3, 8)".
func (v VerdictSet) where() string {
	switch len(v.UnexpectedSeeds) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" (seed %d)", v.UnexpectedSeeds[0])
	}
	return fmt.Sprintf(" (seeds %s)", seedList(v.UnexpectedSeeds))
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// badness of the values: the greater, the worse.
func (f FigureSet) badness() []float64 {
	values := slices.Clone(f.Values)
	if !f.LowerIsBetter {
		for i := range values {
			values[i] = -values[i]
		}
	}
	return values
}

func (o CompareOptions) relevant(f FigureSet, before, now []float64) bool {
	was, is := spreadOf(before).median, spreadOf(now).median
	return math.Abs(is-was) >= max(o.RelevantShare*math.Abs(was), o.Relevant[f.Unit])
}
