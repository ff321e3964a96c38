// Package explore implements muster explore. It decides when a search of package explore ends, and saves what it finds
// as ordinary runs.
package explore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/coverage"
	"muster/internal/runner/execution"
	"muster/internal/runner/findings"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/explore"
	"muster/internal/search/sweep"
)

// Search holds the options of muster explore.
type Search struct {
	Spec source.Spec
	// Families, if not empty, names those whose trials are the only new cases.
	Families []string
	// Ignored names the properties that are not judged.
	Ignored []string
	// Seed seeds the search. If it is nil, it is 1, or random in a search that shares its corpus.
	Seed *uint64
	Jobs int
	// The search ends after Limit, after Runs runs in total (if not 0), after Patience runs in a row that reach nothing
	// new, or at StopAfter kinds of failure.
	Limit                     time.Duration
	Runs, Patience, StopAfter int
	// Queue, if not empty, is the address of a NATS server through which searches share their corpus.
	Queue string
	Login sweep.Login
	// ListReached prints every feature, the whole coverage and every unreached assertion at the end.
	ListReached bool
	// Verbose prints the counts and the coverage even after a failure.
	Verbose bool
	// Out receives the search's folder.
	Out            string
	Stdout, Stderr io.Writer
	// Packages selects the code whose coverage is measured. Profile, if not nil, receives that of all sessions.
	Packages coverage.Packages
	Profile  *coverage.Profile
	// Reach, if not empty, is a FILE:LINE. The search ends at the first run that reaches it, and saves that run.
	Reach string

	// Run sets these. bug is zero unless the system is a known bug or a store.
	bug      findings.Finding
	settings open.SearchSettings
	// These are set by probe.
	probed *simulated.Programs
	blocks coverage.Blocks
	goal   *coverage.Block
}

// Run searches, and reports what it found. Its error carries the exit code.
func (s Search) Run(ctx context.Context) (err error) {
	resolved, err := s.Spec.Resolve()
	if err != nil {
		return err
	}
	if err := s.Spec.CheckTriggers(resolved.Description); err != nil {
		return err
	}
	resolved.Known = resolved.KnownInSearches()
	s.Spec = resolved.Spec
	s.bug, _, _ = s.Spec.Bug()
	options, err := s.options(resolved.Description)
	if err != nil {
		return err
	}
	on, err := open.Build(ctx, resolved, s.Stderr)
	if err != nil {
		return err
	}
	if s.settings, err = on.SearchSettings(ctx); err != nil {
		return err
	}
	if err := s.probe(ctx, on.Programs); err != nil {
		return err
	}
	if s.Queue != "" {
		queue, err := sweep.ConnectContext(ctx, s.Queue, s.Login)
		if err != nil {
			return err
		}
		defer queue.Close()
		if err := s.share(ctx, queue, on, &options); err != nil {
			return err
		}
	}
	folder := s.folder()
	for _, former := range s.formerFolders() {
		if err := explore.Merge(folder, former); err != nil {
			return err
		}
	}
	search, err := explore.Open(ctx, folder, s.probed, options)
	if err != nil {
		return err
	}
	defer search.Close()
	r := newReport(s, on, folder, search.Progress())
	r.begin(search.Inherited(), search.Lacks())
	return s.untilEnough(ctx, search, r)
}

// options returns the options of package explore, or an error if nothing can be drawn.
func (s Search) options(d system.Description) (explore.Options, error) {
	space, err := explore.SpaceOf(d, s.Spec.Preempting, s.Ignored)
	if err != nil {
		return explore.Options{}, err
	}
	space.Only = s.Families
	options := explore.Options{Space: space, Seed: s.seed(), Jobs: s.Jobs, Known: s.Spec.Known}
	if err := s.Spec.Check(source.Search); err != nil {
		return options, err
	}
	return options, cmp.Or(s.checkLimit(), space.Validate())
}

func (s Search) seed() uint64 { return *cmp.Or(s.Seed, new(uint64(1))) }

func (s Search) checkLimit() error {
	if s.Limit <= 0 {
		return fmt.Errorf("--for must be positive, such as 10m; got %v", s.Limit)
	}
	return nil
}

// folder returns the search's folder. The runs of a known bug have consecutive seeds, so each first seed has its own.
func (s Search) folder() string {
	if s.bug.IsBug() && s.seed() != 1 {
		return filepath.Join(s.Out, runs.Name(s.name(), fmt.Sprint("from", s.seed())))
	}
	return filepath.Join(s.Out, s.name())
}

// name returns the name of the search. Searches with one name draw from the same cases.
func (s Search) name() string {
	words := []string{"explore", runs.Word(s.Spec.Finding), s.Spec.Slug()}
	words = append(words, slices.Compact(slices.Sorted(slices.Values(s.Families)))...)
	if s.Spec.KnownTriggers {
		words = append(words, "known-triggers")
	}
	if file := s.Spec.File(); file != nil { // cases hold what was promised when they were drawn
		words = append(words, file.SearchHash())
	}
	if s.Spec.Settings != "" { // cases hold the settings too
		words = append(words, fmt.Sprintf("%.3x", sha256.Sum256(fmt.Append(nil, s.settings.Applied))))
	}
	if len(s.Ignored) > 0 {
		words = append(append(words, "ignoring"), slices.Compact(slices.Sorted(slices.Values(s.Ignored)))...)
	}
	return runs.Name(words...)
}

// share makes a search exchange its corpus with the others of its build and name.
func (s Search) share(ctx context.Context, queue *sweep.Queue, on *open.System, options *explore.Options) error {
	build, err := on.Programs.Build()
	if err != nil {
		return err
	}
	s.Spec.Node, s.Spec.System = "", "" // the build identifies it, wherever its sources are
	// The packages decide the numbers of the probes.
	task := strings.Join(append([]string{s.name()}, s.Packages...), " ") + s.Spec.Known.Hash()
	board, err := queue.Board(ctx, sweep.Build{Hash: build}, sweep.Task(task))
	if err != nil {
		return err
	}
	options.Exchange = board.Exchange
	if s.Seed == nil {
		options.Seed = rand.Uint64()
	}
	fmt.Fprintf(s.Stderr, "sharing with the searches of build %s, with seed %d\n", build, options.Seed)
	return nil
}

func (s Search) untilEnough(ctx context.Context, search *explore.Search, r *report) error {
	ctx = execution.WithProgress(ctx, func(string, time.Duration, time.Duration) {}) // the report shows the progress
	limited, cancel := context.WithTimeout(ctx, s.Limit)
	defer cancel()
	var why string
	var unsaved error
	err := search.Run(limited, func(p explore.Progress) bool {
		r.showProgress(p)
		why, unsaved = s.enough(p), r.saveFindings(ctx, p)
		return why == "" && unsaved == nil
	})
	r.status.Clear()
	switch err = errors.Join(err, unsaved); {
	case ctx.Err() != nil:
		why, err = "it was interrupted", exit.Failedf("interrupted: repeat the command to resume")
	case limited.Err() != nil && errors.Is(err, limited.Err()):
		why, err = s.timeIsUp(), nil
	case err != nil:
		r.showFailures()
		return err
	}
	p := search.Progress()
	if err == nil {
		err = r.saveFindings(ctx, p) // the time may have run out between a failure and its report
	}
	r.conclude(p, why)
	err = cmp.Or(err, r.showCoverage(p))
	r.showUnreached(ctx, p)
	if err == nil && s.goal != nil {
		err = r.saveReach(ctx, p)
	}
	r.showFailures()
	switch {
	case slices.ContainsFunc(p.Findings, func(f explore.Finding) bool { return f.Failure.Property != "" }):
		return exit.With(exit.Unexpected, err)
	case len(p.Findings) > 0:
		return exit.With(exit.Failed, err)
	case err == nil && s.goal == nil:
		return s.checkJudged(p)
	}
	return err
}

// checkJudged returns an error if the runs of a search without failures show nothing.
func (s Search) checkJudged(p explore.Progress) error {
	switch {
	case s.bug.IsBug() && p.Held[s.bug.Property] == 0:
		return fmt.Errorf("no run with an effective fault could judge the property %s, which %s violates; "+
			"allow more runs or more time", s.bug.Property, s.bug.Name)
	case !s.bug.IsBug() && !judgedClients(p):
		return errors.New("no run could judge what clients saw; allow more time, or see why with muster simulate calm")
	}
	return nil
}

func (s Search) timeIsUp() string {
	return fmt.Sprintf("the time limit of %v was reached (--for)", s.Limit)
}

// enough returns why the search should end, or "" if it should continue.
func (s Search) enough(p explore.Progress) string {
	sought := 0
	for _, f := range p.Findings {
		if !s.bug.IsBug() || f.Failure.ShowsBug { // an old release has other bugs too
			sought++
		}
	}
	switch {
	case sought >= s.StopAfter:
		return fmt.Sprintf("a run failed (--stop-after %d looks for another kind of failure)", sought+1)
	case s.goal != nil && s.goal.In(p.Coverage.Reached):
		return "a run reached the line (--reach)"
	case p.Quiet >= s.Patience && !s.bug.IsBug(): // all runs of a bug are alike, until it shows
		return fmt.Sprintf("no run after run %d reached anything new (--patience)", p.Runs-p.Quiet)
	case s.Runs > 0 && p.Runs >= s.Runs:
		return "the number of runs was reached (--runs)"
	}
	return ""
}

// judgedClients reports whether a property has held that depends on what clients have written.
func judgedClients(p explore.Progress) bool {
	ofNodes := []verdict.Property{
		verdict.OneLeader, verdict.Running, verdict.Asserted, verdict.Unblocked, verdict.Steady, verdict.WellFormed,
	}
	for property, held := range p.Held {
		if held > 0 && !slices.Contains(ofNodes, property) {
			return true
		}
	}
	return false
}
