package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// remark is something other than an objective that speaks against a combination.
type remark struct {
	// brief is for a table's cell, and clause for a sentence: "✗! no-loss" and "no-loss is violated".
	brief, clause, mood string
	runs                int
	// first is the first of these runs.
	first Result
}

// remarks returns the properties that do not hold in some run, and what else makes a run's figures doubtful.
func (c combination) remarks() (all []remark) {
	for _, r := range c.results {
		add := func(brief, clause, mood string) {
			at := slices.IndexFunc(all, func(other remark) bool { return other.brief == brief })
			if at < 0 {
				at, all = len(all), append(all, remark{brief: brief, clause: clause, mood: mood, first: r})
			}
			all[at].runs++
		}
		early := r.Run.Interrupted != ""
		for _, v := range r.Verdicts {
			name, clause := string(v.Property), fmt.Sprintf("%s is %s", v.Property, v.Outcome)
			switch {
			case v.Objective != nil, early && v.Outcome == verdict.Undecided:
			case !v.AsExpected() && v.Outcome == verdict.Holds:
				add(symbol(v.Outcome)+"! "+name, name+" holds unexpectedly", mood(v))
			case !v.AsExpected():
				add(symbol(v.Outcome)+"! "+name, clause, mood(v))
			case v.Known:
				add(symbol(v.Outcome)+" "+name, clause+" (a known failure)", mood(v))
			case v.Outcome != verdict.Holds:
				add(symbol(v.Outcome)+" "+name, clause+" (as the scenario allows)", mood(v))
			}
		}
		for _, lost := range r.lostOverridesByKind() {
			add(lostLabel(lost[0]), "the "+lost[0].Kind+" that an operator has set is lost", "bad")
		}
		if early {
			add("ended early", "a run ended early", "bad")
		}
		if r.omits(run.NotTried) {
			add("fixed times", "only at the written times", "unsure")
		}
		if r.omits(run.MayCome) {
			add("ends before a timer", "the runs end before a timer that their faults may start", "unsure")
		}
		if r.Figures.MissedRate != nil {
			add("rate missed", "the load fell short of its rate", "unsure")
		}
		if r.Run.Host != nil && r.Run.Host.Overloaded != "" {
			add("host overloaded", "the host was overloaded", "unsure")
		}
	}
	return all
}

// text returns the remark for a table's cell.
func (r remark) text(c combination) string {
	if len(c.results) == 1 {
		return r.brief
	}
	return fmt.Sprintf("%s in %d of %d", r.brief, r.runs, len(c.results))
}

// caveat returns the remarks as the end of a sentence, or "".
func (c combination) caveat() string {
	var clauses []string
	for _, r := range c.remarks() {
		clauses = append(clauses, r.clause)
	}
	slices.Sort(clauses)
	return strings.Join(clauses, " and ")
}

// unmet returns the objectives that some run of a combination did not meet.
func (s study) unmet(c combination) []verdict.Property {
	return slices.DeleteFunc(slices.Clone(s.objectives), func(name verdict.Property) bool {
		o := c.overSeeds(name)
		return o.outcome() == verdict.Holds || o.objective == nil && !c.endedEarly()
	})
}

func (c combination) endedEarly() bool {
	return slices.ContainsFunc(c.results, func(r Result) bool { return r.Run.Interrupted != "" })
}

// answer says which values meet all objectives in every run and every phase, and returns the CSS class of that
// sentence.
func (s study) answer() (sentence, mood string) {
	if len(s.objectives) == 0 {
		return "the scenario has no objectives; to see which values are good enough, add limits such as " +
			"objectives: {write_outage: 10s}", "quiet"
	}
	meeting, _ := partition(s.combinations, func(c combination) bool { return len(s.unmet(c)) == 0 })
	unproven, proven := partition(meeting, func(c combination) bool { return untriedPhases(c.results) > 0 })
	var clauses []string
	mood = "unsure"
	for _, same := range groupedBy(proven, combination.caveat) {
		if caveat := same[0].caveat(); caveat != "" {
			clauses = append(clauses, s.naming(same)+", but "+caveat)
		} else {
			clauses = slices.Insert(clauses, 0, s.naming(same))
			mood = "good"
		}
	}
	if len(clauses) == 0 && len(unproven) > 0 {
		return "no recommendation yet: " + s.naming(unproven) +
			" may miss an objective if the faults begin at another moment; add " + allPhasesFlag, mood
	}
	if len(clauses) == 0 {
		return s.closest(), "bad"
	}
	return "all objectives are met with " + strings.Join(clauses, "; also with "), mood
}

// naming names some of the study's combinations: "a=1 or 2", or "a=1 or 2 and b=3, and with a=4 and every value of b".
func (s study) naming(some []combination) string {
	if len(some) == len(s.combinations) && s.varies() {
		return "every value of " + strings.Join(s.fields, " and ")
	}
	if len(s.fields) < 2 {
		return s.valuesOf(0, some)
	}
	// Values of the first field are named together if they go with the same values of the second.
	seconds := func(c combination) string {
		withFirst, _ := partition(some, func(other combination) bool { return other.Values[0] == c.Values[0] })
		return s.valuesOf(1, withFirst)
	}
	var parts []string
	for _, same := range groupedBy(some, seconds) {
		parts = append(parts, s.valuesOf(0, same)+" and "+seconds(same[0]))
	}
	return strings.Join(parts, ", and with ")
}

// valuesOf names the values that a field has in some combinations.
func (s study) valuesOf(field int, some []combination) string {
	distinct := func(combinations []combination) (texts []string) {
		for _, c := range combinations {
			if text := c.Values[field].Text; !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
		return texts
	}
	texts := distinct(some)
	if len(texts) > 1 && len(texts) == len(distinct(s.combinations)) {
		return "every value of " + s.fields[field]
	}
	return s.fields[field] + "=" + strings.Join(texts, " or ")
}

// closest says that no combination meets all objectives. It names the closest ones only if no other is closer on any
// objective, and some other is further away.
func (s study) closest() string {
	const none = "no value meets all objectives; "
	best := slices.DeleteFunc(slices.Clone(s.combinations), func(c combination) bool {
		return slices.ContainsFunc(s.combinations, func(other combination) bool { return s.isCloserOnAny(other, c) })
	})
	if len(best) == 0 {
		return none + "none is the closest to every limit"
	}
	shortfall := s.shortfall(best[0])
	isShared := !slices.ContainsFunc(best, func(c combination) bool { return s.shortfall(c) != shortfall })
	switch isTie := len(best) == len(s.combinations); {
	case isTie && isShared:
		return none + "with each of them, " + shortfall
	case isTie:
		return none + "none is closer than the others"
	case isShared:
		return none + "the closest is " + s.naming(best) + ", where " + shortfall
	}
	return none + "the closest is " + s.naming(best)
}

// isCloserOnAny reports whether a is closer than b to meeting some objective, by enough to show in their cells.
func (s study) isCloserOnAny(a, b combination) bool {
	return slices.ContainsFunc(s.objectives, func(name verdict.Property) bool {
		excessOfA, printedA := a.overSeeds(name).excess()
		excessOfB, printedB := b.overSeeds(name).excess()
		return excessOfA < excessOfB && printedA != printedB
	})
}

// excess returns by how much the worst run exceeds the limit, and that run's figure as it is printed, with the limit.
// An excess without a known end is infinite.
func (o overSeeds) excess() (_ float64, printed string) {
	switch {
	case o.outcome() == verdict.Holds:
		return 0, string(verdict.Holds)
	case o.missed == 0, len(o.measured) == 0, o.worst().AtLeast, o.worst().NeverRecovered:
		return math.Inf(1), string(verdict.Undecided)
	}
	return o.worst().Value - o.objective.Limit, impactCell(o.worst()) + limitText(o.objective)
}

// shortfall describes the objectives that a combination does not meet, and its remarks.
func (s study) shortfall(c combination) string {
	var clauses []string
	for _, name := range s.unmet(c) {
		if o := c.overSeeds(name); len(o.measured) > 0 && o.worst().NeverRecovered {
			clauses = append(clauses, fmt.Sprintf("%s %s", name, o.worst()))
		} else if o.missed > 0 && len(o.measured) > 0 {
			clauses = append(clauses, fmt.Sprintf("%s reaches %s (limit %s)", name, o.worst(),
				verdict.FormatImpact(o.objective.Limit, o.worst().Unit)))
		} else {
			clauses = append(clauses, string(name)+" is undecided")
		}
	}
	if caveat := c.caveat(); caveat != "" {
		clauses = append(clauses, caveat)
	}
	return words.ListOf(clauses)
}
