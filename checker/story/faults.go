package story

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model/run"
	"muster/model/words"
)

// This file has the sentences about the steps of a plan.

// describeStep describes one step: "n1 was cut off from the other nodes from 15.0 s to 36.0 s." isBooted is set if
// another sentence says when its machines came back.
func describeStep(r run.Run, s run.Injection, isBooted bool) string {
	if s.Refuted {
		const text = "The commands to %s ran at %s, but the fault did not take effect."
		return fmt.Sprintf(text, s.Text, words.Tenths(s.At))
	}
	when := "at " + words.Tenths(s.At)
	switch phrased := s.Kind.Fault().Passive != "" && s.Kind.NeedsBoot() && !s.Kind.Observed(); {
	case phrased && (isBooted || !s.HadEffect):
	case phrased && s.Until > s.At:
		when += " and stayed down until " + words.Tenths(s.Until)
	case phrased && s.Until == 0:
		when += " and stayed down"
	case s.Until > s.At && words.Tenths(s.At) == words.Tenths(s.Until):
		when += " for " + words.Bound(max((s.Until-s.At).Round(time.Millisecond), time.Millisecond))
	case s.Until > s.At:
		when = fmt.Sprintf("from %s to %s", words.Tenths(s.At), words.Tenths(s.Until))
	case s.Kind.Lasts() && s.Until == 0:
		when = fmt.Sprintf("from %s until the end", words.Tenths(s.At))
	}
	effect := ""
	if !s.HadEffect {
		effect = ", which had no effect"
	} else if s.Assumed {
		effect = " (assumed)"
	}
	if text, ok := inPassive(r, s); ok {
		if manner := afterTargets(s); strings.HasPrefix(manner, ", ") {
			when += manner
		}
		return fmt.Sprintf("%s %s%s.", text, when, effect)
	}
	if !beginsWithVerb(s) {
		return fmt.Sprintf("%s: %s%s.", words.Capitalized(when), cmp.Or(s.Text, string(s.Kind)), effect)
	}
	_, object, _ := strings.Cut(s.Text, " ")
	if one, other, _ := strings.Cut(object, " | "); s.Kind == run.KindPartition && len(s.Sides) == 2 {
		return fmt.Sprintf("A partition separated %s from %s, %s%s.", one, other, when, effect)
	}
	if text, ok := ofClocks(r, s); ok {
		return fmt.Sprintf("%s %s%s.", text, when, effect)
	}
	f := s.Kind.Fault()
	return fmt.Sprintf("%s %s %s %s%s.", cmp.Or(f.Subject, "muster"), f.Past, object, when, effect)
}

// ofClocks words a step on clocks with the clocks as its subject: "The clock of n2 was set 1 h behind". ok is false for
// other steps.
func ofClocks(r run.Run, s run.Injection) (text string, ok bool) {
	number := len(s.Machines)
	if s.Kind.Family() != run.ClockFamily || number == 0 {
		return "", false
	}
	subject := "The clock of "
	if number > 1 {
		subject = "The clocks of "
	}
	subject += words.ListOf(run.ByZones(r.Machines, s.Machines))
	if s.Kind.Has(run.DriftsClock) {
		pace := "fast"
		if s.Drift < 0 {
			pace = "slow"
		}
		return fmt.Sprintf("%s ran %.4g %% %s", subject, math.Abs(s.Drift)/1e4, pace), true
	}
	amount := goDuration.ReplaceAllStringFunc(afterTargets(s), func(text string) string {
		d, _ := time.ParseDuration(text)
		return words.Duration(d)
	})
	return fmt.Sprintf("%s %s %s%s", subject, words.Were(number), s.Kind.Fault().Past, amount), true
}

// goDuration matches what time.Duration.String returns, from a millisecond on.
var goDuration = regexp.MustCompile(`\b(\d+h)?(\d+m)?[\d.]+m?s\b`)

// beginsWithVerb reports whether a step's text begins with the verb of its kind's template, so that it can be
// rephrased. Another build may have had another template, and that of an observed outage has no verb.
func beginsWithVerb(s run.Injection) bool {
	verb, _, _ := strings.Cut(s.Kind.Fault().Words, " ")
	return s.Kind.Fault().Past != "" && strings.HasPrefix(s.Text, verb+" ")
}

// describeReboot describes a fault that took machines down, and the step that booted them: "n1 was killed at 15.0 s and
// was restarted with another address at 20.0 s." fits is false if the two steps need more than one sentence.
func describeReboot(r run.Run, s, boot run.Injection) (text string, fits bool) {
	text, isPhrased := inPassive(r, s)
	haveEffect := s.HadEffect && boot.HadEffect
	haveSameTargets := slices.Equal(words.SortedNames(s.Machines), words.SortedNames(boot.Machines))
	_, number := targetsOf(r, s)
	text = fmt.Sprintf("%s at %s and %s restarted%s at %s.",
		text, words.Tenths(s.At), words.Were(number), afterTargets(boot), words.Tenths(boot.At))
	return text, isPhrased && haveEffect && haveSameTargets && beginsWithVerb(boot)
}

// withLeader returns the sentence about a fault on the leader, and says in its subject that the target led.
func withLeader(f account.Fault) string {
	before, after, isNamed := strings.Cut(f.Sentence, f.Machines[0]+" ")
	isInSubject := before == "" || f.Kind.Family() == run.ClockFamily
	if isNamed && isInSubject {
		return before + f.Machines[0] + ", the leader, " + after
	}
	return f.Sentence
}

// inPassive puts a fault's targets before the passive phrase of its kind. ok is false if either is empty.
func inPassive(r run.Run, s run.Injection) (text string, ok bool) {
	phrase := s.Kind.Fault().Passive
	subject, number := targetsOf(r, s)
	if !facts.HitsNode(r, s) {
		phrase = strings.Replace(phrase, "the other nodes", "the nodes", 1)
	}
	if s.Partial() {
		return "", false // only the fault's own text says which packets it affects
	}
	return subject + " " + strings.Replace(phrase, "was ", words.Were(number)+" ", 1), phrase != "" && subject != ""
}

// targetsOf names a fault's targets as the subject of a sentence, and returns its grammatical number.
func targetsOf(r run.Run, s run.Injection) (subject string, number int) {
	workloads := slices.DeleteFunc(slices.Clone(s.Machines), r.HasApplication)
	switch {
	case len(workloads) == 0 || facts.HitsNode(r, s):
		return namesOf(r, s.Machines)
	case len(r.Applications()) > 0:
		own := "muster's own clients"
		if len(r.Clients) > 0 {
			own += " on " + words.ListOf(workloads)
		}
		isWorkload := func(machine string) bool { return !r.HasApplication(machine) }
		return words.ListOf(append(slices.DeleteFunc(slices.Clone(s.Machines), isWorkload), own)), 2
	case len(r.Clients) == 0:
		return "The clients", 2
	}
	return "The clients on " + words.ListOf(s.Machines), 2
}

// namesOf names some machines, by their zones where possible, and returns the grammatical number of that.
func namesOf(r run.Run, machines []string) (text string, number int) {
	names := run.ByZones(r.Machines, machines)
	isNode := func(name string) bool { return slices.Contains(r.Nodes(), name) }
	isZone := func(name string) bool { return slices.Contains(run.Zones(r.Machines), name) }
	onlyNodes := !slices.ContainsFunc(machines, func(name string) bool { return !isNode(name) })
	if onlyNodes && len(names) > 0 && isZone(names[0]) {
		return "The nodes of " + words.ListOf(names), 2
	}
	return words.ListOf(names), len(names)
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
