package explore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/command/simulate"
	"muster/internal/harness/runs"
	"muster/internal/harness/system"
	"muster/internal/results/narrative"
	"muster/model"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/foreign"
)

// report shows the progress of a search, and saves what it finds.
type report struct {
	Search
	on     *system.System
	folder string
	began  time.Time
	// printed is when the last line of progress was written, and runs and reached are what it counted.
	printed       time.Time
	runs, reached int
	// saved are the failures so far.
	saved []savedFailure
	// own is muster's node. It is loaded for the first failure of another node.
	own *system.System
}

// savedFailure is a failing run in its folder. text tells what happened in it, and ends with the commands to run next.
type savedFailure struct {
	folder run.Folder
	text   string
}

// newReport prints where a search begins.
func newReport(s Search, on *system.System, folder string, search *explore.Search) *report {
	p := search.Progress()
	fmt.Fprintf(s.Stderr, "exploring in %s, from run %d\n", folder, p.Runs+1)
	if cases := search.Inherited(); cases > 0 {
		fmt.Fprintf(s.Stderr, "the programs have changed, so %d cases of the corpus run again first\n", cases)
	}
	for _, lacked := range search.Lacks() {
		if strings.HasPrefix(lacked, "--") {
			lacked = "the flag " + lacked
		}
		fmt.Fprintf(s.Stderr, "skipped: the cases that need %s, which the node does not accept\n", lacked)
	}
	return &report{
		Search: s, on: on, folder: folder,
		began: time.Now(), printed: time.Now(), runs: p.Runs, reached: len(p.Reached),
	}
}

// update saves new failures. It writes a line of progress every 5 s at first, and less often later.
func (r *report) update(ctx context.Context, p explore.Progress) error {
	if age := time.Since(r.began); p.Runs > r.runs && time.Since(r.printed) >= max(5*time.Second, age/20) {
		fmt.Fprintf(r.Stderr, "%7v  runs %d, corpus %d, reached %d (%.1f new per run), failures %d\n",
			age.Round(time.Second), p.Runs, p.Novel, len(p.Reached),
			float64(len(p.Reached)-r.reached)/float64(p.Runs-r.runs), len(p.Findings))
		r.printed, r.runs, r.reached = time.Now(), p.Runs, len(p.Reached)
	}
	for _, finding := range p.Findings[len(r.saved):] {
		folder := runs.Folder(r.folder, finding.Seed, fmt.Sprintf("run%d", finding.Run))
		if err := r.save(ctx, finding, folder); err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
		if len(r.saved) < r.StopAfter { // the story comes at the end, which may be hours away
			fmt.Fprintf(r.Stderr, "run %d failed, and is saved in %s\n", finding.Run, folder)
		}
	}
	return nil
}

// save repeats a failed run from its start into a run folder, and adds it to r.saved.
func (r *report) save(ctx context.Context, finding explore.Finding, folder run.Folder) error {
	scenario, failure := finding.Scenario, finding.Failure
	scenario.Seed = &finding.Seed
	for _, property := range finding.Undecided { // the file should pass once the bug is fixed
		scenario.Expect = scenario.Expect.Without(property)
	}
	result := simulate.RunAndSave(ctx, r.on, scenarios.Job{Scenario: scenario, Seed: finding.Seed, Folder: folder})
	if result.Err != nil {
		return result.Err
	}
	if result.Run.TraceHash != failure.TraceHash {
		return fmt.Errorf("the run did not reproduce: its trace hash is %s, but the corpus has %s; was the corpus edited?",
			result.Run.TraceHash, failure.TraceHash)
	}
	story, _, err := checker.ReadStory(folder)
	if err := cmp.Or(err, simulate.WriteOverview(ctx, r.folder, []run.Folder{folder})); err != nil {
		return err
	}
	headline := failure.Reason
	next := []string{folder.Path(run.ReportFile), run.CommandLine("muster", "serve", r.folder), result.Run.Replay}
	if failure.Property != "" {
		headline = fmt.Sprintf("%s is violated: %s", failure.Property, failure.Reason)
		next = append(next, run.CommandLine("muster", "explain", string(folder)),
			run.CommandLine("muster", "shrink", string(folder)))
	}
	for _, v := range result.Verdicts {
		if v.Outcome == checker.Violated && v.Property != failure.Property {
			headline += fmt.Sprintf("\n%s is also violated: %s", v.Property, v.Reason)
		}
	}
	if r.Spec.Node != "" {
		control, err := r.compareWithOwnNode(ctx, finding, result)
		if err != nil {
			return fmt.Errorf("comparing with muster's own node: %w", err)
		}
		headline += "\n" + control
	}
	lines := narrative.Lines(story)
	if finding.Special != "" {
		lines = append(lines, narrative.Section("Case", fmt.Sprintf("This is a special case of the kind %q; see "+
			"docs/explore.md.", finding.Special))...)
	}
	if finding.Aim != "" {
		lines = append(lines, narrative.Section("Search", "The search tried "+finding.Aim+".")...)
	}
	var text strings.Builder
	if len(lines) > 0 {
		fmt.Fprintf(&text, "\nWhat happened in run %d:\n%s\n", finding.Run, strings.Join(lines, "\n"))
	}
	fmt.Fprintf(&text, "\nRun %d: %s\n\n  %s\n", finding.Run, headline, strings.Join(next, "\n  "))
	r.saved = append(r.saved, savedFailure{folder, text.String()})
	return nil
}

// showFailures prints the saved failures. They end the output.
func (r *report) showFailures() {
	for _, failure := range r.saved {
		fmt.Fprint(r.Stdout, failure.text)
	}
}

// conclude prints why the search ended and what it reached.
func (r *report) conclude(p explore.Progress, why string) {
	w, ofSort := r.Stdout, map[string]int{}
	for _, feature := range slices.Sorted(maps.Keys(p.Reached)) {
		if ofSort[feature.Sort()]++; r.ListReached {
			fmt.Fprintf(w, "%6d  %s\n", p.Reached[feature], feature)
		}
	}
	fmt.Fprintf(w, "\nThe search ended: %s.\n", why)
	fmt.Fprintf(w, "  runs     %d: %d reached something new, %d had an aimed fault, %d had an impossible fault\n",
		p.Runs, p.Novel, p.Aimed, p.Unplayable)
	if p.Idle > 0 {
		fmt.Fprintf(w, "  idle     %d of these runs do not count as passed: no fault had an effect\n", p.Idle)
	}
	if p.Taken > 0 {
		fmt.Fprintf(w, "  shared   %d of these runs came from other searches\n", p.Taken)
	}
	fmt.Fprintf(w, "  reached  %s\n", countsOf(explore.Sorts, ofSort))
	judged := slices.DeleteFunc(slices.Clone(checker.Properties), func(property checker.Property) bool {
		return p.Held[property] == 0 && (r.Spec.Finding != "" || !slices.Contains(explore.Properties, property))
	})
	fmt.Fprintf(w, "  held     runs per property: %s\n", cmp.Or(countsOf(judged, p.Held), "none"))
	for _, line := range reports.OmissionLines(r.unjudged(p)) {
		fmt.Fprintf(w, "           %s\n", line)
	}
	excused := slices.DeleteFunc(checker.Tolerances(), func(t checker.Tolerance) bool { return p.Excused[t] == 0 })
	fmt.Fprintf(w, "  excused  %s\n", cmp.Or(countsOf(excused, p.Excused), "nothing"))
	for i, failure := range r.saved {
		fmt.Fprintf(w, "  failed   %d like %s\n", p.Findings[i].Count, failure.folder)
	}
	if len(p.Findings) == 0 {
		fmt.Fprintln(w, "  failed   none")
	}
}

// unjudged returns the properties that a search may judge, and that no run of this one has decided.
func (s Search) unjudged(p explore.Progress) (omitted []run.Omission) {
	registry, _ := s.Spec.Driver()
	for _, property := range checker.Properties {
		failed := slices.ContainsFunc(p.Findings,
			func(f explore.Finding) bool { return f.Failure.Property == property })
		var why string
		switch {
		case p.Held[property] > 0 || failed:
			continue
		case slices.Contains(s.Ignored, string(property)):
			why = "--ignore"
		case s.Spec.Finding != "" || !slices.Contains(explore.Properties, property):
			continue
		case registry != nil && !foreign.Promises(registry, property):
			why = system.Unpromised(registry.Facts())
		case property == checker.Kept && s.Spec.Protocol == string(model.GRPC):
			why = "gRPC clients send no heartbeats"
		case property == checker.Steady && slices.Contains(s.Ignored, string(checker.Available)):
			why = "--ignore available"
		case s.Spec.AsNacos && slices.Contains(
			[]checker.Property{checker.Steady, checker.WellFormed, checker.Answers}, property):
			why = "--as-nacos"
		case property == checker.Answers:
			why = "no modeled case has run"
		default:
			why = "it held in no run so far"
		}
		omitted = append(omitted, run.Omission{Kind: run.NotJudged, What: string(property), Why: why})
	}
	return omitted
}

// countsOf writes each name with its count.
func countsOf[Name ~string](names []Name, counts map[Name]int) string {
	var parts []string
	for _, name := range names {
		parts = append(parts, fmt.Sprintf("%s %d", name, counts[name]))
	}
	return strings.Join(parts, ", ")
}
