package against

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/internal/search/changes"
	"muster/internal/search/exact"
	"muster/model/difference"
)

// suspectLines returns the changed lines that may have caused a pair to diverge. After an error it adds a note.
func (c *comparison) suspectLines(ctx context.Context, p *pair) []difference.Lines {
	if p.suspects != nil {
		return p.suspects
	}
	effect := p.Pair
	if effect.Machines == (exact.Interval{}) { // only an assertion or a leak shows the change
		effect.Machines.To = p.scenario.Lasts
	}
	lines, err := c.builds.Suspects(ctx, p.scenarioWith(p.seed), p.seed, effect, c.pairs.evidence)
	if err != nil && ctx.Err() == nil {
		c.notes = append(c.notes, fmt.Sprintf("The changed line of a difference was not found: %v.", err))
	}
	p.suspects = c.withLocalFiles(lines)
	return p.suspects
}

// locateFindings adds the changed lines to the first findings. It costs a run for each.
func (c *comparison) locateFindings(ctx context.Context, r *regression.Report) {
	located := 0
	for _, findings := range [][]regression.Finding{r.Regressions, r.Suspicions} {
		for i, f := range findings {
			findings[i].Lines = c.changedAtSite(c.find(f.Case))
			ofCase := c.pairs.where(func(p *pair) bool { return p.name() == f.Case })
			if len(ofCase) == 0 || located == maxShown {
				continue
			}
			located++
			clearest := slices.MinFunc(ofCase, func(a, b *pair) int {
				return cmp.Or(trueFirst(a.Diverged(), b.Diverged()), trueFirst(a.seed == f.Seed, b.seed == f.Seed))
			})
			if lines := c.suspectLines(ctx, clearest); len(lines) > 0 {
				findings[i].Lines = lines
			}
		}
	}
}

// changedAtSite returns the changed lines of the functions on the stack of a trial's site: those of the latest edits
// if there are any, and the innermost first. It serves if the builds got other faults, so that there is no pair.
func (c *comparison) changedAtSite(of *candidate) (lines []difference.Lines) {
	if !of.trial.hasSite() {
		return nil
	}
	for _, changed := range []changes.Targets{c.aim.latest, c.aim.Targets} {
		for _, frame := range of.trial.Site.Stack {
			if span, isEdited := changed.Around(frame.File, frame.Line); isEdited && !slices.Contains(lines, span) {
				lines = append(lines, span)
			}
		}
		if len(lines) > 0 {
			break
		}
	}
	return c.withLocalFiles(lines[:min(len(lines), maxShown)])
}

// localFile returns the path of a source file from the working directory, so that an editor can open it. A file that
// lies elsewhere keeps the name that stack traces give it.
func (c *comparison) localFile(name string) string {
	here, _ := os.Getwd() // without it, Rel fails
	path, err := filepath.Rel(here, c.builds.Paths[name])
	if err != nil || c.builds.Paths[name] == "" || !filepath.IsLocal(path) {
		return name
	}
	return path
}

func (c *comparison) withLocalFiles(lines []difference.Lines) []difference.Lines {
	for i := range lines {
		lines[i].File = c.localFile(lines[i].File)
	}
	return lines
}

// withLocalFile is like localFile for a place such as "store/log.go:8-12 in Append".
func (c *comparison) withLocalFile(place string) string {
	file, rest, _ := strings.Cut(place, ":")
	return c.localFile(file) + ":" + rest
}
