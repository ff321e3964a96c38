// Package brief is the one presentation of a run: for terminals, Go tests, JUnit files and the top of reports. Of a
// failure it says what clients suffered, which limit that exceeds, what came before, and what to do next.
package brief

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/measure"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/opening"
)

// Brief says what happened in one run.
type Brief struct {
	// Table is empty if the caller wants only what went wrong.
	Table opening.Table
	// Items come in the order of importance. More counts the incidents that were left out.
	Items []Item
	More  int
	// Holding counts the other checks that hold. It is empty if there are none.
	Holding string
	// Notes say what was asked for and not judged.
	Notes []Note

	// Outcome is the Result, if the items do not imply it. A brief of one verdict has that of the whole run.
	Outcome string
}

// Item is an incident, a missed objective, or a reason why a verdict is not the expected one.
type Item struct {
	// Label is the kind of an incident, Known, Missed, Undecided or Holds.
	Label string
	// Objective names the objective of a Missed item.
	Objective string
	// At is when it began, or 0.
	At time.Duration
	// Text says what clients suffered. Example, Limit, Blame and Violates are further sentences, and may be empty.
	Text, Example, Limit, Blame, Violates string
	// Link opens it in the timeline of the run's page. It may be empty.
	Link string
	// Output holds lines that the program at fault printed.
	Output []string
	Before verdict.Before
}

// The labels of items, besides the kinds of incident.
const (
	Known     = "known"
	Missed    = "missed"
	Undecided = "undecided"
	Holds     = "holds"
)

// Note is a short statement, with its reason if it has one.
type Note struct {
	Label, Text, Why string
	// IsGood is set for good news, such as an objective that is met.
	IsGood bool
}

// Short returns the note without its reason.
func (n Note) Short() string { return strings.TrimPrefix(n.Label+": "+n.Text, ": ") }

func (n Note) String() string {
	if n.Why == "" {
		return n.Short()
	}
	return n.Short() + " (" + n.Why + ")"
}

// Of returns the brief of a run. It has no items if all verdicts are as expected, and none has a known failure.
func Of(r run.Run, verdicts []verdict.Verdict) Brief { return describe(r, verdicts, verdicts) }

// OfOne returns the brief of one verdict. Its result and its notes are true of the whole run, which has all verdicts.
func OfOne(r run.Run, all []verdict.Verdict, v verdict.Verdict) Brief {
	if !slices.ContainsFunc(all, func(other verdict.Verdict) bool { return other.Property == v.Property }) {
		all = append(slices.Clip(all), v)
	}
	result := Of(r, all).Result()
	if v.Outcome != verdict.Undecided { // another verdict explains an early end
		r.Interrupted = ""
	}
	b := describe(r, []verdict.Verdict{v}, all)
	b.Outcome = result
	var others []string
	for _, other := range all {
		if fails(other) && other.Property != v.Property {
			others = append(others, other.Property.Described())
		}
	}
	if len(others) > 0 {
		b.Notes = append(b.Notes, Note{Label: "other checks that failed", Text: strings.Join(others, ", ")})
	}
	return b
}

// fails reports whether a verdict fails its run.
func fails(v verdict.Verdict) bool { return !v.AsExpected() && v.Outcome != verdict.Undecided }

// describe returns the brief of some of all verdicts of a run.
func describe(r run.Run, verdicts, all []verdict.Verdict) (b Brief) {
	var violated, undecided []verdict.Verdict
	holding := 0
	for _, v := range verdicts {
		switch {
		case v.Outcome == verdict.Holds && v.AsExpected():
			holding++
		case v.AsExpected() && !v.Known:
		case v.Outcome == verdict.Undecided:
			undecided = append(undecided, v)
		case len(v.Incidents) > 0:
			violated = append(violated, v)
		default:
			b.Items = append(b.Items, ofVerdict(v))
		}
	}
	b.addIncidents(r.Known, checker.Incidents(violated))
	if slices.ContainsFunc(violated, fails) && !slices.ContainsFunc(all, failsForClients) {
		b.Notes = append(b.Notes,
			Note{Text: "Only a look inside the servers shows this: no check of what clients saw has failed."})
	}
	b.addEarlyEnd(r, verdicts)
	b.addUndecided(r, undecided)
	if r.Host != nil && r.Host.Overloaded != "" && slices.ContainsFunc(b.Items, Item.Fails) {
		b.Notes = append(b.Notes, Note{Label: "host overloaded", Text: r.Host.Overloaded})
	}
	if holding > 0 {
		b.Holding = words.Plural(holding, "other check holds.", "other checks hold.")
	}
	if why := verdict.WhyNotApplicable(all); why != "" {
		b.Outcome = verdict.NotApplicable
		b.Notes = append(b.Notes, Note{Label: verdict.NotApplicable, Text: why})
	}
	return b
}

// Result returns the outcome in a few words.
func (b Brief) Result() string {
	switch {
	case b.Outcome != "":
		return b.Outcome
	case len(b.Items) == 0:
		return "passed"
	case slices.ContainsFunc(b.Items, Item.Fails):
		return "FAILED"
	case slices.ContainsFunc(b.Items, func(i Item) bool { return i.Label == Undecided }):
		return "UNDECIDED"
	}
	return "passed, with known failures"
}

// Fails reports whether the item fails its run.
func (i Item) Fails() bool { return i.Label != Known && i.Label != Undecided }

// ofVerdict describes an unexpected verdict without incidents, such as a violation in a Go test.
func ofVerdict(v verdict.Verdict) Item {
	at, evidence := signature.FirstEvidence(run.Run{}, v)
	switch {
	case v.Outcome == verdict.Holds:
		return Item{Label: Holds, Text: fmt.Sprintf("%s holds, but the scenario expects it to be %s.",
			v.Property.Described(), v.Expected)}
	case measure.ImpactMeaning(v.Property) != "":
		text := fmt.Sprintf("Your objective %s: %s", v.Property, cmp.Or(v.Reason, evidence))
		if o := v.Objective; o != nil && o.Measured != nil && o.Measured.Timer != nil {
			text = sentence(text) + " " + o.Measured.Timer.String()
		}
		return Item{
			Label: Missed, Objective: string(v.Property), At: at, Text: sentence(text), Before: v.Before,
			Link: opening.LinkToImpact(cmp.Or(v.Objective, &verdict.Objective{}).Measured),
		}
	}
	if at > 0 {
		evidence = "At " + words.Tenths(at) + ": " + evidence
	}
	if v.Reason != "" && !strings.Contains(evidence, v.Reason) {
		evidence = sentence(v.Reason) + " " + evidence
	}
	return Item{
		Label: string(v.Outcome), At: at, Text: sentence(evidence),
		Violates: "Violates " + v.Property.Described() + ".",
	}
}

// maxIncidents is how many new incidents a brief describes. verdicts.json has all.
const maxIncidents = 3

// addIncidents describes the first incident of each sort, and of each known failure.
func (b *Brief) addIncidents(known run.Known, all []verdict.Incident) {
	var ofClients, ofServers, accepted []Item
	type sort struct {
		kind          verdict.IncidentKind
		what, subject string
	}
	seen, counts := map[sort]bool{}, map[string]int{}
	for _, i := range all {
		counts[i.Known]++
		switch s := (sort{i.Kind, cmp.Or(i.What, fmt.Sprint(i.Properties)), i.Subject}); {
		case i.Known != "" || seen[s]:
		case seenByClients(i):
			seen[s], ofClients = true, append(ofClients, ofIncident(i))
		default:
			seen[s], ofServers = true, append(ofServers, ofIncident(i))
		}
	}
	for _, f := range known.Failures {
		if at := slices.IndexFunc(all, func(i verdict.Incident) bool { return i.Known == f.Name }); at >= 0 {
			text := fmt.Sprintf("%s, %s: %s", f.Name, words.Counted(counts[f.Name], f.Kind+" incident"), f.Reason)
			accepted = append(accepted,
				Item{Label: Known, At: all[at].From, Text: sentence(text), Example: ofIncident(all[at]).Text})
		}
	}
	// What clients suffered comes first, but a server's own finding is the best lead.
	first := min(1, len(ofClients))
	shown := slices.Concat(ofClients[:first], ofServers, ofClients[first:])
	shown = shown[:min(len(shown), maxIncidents)]
	for n := 1; n < len(shown); n++ {
		shown[n].Example = ""
	}
	b.Items, b.More = slices.Concat(b.Items, shown, accepted), counts[""]-len(shown)
}

// inside holds the properties that only a look inside the servers can judge.
var inside = []verdict.Property{verdict.Asserted, verdict.Unblocked, verdict.Released, verdict.OneLeader}

// failsForClients reports whether a check of what clients saw has failed, if only by a known failure.
func failsForClients(v verdict.Verdict) bool {
	return !slices.Contains(inside, v.Property) && (fails(v) || v.Known && v.Outcome == verdict.Violated)
}

// seenByClients is false for an incident that only a look inside the servers has shown.
func seenByClients(i verdict.Incident) bool {
	return slices.ContainsFunc(i.Properties, func(p verdict.Property) bool { return !slices.Contains(inside, p) })
}

// longValue matches a quoted word that would fill a line, such as the padding of metadata.
var longValue = regexp.MustCompile(`("\w{8})\w{100,}"`)

func ofIncident(i verdict.Incident) Item {
	names := verdict.Described(i.Properties...)
	i.Evidence.Text = strings.ReplaceAll(i.Evidence.Text, "#"+model.DefaultCluster, "")
	i.Evidence.Text = longValue.ReplaceAllString(i.Evidence.Text, `$1…"`)
	item := Item{
		Label: string(i.Kind), At: i.From, Text: i.Harm(), Blame: i.Blame(), Output: i.Output, Before: i.Before,
		Violates: strings.TrimSpace("Violates " + words.ListOf(names) + ". " + i.Unlike),
	}
	item.Link = opening.LinkToEvidence(i.Evidence, facts.Span{From: i.From, To: i.To}, item.Text)
	if i.What != "" {
		item.Example = sentence("Example: " + i.Evidence.Text)
	}
	if i.Bound != nil {
		item.Limit = i.Bound.String()
	}
	return item
}

// OneLine returns an incident's kind, its harm, and the properties that it violates.
func OneLine(i verdict.Incident) string {
	item := ofIncident(i)
	return words.OneLine(item.Label + ": " + item.Text + " " + item.Violates)
}

// addEarlyEnd says why the run ended early, unless the incident of a server's exit does.
func (b *Brief) addEarlyEnd(r run.Run, verdicts []verdict.Verdict) {
	exitedExpecting := func(expected verdict.Outcome) bool {
		return r.Ending().Kind == run.Exited && slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
			return v.Property == verdict.Running && v.Outcome == verdict.Violated && v.Expected == expected && !v.Known
		})
	}
	switch {
	case r.Interrupted == "", exitedExpecting(verdict.Holds), verdict.EndedByKnown(r, verdicts):
	case exitedExpecting(verdict.Violated):
		b.Notes = append(b.Notes, Note{Text: sentence("The run ended early, as expected: " + r.Interrupted)})
	default:
		b.Items = append(b.Items,
			Item{Label: Undecided, At: r.Lasted, Text: sentence("The run ended early: " + r.Interrupted)})
	}
}

// addUndecided says why verdicts are undecided. Beside a failure, their names are enough.
func (b *Brief) addUndecided(r run.Run, undecided []verdict.Verdict) {
	names := func(verdicts []verdict.Verdict) string {
		var all []string
		for _, v := range verdicts {
			all = append(all, v.Property.Described())
		}
		return strings.Join(all, ", ")
	}
	switch {
	case len(undecided) == 0:
	case r.Interrupted != "":
		b.Notes = append(b.Notes, Note{Label: Undecided, Text: names(undecided), Why: "the run ended early"})
	case slices.ContainsFunc(b.Items, Item.Fails):
		unmeasurable := func(v verdict.Verdict) bool { return v.Cause == verdict.CauseNotMeasurable }
		if others := slices.DeleteFunc(slices.Clone(undecided), unmeasurable); len(others) > 0 {
			b.Notes = append(b.Notes, Note{Label: Undecided, Text: names(others), Why: "the report says why"})
		}
		for _, v := range undecided {
			if unmeasurable(v) {
				why := strings.TrimPrefix(v.Reason, verdict.NotMeasurable+": ")
				b.Notes = append(b.Notes, Note{Label: verdict.NotMeasurable, Text: string(v.Property), Why: why})
			}
		}
	default:
		reason := func(v verdict.Verdict) string {
			_, evidence := signature.FirstEvidence(r, v)
			return cmp.Or(v.Reason, evidence)
		}
		with, reasons := facts.Grouped(undecided, reason, strings.Compare)
		for _, why := range reasons {
			b.Items = append(b.Items, Item{Label: Undecided, Text: sentence(names(with[why]) + ": " + why)})
		}
	}
}

func sentence(text string) string { return strings.TrimSuffix(strings.TrimSpace(text), ".") + "." }
