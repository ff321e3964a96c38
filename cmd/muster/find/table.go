package find

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"muster/cmd/muster/find/discovery"
	"muster/internal/runner/findings"
	"muster/model/markdown"
	"muster/model/stats"
)

// TableBegin is the line in a page that precedes the table of findings.
const TableBegin = "<!-- table: muster find --table docs/findings.md -->\n"

const emptyPage = "Seeds and CPU seconds are the medians of the searches, up to the first failure.\n" +
	"CPU time excludes building and judging. All seeds of all searches then run in the controls.\n\n" +
	TableBegin + markdown.TableEnd + "\n" + ClientTableBegin + markdown.TableEnd

// Tabulate measures known bugs with a number of searches each, and rewrites their rows in the table of a page. It
// measures all if names is empty. The other bugs keep their rows. A missing page is created.
func (f Finder) Tabulate(ctx context.Context, file string, searches int, names ...string) error {
	for _, name := range names {
		if _, ok := discovery.Find(name); ok {
			continue
		}
		if f, err := f.Select(name); err != nil {
			return err
		} else if f.OpenEnded() {
			return fmt.Errorf("--table has rows only for known bugs, and %s is not one", name)
		}
	}
	err := markdown.Check(file, TableBegin)
	if errors.Is(err, fs.ErrNotExist) {
		err = os.WriteFile(file, []byte(emptyPage), 0o666)
	}
	if err != nil {
		return fmt.Errorf("--table: %w", err)
	}
	if len(names) == 0 {
		for _, bug := range findings.All() {
			names = append(names, bug.Name)
		}
		for _, bug := range discovery.All() {
			names = append(names, bug.Name)
		}
	}
	var verdict error
	for _, name := range names {
		if bug, ok := discovery.Find(name); ok {
			verdict = errors.Join(verdict, f.tabulateClient(ctx, file, searches, bug))
			continue
		}
		f, err := f.Select(name)
		if err != nil {
			return err
		}
		bug := f.finding()
		m, err := f.measure(ctx, searches)
		if err == nil {
			err = markdown.Update(file, TableBegin, func(table string) string { return withRow(table, m.row(bug)) })
		}
		if err != nil {
			return fmt.Errorf("%s: %w", bug.Name, err)
		}
		err = errors.Join(checkControl(bug.Fixed.String(), m.control, m.showed...),
			checkControl(withoutPreemption(bug), m.unpreempted, m.showed...))
		if err != nil {
			verdict = errors.Join(verdict, fmt.Errorf("%s: %w", bug.Name, err))
		}
	}
	return verdict
}

// withRow returns a table with one bug's row replaced or added.
func withRow(old, row string) string {
	table := markdown.Header("`muster find`", "what users lost", "affected", "fixed", "searches:", "seeds:", "CPU s:",
		"failed when fixed:")
	for _, bug := range findings.All() {
		table += rowOf(bug.Name, row+old)
	}
	return table
}

// rowOf returns a bug's first row in a table, or "".
func rowOf(bug, rows string) string {
	for line := range strings.Lines(rows) {
		if strings.HasPrefix(line, "| ["+bug+"](") {
			return line
		}
	}
	return ""
}

// measurement is the result of several searches for one bug.
type measurement struct {
	// seeds and costs are what each search took, and showed is the seed with which it ended.
	seeds  []int
	costs  []time.Duration
	showed []uint64
	// control holds the runs of all tried seeds on the fixed build, and unpreempted their runs without preemption.
	control, unpreempted []attempt
}

// measure searches for a bug. Each search continues with the next unused seed. Then all tried seeds run on the fixed
// build.
func (f Finder) measure(ctx context.Context, searches int) (m measurement, err error) {
	on, err := f.build(ctx)
	if err != nil {
		return m, err
	}
	next := f
	for range searches {
		attempts, err := next.untilFound(ctx, on)
		if err != nil {
			return m, err
		}
		last := attempts[len(attempts)-1]
		if !last.found {
			return m, fmt.Errorf("not found: %s", effortOf(attempts))
		}
		m.seeds, m.costs = append(m.seeds, len(attempts)), append(m.costs, costOf(attempts))
		m.showed, next.Seed = append(m.showed, last.Job.Seed), last.Job.Seed+1
	}
	seeds := int(next.Seed - f.Seed)
	if f.preempts() {
		m.unpreempted, err = f.controlUnpreempted(ctx, on, seeds)
	}
	if err == nil && f.finding().HasFix() {
		m.control, err = f.control(ctx, seeds)
	}
	return m, err
}

// failures returns "0 of 20", which counts only the runs that passed or failed, and mentions any others.
func failures(attempts []attempt) string {
	n := count(attempts)
	text := fmt.Sprintf("%d of %d", n.failed, n.failed+n.passed)
	if n.unexercised > 0 {
		text += fmt.Sprintf("; %d more not exercised", n.unexercised)
	}
	if n.undecided > 0 {
		text += fmt.Sprintf("; %d more undecided", n.undecided)
	}
	return text
}

// row returns the bug's row of the table.
func (m measurement) row(finding findings.Finding) string {
	var control string
	if finding.HasFix() {
		control = failures(m.control)
	}
	if len(m.unpreempted) > 0 {
		control = strings.TrimSpace(control + " (without preemption: " + failures(m.unpreempted) + ")")
	}
	cost := fmt.Sprintf("%.1f", stats.UpperMedian(m.costs).Seconds())
	return serverRow(finding, len(m.seeds), stats.UpperMedian(m.seeds), cost, control)
}

// serverRow returns a bug's row: its description, followed by the measured cells.
func serverRow(bug findings.Finding, measured ...any) string {
	fixed := bug.Fixed.Version
	if fixed == bug.Has.Version {
		fixed = "`" + strings.TrimPrefix(bug.Fixed.Settings, bug.Has.Settings+", ") + "`"
	}
	link := fmt.Sprintf("[%s](%s)", bug.Name, bug.Source)
	return markdown.Row(append([]any{link, bug.Lost, bug.Has.Version, fixed}, measured...)...)
}
