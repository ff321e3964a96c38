package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/cmd/muster/simulate"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/search/control"
	"muster/internal/search/explore"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/reports/terminal"
	"muster/scenarios"
)

// report shows the progress of a search, and saves what it finds.
type report struct {
	Search
	on     *open.System
	folder string
	began  time.Time
	status *terminal.Status
	// due is when the next line of progress is shown, and runs and reached are what the last one counted.
	due           time.Time
	runs, reached int
	// saved are the failures so far.
	saved []savedFailure
	// violated holds the properties that those runs violate.
	violated map[verdict.Property]bool
	// control is loaded for the first failure. It is nil if there is no different program.
	control *control.Control
}

// savedFailure is a failing run in its folder.
type savedFailure struct {
	reports.Result
	// details precede its screen, and bugs and note end it. All three may be empty.
	details, title, bugs, note string
}

// Without a terminal, progress takes two lines in the first ten minutes.
const (
	firstProgress         = 30 * time.Second
	progressEvery         = 5 * time.Minute
	terminalProgressEvery = 2 * time.Second
)

// newReport returns the report of a search that begins now, after the runs of p.
func newReport(s Search, on *open.System, folder string, p explore.Progress) *report {
	r := &report{
		Search: s, on: on, folder: folder, began: time.Now(), status: terminal.NewStatus(s.Stderr),
		runs: p.Runs, reached: len(p.Reached), violated: map[verdict.Property]bool{},
	}
	r.progressIn(firstProgress)
	return r
}

// begin prints where the search begins. inherited counts the cases that run again first, and lacked names what the
// node does not accept.
func (r *report) begin(inherited int, lacked []string) {
	fmt.Fprint(r.Stdout, reports.SettingsSummary(r.settings.Summary, r.settings.Changes))
	fmt.Fprintf(r.Stderr, "exploring in %s, from run %d\n", r.folder, r.runs+1)
	if inherited > 0 {
		fmt.Fprintf(r.Stderr,
			"the programs or the known failures have changed, so the corpus runs again first: %s\n",
			words.Counted(inherited, "case"))
	}
	if len(lacked) > 0 {
		fmt.Fprint(r.Stderr,
			words.Paragraph("skipped: the cases that need what the node refuses: "+strings.Join(lacked, ", ")))
	}
}

// printRow prints a label of the summary, and beside it a text that may need several lines.
func printRow(to io.Writer, label, text string) {
	fmt.Fprintln(to, strings.Join(words.Hanging(fmt.Sprintf("  %-9s", label), text, words.Width), "\n"))
}

// progressIn schedules the next line of progress. On a terminal it comes sooner, because it takes no room.
func (r *report) progressIn(wait time.Duration) {
	if r.status.Overwrites() {
		wait = terminalProgressEvery
	}
	r.due = time.Now().Add(wait)
}

// showProgress shows a line of progress, if one is due.
func (r *report) showProgress(p explore.Progress) {
	if p.Runs <= r.runs || time.Now().Before(r.due) {
		return
	}
	r.status.Show(fmt.Sprintf("%7v  runs %d, corpus %d, reached %d (%.1f new per run), failures %d",
		time.Since(r.began).Round(time.Second), p.Runs, p.Novel, len(p.Reached),
		float64(len(p.Reached)-r.reached)/float64(p.Runs-r.runs), len(p.Findings)))
	r.runs, r.reached = p.Runs, len(p.Reached)
	r.progressIn(progressEvery)
}

// saveFindings saves the new failures.
func (r *report) saveFindings(ctx context.Context, p explore.Progress) error {
	for _, finding := range p.Findings[len(r.saved):] {
		r.status.Clear()
		folder := runs.Folder(r.folder, finding.Seed, fmt.Sprintf("run%d", finding.Run))
		if err := r.save(ctx, finding, folder); err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
		if len(r.saved) < r.StopAfter { // its screen comes at the end, which may be hours away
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
	result := reported.RunAndSave(ctx, r.on, scenarios.Job{Scenario: scenario, Seed: finding.Seed, Folder: folder})
	if result.Err != nil {
		return result.Err
	}
	if result.Run.TraceHash != failure.TraceHash {
		return fmt.Errorf(
			"the run did not reproduce: its trace hash is %s, but the corpus has %s; was the corpus edited?",
			result.Run.TraceHash, failure.TraceHash)
	}
	saved, err := reports.ReadResult(folder)
	if err := cmp.Or(err, simulate.WriteOverview(ctx, r.folder, []run.Folder{folder})); err != nil {
		return err
	}
	for _, v := range saved.Verdicts {
		r.violated[v.Property] = r.violated[v.Property] || v.Outcome == verdict.Violated
	}
	title := fmt.Sprintf("Run %d of the search", finding.Run)
	if finding.Trial {
		title += " (from " + finding.Special + ")"
	} else if finding.Special != "" && !r.Spec.Applications.Any() && !r.bug.IsBug() {
		title += fmt.Sprintf(" (a %s case)", finding.Special)
	}
	if nodes := saved.Nodes(); nodes != "" {
		title += " [" + nodes + "]"
	}
	var text strings.Builder
	if r.Verbose {
		_ = reports.Details(&text, []reports.Result{saved}) // a Builder returns no error
		if finding.Aim != "" {
			fmt.Fprintf(&text, "The search tried %s.\n", finding.Aim)
		}
	}
	r.saved = append(r.saved, savedFailure{
		saved, text.String(), title, r.knownBugsNote(finding, result), r.controlNote(ctx, finding, result),
	})
	return nil
}

// showFailures prints the saved failures. They end the output.
func (r *report) showFailures() {
	for _, failure := range r.saved {
		fmt.Fprint(r.Stdout, "\n", failure.Screen(failure.title, failure.bugs, failure.note), failure.details)
	}
}

// conclude prints why the search ended, what it has not judged, and the known failures that it met.
func (r *report) conclude(p explore.Progress, why string) {
	lines := []string{fmt.Sprintf("The search ended after %s: %s.", words.Counted(p.Runs, "run"), why)}
	switch _, build, _ := r.Spec.Bug(); {
	case len(r.saved) > 0: // a failure's title names the build
	case r.bug.IsBug():
		lines = append(lines, fmt.Sprintf("It did not reproduce %s on %s.", r.bug.Name, build))
	case r.on.Source() != "":
		lines = append(lines, "It tested "+r.on.Source()+".")
	}
	unjudged := r.unjudged(r.on.Description, p, r.violated)
	if r.terse(p) && !r.Spec.Applications.Any() {
		unjudged = slices.DeleteFunc(unjudged, func(o run.Omission) bool {
			return !r.on.Promises(verdict.Property(o.What))
		})
	}
	if r.terse(p) && len(unjudged) > 0 {
		var names []string
		for _, o := range unjudged {
			names = append(names, o.What)
		}
		lines = append(lines, "not checked in any run: "+strings.Join(names, ", "))
	} else {
		lines = append(lines, reports.OmissionLines(unjudged)...)
	}
	if len(p.Unpromised) > 0 && !r.terse(p) {
		counts := countsOf(slices.Sorted(maps.Keys(p.Unpromised)), p.Unpromised)
		lines = append(lines, "runs not checked, since their faults void the promise: "+counts)
	}
	hasRoom := !r.terse(p) || r.on.DrawsTriggers // beside a failure, only what may explain it gets a line
	if note := r.on.TriggerNote(); note != "" && hasRoom {
		lines = append(lines, note)
	}
	if note := r.Spec.KnownNote(); note != "" {
		lines = append(lines, note)
	}
	for _, line := range append(lines, r.knownLines(p)...) {
		fmt.Fprint(r.Stdout, words.Paragraph(line))
	}
	if !r.terse(p) {
		r.showCounts(p)
	}
}

// knownLines describes the known failures. Beside a new failure, they share one line without their reasons.
func (r *report) knownLines(p explore.Progress) []string {
	var known knownfile.Tally
	known.Add(r.Spec.Known, nil)
	runsWith := map[string]int{}
	for _, counts := range p.Known {
		known.Add(r.Spec.Known, counts)
		for name := range counts {
			runsWith[name]++
		}
	}
	if !r.terse(p) || len(runsWith) == 0 {
		return known.Lines()
	}
	met := "runs with known failures: " + countsOf(slices.Sorted(maps.Keys(runsWith)), runsWith)
	return []string{strings.Join(append([]string{met}, known.Notes()...), "; ")}
}

// terse reports whether the counts and the coverage give way to a failure.
func (r *report) terse(p explore.Progress) bool { return len(p.Findings) > 0 && !r.Verbose }

// showCounts prints what the search has reached.
func (r *report) showCounts(p explore.Progress) {
	w, ofSort := r.Stdout, map[string]int{}
	for _, feature := range slices.Sorted(maps.Keys(p.Reached)) {
		ofSort[feature.Sort()]++
		if r.ListReached {
			fmt.Fprintf(w, "%6d  %s\n", p.Reached[feature], feature)
		}
	}

	fmt.Fprintf(w, "  runs     %d: %d reached something new, %d had an aimed fault, %d had an impossible fault\n",
		p.Runs, p.Novel, p.Aimed, p.Unplayable)
	if p.Idle > 0 {
		fmt.Fprintf(w, "  idle     %d of these runs do not count as passed: no fault had an effect\n", p.Idle)
	}
	if p.Taken > 0 {
		fmt.Fprintf(w, "  shared   %d of these runs came from other searches\n", p.Taken)
	}
	printRow(w, "reached", countsOf(explore.Sorts, ofSort))
	judged := slices.DeleteFunc(slices.Clone(checker.Properties), func(property verdict.Property) bool {
		usualClients := !r.on.Server.Is(system.KindFinding) && !r.Spec.Applications.Any()
		isUsual := usualClients && slices.Contains(explore.Properties, property)
		return p.Held[property] == 0 && !isUsual
	})
	printRow(w, "held", "runs per property: "+cmp.Or(countsOf(judged, p.Held), "none"))

	excused := slices.DeleteFunc(verdict.Tolerances(), func(t verdict.Tolerance) bool { return p.Excused[t] == 0 })
	if len(excused) > 0 || len(p.ExcusedRequests) == 0 {
		printRow(w, verdict.Allowed, cmp.Or(countsOf(excused, p.Excused), "nothing"))
	}
	if names := slices.Sorted(maps.Keys(p.ExcusedRequests)); len(names) > 0 {
		printRow(w, verdict.Allowed, "failed requests: "+countsOf(names, p.ExcusedRequests))
	}
	for i, failure := range r.saved {
		fmt.Fprintf(w, "  failed   %d like %s\n", p.Findings[i].Count, failure.Folder)
	}
	if len(p.Findings) == 0 {
		fmt.Fprintln(w, "  failed   none")
	}
}

// unjudged returns the properties that a search may judge, and that no run of this one has decided. violated holds
// those of the saved runs.
func (s Search) unjudged(
	d system.Description, p explore.Progress, violated map[verdict.Property]bool,
) (omitted []run.Omission) {
	if s.Spec.Applications.Any() {
		for _, property := range s.Ignored {
			omitted = append(omitted, run.Omission{Kind: run.NotChecked, What: property, Why: "--ignore"})
		}
		if s.Spec.Applications.Request == nil {
			omitted = append(omitted, run.Omission{
				Kind: run.NotChecked, What: string(verdict.Served),
				Why: "no call was tested; add --request :PORT/PATH to call the consumer",
			})
		}
		return append(omitted, fit.HeartbeatOmission())
	}
	for _, property := range checker.Properties {
		failed := slices.ContainsFunc(p.Findings,
			func(f explore.Finding) bool { return f.Failure.Property == property })
		promised := d.Server.Is(system.AnyRegistry) && property != verdict.Exercised && d.Promises(property)
		var why string
		switch {
		case p.Held[property] > 0 || failed || violated[property]:
			continue
		case slices.Contains(s.Ignored, string(property)):
			why = "--ignore"
		case promised:
			why = d.Server.Name + " promises it, but it held in no run so far"
		case d.Server.Is(system.KindFinding) || !slices.Contains(explore.Properties, property):
			continue
		case !d.Promises(property):
			why = d.WhyUnpromised()
		case property == verdict.Kept && s.Spec.Protocol == string(model.GRPC):
			why = "gRPC clients send no heartbeats"
		case property == verdict.Steady && slices.Contains(s.Ignored, string(verdict.Available)):
			why = "--ignore available"
		case d.Server.ImitatesNacos && slices.Contains(
			[]verdict.Property{verdict.Steady, verdict.WellFormed, verdict.Answers}, property):
			why = "--as-nacos"
		case property == verdict.Answers:
			why = "no modeled case has run"
		default:
			why = "it held in no run so far"
		}
		omitted = append(omitted, run.Omission{Kind: run.NotChecked, What: string(property), Why: why})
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
