package opening

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file words the harms of a run.

// also describes the harms that the table lacks, up to a number. A last sentence counts the others, and gives the
// longest of each kind that neither a sentence nor the table has.
func also(a *account.Account, maximum int) (sentences []Linked) {
	var all, inTable []account.Harm
	for _, h := range cmp.Or(a, &account.Account{}).Harms {
		if h.InTable {
			inTable = append(inTable, h)
		} else {
			all = append(all, h)
		}
	}
	if len(all) <= maximum+1 { // counting one would be no shorter
		maximum = len(all)
	}
	for _, h := range all[:maximum] {
		sentences = append(sentences, linkedHarm(h))
	}
	if len(all) == maximum {
		return sentences
	}
	var kinds []string
	for _, h := range account.LongestOfEachKind(all[maximum:]) {
		isAsLong := func(shown account.Harm) bool { return shown.IsLike(h) && shown.Length >= h.Length }
		if h.IsMinor() || slices.ContainsFunc(slices.Concat(inTable, all[:maximum]), isAsLong) {
			continue
		}
		preposition := " for "
		if h.Kind == account.Failed { // other calls may have succeeded in between
			preposition = " within "
		}
		kinds = append(kinds, KindOf(h)+preposition+Length(h.Length)+" at "+PlaceOf(h))
	}
	last := "The report has " + words.Plural(len(all)-maximum, "other event", "other events")
	if len(kinds) > 0 {
		last += ", among them: " + strings.Join(kinds, "; ")
	}
	return append(sentences, Linked{Text: last + "."})
}

// worstOverSeeds describes the worst harm of each kind in some runs, unless it is minor or the table of its run has it.
func worstOverSeeds(runs []Run) (sentences []Linked) {
	type ofRun struct {
		account.Harm
		run Run
	}
	var all []ofRun
	for _, r := range runs {
		for _, h := range cmp.Or(r.Account, &account.Account{}).Harms {
			at := slices.IndexFunc(all, func(other ofRun) bool { return other.IsLike(h) })
			if at < 0 {
				all = append(all, ofRun{h, r})
			} else if account.WorstFirst(h, all[at].Harm) < 0 {
				all[at] = ofRun{h, r}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b ofRun) int { return account.WorstFirst(a.Harm, b.Harm) })
	for _, h := range all {
		if said := linkedHarm(h.Harm); !h.InTable && !h.IsMinor() {
			text := "Worst in seed " + h.run.Seed + ". " + said.Text
			sentences = append(sentences, Linked{text, h.run.Page + said.Link})
		}
	}
	return sentences
}

// ofClocks says which harms overlap the times in which a clock was wrong. It returns nothing if none ever was.
func ofClocks(t *account.Table, a *account.Account) (sentences []Linked) {
	var wrong []facts.Span
	for _, f := range slices.Concat(t.Faults, t.OtherFaults) {
		if f.Kind.Family() == run.ClockFamily {
			wrong = append(wrong, facts.Span{From: f.At, To: f.At + cmp.Or(f.Length, facts.Never/2)})
		}
	}
	if len(wrong) == 0 || a == nil {
		return nil
	}
	for _, h := range a.Harms {
		if !h.Worst.IsExpiry() && slices.ContainsFunc(wrong, facts.Span{From: h.From, To: h.To}.Overlaps) {
			sentences = append(sentences, linkedHarm(h))
		}
	}
	first := "While a clock was wrong, no call in the table failed or was slow, and each list kept its time limit."
	if len(sentences) > 0 {
		first = words.Plural(len(sentences), "event overlaps", "events overlap") +
			" the time in which a clock was wrong. Only a run without that fault can show the cause."
	}
	return append([]Linked{{Text: first}}, sentences...)
}

func linkedHarm(h account.Harm) Linked {
	l := h.Worst
	if h.Kind == account.Failed { // its length is that of the whole series
		l.From, l.To, l.Place, l.Nodes = h.From, h.To, account.AtClients, known(h.Place)
	}
	return Linked{Harm(h), LinkTo(l, WhatOf(h))}
}

// Harm describes a harm: "Distro at n3: 1 live instance was missing for up to 19 s, from 63.0 s to 81.7 s (allowed …)."
func Harm(h account.Harm) string {
	until := words.Tenths(h.To)
	if h.ToTheEnd {
		until = "the end"
	}
	where := " at " + PlaceOf(h)
	if h.Worst.Place == account.AtClients {
		where = " for the clients " + h.Worst.Viewer
	}
	when := "from " + words.Tenths(h.From) + " to " + until
	if h.To-h.From > h.Length+facts.Noticeable { // its lapses did not all last from its start to its end
		when = "at times between " + words.Tenths(h.From) + " and " + until
	} else if words.Tenths(h.From) == until {
		when = "at " + until
	}
	return fmt.Sprintf("%s: %s, %s (%s).", words.Capitalized(strings.TrimSpace(h.Path.Name()+where)), WhatOf(h), when,
		allowance(h.Worst))
}

// PlaceOf says where a harm was seen: "n1, n2", "all nodes", "subscriber s1".
func PlaceOf(h account.Harm) string {
	switch {
	case h.AtAllNodes:
		return string(account.AllNodes)
	case slices.Contains(h.Place, ""):
		return strings.Join(append(known(h.Place), "an unknown node"), ", ")
	case h.Zones != nil:
		return namesOf(h.Zones)
	case h.Worst.Place != account.AtSubscriber:
		return namesOf(h.Place)
	case viewersOf(h.Place) != strings.Join(h.Place, ", "):
		return viewersOf(h.Place)
	case len(h.Place) > 1:
		return "subscribers " + namesOf(h.Place)
	}
	return "subscriber " + namesOf(h.Place)
}

// flawWords holds the instances that have each kind of flaw, and what they were.
var flawWords = map[account.Kind]struct{ noun, state string }{
	account.Missing:     {"live instance", "missing"},
	account.Stale:       {"instance", "stale"},
	account.Unhealthy:   {"live instance", "marked unhealthy"},
	account.Duplicated:  {"instance", "listed twice"},
	account.Dead:        {"dead instance", "still listed"},
	account.Wrong:       {"instance", "listed wrongly"},
	account.DeadHealthy: {"dead instance", "listed as healthy"},
	account.Unreachable: {"unreachable instance", "listed as healthy"},
}

// WhatOf says what clients suffered in a harm, and for how long.
func WhatOf(h account.Harm) string {
	length := Length(h.Length)
	var calls []string
	for _, c := range h.Calls {
		calls = append(calls, words.Counted(c.Count, callNoun(c.Use)))
	}
	switch h.Kind {
	case account.Stopped:
		if len(h.Calls) > 1 {
			length = "up to " + length
		}
		return fmt.Sprintf("no %s succeeded for %s", words.Either(stoppedNouns(h)), length)
	case account.Failed:
		return fmt.Sprintf("%s failed within %s", words.ListOf(calls), length)
	case account.Slow:
		return fmt.Sprintf("%s succeeded, but took up to %s", words.ListOf(calls), length)
	}
	subject := words.Counted(h.Count, flawWords[h.Kind].noun)
	if h.Worst.Listing.IsPinned {
		subject += " " + ofPinned
	}
	if h.Length > h.To-h.From { // only a dead instance counts from before its lapse
		return fmt.Sprintf("%s %s listed again, up to %s after dying or deregistering", subject, words.Were(h.Count),
			length)
	}
	return fmt.Sprintf("%s %s %s for up to %s", subject, words.Were(h.Count), flawWords[h.Kind].state, length)
}

// KindOf names the kind of a harm with its path: "Raft writes stopped", "live instances missing in Distro".
func KindOf(h account.Harm) string {
	if h.Kind == account.Stopped {
		return strings.TrimSpace(h.Path.Name() + " " + strings.Join(stoppedNouns(h), "s, ") + "s stopped")
	}
	if h.Worst.IsOfCalls() {
		return strings.TrimSpace(h.Path.Name() + " calls " + string(h.Kind))
	}
	what := flawWords[h.Kind].noun + "s " + flawWords[h.Kind].state
	if h.Path != account.Only {
		what += " in " + h.Path.Name()
	}
	switch {
	case h.Worst.IsExpiry():
		what += " until their timeout"
	case h.Worst.Listing.IsPinned:
		what += " (" + ofPinned + ")"
	}
	return what
}

// stoppedNouns names one call of each row that has stopped.
func stoppedNouns(h account.Harm) (nouns []string) {
	for _, c := range h.Calls {
		nouns = append(nouns, cmp.Or(strings.TrimSuffix(callsOf(&h.Worst), "s"), callNoun(c.Use)))
	}
	return nouns
}

func callNoun(use account.Use) string { return strings.TrimSuffix(string(use), "s") }

// allowance says whether a lapse was allowed, and why.
func allowance(l account.Lapse) string {
	var faults []string
	if l.Standing == account.Violated {
		faults = append(faults, "not "+verdict.Allowed)
	}
	if len(l.Misses) > 0 {
		faults = append(faults, "counts against your objective "+words.ListOf(l.Misses))
	}
	switch {
	case len(faults) > 0:
		return strings.Join(faults, ", and ")
	case l.Standing == account.NotJudged:
		return string(run.NotChecked)
	case l.Tolerance != "":
		l.Reason += ": " + tolerated[verdict.Tolerance(l.Tolerance)]
	}
	return strings.TrimSpace(verdict.Allowed + " " + l.Reason)
}
