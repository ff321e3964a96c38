package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// Sentence is a piece of what happened in a run, in words. Each clause of it comes from what lies in the run folder.
type Sentence struct {
	// T is when it began; 0 if it is about the whole run.
	T    time.Duration `json:"t,omitempty"`
	Text string        `json:"text"`
	// Property that was violated, if the sentence tells how; empty for what befell the cluster.
	Property Property `json:"property,omitempty"`
	// Clauses are what Text is made of, with a space between them; those of older builds have none.
	Clauses []Clause `json:"clauses,omitempty"`
}

// Clause is a part of a sentence, and what shows that it is true.
type Clause struct {
	Text string `json:"text"`
	// Shown is what a client, a node or the stage recorded, with its time, so that it can be found there.
	Shown string `json:"shown"`
}

// sentence puts clauses together.
func sentence(t time.Duration, property Property, clauses ...Clause) Sentence {
	var texts []string
	for _, c := range clauses {
		texts = append(texts, c.Text)
	}
	return Sentence{T: t, Text: strings.Join(texts, " "), Property: property, Clauses: clauses}
}

// mostTold is how many sentences tell what befell the cluster, and mostLives of how many instances' lives is told.
const (
	mostTold  = 8
	mostLives = 3
)

// Tell returns what happened in a run as an engineer would: who led, what befell whom, and of each violated property,
// what became of an instance that shows it.
func Tell(in Input, verdicts []Verdict) []Sentence {
	in = in.apart()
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
		if e.Instance == "" && e.Orders != "" && !told[e.Orders] { // no one instance's life shows it
			told[e.Orders] = true
			lives = append(lives, sentence(e.T, v.Property, Clause{e.Orders, shown}))
		}
		if e.Service == nil || e.Instance == "" || told[e.Service.String()+e.Instance] || len(lives) == mostLives {
			continue
		}
		told[e.Service.String()+e.Instance] = true
		for _, ephemeral := range []bool{false, true} {
			life, at := lifeOf(in, ephemeral, e)
			if len(life) == 0 {
				continue
			}
			if e.Orders != "" {
				life = append(life, Clause{e.Orders, shown})
			}
			if v.Property == Kept { // what is wrong is over soon, and shows in no one's list later
				life = slices.Insert(life, 0, Clause{fmt.Sprintf("At %s %s.", tenths(e.T), e.Text), shown})
			}
			lives = append(lives, sentence(at, v.Property, life...))
		}
	}
	return append(befell(in, first), lives...)
}

// befell tells of leaders and faults up to a moment; of many, of those that came last before it.
func befell(in Input, until time.Duration) []Sentence {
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
			text = "%s led from %s on."
		case leads && leader != e.Machine:
			text = "%s was elected at %s."
		case leads:
			text = "%s was elected again at %s."
		case e.Machine == leader && leading && e.Text("state") != "shutdown" && !wentDown(in, leader, elected, e.T):
			text, leading = "%s gave up leading at %s.", false
		}
		if text != "" {
			told = append(told, sentence(e.T, "", Clause{
				fmt.Sprintf(text, e.Machine, tenths(e.T)),
				fmt.Sprintf("%s logged %s at %s: %s", e.Machine, e.Name, seconds(e.T), e.Text("state")),
			}))
		}
		if e.Text("state") == "leader" {
			leader, leading, elected = e.Machine, true, e.T
		}
	}
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && !(s.Ends() && s.Kind.Family() == run.NetworkFamily) {
			told = append(told, sentence(s.At, "", Clause{
				struck(s), fmt.Sprintf("fault of %s: %s; %s", seconds(s.At), s.Text, cmp.Or(s.Evidence, "no evidence")),
			}))
		}
	}
	slices.SortStableFunc(told, func(a, b Sentence) int { return cmp.Compare(a.T, b.T) })
	last := 0
	for last < len(told) && told[last].T <= until {
		last++
	}
	if last <= mostTold {
		return told[:last]
	}
	left := last - mostTold + 1
	return append(told[left:last],
		Sentence{Text: fmt.Sprintf("The timeline has %d earlier faults and changes of leader.", left)})
}

// wentDown reports whether a fault ended a node's program, or started it again, between two moments.
func wentDown(in Input, node string, from, to time.Duration) bool {
	kinds := []run.Kind{run.KindCrash, run.KindTornCrash, run.KindKill, run.KindRestart}
	return slices.ContainsFunc(in.Plan.Strikes, func(s run.Strike) bool {
		return s.Bit && from < s.At && s.At <= to && slices.Contains(kinds, s.Kind) && slices.Contains(s.Machines, node)
	})
}

// deeds are what befell machines, in the past tense.
var deeds = map[run.Kind]string{
	run.KindIsolate:   "was cut off from the other nodes",
	run.KindCrash:     "lost power",
	run.KindTornCrash: "lost power while it wrote",
	run.KindKill:      "was killed",
	run.KindTerminate: "was asked to end",
	run.KindPause:     "stood still",
	run.KindRestart:   "was started again",
}

// struck tells of one fault: "n1 was cut off from the other nodes from 15.0 s to 36.0 s."
func struck(s run.Strike) string {
	when := fmt.Sprintf("at %s", tenths(s.At))
	switch {
	case s.Until > s.At:
		when = fmt.Sprintf("from %s to %s", tenths(s.At), tenths(s.Until))
	case s.Kind.Lasts() && s.Until == 0:
		when = fmt.Sprintf("from %s to the end", tenths(s.At))
	}
	bit := ""
	if !s.Bit {
		bit = ", which had no effect"
	}
	if deed, known := deeds[s.Kind]; known && len(s.Machines) == 1 {
		return fmt.Sprintf("%s %s %s%s.", s.Machines[0], deed, when, bit)
	}
	return fmt.Sprintf("muster %s %s%s.", past(s.Text), when, bit)
}

// pasts are the past tenses of verbs that have one of their own; the words of all faults begin with a verb.
var pasts = map[string]string{
	"cut": "cut", "let": "let", "set": "set", "reset": "reset", "leave": "left", "lose": "lost", "clog": "clogged",
	"stop": "stopped",
}

// past puts what a fault does, as in "slow the links", into the past tense.
func past(text string) string {
	verb, rest, _ := strings.Cut(text, " ")
	did, own := pasts[verb]
	if !own {
		did = strings.TrimSuffix(verb, "e") + "ed"
	}
	return did + " " + rest
}

// lifeOf returns what became of the instance that a piece of evidence is about: what its client did last before, and
// which node listed it when. It is empty if the record does not know the instance.
func lifeOf(in Input, ephemeral bool, e Evidence) (life []Clause, at time.Duration) {
	r := in.record(ephemeral)
	var actions []action
	for _, a := range r.actions {
		if a.id.service == *e.Service && a.id.key.String() == e.Instance {
			actions = append(actions, a)
		}
	}
	if len(actions) == 0 {
		return nil, 0
	}
	end := endOf(in)
	// A list without a place in any order is held against the last write that it had to know of.
	list := slices.IndexFunc(r.views, func(v view) bool {
		return e.Orders != "" && v.client == e.Client && v.op == e.Op
	})
	var write, sign *action // the last acknowledged write before the evidence, and the last sign of life
	for i := range actions {
		a := &actions[i]
		if a.invoked > e.T {
			break
		}
		if a.call != model.Beat && a.acknowledged() && (list < 0 || a.returned < r.views[list].asked) {
			write = a
		}
		if signOfLife(*a) {
			sign = a
		}
	}
	name := strings.TrimSuffix(e.Instance, "#"+model.DefaultCluster)
	var did Clause
	since := actions[0].invoked
	silent := ephemeral && sign != nil && (write == nil || write.call != model.Deregister) &&
		e.T-sign.invoked > in.Bounds.UnhealthyAfter
	switch {
	case silent:
		since = sign.invoked
		did = Clause{fmt.Sprintf("%s gave the last sign of life of %s at %s, and it must be gone by %s", sign.client,
			name, tenths(since), tenths(since+in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)), sign.operation()}
	case write != nil:
		since = write.invoked
		did = Clause{fmt.Sprintf("%s acknowledged %s's %s of %s at %s",
			write.node, write.client, nouns[write.call], name, tenths(write.returned)), write.operation()}
	case actions[0].acknowledged():
		did = Clause{fmt.Sprintf("%s asked to %s %s at %s",
			actions[0].client, actions[0].call, name, tenths(since)), actions[0].operation()}
	default:
		did = Clause{fmt.Sprintf("%s tried to %s %s at %s and got no answer",
			actions[0].client, actions[0].call, name, tenths(since)), actions[0].operation()}
	}
	shows := func(v view) string {
		if _, listed := v.find(actions[0].id.key); listed {
			return "listed"
		}
		return ""
	}
	what := "listed it"
	if !ephemeral && write != nil && write.call == model.Register {
		written := model.NewWrite(write.call, write.instance).Shows()
		shows = func(v view) string {
			if showing(v, actions[0].id.key) == written {
				return "listed"
			}
			return ""
		}
		what = "listed it so"
	}
	life = append([]Clause{did}, listings(in, r, *e.Service, what, since, end, shows)...)
	for i := range life {
		life[i].Text += ";"
	}
	last := &life[len(life)-1]
	last.Text = strings.TrimSuffix(last.Text, ";") + "."
	if list >= 0 && write != nil && write.call != model.Update &&
		showing(r.views[list], write.id.key) != model.NewWrite(write.call, write.instance).Shows() {
		wrong := "had another version of it"
		if showing(r.views[list], write.id.key) == "" {
			wrong = "lacked it"
		} else if write.call == model.Deregister {
			wrong = "still had it"
		}
		life = append(life, Clause{
			fmt.Sprintf("The list that %s gave %s at %s %s.", e.Node, e.Client, tenths(e.T), wrong),
			fmt.Sprintf("%s: %s", e.operation(), e.Text),
		})
	}
	return life, since
}

// operation names an operation of a client as the history has it.
func (a action) operation() string {
	outcome := string(a.phase)
	if !a.acknowledged() {
		outcome = "not acknowledged"
	}
	return fmt.Sprintf("operation %d of %s, %s at %s, %s: %s",
		a.op, a.client, a.call, a.node, between(a.invoked, a.returned), outcome)
}

// operation names the operation that a piece of evidence points at.
func (e Evidence) operation() string {
	if e.Client == "" {
		return "at " + seconds(e.T)
	}
	return fmt.Sprintf("operation %d of %s, answered at %s", e.Op, e.Client, seconds(e.T))
}

// nouns of what clients ask for.
var nouns = map[model.Call]string{
	model.Register: "registration", model.Deregister: "deregistration", model.Update: "change",
}

// listings tell which nodes listed an instance to observers or clients, and when, from a moment on; nodes of which the
// same is true are named together.
func listings(
	in Input, r record, service model.Service, what string, since, end time.Duration, shows func(view) string,
) []Clause {
	seen, _ := byNode(slices.DeleteFunc(slices.Clone(r.views), func(v view) bool {
		return v.service != service || v.answered < since
	}))
	var order []string
	alike, looks := map[string][]string{}, map[string][]string{}
	for _, node := range nodes(in) {
		if len(seen[node]) == 0 {
			continue
		}
		var when []string
		for i, s := range stretchesOf(seen[node], shows) {
			from := "from " + tenths(s.span.from) + " "
			if i == 0 && s.span.from-since < soon {
				from = ""
			}
			switch {
			case s.shows == "":
			case s.span.to >= end-silentTail/2:
				when = append(when, from+"to the end")
			case s.span.length() < time.Second:
				when = append(when, "at "+tenths(s.span.from))
			default:
				when = append(when, from+"until "+tenths(s.span.to))
			}
		}
		said := "never " + what + " after that"
		if len(when) > mostStretches {
			when = append(when[:mostStretches], fmt.Sprintf("and %s more", counted(len(when)-mostStretches, "time")))
		}
		if len(when) > 0 {
			said = what + " " + strings.Join(when, ", ")
		}
		if alike[said] == nil {
			order = append(order, said)
		}
		alike[said] = append(alike[said], node)
		looks[said] = append(looks[said], looked(node, seen[node], shows))
	}
	var told []Clause
	for _, said := range order {
		told = append(told, Clause{listOf(alike[said]) + " " + said, strings.Join(looks[said], "; ")})
	}
	return told
}

// looked counts what a node answered: "12 of 40 lists of n1 show it, the last at 35.500 s (operation 71 of o1)".
func looked(node string, views []view, shows func(view) string) string {
	count, last := 0, view{}
	for _, v := range views {
		if shows(v) != "" {
			count++
			if v.answered > last.answered {
				last = v
			}
		}
	}
	text := fmt.Sprintf("%d of %s of %s show it", count, counted(len(views), "list"), node)
	if count > 0 {
		text += fmt.Sprintf(", the last at %s (operation %d of %s)", seconds(last.answered), last.op, last.client)
	}
	return text
}

// soon is how long after a write observers may first look: what they see then has been there from the write on, for all
// one knows.
const soon = time.Second

// mostStretches is of how many stretches of one node is told.
const mostStretches = 3

// listOf writes names: "n1, n2 and n3".
func listOf(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}

// tenths writes a moment for a story: "15.4 s".
func tenths(t time.Duration) string { return fmt.Sprintf("%.1f s", t.Seconds()) }
