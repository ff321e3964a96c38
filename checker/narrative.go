package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Sentence is one sentence of a run's story, or a few that belong together. Each clause is backed by a record in the
// run folder.
type Sentence struct {
	// T is when the described event began. It is 0 for a sentence about the whole run.
	T    time.Duration `json:"t,omitempty"`
	Text string        `json:"text"`
	// Property is the violated property that the sentence explains, if any.
	Property Property `json:"property,omitempty"`
	// About is AboutClients, or names the nodes that were wrong if the sentence is about one of them: "n1 and n3". It
	// is empty for violations and other events. Older builds wrote none.
	About string `json:"about,omitempty"`
	// Clauses, joined by spaces, make up Text. Older builds wrote none.
	Clauses []Clause `json:"clauses,omitempty"`
}

// AboutClients marks the sentences about what clients experienced.
const AboutClients = "clients"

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

// mostLives limits the instances whose lives a story follows.
const mostLives = 3

// Tell returns the story of a run, in four parts:
//
//  1. What clients suffered: instances that expired, lists that were wrong or empty, and calls that failed. This
//     includes what a fault or a tolerance excuses.
//  2. The best evidence of each violated property, with the life of the instance that shows it.
//  3. What happened to the nodes that were wrong, unless all were.
//  4. The other faults and elections.
func Tell(in Input, verdicts []Verdict) []Sentence {
	in = in.indexed()
	in.Bounds = boundsOf(in)
	violated := slices.DeleteFunc(slices.Clone(verdicts), func(v Verdict) bool {
		return v.Outcome != Violated || len(v.Evidence) == 0
	})
	var best []Evidence
	for _, v := range violated {
		best = append(best, v.Evidence[0])
	}
	harms := harmsOf(in, best)
	var suffered []Sentence
	for _, h := range harms {
		suffered = append(suffered, h.Sentence)
	}
	violations, f := tellViolations(in, violated)
	if !f.violated {
		f = focusOn(harms)
	}
	clients, cluster := f.tell(in)
	return slices.Concat(suffered, clients, unharmed(in, harms), violations, cluster)
}

// focusOn returns the focus of a story without violations: the first harm, and the nodes that any harm blames.
func focusOn(harms []harm) (f focus) {
	for i, h := range harms {
		if i == 0 {
			f.incidents = []incident{{nodes: h.nodes, onset: h.T, at: h.T}}
		}
		f.suspects = append(f.suspects, h.nodes...)
	}
	return f
}

// tellViolations returns a sentence for each verdict, and the focus on their evidence.
func tellViolations(in Input, violated []Verdict) (told []Sentence, f focus) {
	machines := slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), nodes(in))
	lives := map[string]time.Duration{} // since when each instance was followed
	ordered := map[string]bool{}
	for _, v := range violated {
		e := v.Evidence[0]
		one := incident{onset: e.T, at: e.T}
		if slices.Contains(machines, e.Node) {
			one.nodes = []string{e.Node}
		}
		for i, other := range v.Evidence { // other evidence may only cite the node that took a write
			if slices.Contains(machines, other.Node) && (i == 0 || strings.HasPrefix(other.Text, other.Node+" ")) {
				f.suspects = append(f.suspects, other.Node)
			}
		}
		if at := slices.IndexFunc(in.followed().lapses, func(l lapse) bool { return l.shows(e) }); at >= 0 {
			one.onset = in.followed().lapses[at].span.from
		}
		var clauses []Clause
		began := e.T
		if e.Service != nil && e.Instance != "" && !selfExplaining[v.Property] {
			name := e.Service.String() + " " + e.Instance
			if _, followed := lives[name]; !followed && len(lives) < mostLives {
				for _, ephemeral := range []bool{false, true} {
					if life, since := lifeOf(in, ephemeral, v.Property, e); len(life) > 0 {
						clauses, began, lives[name] = append(clauses, life...), since, since
					}
				}
			}
			one.since = min(lives[name], e.T)
		}
		shown := fmt.Sprintf("%s: %s", e.operation(), e.Text)
		explained := e.Orders != "" && !ordered[e.Orders]
		if !explained || len(clauses) == 0 {
			clauses = append(clauses, Clause{evidenceText(v.Property, e), shown})
		}
		if explained {
			clauses, ordered[e.Orders] = append(clauses, Clause{e.Orders, shown}), true
		}
		told = append(told, sentence(began, v.Property, clauses...))
		f.incidents, f.violated = append(f.incidents, one), true
	}
	return told, f
}

// selfExplaining are the properties whose evidence says more than the life of an instance would.
var selfExplaining = map[Property]bool{
	AsWritten: true, Scoped: true, Services: true, Pushed: true, NoRepeat: true, Available: true, Released: true,
	Unblocked: true, Asserted: true,
}

// evidenceText returns a piece of evidence as a sentence.
func evidenceText(property Property, e Evidence) string {
	text := strings.TrimSuffix(e.Text, ".")
	switch {
	case property == Converged:
		return fmt.Sprintf("The nodes disagree on %s.", text)
	case e.T == 0 || strings.Contains(text, " at "+seconds(e.T)):
		return text + "."
	}
	return fmt.Sprintf("At %s: %s.", tenths(e.T), text)
}
