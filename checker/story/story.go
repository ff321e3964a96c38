// Package story writes for people: the story of a run ([Write]), and advice on an undecided verdict ([Adviser]). It
// reads verdicts, and never decides one. Package checker gathers its input in checker/story.go.
//
// # Terms
//
//   - A live instance is an ephemeral one, from its registration until its client dies or tries to deregister it.
//   - A list is stale if it lacks a persistent write that was acknowledged Bounds.Sync earlier. A linearizable read is
//     stale if it lacks any earlier write.
//   - "No call succeeded" states an outage of the run's account that has enough calls. "Heartbeats failed" means the
//     same for one client's heartbeats.
//   - "Meanwhile" and "Before that" name the faults in force, and recent ones. They are leads, not proof.
package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Input is what a story is written from.
type Input struct {
	Run     run.Run
	Plan    run.Plan
	History model.History
	Events  []run.NodeEvent
	Delays  []run.Delay
	Bounds  Bounds
	// BoundsFor, if not nil, returns the bounds of the ephemeral instance with the given actions.
	BoundsFor func([]facts.Action) Bounds
	// End is the length of the run. Members are the cluster's nodes at that time.
	End     time.Duration
	Members []string
	// Operations are in the order of invocation.
	Operations []*model.Operation
	// Outages are all of the run's account, with their calls.
	Outages               []account.Outage
	Design                account.Design
	Routine               []facts.Routine
	Ephemeral, Persistent record
	Lists                 *facts.Lists
	// Vacancies are the times without a leader since the clients began.
	Vacancies []facts.Vacancy
	// VoterChanges are those that the cluster made without an operator, in order.
	VoterChanges []facts.VoterChange
	// HeartbeatInterval is that of the load, or 0 if it is unknown.
	HeartbeatInterval time.Duration
	// Request is that of the applications. It is nil if they have none.
	Request *model.Request
	// Settings are those of the scenario's cluster.
	Settings map[string]string
}

// Bounds are the fields of checker.Bounds that stories and advice use, with their defaults filled in.
type Bounds struct {
	Converge, Sync, UnhealthyAfter, RemovedAfter, ExpirySlack, ProbedDown, ProbedUp, Linearize time.Duration
	MinOperations                                                                              int
}

// Violation is a violated verdict. It has at least one piece of evidence, the best first.
type Violation struct {
	Property verdict.Property
	Evidence []verdict.Evidence
	// Unexpected is set if it fails the run.
	Unexpected bool
	// Blamed is the incident of the best evidence, if it says who is at fault.
	Blamed *verdict.Incident
}

// Short names for the facts that most files use.
type (
	span       = facts.Span
	view       = facts.View
	action     = facts.Action
	record     = facts.Record
	instanceID = facts.InstanceID
)

// Sentence is one sentence of a run's story, or a few that belong together. It has the time T at which the event began,
// and a Text that its Clauses make up. Property is the violated property that it explains, if any. About is
// "summary", AboutClients or "failed calls", or names the nodes that were wrong.
type Sentence struct {
	// T is when the described event began. It is 0 for a sentence about the whole run.
	T    time.Duration `json:"t,omitempty"`
	Text string        `json:"text"`
	// Property is the violated property that the sentence explains, if any.
	Property verdict.Property `json:"property,omitempty"`
	// About is a topic, such as AboutClients, or names the nodes that were wrong if the sentence is about one of them:
	// "n1 and n3". It is empty for violations and other events.
	About string `json:"about,omitempty"`
	// Clauses, joined by spaces, make up Text.
	Clauses []Clause `json:"clauses,omitempty"`

	claims []claim.Claim
}

// Claims returns the data that a sentence states. They are not stored, so only a sentence from Write has them.
func Claims(s Sentence) []claim.Claim { return s.claims }

// The topics of sentences.
const (
	// AboutSummary marks the first sentences of a story with a violation: what was wrong, and what preceded it.
	AboutSummary = "summary"
	// AboutClients marks the sentences about what clients experienced.
	AboutClients = "clients"
	// AboutFailedCalls marks the sentences that divide all failed calls by cause.
	AboutFailedCalls = "failed calls"
)

// Clause is a part of a sentence: its Text, and in Shown the record of the run folder that backs it.
type Clause struct {
	Text string `json:"text"`
	// Shown cites the record of a client, a node or the stage that backs Text.
	Shown string `json:"shown"`
}

// clause is a Clause with the claim that it states, if any.
type clause struct {
	text, shown string
	claim       claim.Claim
}

func stating(c claim.Claim, shown string) clause { return clause{c.String(), shown, c} }

// plain returns a clause that only quotes records.
func plain(text, shown string) clause { return clause{text: text, shown: shown} }

// sentence joins clauses.
func sentence(t time.Duration, property verdict.Property, clauses ...clause) Sentence {
	s := Sentence{T: t, Property: property}
	var texts []string
	for _, c := range clauses {
		texts, s.Clauses = append(texts, c.text), append(s.Clauses, Clause{c.text, c.shown})
		if c.claim != nil {
			s.claims = append(s.claims, c.claim)
		}
	}
	s.Text = strings.Join(texts, " ")
	return s
}

// about joins clauses on a topic.
func about(topic string, t time.Duration, clauses ...clause) Sentence {
	s := sentence(t, "", clauses...)
	s.About = topic
	return s
}

// maxLives limits the instances whose lives a story follows.
const maxLives = 3

// Write returns the story of a run, in the order that checker.Tell documents.
func Write(in Input, violated []Violation) []Sentence {
	var best []verdict.Evidence
	for _, v := range violated {
		best = append(best, v.Evidence[0])
	}
	d := newDiagnosis(in)
	harms := harmsOf(d, best)
	violations, f := describeViolations(in, violated)
	if !f.violated {
		f = focusOn(harms)
	}
	events := eventsOf(in, func(node string) bool { return f.violated || slices.Contains(f.suspects, node) })
	var suffered []Sentence
	for _, h := range harms {
		suffered = append(suffered, about(AboutClients, h.span.From, h.clauses...))
	}
	calls, failedCalls := d.describeCalls()
	if totals := append(noneMissing(in), calls...); len(totals) > 0 {
		suffered = append(suffered, about(AboutClients, 0, totals...))
	}
	var summary []Sentence
	if f.violated {
		first := max(0, slices.IndexFunc(violated, func(v Violation) bool { return v.Unexpected }))
		summary = summarizeViolation(in, violated[first], f.incidents[first], harms, events)
	}
	all := slices.Concat(summary, violations, suffered, failedCalls, f.describe(in, events), describeClosingChange(in))
	if f.violated {
		all = append(all, describeSettings(in.Settings)...)
	}
	return all
}

// focusOn returns the focus of a story without violations: the first harm, and the nodes that any harm blames.
func focusOn(harms []harm) (f focus) {
	for i, h := range harms {
		if i == 0 {
			f.incidents = []incident{{nodes: h.nodes, onset: h.span.From, at: h.span.From}}
		}
		if !h.secondary {
			f.suspects = append(f.suspects, h.nodes...)
		}
	}
	return f
}

// describeViolations returns a sentence for each violation, and the focus on their evidence.
func describeViolations(in Input, violated []Violation) (sentences []Sentence, f focus) {
	machines := slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), in.Members, in.applicationNames())
	lives := map[string]time.Duration{} // since when each instance was followed
	ordered := map[string]bool{}
	for _, v := range violated {
		e := v.Evidence[0]
		one := incident{onset: e.T, at: e.T, violation: true, blamed: v.Blamed != nil}
		if slices.Contains(machines, e.Node) {
			one.nodes = []string{e.Node}
		}
		for i, other := range v.Evidence { // other evidence may only cite the node that took a write
			if slices.Contains(machines, other.Node) && (i == 0 || strings.HasPrefix(other.Text, other.Node+" ")) {
				f.suspects = append(f.suspects, other.Node)
			}
		}
		if at := slices.IndexFunc(in.Lists.Overdue, func(l facts.Lapse) bool { return lapseShows(l, e) }); at >= 0 {
			one.onset = in.Lists.Overdue[at].Span.From
		}
		if v.Blamed != nil {
			sentences = append(sentences, sentence(e.T, v.Property, describeBlame(*v.Blamed)...))
			f.incidents, f.violated = append(f.incidents, one), true
			continue
		}
		var clauses []clause
		began := e.T
		if e.Service != nil && e.Instance != "" && !selfExplaining[v.Property] {
			name := e.Service.String() + " " + e.Instance
			if _, followed := lives[name]; !followed && len(lives) < maxLives {
				for _, ephemeral := range []bool{false, true} {
					if life, since := lifeOf(in, ephemeral, v.Property, e); len(life) > 0 {
						clauses, began, lives[name] = append(clauses, life...), since, since
					}
				}
			}
			one.since = min(lives[name], e.T)
		}
		shown := quoteEvidence(e)
		explained := e.Orders != "" && !ordered[e.Orders]
		if !explained || len(clauses) == 0 {
			clauses = append(clauses, plain(evidenceText(v.Property, e), shown))
		}
		if explained {
			clauses, ordered[e.Orders] = append(clauses, plain(e.Orders, shown)), true
		}
		sentences = append(sentences, sentence(began, v.Property, clauses...))
		f.incidents, f.violated = append(f.incidents, one), true
	}
	return sentences, f
}

// selfExplaining are the properties whose evidence says more than the life of an instance would.
var selfExplaining = map[verdict.Property]bool{
	verdict.AsWritten: true, verdict.Scoped: true, verdict.Services: true, verdict.Pushed: true,
	verdict.NoRepeat: true, verdict.Available: true, verdict.Released: true,
	verdict.Unblocked: true, verdict.Asserted: true,
}

// evidenceText returns a piece of evidence as a sentence.
func evidenceText(property verdict.Property, e verdict.Evidence) string {
	text := strings.TrimSuffix(e.Text, ".")
	switch {
	case property == verdict.Converged:
		return fmt.Sprintf("The nodes disagree on %s.", text)
	case e.T == 0 || strings.Contains(text, " at "+words.Seconds(e.T)):
		return text + "."
	}
	return fmt.Sprintf("At %s: %s.", words.Tenths(e.T), text)
}
