package opening

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file words the harms of a run.

// also describes the harms that the table lacks, up to a number. A last sentence counts the others, and gives the
// longest of each kind that neither a sentence nor the table has.
func also(a *account.Account, maximum int) (sentences []string) {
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
		sentences = append(sentences, Harm(h))
	}
	if len(all) == maximum {
		return sentences
	}
	var kinds []string
	previous := ""
	for _, h := range account.LongestOfEachKind(all[maximum:]) {
		isAsLong := func(shown account.Harm) bool { return shown.IsLike(h) && shown.Length >= h.Length }
		if slices.ContainsFunc(slices.Concat(inTable, all[:maximum]), isAsLong) {
			continue
		}
		subject, state := kindOf(h)
		if subject != previous {
			state = subject + " " + state
		}
		kinds = append(kinds, state+" for "+Length(h.Length))
		previous = subject
	}
	last := fmt.Sprintf("The report has %d lesser harms", len(all)-maximum)
	if len(kinds) > 0 {
		last += ": " + strings.Join(kinds, ", ")
	}
	return append(sentences, last+".")
}

// WorstOverSeeds describes the worst harm of each kind in some runs, unless the table of its run has it.
// seeds names the runs.
func WorstOverSeeds(seeds []string, accounts []*account.Account) (sentences []string) {
	type ofSeed struct {
		account.Harm
		seed string
	}
	var all []ofSeed
	for i, a := range accounts {
		for _, h := range cmp.Or(a, &account.Account{}).Harms {
			at := slices.IndexFunc(all, func(other ofSeed) bool { return other.IsLike(h) })
			if at < 0 {
				all = append(all, ofSeed{h, seeds[i]})
			} else if account.WorstFirst(h, all[at].Harm) < 0 {
				all[at] = ofSeed{h, seeds[i]}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b ofSeed) int { return account.WorstFirst(a.Harm, b.Harm) })
	for _, h := range all {
		if !h.InTable {
			sentences = append(sentences, fmt.Sprintf("Worst in seed %s. %s", h.seed, Harm(h.Harm)))
		}
	}
	return sentences
}

// Harm describes a harm: "Distro at n3: 1 live instance was missing for up to 19 s, from 63.0 s to 81.7 s (allowed)."
func Harm(h account.Harm) string {
	until := words.Tenths(h.To)
	if h.ToTheEnd {
		until = "the end"
	}
	where := words.Capitalized(strings.TrimSpace(h.Path.Name() + " at " + PlaceOf(h)))
	return fmt.Sprintf("%s: %s, from %s to %s (%s).", where, WhatOf(h), words.Tenths(h.From), until, allowance(h))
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
	case !h.AtSubscribers:
		return namesOf(h.Place)
	case len(h.Place) > maxNames:
		return words.Counted(len(h.Place), "subscriber")
	case len(h.Place) > 1:
		return "subscribers " + namesOf(h.Place)
	}
	return "subscriber " + namesOf(h.Place)
}

// flawWords holds the instances that have each of account.Flaws, and what they were.
var flawWords = map[string]struct{ noun, state string }{
	"missing":    {"live instance", "missing"},
	"stale":      {"instance", "stale"},
	"unhealthy":  {"live instance", "marked unhealthy"},
	"duplicated": {"instance", "listed twice"},
	"dead":       {"dead instance", "still listed"},
}

// WhatOf says what clients suffered in a harm, and for how long.
func WhatOf(h account.Harm) string {
	length := Length(h.Length)
	var calls []string
	for _, c := range h.Calls {
		if c.Count > 0 {
			calls = append(calls, words.Counted(c.Count, callNoun(c.Use)))
		}
	}
	counted := words.ListOf(calls)
	switch h.Kind {
	case account.Stopped:
		return fmt.Sprintf("no %s succeeded for %s, and %d failed", stoppedNoun(h), length, h.Count)
	case account.Failed:
		return fmt.Sprintf("%s failed over %s", counted, length)
	case account.Slow:
		return fmt.Sprintf("%s succeeded, but took up to %s", counted, length)
	}
	w := flawWords[h.Kind]
	subject := words.Counted(h.Count, w.noun) + " " + words.Were(h.Count)
	return fmt.Sprintf("%s %s for up to %s", subject, w.state, length)
}

// KindOf names the kind of a harm with its path: "Raft writes stopped", "Distro instances missing".
func KindOf(h account.Harm) string {
	subject, state := kindOf(h)
	return subject + " " + state
}

func kindOf(h account.Harm) (subject, state string) {
	subject, state = "instances", h.Kind
	switch {
	case h.Kind == account.Stopped:
		subject = stoppedNoun(h) + "s"
	case h.Kind == account.Failed, h.Kind == account.Slow:
		subject = "calls"
	case h.WithinLease:
		state = "dead but within their lease"
	case h.Kind == "dead":
		state = "dead but listed"
	}
	return strings.TrimSpace(h.Path.Name() + " " + subject), state
}

func stoppedNoun(h account.Harm) string {
	if len(h.Calls) == 0 { // figures.json may be damaged
		return "call"
	}
	return callNoun(h.Calls[0].Use)
}

func callNoun(use account.Use) string {
	if use == account.Lists {
		return "look-up"
	}
	return strings.TrimSuffix(string(use), "s")
}

// allowance says whether a harm was allowed, and why.
func allowance(h account.Harm) string {
	switch {
	case h.Standing == account.Violated:
		return "not " + verdict.Allowed
	case h.Standing == account.NotJudged:
		return string(run.NotChecked)
	}
	return strings.TrimSpace(verdict.Allowed + " " + h.Reason)
}
