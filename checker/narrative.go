package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// Sentence is one sentence of a run's story. Each clause is backed by a record in the run folder.
type Sentence struct {
	// T is when the described event began. It is 0 for a sentence about the whole run.
	T    time.Duration `json:"t,omitempty"`
	Text string        `json:"text"`
	// Property is the violated property that the sentence explains. It is empty for faults and elections.
	Property Property `json:"property,omitempty"`
	// Clauses, joined by spaces, make up Text. Older builds wrote none.
	Clauses []Clause `json:"clauses,omitempty"`
}

// Clause is a part of a sentence with its source.
type Clause struct {
	Text string `json:"text"`
	// Shown cites the record of a client, a node or the stage that backs Text.
	Shown string `json:"shown"`
}

// sentence joins clauses.
func sentence(t time.Duration, property Property, clauses ...Clause) Sentence {
	var texts []string
	for _, c := range clauses {
		texts = append(texts, c.Text)
	}
	return Sentence{T: t, Text: strings.Join(texts, " "), Property: property, Clauses: clauses}
}

// mostEvents limits the sentences about faults and elections. mostLives limits those about instances.
const (
	mostEvents = 8
	mostLives  = 3
)

// Tell returns the story of a run: its elections and faults, then for each violated property the life of an instance
// that shows the violation.
func Tell(in Input, verdicts []Verdict) []Sentence {
	in = in.indexed()
	in.Bounds = in.Bounds.OrDefaults()
	var lives []Sentence
	told := map[string]bool{}
	first := endOf(in)
	for _, v := range verdicts {
		if v.Outcome != Violated || len(v.Evidence) == 0 {
			continue
		}
		e := v.Evidence[0]
		first = min(first, e.T)
		shown := fmt.Sprintf("%s: %s", e.operation(), e.Text)
		if selfExplaining[v.Property] {
			text := fmt.Sprintf("At %s: %s.", tenths(e.T), e.Text)
			lives = append(lives, sentence(e.T, v.Property, Clause{text, shown}))
			continue
		}
		if e.Instance == "" && e.Orders != "" && !told[e.Orders] { // no single instance shows the violation
			told[e.Orders] = true
			lives = append(lives, sentence(e.T, v.Property, Clause{e.Orders, shown}))
		}
		if e.Service == nil || e.Instance == "" || told[e.Service.String()+e.Instance] || len(lives) >= mostLives {
			continue
		}
		told[e.Service.String()+e.Instance] = true
		for _, ephemeral := range []bool{false, true} {
			life, at := lifeOf(in, ephemeral, v.Property, e)
			if len(life) == 0 {
				continue
			}
			if e.Orders != "" {
				life = append(life, Clause{e.Orders, shown})
			}
			if wrong := violationText(v.Property, e); wrong != "" {
				life = append(life, Clause{wrong, shown})
			}
			lives = append(lives, sentence(at, v.Property, life...))
		}
	}
	return append(clusterStory(in, first), lives...)
}

// selfExplaining are the properties whose evidence says more than the life of an instance would.
var selfExplaining = map[Property]bool{
	AsWritten: true, Scoped: true, Services: true, Pushed: true, NoRepeat: true, Available: true, Released: true,
	Unblocked: true, Asserted: true,
}

// violationText says what was wrong, for the properties whose violation is not obvious from the instance's life.
func violationText(property Property, e Evidence) string {
	switch property {
	case NoLoss, Kept, Spread:
		return fmt.Sprintf("At %s, %s.", tenths(e.T), e.Text)
	case Expiry, Probed:
		return e.Text + "."
	case Converged:
		return fmt.Sprintf("The nodes disagree on %s.", e.Text)
	}
	return ""
}

// logged cites a node's change of state.
func logged(e run.NodeEvent) string {
	return fmt.Sprintf("%s logged %s at %s: %s", e.Machine, e.Name, seconds(e.T), e.Text("state"))
}

// clusterStory describes the elections and faults up to a moment. If there are too many, it keeps the latest, and the
// faults that were still in force then.
func clusterStory(in Input, until time.Duration) []Sentence {
	var told []Sentence
	leader, leading := "", false
	var elected time.Duration
	for _, e := range in.Events {
		if e.Name == run.EventNodeStart && e.Machine == leader {
			leading = false
		}
		if e.Name != run.EventRaftState {
			continue
		}
		text := ""
		switch leads := e.Text("state") == "leader"; {
		case leads && leader == "":
			text = "%s became leader at %s."
		case leads && leader != e.Machine:
			text = "%s was elected at %s."
		case leads:
			text = "%s was elected again at %s."
		case e.Machine == leader && leading && e.Text("state") != "shutdown" && !wentDown(in, leader, elected, e.T):
			text, leading = "%s stepped down at %s.", false
		}
		if text != "" {
			told = append(told, sentence(e.T, "", Clause{fmt.Sprintf(text, e.Machine, tenths(e.T)), logged(e)}))
		}
		if e.Text("state") == "leader" {
			leader, leading, elected = e.Machine, true, e.T
		}
	}
	var later []Sentence
	for i, s := range in.Plan.Strikes {
		if s.Skipped != "" || impliedByFaults(in.Plan, s) {
			continue
		}
		clauses := []Clause{{
			describeFault(s),
			fmt.Sprintf("fault at %s: %s; %s", seconds(s.At), s.Text, cmp.Or(s.Evidence, "no evidence")),
		}}
		each, summary := delayStory(in.Delays, i+1)
		if s.Kind != run.KindDelay || len(each) == 0 { // otherwise the delay says it all
			told = append(told, sentence(s.At, "", append(clauses, summary...)...))
		}
		for _, one := range each {
			if one.T <= until {
				told = append(told, one)
			} else if one.T <= until+delaysAfter && len(later) < mostDelays {
				later = append(later, one)
			}
		}
	}
	return append(latest(in, told, until), later...)
}

// latest returns the sentences up to a moment, in order. If there are too many, it omits the earlier ones.
func latest(in Input, told []Sentence, until time.Duration) []Sentence {
	slices.SortStableFunc(told, func(a, b Sentence) int { return cmp.Compare(a.T, b.T) })
	last := 0
	for last < len(told) && told[last].T <= until {
		last++
	}
	if last <= mostEvents {
		return told[:last]
	}
	recent := told[last-mostEvents+1].T
	told = slices.DeleteFunc(told[:last], func(one Sentence) bool {
		return one.T < recent && !slices.ContainsFunc(in.Plan.Strikes, func(s run.Strike) bool {
			return s.At == one.T && s.Kind.Lasts() && cmp.Or(s.Until, never) > recent &&
				describeFault(s) == one.Clauses[0].Text
		})
	})
	if left := last - len(told); left > 0 {
		told = append(told, Sentence{Text: fmt.Sprintf("The timeline has earlier faults or elections: %d more.", left)})
	}
	return told
}

// impliedByFaults reports whether a step only ends faults, whose own sentences already say when they ended. A restart
// always gets a sentence, because the node starts afresh.
func impliedByFaults(plan run.Plan, s run.Strike) bool {
	if !s.Ends() || s.Kind == run.KindRestart || s.Kind == run.KindHeal {
		return s.Kind == run.KindHeal
	}
	var freed []string
	for _, fault := range plan.Strikes {
		lingers := fault.Kind == run.KindPreempt && fault.At <= s.At && s.At < fault.Until &&
			fault.Until <= s.At+delaysAfter
		if (fault.Until == s.At || lingers) && slices.Contains(fault.Kind.UndoneBy(), s.Kind) {
			freed = append(freed, fault.Machines...)
		}
	}
	notFreed := func(machine string) bool { return !slices.Contains(freed, machine) }
	return len(freed) > 0 && !slices.ContainsFunc(s.Machines, notFreed)
}

// wentDown reports whether a fault ended a node's program, or started it again, between two moments.
func wentDown(in Input, node string, from, to time.Duration) bool {
	kinds := []run.Kind{run.KindCrash, run.KindTornCrash, run.KindKill, run.KindRestart}
	return slices.ContainsFunc(in.Plan.Strikes, func(s run.Strike) bool {
		return s.Bit && from < s.At && s.At <= to && slices.Contains(kinds, s.Kind) && slices.Contains(s.Machines, node)
	})
}

// faultPhrases describes faults of one machine in the past tense.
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
	run.KindWipeDisk:      "lost all its data, and was down",
	run.KindBackUpDisk:    "was backed up",
	run.KindRestoreDisk:   "was restored from its backup, and was down",
	run.KindWrongMembers:  "had only itself in its member list",
}

// describeFault describes one fault: "n1 was cut off from the other nodes from 15.0 s to 36.0 s."
func describeFault(s run.Strike) string {
	when := fmt.Sprintf("at %s", tenths(s.At))
	switch {
	case s.Until > s.At:
		when = fmt.Sprintf("from %s to %s", tenths(s.At), tenths(s.Until))
	case s.Kind.Lasts() && s.Until == 0:
		when = fmt.Sprintf("from %s until the end", tenths(s.At))
	}
	effect := ""
	if !s.Bit {
		effect = ", which had no effect"
	}
	if phrase, known := faultPhrases[s.Kind]; known && len(s.Machines) == 1 {
		return fmt.Sprintf("%s %s %s%s.", s.Machines[0], phrase, when, effect)
	}
	return fmt.Sprintf("muster %s %s%s.", past(s.Text), when, effect)
}

// pasts holds the past tense of the irregular verbs that a fault's text can begin with.
var pasts = map[string]string{
	"cut": "cut", "let": "let", "set": "set", "reset": "reset", "leave": "left", "lose": "lost", "clog": "clogged",
	"stop": "stopped", "flip": "flipped",
}

// past puts a fault's text, such as "slow the links", into the past tense.
func past(text string) string {
	verb, rest, _ := strings.Cut(text, " ")
	did, own := pasts[verb]
	if !own {
		did = strings.TrimSuffix(verb, "e") + "ed"
	}
	return did + " " + rest
}
