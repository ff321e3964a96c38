package diagnose

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"muster/model/explanation"
)

const (
	maxLines = 20
	maxLogs  = 3
	// minRate is the share of the failing runs that must execute a site before the failure for it to be a cause.
	minRate = 0.45
	// minSeparation is the separation below which a difference between the runs counts as noise.
	minSeparation = 0.45
	// methodsWeight favours files of methods, which hold state, over files of functions, which mostly convert values.
	methodsWeight = 2
)

// signal is one kind of evidence against sites. Its values are from 0 to 1.
type signal struct {
	weight float64
	of     func(site int) float64
}

// signals returns the evidence. The weights are rounded from a fit to defects that the published measurement lacks.
func (c comparison) signals(t tallies) []signal {
	// relative scales a signal so that the best site has 1, unless that would only amplify noise.
	relative := func(of func(int) float64) func(int) float64 {
		best := minSeparation
		for site, s := range c.Code.Sites {
			if s.File != "" && s.Statements > 0 {
				best = max(best, of(site))
			}
		}
		return func(site int) float64 { return of(site) / best }
	}
	answer, write := c.inCall(0), c.inCall(1)
	return []signal{
		{2, relative(t.sinceFault.separation)},
		{1.5, relative(t.untilFailure.separation)},
		{0.5, relative(t.sinceMoment.separation)},
		{1, relative(func(site int) float64 { return max(answer[site], write[site]) })},
		{1.5, func(site int) float64 { return t.sinceFault.failing[site].Rate() }},
		{1, func(site int) float64 { // it runs only under faults
			return math.Pow(t.untilFailure.failing[site].Rate(), 3) * (1 - t.calm.failing[site].Rate())
		}},
	}
}

// candidate is a site that stands for its function or log line.
type candidate struct {
	site   int
	score  float64
	damage bool
}

// rank returns the most suspect source lines, one of each function, and the most suspect log lines.
func (c comparison) rank() (lines, logs []explanation.Suspect) {
	t := c.tallies()
	signals, functions := c.signals(t), c.Code.functions()
	methods := map[string]explanation.Share{}
	for _, sites := range functions {
		first := c.Code.Sites[sites[0]]
		share := methods[first.File]
		share.Add(strings.Contains(first.Function, "."))
		methods[first.File] = share
	}
	var ofCode, ofLogs []candidate
	for _, sites := range functions {
		if best, found := c.judgeFunction(sites, t, signals); found {
			best.score += methodsWeight * methods[c.Code.Sites[best.site].File].Rate()
			ofCode = append(ofCode, best)
		}
	}
	for site, s := range c.Code.Sites {
		if s.File != "" {
			continue
		}
		// A line that appears together with the failure, such as a panic, only reports it.
		step, found := c.nearest(site)
		log := candidate{site: site, damage: step.At >= c.Reference.end()}
		if log.score = t.clearest(log).separation(site); found && log.score >= minSeparation {
			ofLogs = append(ofLogs, log)
		}
	}
	// The numbers of log lines depend on which of several parallel runs ended first.
	slices.SortFunc(ofLogs, func(a, b candidate) int {
		return cmp.Compare(c.Code.Sites[a.site].Text, c.Code.Sites[b.site].Text)
	})
	return c.suspects(ofCode, t, maxLines), c.suspects(ofLogs, t, maxLogs)
}

// functions groups the sites of source by their function. Without sources, each is a group.
func (c *Code) functions() (groups [][]int) {
	indexes := map[[2]string]int{}
	for site, s := range c.Sites {
		if s.File == "" {
			continue
		}
		key := [2]string{s.File, cmp.Or(s.Function, strconv.Itoa(s.Line))}
		if _, known := indexes[key]; !known {
			indexes[key], groups = len(groups), append(groups, nil)
		}
		groups[indexes[key]] = append(groups[indexes[key]], site)
	}
	return groups
}

// judgeFunction scores a function by the strongest value of each signal among its sites, and by the number of its
// statements that failing runs execute: the bug may be in any of them.
func (c comparison) judgeFunction(sites []int, t tallies, signals []signal) (best candidate, found bool) {
	strongest, statements := make([]float64, len(signals)), 0.0
	for _, site := range sites {
		executed, count := t.untilFailure.failing[site].Rate(), c.Code.Sites[site].Statements
		statements += executed * float64(count)
		if executed < minRate || count == 0 {
			continue
		}
		score := 0.0
		for i, s := range signals {
			value := s.weight * s.of(site)
			score, strongest[i] = score+value, max(strongest[i], value)
		}
		if !found || score > best.score {
			best, found = candidate{site: site, score: score}, true
		}
	}
	if !found {
		separation := t.whole.separation
		site := slices.MaxFunc(sites, func(a, b int) int { return cmp.Compare(separation(a), separation(b)) })
		return candidate{site, separation(site), true}, separation(site) >= minSeparation
	}
	best.score = math.Log1p(statements)
	for _, value := range strongest {
		best.score += value
	}
	return best, true
}

// clearest returns the tally in which a candidate separates the runs best.
func (t tallies) clearest(c candidate) tally {
	if c.damage {
		return t.whole
	}
	clarity := func(t tally) float64 { // among few runs, a separation may be chance
		runs := float64(min(t.failing[c.site].Of, t.passing[c.site].Of))
		return t.separation(c.site) * runs / (runs + explanation.FewRuns)
	}
	return slices.MaxFunc([]tally{t.untilFailure, t.sinceFault, t.sinceMoment}, func(a, b tally) int {
		return cmp.Compare(clarity(a), clarity(b))
	})
}

// suspects describes the best candidates. Those that only report damage come last.
func (c comparison) suspects(candidates []candidate, t tallies, limit int) (all []explanation.Suspect) {
	slices.SortStableFunc(candidates, func(a, b candidate) int {
		switch {
		case a.damage == b.damage:
			return cmp.Compare(b.score, a.score)
		case a.damage:
			return 1
		}
		return -1
	})
	for _, one := range candidates[:min(len(candidates), limit)] {
		site, counts := c.Code.Sites[one.site], t.clearest(one)
		step, _ := c.nearest(one.site)
		all = append(all, explanation.Suspect{
			File: site.File, Line: site.Line, Function: site.Function, Text: site.text(),
			At: step.At, Machine: step.Machine, Damage: one.damage,
			Failing: counts.failing[one.site], Passing: counts.passing[one.site],
			Period: counts.period, LeftOut: counts.leftOut,
		})
	}
	return all
}

// nearest returns the reduced run's first step with a site between the moment and the failure. If there is none, it
// returns the last earlier one, or else the first later one.
func (c comparison) nearest(site int) (best Step, found bool) {
	for _, step := range c.Reference.Steps {
		afterFailure, bestIsAfterMoment := step.At > c.Reference.end(), c.Moment != nil && best.At >= c.Moment.Avoidable
		if found && (afterFailure || bestIsAfterMoment) {
			break
		}
		if _, has := slices.BinarySearch(c.Code.Paths[step.Path], site); has {
			best, found = step, true
		}
	}
	return best, found
}
