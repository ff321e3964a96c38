package test

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/model/words"
)

// cause is why a test has failed or was skipped. It is the value of the attribute muster.cause.
type cause string

const (
	always      cause = "always"
	seed        cause = "seed"
	race        cause = "race"
	timing      cause = "timing"
	delayed     cause = "delay"
	unsupported cause = "unsupported"
	excluded    cause = "excluded"
)

// tally counts what the command has done.
type tally struct {
	tests, runs int
	level       time.Duration
	causes      map[cause]int
	// missedDelays counts the delays of --delay that were not tried.
	missedDelays int
}

// hasRunTests reports whether there was a test that was not left out.
func (t tally) hasRunTests() bool { return t.tests > t.causes[unsupported]+t.causes[excluded] }

// String returns the command's last line, without its number of seeds.
func (t tally) String() string {
	text := ""
	if t.runs > 0 {
		text = fmt.Sprintf(", and %s with delays of up to %v", words.Counted(t.runs, "run"), t.level)
	}
	for _, row := range []struct {
		cause
		one, many string
	}{
		{always, "fails with every seed", "fail with every seed"},
		{seed, "fails with some seeds", "fail with some seeds"},
		{race, "has a race", "have a race"},
		{timing, "assumes a fast machine", "assume a fast machine"},
		{delayed, "fails with --delay", "fail with --delay"},
		{unsupported, "needs what machines lack", "need what machines lack"},
		{excluded, "is in a file that was left out", "are in files that were left out"},
	} {
		if n := t.causes[row.cause]; n > 0 {
			text += "; " + words.Plural(n, row.one, row.many)
		}
	}
	return text
}

// attribute adds an attribute for programs that read -json.
func (r *packageRun) attribute(t *Test, key string, value any) {
	if r.JSON && t.Name != "" {
		t.Output = append(t.Output, Item{Attribute: "muster." + key, Text: fmt.Sprint(value)})
	}
}

func needs(what string) string { return "not available on simulated machines: " + what }

// noteOutcome adds to a test's output what the seeds have shown. It returns the cause, if there is one.
func (r *packageRun) noteOutcome(o *Outcome) (why cause) {
	switch {
	case o.Needs != "":
		o.Logf("muster: %s", needs(o.Needs))
		r.attribute(o.Test, "cause", unsupported)
		return unsupported
	case o.Status != Fail:
		return ""
	case len(r.delays) > 0:
		why = delayed
	case o.Failed < o.Ran:
		why = seed
	default:
		why = always
	}
	dump := cutDump(o.Test)
	o.Logf("muster: fails with %d of %s", o.Failed, words.Counted(o.Ran, "seed"))
	if why == always && len(r.cgo) > 0 {
		o.Logf("    cgo is off, so the C code of %s was left out", words.SomeOf(r.cgo))
	}
	c, seeds := Case{Seed: o.Seed, Load: r.delays}, 1
	if o.NeedsAllSeeds() {
		c.Seed, seeds = r.Seed, r.Seeds
	}
	r.noteRepeat(o.Test, why, o.Selection, c, seeds, dump.lines(r.out.verbose))
	return why
}

func causeOf(f Flake) cause {
	switch {
	case len(f.Load) == 0:
		return seed
	case f.Load.Total() <= RaceLimit:
		return race
	}
	return timing
}

// noteFlake adds a flake's delays to the output of its test.
func (r *packageRun) noteFlake(f Flake, alone Selection) {
	t := f.Test
	dump := cutDump(t)
	t.Logf("muster: %s", map[cause]string{
		seed:   "fails with some seeds, without any delay",
		race:   fmt.Sprintf("a race: %v of delay is enough", f.Load.Total()),
		timing: fmt.Sprintf("the test assumes a fast machine: it takes %v of delay to fail", f.Load.Total()),
	}[causeOf(f)])
	for _, d := range f.Delayed {
		t.Logf("    %s: delayed %v before `%s` in %s",
			r.shortSite(d.Site()), d.For, d.Operation, shortFunction(d.Function))
	}
	switch {
	case f.Interrupted:
		t.Logf("    the search was interrupted before it had reduced these delays")
	case !f.Reduced:
		t.Logf("    these delays are not reduced, because the failure did not recur with them")
	case len(f.Load) == 0:
		t.Logf("    rate: %d of %d other seeds", f.Repeats, OtherSeeds)
	default:
		t.Logf("    rate: %d of %d other seeds with these delays", f.Repeats, OtherSeeds)
	}
	r.attribute(t, "level", f.Level)
	r.noteRepeat(t, causeOf(f), alone, f.Case, 1, dump.lines(false))
}

// typeArguments matches those of a generic function. majorVersion matches the end of an import path such as a.b/c/v2.
var typeArguments, majorVersion = regexp.MustCompile(`\[.*\]`), regexp.MustCompile(`/v\d+\.`)

// shortFunction names a function with the usual name of its package.
func shortFunction(name string) string {
	return path.Base(majorVersion.ReplaceAllString(typeArguments.ReplaceAllString(name, ""), "."))
}

// shortSite names a line of the package as go test does. Lines of other packages keep their import paths.
func (r *packageRun) shortSite(site string) string {
	return strings.TrimPrefix(site, path.Join(r.binary.Source.Module, r.binary.Source.Dir)+"/")
}

// noteRepeat adds the command that repeats a run with some seeds, and then the lines of the run's goroutine dump.
func (r *packageRun) noteRepeat(t *Test, why cause, s Selection, c Case, seeds int, dump []string) {
	arguments := slices.Concat([]string{r.Name, "test", r.pack.argument()}, r.Typed)
	if s.Run != "" {
		arguments = append(arguments, "-run", s.Run)
	}
	if s.Skip != "" {
		arguments = append(arguments, "-skip", s.Skip)
	}
	arguments = append(arguments, "--seed", fmt.Sprint(c.Seed), "--seeds", fmt.Sprint(seeds))
	for _, d := range c.Load {
		arguments = append(arguments, "--delay", FormatDelay(d))
	}
	if len(r.Arguments) > 0 {
		arguments = slices.Concat(arguments, []string{"-args"}, r.Arguments)
	}
	command := run.CommandLine(arguments...)
	if seeds == 1 {
		r.keepSteps(t, s, c)
	}
	t.Logf("    repeat: %s", command)
	for _, line := range dump {
		t.Output = append(t.Output, Item{Text: line})
	}
	r.attribute(t, "repeat", command)
	r.attribute(t, "cause", why)
}
