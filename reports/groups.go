package reports

import (
	"cmp"
	"path/filepath"
	"slices"

	"muster/checker/verdict"
)

// setup is what the runs of a group share.
type setup struct{ scenario, stage, profile, protocol, nodes string }

func (r Result) setup() setup {
	return setup{r.Run.Scenario, r.Run.Stage, r.Run.Profile, r.Run.Protocol, r.Nodes()}
}

// group holds the runs that have one setup, sorted by seed.
type group struct {
	setup
	claim   string
	results []Result
}

// The stage and the profile that names leave out.
const defaultStage, defaultProfile = "simulated", "nacos2"

// title returns the scenario's name, followed by whatever differs from the defaults: simulated, nacos2, HTTP, and
// muster's own nodes without defects.
func (s setup) title() string {
	title := s.scenario
	if s.stage != defaultStage && s.stage != "" {
		title += " (" + s.stage + ")"
	}
	if s.profile != defaultProfile && s.profile != "" {
		title += " [" + s.profile + "]"
	}
	if s.protocol != "" {
		title += " [" + s.protocol + "]"
	}
	if s.nodes != "" {
		title += " [" + s.nodes + "]"
	}
	return title
}

// groups sorts results into groups.
func groups(results []Result) []group {
	sorted := slices.Clone(results)
	slices.SortStableFunc(sorted, func(a, b Result) int {
		return cmp.Or(cmp.Compare(a.Run.Scenario, b.Run.Scenario), -cmp.Compare(a.Run.Stage, b.Run.Stage),
			cmp.Compare(a.Run.Profile, b.Run.Profile), cmp.Compare(a.Run.Protocol, b.Run.Protocol),
			compareValues(a.Run.Varied.Values, b.Run.Varied.Values), cmp.Compare(a.Nodes(), b.Nodes()),
			cmp.Compare(a.Run.Seed, b.Run.Seed), cmp.Compare(a.Folder, b.Folder))
	})
	var all []group
	for _, same := range groupedBy(sorted, Result.setup) {
		all = append(all, group{same[0].setup(), same[0].testedClaim(), same})
	}
	return all
}

// label returns the seed of the run at an index. If another has that seed too, it adds the name of the run's folder.
func (g group) label(index int) string {
	r := g.results[index]
	for _, near := range []int{index - 1, index + 1} {
		if near >= 0 && near < len(g.results) && g.results[near].Seed() == r.Seed() {
			return r.Seed() + ", " + filepath.Base(string(r.Folder))
		}
	}
	return r.Seed()
}

// properties returns the properties judged in any run of the group.
func (g group) properties() []verdict.Property {
	seen := map[verdict.Property]bool{}
	for _, r := range g.results {
		for _, v := range r.Verdicts {
			seen[v.Property] = true
		}
	}
	return propertiesIn(seen)
}

func (r Result) verdict(property verdict.Property) (verdict.Verdict, bool) {
	return firstOf(r.Verdicts, func(v verdict.Verdict) bool { return v.Property == property })
}

// takeCommonTitle removes from the titles of several groups what all of them have, and returns it.
func takeCommonTitle(all []group) string {
	if len(all) < 2 {
		return ""
	}
	shared := group{setup: all[0].setup}
	shared.scenario = ""
	parts := func(g *group) []*string { return []*string{&g.stage, &g.profile, &g.protocol, &g.nodes} }
	for at, part := range parts(&shared) {
		if slices.ContainsFunc(all, func(g group) bool { return *parts(&g)[at] != *part }) {
			*part = ""
			continue
		}
		for i := range all {
			*parts(&all[i])[at] = ""
		}
	}
	return shared.title()
}
