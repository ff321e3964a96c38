package reports

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"muster/checker/regression"
	"muster/checker/verdict"
)

// CompareOptions set the thresholds of a comparison. Zero values mean the defaults.
type CompareOptions struct {
	// FalseAlarm limits the probability that a whole comparison reports a regression by chance. Default 0.01.
	FalseAlarm float64
	// RelevantShare is the smallest change of a median that matters, as a fraction of the baseline's. Default 0.10.
	RelevantShare float64
	// Relevant is the smallest absolute change that matters, by unit. It filters out noise in figures near zero.
	// Default: RelevantSteps.
	Relevant map[string]float64
}

// RelevantSteps are the smallest changes that matter by default, by the units of measure.Figure.
var RelevantSteps = map[string]float64{"ms": 0.1, "operations": 5, "instance-seconds": 0.5}

func (o CompareOptions) withDefaults() CompareOptions {
	o.FalseAlarm, o.RelevantShare = cmp.Or(o.FalseAlarm, regression.FalseAlarm), cmp.Or(o.RelevantShare, 0.10)
	if o.Relevant == nil {
		o.Relevant = RelevantSteps
	}
	return o
}

// Judgement is the result of comparing one verdict or figure.
type Judgement string

// The judgements.
const (
	Same      Judgement = "same"
	Unclear   Judgement = "no clear change"
	Improved  Judgement = "improved"
	Regressed Judgement = "REGRESSED"
	// TooFew: with so few runs no change could be significant.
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
	// Because is a short reason.
	Because string
}

// FigureChange compares a figure of a scenario.
type FigureChange struct {
	Scenario          string
	Baseline, Current FigureSet
	Judgement         Judgement
	Because           string

	// omitted says why the figure was not compared, if it was not.
	omitted string
}

// FigureTendency compares a figure across all scenarios that have it on both sides. A small change may be significant
// overall though not in any one scenario.
type FigureTendency struct {
	Name string
	// Scenarios counts the scenarios in which the figure varied, and Worse the scenarios in which its median got worse.
	Scenarios, Worse int
	// Change is the median, over the scenarios, of the relative change of the figure's median. Positive is worse.
	Change    float64
	Judgement Judgement
	Because   string

	// unrecovered counts the scenarios in which some current run never recovered.
	unrecovered int
}

// Comparison is the result of Compare.
type Comparison struct {
	Verdicts   []VerdictChange
	Figures    []FigureChange
	Tendencies []FigureTendency
	// Notes are caveats, such as different seeds or nodes. [Comparison.Changes] names what one side lacks.
	Notes   []string
	Options CompareOptions
	// BaselineWants and CurrentWants are the additional runs per scenario that each side needs to resolve every TooFew.
	BaselineWants, CurrentWants int
	// TooFewSeeds is set if the sides differ, and no test could have confirmed a change of any size.
	TooFewSeeds bool
	// OnlyBaseline and OnlyCurrent count the scenarios that one side lacks. Disjoint is set if the sides share none.
	OnlyBaseline, OnlyCurrent int
	Disjoint                  bool

	size regression.Size
	// sides has the sets behind each Scenario of Verdicts and Figures.
	sides map[string]comparedSets
	// unmatched says for each scenario that one side lacks why it was not compared.
	unmatched map[string]string
}

type comparedSets struct{ before, now ScenarioSet }

// Compare compares two sets of runs.
//
// Outcomes rank as expected, then Undecided, then the opposite of expected. A verdict regresses at once if a simulated
// run has a worse outcome than the baseline has with the same seed, and no compared scenario of the baseline has that
// failure. Otherwise the outcomes get an exact test.
//
// A verdict that the baseline does not have, and that is not the one expected, is Failing.
//
// A figure regresses if its values rank worse than chance allows, and its median is worse by a relevant amount or a
// quarter of its runs are far worse than any in the baseline. It is tested per scenario and across scenarios. Runs with
// one seed are not independent, so the test permutes whole seeds between the sides.
//
// All tests together keep the false alarm rate within FalseAlarm, whichever seeds the sides have. If no change could be
// significant, the judgement is TooFew, with the number of runs needed.
func Compare(baseline, current Set, options CompareOptions) (Comparison, error) {
	comparison := Comparison{
		Options: options.withDefaults(), sides: map[string]comparedSets{}, unmatched: map[string]string{},
	}
	if len(baseline.Scenarios) == 0 {
		return comparison, errors.New("the baseline has no runs to compare with")
	}
	if len(current.Scenarios) == 0 {
		return comparison, errors.New("the current set has no runs to compare")
	}
	for _, before := range baseline.Scenarios {
		now, ok := current.find(before)
		if !ok {
			comparison.OnlyBaseline++
			comparison.unmatched[before.title()] = onlyInBaseline
			continue
		}
		if before.Nodes != now.Nodes {
			comparison.notef("%s: the nodes differ: %s in the baseline, %s now",
				before.plain().title(), before.nodesInWords(), now.nodesInWords())
		}
		comparison.sides[before.title()] = comparedSets{before, now}
		comparison.size.Cases++
		comparison.size.BaseRuns += len(before.Seeds)
		comparison.size.ChangedRuns += len(now.Seeds)
		comparison.compareSeeds(before, now)
		comparison.compareVerdicts(before, now)
		comparison.compareFigures(before, now)
	}
	for _, now := range current.Scenarios {
		before, ok := baseline.find(now)
		if ok {
			// Runs with other nodes are compared only if there is no exact match.
			with, _ := current.find(before)
			ok = with.Nodes == now.Nodes
		}
		if !ok {
			comparison.OnlyCurrent++
			comparison.sides[now.title()] = comparedSets{now: now}
			comparison.unmatched[now.title()] = onlyInCurrent
			comparison.compareVerdicts(ScenarioSet{}, now)
		}
	}
	comparison.Disjoint = comparison.OnlyBaseline == len(baseline.Scenarios)
	comparison.judge()
	return comparison, nil
}

// Regressed reports whether any judgement is Regressed or Failing. A new failure that no test has confirmed is neither.
// To stop at that too, as muster compare does, require the Outcome of [Comparison.Changes] to be "no worse".
func (c Comparison) Regressed() bool { return c.count(Regressed)+c.count(Failing) > 0 }

// find returns the runs to compare with like. It prefers runs with the same nodes.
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

// plain returns the set without Nodes.
func (s ScenarioSet) plain() ScenarioSet {
	s.Nodes = ""
	return s
}

func (s ScenarioSet) nodesInWords() string { return cmp.Or(s.Nodes, "muster's own without defects") }

func (c *Comparison) notef(format string, arguments ...any) {
	c.Notes = append(c.Notes, fmt.Sprintf(format, arguments...))
}

func (c *Comparison) compareSeeds(before, now ScenarioSet) {
	if !slices.Equal(before.Seeds, now.Seeds) {
		c.notef("%s: the seeds differ: %s in the baseline, %s now",
			before.title(), seedList(before.Seeds), seedList(now.Seeds))
	}
}

func (c *Comparison) compareVerdicts(before, now ScenarioSet) {
	for _, b := range before.Verdicts {
		change := VerdictChange{
			Scenario: before.title(), Baseline: b, Current: VerdictSet{Property: b.Property},
			Judgement: Gone, Because: "no longer judged",
		}
		if at := slices.IndexFunc(now.Verdicts, func(v VerdictSet) bool { return v.Property == b.Property }); at >= 0 {
			change.Current, change.Judgement, change.Because = now.Verdicts[at], "", ""
		}
		c.Verdicts = append(c.Verdicts, change)
	}
	for _, n := range now.Verdicts {
		if !slices.ContainsFunc(before.Verdicts, func(v VerdictSet) bool { return v.Property == n.Property }) {
			change := VerdictChange{
				Scenario: cmp.Or(before.title(), now.title()), Baseline: VerdictSet{Property: n.Property}, Current: n,
				Judgement: New,
			}
			if n.unexpected() > 0 {
				change.Judgement = Failing
				change.Because = n.worst(n.Expected) + n.where() + ", and not in the baseline"
			}
			c.Verdicts = append(c.Verdicts, change)
		}
	}
}

// compareFigures pairs the figures.
func (c *Comparison) compareFigures(before, now ScenarioSet) {
	for _, b := range before.Figures {
		change := FigureChange{Scenario: before.title(), Baseline: b, Judgement: Gone, Because: "no run measured it"}
		change.Current = FigureSet{Name: b.Name, Unit: b.Unit, LowerIsBetter: b.LowerIsBetter}
		if at := slices.IndexFunc(now.Figures, func(f FigureSet) bool { return f.Name == b.Name }); at >= 0 {
			change.Current, change.Judgement, change.Because = now.Figures[at], "", ""
			if change.Current.Unit != b.Unit {
				change.Judgement = New
				change.Because = fmt.Sprintf("the unit changed from %q to %q", b.Unit, change.Current.Unit)
				change.omitted = otherUnit
			} else if b.isRedefined() || change.Current.isRedefined() {
				change.Judgement = New
				change.Because = otherMeaning
				change.omitted = otherMeaning
			}
		} else {
			change.omitted = onlyInBaseline
		}
		c.Figures = append(c.Figures, change)
	}
	for _, n := range now.Figures {
		if !slices.ContainsFunc(before.Figures, func(f FigureSet) bool { return f.Name == n.Name }) {
			c.Figures = append(c.Figures, FigureChange{
				Scenario: before.title(), Baseline: FigureSet{Name: n.Name}, Current: n, Judgement: New,
				omitted: onlyInCurrent,
			})
		}
	}
}

// badness grades each run's outcome: 0 as expected, 1 Undecided, 2 the opposite.
func (v VerdictSet) badness(expected verdict.Outcome) []float64 {
	grades := map[verdict.Outcome]float64{verdict.Holds: 2, verdict.Violated: 2, verdict.Undecided: 1}
	grades[expected] = 0
	var values []float64
	for _, one := range v.outcomes() {
		values = append(values, slices.Repeat([]float64{grades[one.outcome]}, one.count)...)
	}
	return values
}

type outcomeCount struct {
	outcome verdict.Outcome
	count   int
}

func (v VerdictSet) outcomes() []outcomeCount {
	return []outcomeCount{{verdict.Holds, v.Holds}, {verdict.Violated, v.Violated}, {verdict.Undecided, v.Undecided}}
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

// worst describes the worst outcome: "violated 2 times".
func (v VerdictSet) worst(expected verdict.Outcome) string {
	one := v.worstOutcome(expected)
	return fmt.Sprintf("%s %s", one.outcome, times(one.count))
}

// worstOutcome returns the worst unexpected outcome, or the zero value.
func (v VerdictSet) worstOutcome(expected verdict.Outcome) outcomeCount {
	opposite := verdict.Violated
	if expected == verdict.Violated {
		opposite = verdict.Holds
	}
	for _, look := range []verdict.Outcome{opposite, verdict.Undecided, verdict.Holds} {
		for _, one := range v.outcomes() {
			if one.outcome == look && look != expected && one.count > 0 {
				return one
			}
		}
	}
	return outcomeCount{}
}

// where lists the unexpected seeds: " (seeds 3, 8)".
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
