// Package find implements muster find. It runs seed after seed on a released server, to reproduce a known bug or to
// hunt for new ones.
package find

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/cmd/muster/find/discovery"
	"muster/internal/runner/findings"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/reports"
	"muster/reports/narrative"
	"muster/scenarios"
)

// Finder runs a finding's scenario on one build of its server.
type Finder struct {
	// Spec selects the finding and the build. Scenario is the finding's own, or that of an earlier run.
	Spec     source.Spec
	Scenario scenarios.Scenario
	// Seed is the first of at most Seeds seeds. Limit, if not zero, ends the search after that time.
	Seed  uint64
	Seeds int
	Limit time.Duration
	// KeepGoing continues after a failing run.
	KeepGoing bool
	Jobs      int
	// Out receives the run folders.
	Out            string
	Stdout, Stderr io.Writer

	// versioned is set if the user named a release, even the one that has the bug.
	versioned bool
	// unpreempted removes the scheduling faults from the scenario.
	unpreempted bool
}

// Select returns the finder for a bug, a server or a run folder. It keeps the options in Spec.
func (f Finder) Select(name string) (Finder, error) {
	chosen := source.Spec{Finding: name, Release: f.Spec.Release, Fixed: f.Spec.Fixed, Preempting: f.Spec.Preempting}
	f.versioned = chosen.Release != "" || strings.Contains(name, "@")
	var earlier *scenarios.Scenario
	_, unknown := findings.Find(name)
	if _, missing := os.Stat(name); unknown != nil && missing == nil {
		before, err := runs.Read(run.Folder(name))
		if err != nil {
			return f, fmt.Errorf("%s: %w", name, err)
		}
		scenario, err := scenarios.Parse(before.Details)
		spec := source.Of(before)
		switch {
		case before.Options[run.OptionServerVersion] == "":
			return f, fmt.Errorf("%s is a run of the scenario %s, not of muster find", name, before.Scenario)
		case spec.Finding == "":
			return f, fmt.Errorf("%s is a run of %s, which this build of muster does not know", name, before.Scenario)
		case err != nil:
			return f, err
		case chosen.Preempting != scenarios.PreemptSome:
			return f, fmt.Errorf("--preempt applies to hunts, but %s has a fixed scenario", name)
		case chosen.Release == "" && !chosen.Fixed:
			chosen = spec
		}
		scenario.File = filepath.Clean(name)
		chosen.Finding, earlier = spec.Finding, &scenario
	}
	resolved, err := chosen.Resolve()
	if err != nil {
		if errors.Is(err, unknown) { // it lists only the bugs of servers
			for _, bug := range discovery.All() {
				err = fmt.Errorf("%w, %s", err, bug.Name)
			}
		}
		return f, err
	}
	f.Spec = resolved.Spec
	f.Scenario = *resolved.Clients.Scenario
	if earlier != nil {
		f.Scenario = *earlier
	}
	return f, nil
}

func (f Finder) finding() findings.Finding {
	finding, _, _ := f.Spec.Bug()
	return finding
}

// OpenEnded reports whether the search has no expected result: it is a hunt, or continues past the first failure, or
// tries another scenario or release.
func (f Finder) OpenEnded() bool {
	return f.finding().IsHunt() || f.Scenario.File != "" || f.versioned || f.KeepGoing
}

// Reproduce searches for a known bug, and then runs the same seeds on the build that fixes it. If the scenario preempts
// goroutines, the seeds also run without preemption.
func (f Finder) Reproduce(ctx context.Context) error {
	on, err := f.build(ctx)
	if err != nil {
		return err
	}
	attempts, err := f.untilFound(ctx, on)
	if err != nil {
		return err
	}
	last := attempts[len(attempts)-1]
	if !last.found {
		return exit.Unexpectedf("%s was not found: %s; the last run is in %s",
			f.Spec.Finding, effortOf(attempts), last.Job.Folder)
	}
	err = f.explain(ctx, last.Job.Folder, last.worst)
	if err == nil && f.preempts() {
		fmt.Fprintln(f.Stdout)
		err = f.confirmSwitch(ctx, on, len(attempts))
	}
	if err != nil || !f.finding().HasFix() {
		return err
	}
	fmt.Fprintln(f.Stdout)
	return f.Confirm(ctx, len(attempts))
}

// explain prints a violation with its evidence, and writes the run's report.
func (f Finder) explain(ctx context.Context, folder run.Folder, verdict verdict.Verdict) error {
	story, _, err := checker.ReadStory(folder)
	if err != nil {
		return err
	}
	fmt.Fprintf(f.Stdout, "\n%s\n", verdict.Reason)
	lines := narrative.Lines(story)
	var more []string // the story has the first
	for _, evidence := range verdict.Evidence[min(1, len(verdict.Evidence)):] {
		more = append(more, evidence.Text)
	}
	if len(more) > 0 {
		lines = append(lines, narrative.Section("More evidence", more...)...)
	}
	for _, line := range lines {
		fmt.Fprintln(f.Stdout, line)
	}
	fmt.Fprintf(f.Stdout, "  promised: %s\n  source:   %s\n  report:   %s\n  replay:   %s\n  shrink:   %s\n",
		verdict.Guarantee, f.finding().Source, folder.Path(run.ReportFile),
		run.CommandLine("muster", "replay", string(folder)), run.CommandLine("muster", "shrink", string(folder)))
	return reports.WriteRun(ctx, folder)
}

// List prints the bugs, two lines each, and the hunts.
func List(w io.Writer) error {
	var text strings.Builder
	for _, f := range findings.All() {
		fmt.Fprintf(&text, "%-12s %s loses %s\n%12s fixed: %s; %s\n", f.Name, f.Has, f.Lost, "", f.Fixed, f.Source)
	}
	for _, b := range discovery.All() {
		fmt.Fprintf(&text, "%-12s %s %s loses %s\n%12s control: %s; %s\n",
			b.Name, b.Library.Name, b.Affected, b.Lost, "", b.Control(), b.Source)
	}
	for _, f := range findings.Hunts() {
		fmt.Fprintf(&text, "%-12s hunts for any bug of %s\n", f.Name, f.Has)
	}
	_, err := io.WriteString(w, text.String())
	return err
}
