package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/facts"
	"muster/checker/knownfile"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
)

// brief returns what went wrong in the run.
func (r Result) brief() brief.Brief {
	r.Run.Interrupted = r.EndedEarly()
	b := brief.Of(r.Run, r.Verdicts)
	switch {
	case len(b.Items) > 0:
	case !r.Judged:
		b.Outcome = "not checked"
	case !r.IsApplicable():
		b.Outcome = verdict.NotApplicable
	case r.Unchecked():
		b.Outcome = exit.NothingChecked
	}
	if r.Tally != nil && !r.isPassedFamily() {
		b.Notes = append(b.Notes, brief.Note{Label: "tried", Text: r.Run.Claim},
			brief.Note{Label: "family", Text: r.Tally.String()})
	}
	return b
}

// briefWithNotes returns the run's brief with its deciding notes.
func (r Result) briefWithNotes() brief.Brief {
	if facts.IsSearched(r.Run.Scenario) { // nobody has asked for its steps
		r.Omitted = slices.DeleteFunc(slices.Clone(r.Omitted), func(o run.Omission) bool {
			return o.Kind == run.NotInjected
		})
	}
	b := r.brief()
	b.Notes = append(b.Notes, notesOn([]Result{r}, omissionsOf(r)).Deciding...)
	return b
}

// title names the run: "calm [registry: etcd@3.6.16] seed 1".
func (r Result) title() string { return r.setup().title() + " seed " + r.Seed() }

// lastRows returns the path of the report, and the commands to run next if the run has failed.
func (r Result) lastRows(b brief.Brief) (rows []brief.Row) {
	if r.Folder != "" {
		rows = append(rows, brief.Row{Label: "report", Text: r.Folder.Path(run.ReportFile)})
	}
	// Repeating an undecided run does not decide it, but may be the only way to see its report.
	lacksReport := r.Folder == "" && len(b.Items) > 0
	if slices.ContainsFunc(b.Items, brief.Item.Fails) || r.cutShort() || lacksReport {
		rows = slices.Insert(rows, 0, b.TraceRow(r.Folder))
		rows = append(rows, brief.Row{Label: "next", Text: brief.Next(r.Folder, r.Run, r.Verdicts)})
	}
	return rows
}

// Screen describes a failed run for a terminal: what clients suffered, what came before, where the report is, and
// what to run next. An empty title stands for the run's own. The notes precede the last rows.
func (r Result) Screen(title string, notes ...string) string {
	b := r.briefWithNotes()
	for _, note := range notes {
		if note != "" {
			b.Notes = append(b.Notes, brief.Note{Text: note})
		}
	}
	return r.screen(cmp.Or(title, r.title()), b)
}

// screen returns a brief of the run for a terminal, with its report and the next command.
func (r Result) screen(title string, b brief.Brief) string {
	return strings.Join(b.Screen(title, r.lastRows(b)...), "\n") + "\n"
}

// briefOf returns the brief of one verdict.
func (r Result) briefOf(v verdict.Verdict) brief.Brief {
	r.Run.Interrupted = r.EndedEarly()
	return brief.OfOne(r.Run, r.Verdicts, v)
}

// example explains an unexpected verdict and adds the replay command.
func (r Result) example(v verdict.Verdict) string {
	happened := r.briefOf(v).String()
	if r.Run.Replay != "" {
		happened += " Replay: `" + r.Run.Replay + "`"
	}
	return happened
}

// cutShort reports whether the run ended early, other than by a known failure.
func (r Result) cutShort() bool {
	return r.Run.Interrupted != "" && !verdict.EndedByKnown(r.Run, r.Verdicts)
}

// failed reports whether the run has not passed, for another reason than that it is Unchecked.
func (r Result) failed() bool {
	hasOtherReason := !r.AsExpected() || r.cutShort()
	return r.ExitCode() != exit.OK && hasOtherReason
}

// hasKnown reports whether a known failure has decided one of the run's verdicts.
func (r Result) hasKnown() bool {
	return slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Known })
}

// knownOf counts the known failures of some runs.
func knownOf(results ...Result) (t knownfile.Tally) {
	for _, r := range results {
		t.Add(r.Run.Known, knownfile.Count(r.Verdicts))
	}
	return t
}

// failureKinds is the same for runs that have failed in the same ways. It is empty for a run without a failure.
func (r Result) failureKinds() (kinds string) {
	for _, f := range signature.Failures(r.Run, r.Judged, r.Verdicts) {
		kinds += fmt.Sprintln(f.Signature)
	}
	return kinds
}

// screens describes the first run with each set of failures, up to maxDescribedRuns of them. It leaves out the notes,
// which the caller gives once for all runs.
func screens(results []Result) (text string) {
	seen, others := map[string]bool{}, 0
	for _, g := range groups(results) {
		for _, r := range g.results {
			switch kinds := r.failureKinds(); {
			case kinds == "":
			case seen[kinds] || len(seen) == maxDescribedRuns:
				others++
			default:
				seen[kinds] = true
				text += r.screen(r.title(), r.brief()) + "\n"
			}
		}
	}
	if others > 0 {
		text += words.Plural(others, "more run that did not pass is", "more runs that did not pass are") +
			" not described here.\n"
	}
	return text
}

// A page limits the incidents and the harms. verdicts.json and figures.json have all.
const maxListedIncidents, maxListedHarms = 50, 500

// shownBrief is a brief with what else the page says of a run's incidents.
type shownBrief struct {
	brief.Brief
	// Next is a command, and Offer holds entries for a file of known failures.
	Next, Offer string
	// Incidents are all but the Unlisted ones.
	Incidents []verdict.Incident
	Unlisted  int
	// AllNotes lacks only the omissions that change no decision.
	AllNotes notes
}

func (r Result) showBrief() shownBrief {
	all := checker.Incidents(r.Verdicts)
	listed := min(len(all), maxListedIncidents)
	shown := shownBrief{Incidents: all[:listed], Unlisted: len(all) - listed}
	inside := r
	inside.Folder = "" // the page's paths are relative to its folder
	shown.Brief = inside.wholeBrief(maxListedHarms)
	shown.Brief.Table.AlsoInSight = max(inside.screenHarms(), minHarmsInSight)
	shown.AllNotes = notes{shown.Notes, notesOn([]Result{r}, omissions{}).Details}
	if brief.Explainable(r.Run, r.Verdicts) {
		shown.Next = brief.Next(r.Folder, r.Run, r.Verdicts)
	}
	if !r.fromTest() {
		shown.Offer = knownfile.Offer(r.Run, r.Verdicts)
	}
	return shown
}
