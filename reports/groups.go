package reports

import (
	"cmp"
	"path/filepath"
	"slices"

	"muster/checker/verdict"
)

// group holds the runs that share scenario, stage, profile, protocol and nodes, sorted by seed.
type group struct {
	scenario, stage, profile, protocol, nodes string
	claim                                     string
	results                                   []Result
}

func (g group) title() string { return setTitle(g.scenario, g.stage, g.profile, g.protocol, g.nodes) }

// The stage and the profile that names leave out.
const defaultStage, defaultProfile = "simulated", "nacos2"

// setTitle returns the scenario's name, followed by whatever differs from the defaults: simulated, nacos2, HTTP, and
// muster's own nodes without defects.
func setTitle(scenario, stage, profile, protocol, nodes string) string {
	title := scenario
	if stage != defaultStage && stage != "" {
		title += " (" + stage + ")"
	}
	if profile != defaultProfile && profile != "" {
		title += " [" + profile + "]"
	}
	if protocol != "" {
		title += " [" + protocol + "]"
	}
	if nodes != "" {
		title += " [" + nodes + "]"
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
	for _, r := range sorted {
		if n := len(all); n > 0 && all[n-1].has(r) {
			all[n-1].results = append(all[n-1].results, r)
			continue
		}
		all = append(all, group{
			r.Run.Scenario, r.Run.Stage, r.Run.Profile, r.Run.Protocol, r.Nodes(), r.testedClaim(), []Result{r},
		})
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

// has reports whether a run is one of the group's.
func (g group) has(r Result) bool {
	return g.scenario == r.Run.Scenario && g.stage == r.Run.Stage && g.profile == r.Run.Profile &&
		g.protocol == r.Run.Protocol && g.nodes == r.Nodes()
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
	for _, v := range r.Verdicts {
		if v.Property == property {
			return v, true
		}
	}
	return verdict.Verdict{}, false
}

// takeCommonTitle removes from the titles of several groups what all of them have, and returns it.
func takeCommonTitle(all []group) string {
	if len(all) < 2 {
		return ""
	}
	shared := group{stage: all[0].stage, profile: all[0].profile, protocol: all[0].protocol, nodes: all[0].nodes}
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
