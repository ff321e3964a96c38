package against

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/harness/system"
	"muster/internal/results/regression"
	"muster/model/run"
)

// The least time of a deciding command, and the least number of seeds for a suspect.
const decidingTime, decidingSeeds = 10 * time.Minute, 16

// decide returns the commands that compare the open cases with more time, one on each line, and saves the scenario
// files that they name. The suspects, the unanswered cases and the unfinished ones each need other seeds.
func (c *comparison) decide(r regression.Report, unanswered, unfinished []*candidate) (_ string, err error) {
	var commands, files []string
	include := func(of *candidate, seed uint64) {
		file, unsaved := c.saveScenario(of, seed)
		files, err = append(files, file), cmp.Or(err, unsaved)
		unfinished = slices.DeleteFunc(unfinished, func(s *candidate) bool { return s == of })
	}

	var fresh uint64 // the seeds that raised a suspicion are no evidence
	for _, f := range r.Suspicions {
		include(c.find(f.Case), f.Seed)
		fresh = max(fresh, c.find(f.Case).seed)
		for _, name := range f.Also {
			also := c.find(name)
			include(also, also.seed)
			fresh = max(fresh, also.seed)
		}
	}
	if len(files) > 0 {
		commands = append(commands, c.command("simulate", c.specOfFiles(), files,
			numberFlag("--seed", &fresh), countFlag("--seeds", max(decidingSeeds, c.seeds))))
	}

	files = nil
	for _, s := range unanswered { // each file has the seed that failed
		include(s, s.unanswered.Sample.Seed)
	}
	if len(files) > 0 {
		if c.listed != nil { // a name from the catalog has no seed
			files = append(files, numberFlag("--seed", c.Seed)...)
		}
		commands = append(commands, c.command("simulate", c.specOfFiles(), files, countFlag("--seeds", c.seeds)))
	}

	var named []string
	for _, s := range unfinished {
		if argument := cmp.Or(s.scenario.File, s.scenario.Name); s.named && !slices.Contains(named, argument) {
			named = append(named, argument)
		}
	}
	seed := numberFlag("--seed", c.Seed)
	switch {
	case len(named) > 0, len(commands)+len(c.lost) == 0 && c.listed != nil && len(unfinished) > 0:
		commands = append(commands, c.command("simulate", c.Spec, named, seed, countFlag("--seeds", c.seeds)))
	case len(commands) > 0, c.listed != nil, r.Cases == 0 && len(c.test.Uncompared()) > 0:
		// More time for the other cases would not decide anything.
	default:
		var ignored []string
		if len(c.ignored) > 0 {
			ignored = []string{"--ignore", strings.Join(c.ignored, ",")}
		}
		commands = append(commands, c.command("explore", c.Spec, ignored, seed, countFlag("--runs", c.maxCases)))
	}
	return strings.Join(commands, "\n"), err
}

// command returns the command line of a comparison with the same base and more time.
func (c *comparison) command(name string, spec system.Spec, arguments ...[]string) string {
	return run.CommandLine(slices.Concat(
		[]string{"muster", name}, slices.Concat(arguments...), spec.Flags(), spec.Variant.Flags(),
		[]string{"--against", c.named.Argument, "--for", fmt.Sprintf("%.0fm", max(2*c.Limit, decidingTime).Minutes())},
	)...)
}

// numberFlag returns a flag with its value, or nothing for nil.
func numberFlag(name string, value *uint64) []string {
	if value == nil {
		return nil
	}
	return []string{name, fmt.Sprint(*value)}
}

// countFlag returns a flag with its value, or nothing for 0.
func countFlag(name string, count int) []string {
	if count == 0 {
		return nil
	}
	return []string{name, fmt.Sprint(count)}
}
