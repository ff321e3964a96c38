package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/regression"
	"muster/model/words"
)

// The reasons for which finished runs are not compared. Each continues "Not compared, because".
const (
	onlyInBaseline = "only the baseline has them"
	onlyInCurrent  = "only the current runs have them"
	probeOnOneSide = "only one side ran with --failover-probe"
	otherUnit      = "their units differ"
	otherMeaning   = "an earlier release measured them differently (write the baseline again)"
)

// omission is a property or a figure that was not compared in a scenario.
type omission struct{ why, name, scenario string }

// addOmissions adds the scenarios, properties and figures that only one side has.
func (c Comparison) addOmissions(r *regression.Report) {
	for _, title := range facts.SortedKeys(c.unmatched, strings.Compare) {
		r.Omit(c.unmatched[title], "scenario "+title)
	}
	all := slices.Concat(c.omittedVerdicts(), c.omittedFigures())
	scenarios := map[[2]string][]string{}
	for _, o := range all {
		if key := [2]string{o.why, o.name}; !slices.Contains(scenarios[key], o.scenario) {
			scenarios[key] = append(scenarios[key], o.scenario)
		}
	}
	for _, o := range all {
		if where := scenarios[[2]string{o.why, o.name}]; len(where) < c.size.Cases {
			o.name = fmt.Sprintf("%s (in %s)", o.name, words.SomeOf(where))
		}
		r.Omit(o.why, o.name)
	}
}

func (c Comparison) omittedVerdicts() (all []omission) {
	for _, v := range c.Verdicts {
		name := "property " + string(v.Current.Property)
		if v.Judgement == Gone {
			all = append(all, omission{onlyInBaseline, name, v.Scenario})
		} else if v.Judgement == New && c.unmatched[v.Scenario] == "" {
			all = append(all, omission{onlyInCurrent, name, v.Scenario})
		}
	}
	return all
}

func (c Comparison) omittedFigures() (all []omission) {
	compared := map[string][]string{}
	for _, f := range c.Figures {
		if f.omitted == "" {
			compared[f.Scenario] = append(compared[f.Scenario], f.Current.Name)
		}
	}
	for _, f := range c.Figures {
		if f.omitted == "" {
			continue
		}
		o := omission{f.omitted, regression.Family(f.Current.Name, compared[f.Scenario]), f.Scenario}
		if f.omitted == otherMeaning {
			o.name = cmp.Or(f.Baseline.redefined, f.Current.redefined)
		}
		if f.Current.ofProbe() && c.sides[f.Scenario].probeDiffers() {
			o.why = probeOnOneSide
		}
		all = append(all, o)
	}
	return all
}

func (f FigureSet) ofProbe() bool { return strings.HasPrefix(f.Name, "probe_") }

// probeDiffers reports whether both sides have figures, and only one has those of the failover probe.
func (s comparedSets) probeDiffers() bool {
	was := s.before.Figures
	is := s.now.Figures
	return len(was) > 0 && len(is) > 0 &&
		slices.ContainsFunc(was, FigureSet.ofProbe) != slices.ContainsFunc(is, FigureSet.ofProbe)
}
