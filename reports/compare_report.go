package reports

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/facts"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Further reasons for which figures of finished runs are not compared. Each continues "Not compared, because".
const (
	probeOnOneSide = "only one side ran with --failover-probe"
	otherScenario  = "the scenario has changed since the base ran it (write the baseline again)"
	harshOnOneSide = "only one side had the settings that provoke bugs (give it --production)"
	otherUnit      = "their units differ"
	otherMeaning   = "an earlier release measured them differently (write the baseline again)"
)

// sidenote says that something was not compared for a reason. Without a reason, text is a note.
type sidenote struct{ reason, text string }

func (c *setComparison) note(title string, n sidenote) {
	if titles := entryOf(&c.sidenotes, n); !slices.Contains(*titles, title) {
		*titles = append(*titles, title)
	}
}

func (c *setComparison) noteIfDifferent(title, what, base, changed string) {
	if base != changed {
		c.note(title, sidenote{text: fmt.Sprintf("The %s differ; base: %s; changed: %s", what, base, changed)})
	}
}

// omitFigures notes the figures that one side has and the other lacks.
func (c *setComparison) omitFigures(title, reason string, one, other ScenarioSet, compared []string) {
	ofProbe := func(f FigureSet) bool { return strings.HasPrefix(f.Name, "probe_") }
	otherLacksProbe := len(other.Figures) > 0 && !slices.ContainsFunc(other.Figures, ofProbe)
	for _, f := range one.Figures {
		n := sidenote{reason, regression.Family(f.Name, compared)}
		if otherLacksProbe && ofProbe(f) {
			n.reason = probeOnOneSide
		}
		if _, found := other.figure(f.Name); !found {
			c.note(title, n)
		}
	}
}

// report summarizes the tested series.
func (c *setComparison) report() regression.Report {
	var all []regression.Series
	for _, s := range c.series {
		all = append(all, *s)
	}
	r := regression.NewReport(all, c.size, func(title string) (samples []regression.Sample) {
		for _, r := range c.find(title).changed.results {
			samples = append(samples, regression.NewSample(r.Run, r.Verdicts, r.Figures))
		}
		return samples
	})
	for _, f := range r.Findings() {
		f.Folder = c.find(f.Case).changed.folderOf(f.Seed)
		f.BaseFolder = c.find(f.Case).base.folderOf(f.Seed)
	}
	r.Caveats = c.caveats()
	c.addSidenotes(&r)
	if !slices.ContainsFunc(c.matches[:c.size.Cases], func(m match) bool { return m.changed.Untested == "" }) {
		r.Doubt()
	}
	for _, m := range c.matches[:c.size.Cases] {
		// Unlike a scenario that does not apply, one whose faults were idle leaves its own command undecided too.
		exercised, _ := m.changed.verdict(verdict.Exercised)
		if m.changed.Untested != "" && exercised.UnexpectedSeeds != nil {
			r.Doubt()
		}
	}
	if r.Outcome == regression.Undecided {
		r.Decide = c.decide(r.Suspicions)
	}
	return r
}

func (c *setComparison) find(title string) match {
	return c.matches[slices.IndexFunc(c.matches, func(m match) bool { return m.title() == title })]
}

// folderOf returns the folder of the run with a seed, or "" if there is none.
func (s ScenarioSet) folderOf(seed uint64) run.Folder {
	r, _ := firstOf(s.results, func(r Result) bool { return r.Run.Seed == seed })
	return r.Folder
}

// addSidenotes adds the omissions and notes. Each names its scenarios, unless it applies to all.
func (c *setComparison) addSidenotes(r *regression.Report) {
	for _, title := range c.onlyInBase {
		r.Omit(regression.OnlyInBase, "scenario "+title)
	}
	for _, m := range c.matches[:c.size.Cases] {
		if m.changed.Untested != "" {
			r.Omit(regression.TestedNothing(m.changed.Untested), "scenario "+m.title())
		}
	}
	for _, m := range c.matches[c.size.Cases:] {
		r.Omit(regression.OnlyInChanged, "scenario "+m.title())
	}
	for _, n := range facts.SortedKeys(c.sidenotes, func(a, b sidenote) int {
		return cmp.Or(cmp.Compare(a.reason, b.reason), cmp.Compare(a.text, b.text))
	}) {
		if titles := *c.sidenotes[n]; len(titles) < c.size.Cases {
			n.text += " (in " + words.SomeOf(titles) + ")"
		}
		if n.reason == "" {
			r.Notes = append(r.Notes, n.text+".")
		} else {
			r.Omit(n.reason, n.text)
		}
	}
}

// caveats returns what the outcome does not cover.
func (c *setComparison) caveats() (all []string) {
	if c.size.Cases == 0 {
		return []string{"the two sides have no scenario in common"}
	}
	shared := slices.DeleteFunc(slices.Clone(c.sharedFailures), func(s *regression.Series) bool { return s.Confirmed })
	if len(shared) > 0 {
		all = append(all, words.Plural(len(shared), "verdict fails", "verdicts fail")+" on both builds")
	}
	unchecked := 0
	for _, m := range c.matches {
		isDecided := func(v VerdictSet) bool { return v.Property != verdict.Exercised && v.Holds+v.Violated > 0 }
		if len(m.base.Verdicts)+len(m.changed.Verdicts) > 0 && !slices.ContainsFunc(m.changed.Verdicts, isDecided) {
			unchecked++
		}
	}
	if unchecked > 0 {
		all = append(all, fmt.Sprintf("%s in %s", exit.NothingChecked, words.Counted(unchecked, "scenario")))
	}
	return all
}

// decide returns the commands that compare the suspected scenarios, or without any the first one. They use new seeds,
// because the runs that raised a suspicion are not evidence for it.
func (c *setComparison) decide(suspicions []regression.Finding) string {
	var open []match
	for _, f := range suspicions[:min(len(suspicions), maxSuspicions)] {
		open = append(open, c.find(f.Case))
	}
	if len(open) == 0 {
		open = c.matches[:1]
	}
	var against, before, after []string
	for _, m := range open {
		seed := fmt.Sprint(" --seed ", 1+slices.Max(slices.Concat(m.base.Seeds, m.changed.Seeds, []uint64{0})))
		seeds := fmt.Sprintf("%s --seeds %d --out ", seed, max(12, 2*len(m.changed.Seeds)))
		changed := cmp.Or(commandOf(m.changed.results), run.CommandLine("muster", "simulate", m.changed.Scenario))
		base := cmp.Or(commandOf(m.base.results), defectFlag.ReplaceAllString(changed, ""))
		if base == changed && m.changed.Stage == "simulated" { // the sides differ only in their code
			against = append(against, changed+seed+" --against REV  # REV is the base's git revision")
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

// seedList formats seeds with ranges: "1-20, 42".
func seedList(seeds []uint64) string {
	var parts []string
	for rest := slices.Compact(slices.Sorted(slices.Values(seeds))); len(rest) > 0; {
		consecutive := 1
		for consecutive < len(rest) && rest[consecutive] == rest[consecutive-1]+1 {
			consecutive++
		}
		if consecutive > 2 {
			parts = append(parts, fmt.Sprintf("%d-%d", rest[0], rest[consecutive-1]))
			rest = rest[consecutive:]
		} else {
			parts = append(parts, fmt.Sprint(rest[0]))
			rest = rest[1:]
		}
	}
	return strings.Join(parts, ", ")
}
