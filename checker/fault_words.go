package checker

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/model/run"
)

// faultPhrases follow the names of a fault's targets, with "were" for "was" if there are several. Any other kind is
// described by the words in its row of run.Faults.
var faultPhrases = map[run.Kind]string{
	run.KindIsolate:   "was cut off from the other nodes",
	run.KindCrash:     "lost power",
	run.KindTornCrash: "lost power during a write",
	run.KindKill:      "was killed",
	run.KindTerminate: "was asked to shut down",
	run.KindPause:     "was paused",
	run.KindRestart:   "was restarted",
	run.KindOutage:    "was out of service",
	run.KindNoLeader:  "did not follow a current leader",

	run.KindBlindBalancer: "was cut off from the other nodes, but kept by the clients' load balancer,",
	run.KindWipeDisk:      "lost all its data",
	run.KindBackUpDisk:    "was backed up",
	run.KindRestoreDisk:   "was restored from its backup",
	run.KindWrongMembers:  "had only itself in its member list",
}

// describeFault describes one step: "n1 was cut off from the other nodes from 15.0 s to 36.0 s." booted says that
// other sentences tell when its machines came back.
func describeFault(r run.Run, s run.Injection, booted bool) string {
	when := "at " + tenths(s.At)
	switch phrased := faultPhrases[s.Kind] != "" && needsBoot(s.Kind) && !s.Kind.Observed(); {
	case phrased && (booted || !s.Bit):
	case phrased && s.Until > s.At:
		when += " and stayed down until " + tenths(s.Until)
	case phrased && s.Until == 0:
		when += " and stayed down"
	case s.Until > s.At:
		when = fmt.Sprintf("from %s to %s", tenths(s.At), tenths(s.Until))
	case s.Kind.Lasts() && s.Until == 0:
		when = fmt.Sprintf("from %s until the end", tenths(s.At))
	}
	effect := ""
	if !s.Bit {
		effect = ", which had no effect"
	}
	if text, ok := withSubject(r, s, faultPhrases[s.Kind]); ok {
		if manner := afterTargets(s); strings.HasPrefix(manner, ", ") {
			when += manner
		}
		return fmt.Sprintf("%s %s%s.", text, when, effect)
	}
	if !beginsWithVerb(s) {
		return fmt.Sprintf("%s: %s%s.", capitalized(when), cmp.Or(s.Text, string(s.Kind)), effect)
	}
	return fmt.Sprintf("muster %s %s%s.", past(s.Text), when, effect)
}

// beginsWithVerb reports whether a step's text begins with the verb of its kind's template, so that it can be
// rephrased. That of another build, or of a step that muster only witnessed, may not.
func beginsWithVerb(s run.Injection) bool {
	verb, _, _ := strings.Cut(s.Kind.Fault().Words, " ")
	return strings.HasPrefix(s.Text, verb+" ")
}

// describeReboot describes a fault that took machines down, and the step that booted the same machines: "n1 was killed
// at 15.0 s and was restarted with another address at 20.0 s." ok is false if the two do not fit into one sentence.
func describeReboot(r run.Run, s, boot run.Injection) (text string, ok bool) {
	if !s.Bit || !boot.Bit || !beginsWithVerb(boot) ||
		!slices.Equal(sortedNames(s.Machines), sortedNames(boot.Machines)) {
		return "", false
	}
	text, ok = withSubject(r, s, faultPhrases[s.Kind])
	_, number := targetsOf(r, s)
	return fmt.Sprintf("%s at %s and %s restarted%s at %s.",
		text, tenths(s.At), were(number), afterTargets(boot), tenths(boot.At)), ok
}

// withSubject puts a fault's targets before a phrase. ok is false if either is empty.
func withSubject(r run.Run, s run.Injection, phrase string) (text string, ok bool) {
	subject, number := targetsOf(r, s)
	if !hitsNode(r, s) {
		phrase = strings.Replace(phrase, "the other nodes", "the nodes", 1)
	}
	return subject + " " + strings.Replace(phrase, "was ", were(number)+" ", 1), phrase != "" && subject != ""
}

// targetsOf names a fault's targets as the subject of a sentence, and returns its grammatical number.
func targetsOf(r run.Run, s run.Injection) (subject string, number int) {
	switch {
	case len(s.Machines) == 0 || hitsNode(r, s):
		return listOf(s.Machines), len(s.Machines)
	case len(r.Clients) == 0:
		return "The clients", 2
	}
	return "The clients on " + listOf(s.Machines), 2
}

// afterTargets returns what follows the last target in a step's text: " with another address".
func afterTargets(s run.Injection) string {
	if len(s.Machines) == 0 {
		return ""
	}
	last := regexp.QuoteMeta(s.Machines[len(s.Machines)-1])
	if found := regexp.MustCompile(` ` + last + `\b(?: \([^)]*\))?(.*)`).FindStringSubmatch(s.Text); found != nil {
		return found[1]
	}
	return ""
}

// pasts holds the past tense of the irregular verbs that a fault's text can begin with.
var pasts = map[string]string{
	"cut": "cut", "let": "let", "put": "put", "set": "set", "reset": "reset", "shut": "shut", "split": "split",
	"break": "broke", "bring": "brought", "freeze": "froze", "give": "gave", "hide": "hid", "hold": "held",
	"keep": "kept", "leave": "left", "lose": "lost", "make": "made", "run": "ran", "send": "sent", "take": "took",
	"tell": "told", "write": "wrote",
}

// doubling matches the verbs of one syllable that double their last letter: "stop", "clog".
var doubling = regexp.MustCompile(`^[^aeiou]*[aeiou][^aeiouwxy]$`)

// past puts a fault's text, such as "slow the links", into the past tense.
func past(text string) string {
	verb, rest, _ := strings.Cut(text, " ")
	did, irregular := pasts[verb]
	switch stem, y := strings.CutSuffix(verb, "y"); {
	case irregular:
	case doubling.MatchString(verb):
		did = verb + verb[len(verb)-1:] + "ed"
	case y && strings.TrimRight(stem, "aeiou") == stem:
		did = stem + "ied"
	default:
		did = strings.TrimSuffix(verb, "e") + "ed"
	}
	return did + " " + rest
}
