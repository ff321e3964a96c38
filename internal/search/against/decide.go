package against

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/regression"
	"muster/internal/runner/system/source"
	"muster/model/applaunch"
	"muster/model/run"
)

// The least time of a deciding command, and the least number of seeds for a suspect.
const decidingTime, decidingSeeds = 10 * time.Minute, 16

// decide returns the commands that compare the open cases with more time, one on each line, and saves the scenario
// files that they name. The suspects, the unanswered cases and the unfinished ones each need other seeds.
func (c *comparison) decide(r regression.Report, unanswered, unfinished []*candidate) (_ string, err error) {
	var commands, files, drawn []string
	include := func(of *candidate, seed uint64) {
		file, unsaved := c.saveScenario(of, seed)
		err = cmp.Or(err, unsaved)
		switch {
		case isOnDisk(of): // its file suits only one seed
			files = appendNew(files, of.trial.family.Name)
		case of.label != "":
			drawn = append(drawn, file)
		default:
			files = appendNew(files, file)
		}
		unfinished = slices.DeleteFunc(unfinished, func(s *candidate) bool { return s == of })
	}
	// compareIncluded gives each drawn case or trial its own command, because its scenarios need distinct names.
	compareIncluded := func(flags ...[]string) {
		groups := slices.Collect(slices.Chunk(drawn, 1))
		if len(files) > 0 {
			groups = append(groups, files)
		}
		for _, group := range groups {
			commands = append(commands, c.command("simulate", c.specOfFiles(), group, slices.Concat(flags...)))
		}
		files = nil
		drawn = nil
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
	compareIncluded(numberFlag("--seed", &fresh), countFlag("--seeds", max(decidingSeeds, c.seeds)))

	for _, s := range unanswered { // each file has the seed that failed
		include(s, s.unanswered.Sample.Seed)
	}
	var firstSeed []string
	if slices.ContainsFunc(unanswered, func(s *candidate) bool { return !c.isDrawn(s) }) { // a name has no seed
		firstSeed = numberFlag("--seed", c.Seed)
	}
	compareIncluded(firstSeed, countFlag("--seeds", c.seeds))

	named, seed := argumentsFor(unfinished), numberFlag("--seed", c.Seed)
	switch {
	case len(named) > 0, len(commands)+len(c.lost) == 0 && !c.isSearch && len(unfinished) > 0:
		commands = append(commands, c.command("simulate", c.Spec, named, seed, countFlag("--seeds", c.seeds)))
	case len(c.unlisted) > 0 && !c.isSearch:
		commands = append(commands, c.command("simulate", c.Spec, c.arguments, seed, countFlag("--seeds", c.seeds)))
	case len(commands) > 0, !c.isSearch, r.Cases == 0 && len(c.test.Uncompared()) > 0,
		slices.ContainsFunc(c.started, func(s *candidate) bool { return s.isUnexplained }):
		// More time for the other cases would not decide anything.
	default:
		commands = append(commands, c.command("explore", c.Spec, c.searchFlags()))
	}
	return strings.Join(commands, "\n"), err
}

// searchFlags returns the arguments and the flags that only muster explore has, and its seed.
func (c *comparison) searchFlags() (flags []string) {
	if len(c.ignored) > 0 {
		flags = []string{"--ignore", strings.Join(c.ignored, ",")}
	}
	return slices.Concat(c.arguments, flags, numberFlag("--seed", c.Seed), countFlag("--runs", c.maxCases))
}

// repeat returns the command that makes the whole comparison again.
func (c *comparison) repeat() string {
	if c.isSearch {
		return c.commandFor(c.Limit, "explore", c.Spec, c.searchFlags())
	}
	return c.commandFor(c.Limit, "simulate", c.Spec, c.arguments, numberFlag("--seed", c.Seed),
		countFlag("--seeds", c.seeds))
}

// argumentsFor returns the distinct arguments with which the user has named some of these cases.
func argumentsFor(cases []*candidate) (named []string) {
	for _, s := range cases {
		if s.named {
			named = appendNew(named, cmp.Or(s.scenario.File, s.scenario.Name))
		}
	}
	return named
}

// appendNew appends an argument unless the list has it.
func appendNew(arguments []string, argument string) []string {
	if slices.Contains(arguments, argument) {
		return arguments
	}
	return append(arguments, argument)
}

// command returns the command line of a comparison with the same base and more time.
func (c *comparison) command(name string, spec source.Spec, arguments ...[]string) string {
	return c.commandFor(max(2*c.Limit, decidingTime).Round(time.Minute), name, spec, arguments...)
}

// commandFor returns the command line of a comparison with the same base. A limit of 0 is the default.
func (c *comparison) commandFor(limit time.Duration, name string, spec source.Spec, arguments ...[]string) string {
	if name == "explore" && spec.KnownTriggers {
		arguments = append(arguments, []string{"--known-triggers"})
	}
	command := slices.Concat([]string{"muster", name}, slices.Concat(arguments...), spec.Flags(), spec.Variant.Flags(),
		applaunch.Flags(spec.Applications), spec.Known.Flags(), []string{"--against", c.named.Argument})
	if c.FailOnDifference {
		command = append(command, "--fail-on-difference")
	}
	switch {
	case limit%time.Minute != 0:
		command = append(command, "--for", limit.String())
	case limit > 0:
		command = append(command, "--for", fmt.Sprintf("%.0fm", limit.Minutes()))
	}
	return run.CommandLine(command...)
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
