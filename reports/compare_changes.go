package reports

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Changes summarizes the comparison. The runs of both sides supply the commands; a baseline file has none.
func (c Comparison) Changes(baseline, current []Result) Changes {
	var all []regression.Series
	for _, v := range c.Verdicts {
		if v.Judgement != Gone {
			all = append(all, v.series())
		}
	}
	for _, f := range c.Figures {
		if f.Judgement != New && f.Judgement != Gone {
			all = append(all, f.series())
		}
	}
	for _, t := range c.Tendencies {
		for i, s := range all { // a significant tendency is confirmed in the scenarios that make it up
			if t.Judgement == Regressed && s.Name == t.Name && s.MedianWorse() {
				all[i].Confirmed = true
			}
		}
	}
	r := regression.NewReport(all, c.size, func(title string) (samples []regression.Sample) {
		for _, r := range c.sides[title].now.among(current) {
			samples = append(samples, regression.NewSample(r.Run, r.Verdicts, r.Figures))
		}
		return samples
	})
	for _, findings := range [][]regression.Finding{r.Regressions, r.Suspicions} {
		for i, f := range findings {
			findings[i].Folder = folderOf(c.sides[f.Case].now.among(current), f.Seed)
			findings[i].BaseFolder = folderOf(c.sides[f.Case].before.among(baseline), f.Seed)
		}
	}
	r.Caveats = c.caveats()
	c.addOmissions(&r)
	if r.Outcome == regression.Undecided {
		r.Decide = c.decide(r.Suspicions, baseline, current)
	}
	return Changes(r)
}

// folderOf returns the folder of the run with a seed, or "" if there is none.
func folderOf(results []Result, seed uint64) run.Folder {
	if at := slices.IndexFunc(results, func(r Result) bool { return r.Run.Seed == seed }); at >= 0 {
		return results[at].Folder
	}
	return ""
}

func (f FigureChange) series() regression.Series {
	return regression.Series{
		Case: f.Scenario, Name: f.Baseline.Name, Unit: f.Baseline.Unit, HigherIsBetter: !f.Baseline.LowerIsBetter,
		Base: f.Baseline.Values, Changed: f.Current.Values, Confirmed: f.Judgement == Regressed,
	}
}

// series counts the worst unexpected outcome of the current runs.
func (v VerdictChange) series() regression.Series {
	worst := v.Current.worstOutcome(v.Current.Expected).outcome
	failure := regression.Failure{Property: v.Current.Property, Outcome: worst, Evidence: v.Current.Example}
	values := func(set VerdictSet) (all []float64) {
		for _, one := range set.outcomes() {
			value := 0.0
			if one.outcome == worst && v.Current.Expected != "" {
				value = 1
			}
			all = append(all, slices.Repeat([]float64{value}, one.count)...)
		}
		return all
	}
	return regression.Series{
		Case: v.Scenario, Name: failure.String(), Failure: &failure, Base: values(v.Baseline),
		Changed: values(v.Current), Confirmed: v.Judgement == Regressed || v.Judgement == Failing,
	}
}

// among returns the results that the set summarizes.
func (s ScenarioSet) among(results []Result) []Result {
	g := group{scenario: s.Scenario, stage: s.Stage, profile: s.Profile, protocol: s.Protocol, nodes: s.Nodes}
	return slices.DeleteFunc(slices.Clone(results), func(r Result) bool { return !g.has(r) })
}

// decide returns the commands that compare the suspected scenarios, or without any the first current one. They use new
// seeds, because the runs that raised a suspicion are not evidence for it.
func (c Comparison) decide(suspicions []regression.Finding, baseline, current []Result) string {
	var titles, against, before, after []string
	for _, f := range suspicions[:min(len(suspicions), maxSuspicions)] {
		titles = append(titles, f.Case)
	}
	if len(titles) == 0 && len(c.Verdicts) > 0 {
		titles = []string{c.Verdicts[0].Scenario}
	}
	if len(titles) == 0 {
		return ""
	}
	for _, title := range titles {
		both := c.sides[title]
		seed := fmt.Sprint(" --seed ", 1+slices.Max(slices.Concat(both.before.Seeds, both.now.Seeds, []uint64{0})))
		seeds := fmt.Sprintf("%s --seeds %d --out ", seed, max(12, 2*len(both.now.Seeds)))
		changed := cmp.Or(commandOf(both.now.among(current)), run.CommandLine("muster", "simulate", both.now.Scenario))
		base := cmp.Or(commandOf(both.before.among(baseline)), defectFlag.ReplaceAllString(changed, ""))
		if base == changed && both.now.Stage == "simulated" { // the sides differ only in their code
			against = append(against, changed+seed+" --against REV  # REV is the baseline's git revision")
			continue
		}
		before = append(before, base+seeds+"decide/base  # with the base's code")
		after = append(after, changed+seeds+"decide/changed")
	}
	if len(after) > 0 {
		after = append(after, "muster compare decide/base decide/changed")
	}
	return strings.Join(slices.Concat(against, before, after), "\n")
}

var seedFlag, defectFlag = regexp.MustCompile(` --seed \d+`), regexp.MustCompile(` --defect \S+`)

// commandOf returns the command that made some runs, without the seed. It returns "" if there are none.
func commandOf(results []Result) string {
	if len(results) == 0 {
		return ""
	}
	return seedFlag.ReplaceAllString(results[0].Run.Replay, "")
}

// caveats returns what the outcome does not cover.
func (c Comparison) caveats() (all []string) {
	if c.Disjoint {
		return []string{"the two sides have no scenario in common"}
	}
	alreadyFailing := 0
	for _, v := range c.Verdicts {
		if v.Judgement != Regressed && v.Judgement != Failing && v.Current.unexpected() > 0 && !v.unprecedented() {
			alreadyFailing++
		}
	}
	if alreadyFailing > 0 {
		all = append(all, words.Plural(alreadyFailing, "verdict fails", "verdicts fail")+" as in the baseline")
	}
	if n := c.uncheckedScenarios(); n > 0 {
		all = append(all, fmt.Sprintf("%s in %s", nothingChecked, words.Counted(n, "scenario")))
	}
	return all
}

// uncheckedScenarios counts the scenarios whose current runs decided no property other than Exercised.
func (c Comparison) uncheckedScenarios() (n int) {
	checked := map[string]bool{}
	for _, v := range c.Verdicts {
		checked[v.Scenario] = checked[v.Scenario] ||
			v.Current.Property != verdict.Exercised && v.Current.Holds+v.Current.Violated > 0
	}
	for _, ok := range checked {
		if !ok {
			n++
		}
	}
	return n
}
