package diagnose

import (
	"cmp"
	"context"
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"muster/checker/signature"
	"muster/internal/runner/coverage"
	"muster/model/run"
	"muster/model/words"
	"muster/sim"
)

// Site is a block of source, or a kind of log line.
type Site struct {
	// File is named as in stack traces, and Path is where it is on this computer. A log line has only a Text.
	File, Path, Function string
	Line                 int
	// Statements does not count those that only log or pass an error on.
	Statements int
	// Text holds the words that the log lines of this kind share.
	Text string
}

// Step is what a machine did at one instant.
type Step struct {
	At      time.Duration
	Machine string
	// Path is an index into Code.Paths.
	Path int
}

// Code numbers the sites of the programs under test. Only calls of Steps may overlap.
type Code struct {
	Sites []Site
	// Paths are the sets of sites that steps have executed. Most steps repeat an earlier path.
	Paths [][]int

	mu       sync.Mutex
	programs []program
	// logs holds the path of each kind of log line.
	logs map[string]int
}

// program is a program with its sites by probe, and its paths by their encoded probes.
type program struct {
	sim.Program
	sites [][]int
	paths map[string]int
}

// Add adds the sites of a program that has probes.
func (c *Code) Add(ctx context.Context, p sim.Program) error {
	known := func(other program) bool { return other.Probes() == p.Probes() }
	if p.Probes() == nil || slices.ContainsFunc(c.programs, known) {
		return nil
	}
	blocks, err := coverage.BlocksOf(ctx, p)
	if err != nil {
		return err
	}
	sites := make([][]int, len(p.Probes().Lines))
	for _, b := range blocks {
		if len(b.OwnProbes()) == 0 {
			continue
		}
		site := Site{
			File: b.File, Path: b.Begin.Filename, Function: strings.TrimPrefix(b.Receiver+"."+b.Function, "."),
			Line: b.Begin.Line, Statements: b.Statements - b.Reporting,
		}
		for _, probe := range b.OwnProbes() {
			sites[probe] = append(sites[probe], len(c.Sites))
		}
		c.Sites = append(c.Sites, site)
	}
	c.programs = append(c.programs, program{p, sites, map[string]int{}})
	return nil
}

// Steps returns what the programs have executed in a world, and the lines that they have printed, in order of time.
func (c *Code) Steps(world *sim.World, lines []sim.Line) (steps []Step) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var key []byte
	for _, p := range c.programs {
		for _, step := range world.Steps(p.Program) {
			key, _ = binary.Append(key[:0], binary.LittleEndian, step.Probes) // it accepts that type
			path, known := p.paths[string(key)]
			if !known {
				var sites []int
				for _, probe := range step.Probes {
					sites = append(sites, p.sites[probe]...)
				}
				slices.Sort(sites)
				path, c.Paths = len(c.Paths), append(c.Paths, slices.Clone(slices.Compact(sites)))
				p.paths[string(key)] = path
			}
			steps = append(steps, Step{step.At, step.Machine, path})
		}
	}
	for _, line := range lines {
		if label := labelOf(line.Text); label != "" {
			steps = append(steps, Step{line.At, line.Machine, c.logPath(label)})
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// separators split a JSON log line into words, so that its message survives next to a number.
var separators = strings.NewReplacer(`":"`, "=", `":`, "=", `,"`, " ", `"`, "", "{", "", "}", "")

// labelOf returns the words that the log lines of one kind share.
func labelOf(text string) string {
	if _, isEvent := run.ParseNodeEvent("", run.LogLine{Text: text}); !isEvent {
		text = separators.Replace(text)
	}
	return printable(signature.Label(run.LogLine{Text: text}))
}

// logPath returns the path that stands for a kind of log line.
func (c *Code) logPath(label string) int {
	if c.logs == nil {
		c.logs = map[string]int{}
	}
	if _, known := c.logs[label]; !known {
		c.logs[label], c.Paths = len(c.Paths), append(c.Paths, []int{len(c.Sites)})
		c.Sites = append(c.Sites, Site{Text: label, Statements: 1})
	}
	return c.logs[label]
}

// text returns the site's line, or "" if its source is not on this computer.
func (s Site) text() string {
	source, err := os.ReadFile(s.Path)
	if lines := strings.Split(string(source), "\n"); err == nil && s.Line <= len(lines) {
		return printable(lines[s.Line-1])
	}
	return s.Text
}

// printable returns the beginning of a text as one line without control characters.
func printable(text string) string { return printableUpTo(text, 110) }

// printableUpTo is like printable, with a limit in runes.
func printableUpTo(text string, maxLength int) string {
	printed := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
	return strings.TrimSpace(words.Truncated(strings.Join(printed, " "), maxLength))
}
