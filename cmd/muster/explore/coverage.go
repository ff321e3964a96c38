package explore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"muster/checker/exit"
	"muster/internal/runner/coverage"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/search/explore"
	"muster/scenarios"
)

// coverageFile holds the table of packages and the error branches that never ran, in a search's folder.
const coverageFile = "coverage.txt"

// probe sets the programs with probes, their blocks, and the block of Reach. A search that asks nothing about coverage
// continues without it if it cannot be measured.
func (s *Search) probe(ctx context.Context, programs *simulated.Programs) (err error) {
	switch asks := s.Reach != "" || len(s.Packages) > 0 || s.Profile != nil; {
	case s.Spec.Applications.Any() && asks:
		return errors.New("a search with applications measures no coverage; leave out --reach, --coverpkg and " +
			"--coverprofile")
	case s.Spec.Applications.Any(), s.bug.IsBug() && !asks: // coverage does not guide such a search
		s.probed = programs
		return nil
	}
	if s.probed, err = programs.Probed(ctx, s.Packages...); err == nil {
		s.blocks, err = coverage.BlocksOf(ctx, s.probed.Node())
	}
	switch {
	case err != nil && (ctx.Err() != nil || s.Reach != "" || len(s.Packages) > 0):
		return err
	case err != nil:
		s.probed = programs
		fmt.Fprintf(s.Stderr, "coverage is not measured: %v\n", err)
	case len(s.blocks) == 0 && len(s.Packages) > 0:
		return fmt.Errorf("--coverpkg: the nodes have no code in %q; name import paths outside the standard library",
			s.Packages)
	case s.Reach != "":
		if s.goal, err = s.blocks.At(s.Reach); err != nil {
			return fmt.Errorf("--reach: %w", err)
		}
	}
	return nil
}

// showCoverage saves what the search has reached in all its sessions, and prints a line about it, or with ListReached
// all of it.
func (r *report) showCoverage(p explore.Progress) error {
	if len(p.Coverage.Reached) == 0 {
		return nil
	}
	if r.Profile != nil {
		r.Profile.Add(r.probed.Node(), p.Coverage.Reached)
	}
	summary, path := r.blocks.Summarize(p.Coverage.Calm, p.Coverage.Reached), filepath.Join(r.folder, coverageFile)
	var whole bytes.Buffer
	summary.Print(&whole)
	fmt.Fprintf(&whole, "  Runs without faults: %d\n", p.Calm)
	all := summary.Total()
	if !r.terse(p) {
		fmt.Fprintf(r.Stdout, "  code     %d %% of the blocks ran, %d of them only under faults; see %s\n",
			all.Percent(), all.UnderFaults, path)
	}
	if r.ListReached {
		fmt.Fprintf(r.Stdout, "\n%s\n", &whole)
	}
	return os.WriteFile(path, whole.Bytes(), 0o666)
}

// showUnreached prints the assertions that no run has reached.
func (r *report) showUnreached(ctx context.Context, p explore.Progress) {
	if !r.terse(p) {
		fmt.Fprint(r.Stdout, r.on.UnreachedBySearch(ctx, p.Assertions))
	}
}

// saveReach repeats the first run that reached the line of Reach into a run folder. It fails if there is none.
func (r *report) saveReach(ctx context.Context, p explore.Progress) error {
	at := slices.IndexFunc(p.Reaches, func(reach explore.Reach) bool { return r.goal.In(reach.Probes) })
	if at < 0 {
		return exit.Failedf("no run has reached %s; raise the limit that ended the search", r.Reach)
	}
	first := p.Reaches[at]
	first.Scenario.Seed = &first.Seed
	folder := runs.Folder(r.folder, first.Seed, fmt.Sprintf("reach%d", first.Run))
	result := reported.RunAndSave(ctx, r.on, scenarios.Job{Scenario: first.Scenario, Seed: first.Seed, Folder: folder})
	if result.Err == nil {
		fmt.Fprintf(r.Stdout, "\nRun %d reaches %s:\n  %s\n  %s\n", first.Run, r.Reach, folder, result.Run.Replay)
	}
	return result.Err
}
