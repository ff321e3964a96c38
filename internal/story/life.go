package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/verdict"
	"muster/internal/engine/words"
	"muster/model"
)

// lifeOf describes the instance that e is about: its client's last action, and when each node listed it. It returns
// nothing if no client wrote the instance.
func lifeOf(in Input, ephemeral bool, property verdict.Property, e verdict.Evidence) (life []Clause, at time.Duration) {
	r := in.Persistent
	if ephemeral {
		r = in.Ephemeral
	}
	var actions []action
	for _, a := range r.Actions {
		if a.ID.Service == *e.Service && a.ID.Key.String() == e.Instance {
			actions = append(actions, a)
		}
	}
	if len(actions) == 0 {
		return nil, 0
	}
	// A non-linearizable list is compared with the last write that it had to reflect.
	list := slices.IndexFunc(r.Views, func(v view) bool {
		return e.Orders != "" && v.Client == e.Client && v.Op == e.Op
	})
	var write, sign *action // the last acknowledged write before the evidence, and the last sign of life
	for i := range actions {
		a := &actions[i]
		if a.Invoked > e.T {
			break
		}
		if a.Call != model.Heartbeat && a.Acknowledged() && (list < 0 || a.Returned < r.Views[list].Asked) {
			write = a
		}
		if facts.SignOfLife(*a) {
			sign = a
		}
	}
	name := strings.TrimSuffix(e.Instance, "#"+model.DefaultCluster)
	var did Clause
	since := actions[0].Invoked
	bounds := in.Bounds
	if in.BoundsFor != nil {
		bounds = in.BoundsFor(actions)
	}
	silent := ephemeral && sign != nil && (write == nil || write.Call != model.Deregister) &&
		e.T-sign.Invoked > bounds.UnhealthyAfter && property != verdict.Spread && property != verdict.Converged
	switch {
	case silent:
		since = sign.Invoked
		did = Clause{fmt.Sprintf("%s sent the last sign of life for %s at %s", sign.Client, name, words.Tenths(since)),
			citeAction(sign)}
		if gone := since + bounds.RemovedAfter + bounds.ExpirySlack; e.T > gone {
			did.Text += ", so it must be gone by " + words.Tenths(gone)
		}
	case write != nil:
		since = write.Invoked
		did = Clause{fmt.Sprintf("%s acknowledged %s's %s of %s at %s",
			write.Node, write.Client, Nouns[write.Call], name, words.Tenths(write.Returned)), citeAction(write)}
	case actions[0].Acknowledged():
		did = Clause{fmt.Sprintf("%s asked to %s %s at %s",
			actions[0].Client, actions[0].Call, name, words.Tenths(since)), citeAction(&actions[0])}
	default:
		did = Clause{fmt.Sprintf("%s tried to %s %s at %s and got no answer",
			actions[0].Client, actions[0].Call, name, words.Tenths(since)), citeAction(&actions[0])}
	}
	shows := func(v view) string {
		instance, listed := v.Find(actions[0].ID.Key)
		switch {
		case !listed:
			return ""
		case ephemeral && !instance.Healthy:
			return asUnhealthy
		}
		return "listed"
	}
	what := "listed it"
	if !ephemeral && write != nil && write.Call == model.Register {
		written := model.NewWrite(write.Call, write.Instance).Shows()
		shows = func(v view) string {
			if facts.Showing(v, actions[0].ID.Key) == written {
				return "listed"
			}
			return ""
		}
		what = "listed that version"
	}
	life = []Clause{did}
	if ephemeral {
		life = append(life, lastGap(actions, since, e.T, in.Bounds)...)
	}
	life = append(life, listings(in, r, *e.Service, what, since, shows)...)
	for i := range life {
		life[i].Text += ";"
	}
	last := &life[len(life)-1]
	last.Text = strings.TrimSuffix(last.Text, ";") + "."
	if ephemeral {
		life = append(life, lastExpiry(in, e, since)...)
		life = append(life, failedSyncs(in, e.Node, since, e.T)...)
	}
	if list >= 0 && write != nil && write.Call != model.Update &&
		facts.Showing(r.Views[list], write.ID.Key) != model.NewWrite(write.Call, write.Instance).Shows() {
		wrong := "had another version of it"
		if facts.Showing(r.Views[list], write.ID.Key) == "" {
			wrong = "lacked it"
		} else if write.Call == model.Deregister {
			wrong = "still had it"
		}
		life = append(life, Clause{
			fmt.Sprintf("The list that %s returned to %s at %s %s.", e.Node, e.Client, words.Tenths(e.T), wrong),
			fmt.Sprintf("%s: %s", citeEvidence(e), e.Text),
		})
	}
	return life, since
}

// asUnhealthy marks the periods in which a node listed an instance as unhealthy.
const asUnhealthy = "as unhealthy "

// lastGap describes the last pause between acknowledged signs of life that ended in [from, to], and was long enough to
// make an instance unhealthy.
func lastGap(actions []action, from, to time.Duration, bounds Bounds) (clauses []Clause) {
	var last *action
	for i, a := range actions[:facts.Sent(actions, to)] {
		if !facts.SignOfLife(a) || !a.Acknowledged() {
			continue
		}
		if last != nil && a.Call == model.Heartbeat && a.Invoked >= from &&
			a.Invoked-last.Invoked > bounds.UnhealthyAfter {
			clauses = []Clause{{
				fmt.Sprintf("none of its heartbeats was acknowledged from %s until %s",
					words.Tenths(last.Returned), words.Tenths(a.Returned)),
				citeAction(last) + "; " + citeAction(&a),
			}}
		}
		last = &actions[i]
	}
	return clauses
}

// citeAction cites the action's place in the history.
func citeAction(a *action) string {
	outcome := string(a.Phase)
	if !a.Acknowledged() {
		outcome = "not acknowledged"
	}
	return fmt.Sprintf("operation %d of %s, %s at %s, %s: %s",
		a.Op, a.Client, a.Call, a.Node, facts.Between(a.Invoked, a.Returned), outcome)
}

// citeEvidence names the operation that a piece of evidence points at.
func citeEvidence(e verdict.Evidence) string {
	if e.Client == "" {
		return "at " + words.Seconds(e.T)
	}
	return fmt.Sprintf("operation %d of %s, answered at %s", e.Op, e.Client, words.Seconds(e.T))
}

// Nouns names the calls on an instance.
var Nouns = map[model.Call]string{
	model.Register: "registration", model.Deregister: "deregistration", model.Update: "change",
	model.Heartbeat: "heartbeat",
}

// listings describes when each node listed an instance after since. Nodes with the same description share a clause.
func listings(
	in Input, r record, service model.Service, what string, since time.Duration, shows func(view) string,
) []Clause {
	seen, _ := facts.ByNode(slices.DeleteFunc(slices.Clone(r.Views), func(v view) bool {
		return v.Service != service || v.Answered < since
	}))
	var order []string
	nodesWith, looks := map[string][]string{}, map[string][]string{}
	for _, node := range in.Members {
		if len(seen[node]) == 0 {
			continue
		}
		var when []string
		facts.SortByRequest(seen[node])
		stretches := facts.StretchesOf(seen[node], func(v *view) string { return shows(*v) })
		for i, s := range stretches {
			from := "from " + words.Tenths(s.Span.From) + " "
			if i == 0 && s.Span.From-since < soon {
				from = ""
			}
			how := ""
			if s.Shows == asUnhealthy {
				how = asUnhealthy
			}
			switch {
			case s.Shows == "":
			case i == len(stretches)-1 && s.Span.To >= in.End-facts.SilentTail/2:
				when = append(when, how+from+"until the end")
			case s.Span.Length() < time.Second:
				when = append(when, how+"at "+words.Tenths(s.Span.From))
			default:
				when = append(when, how+from+"until "+words.Tenths(s.Span.To))
			}
			// The last list with the instance can be much older than its loss.
			if rest := stretches[i+1:]; s.Shows != "" && len(rest) > 0 && rest[0].Shows == "" &&
				rest[0].Span.From-s.Span.To > soon {
				when[len(when)-1] += " (not at " + words.Tenths(rest[0].Span.From) + ")"
			}
		}
		said := "never " + what + " after that"
		if len(when) > mostStretches {
			when = append(when[:mostStretches],
				fmt.Sprintf("and %s more", words.Counted(len(when)-mostStretches, "time")))
		}
		if len(when) > 0 {
			said = what + " " + strings.Join(when, ", ")
		}
		if nodesWith[said] == nil {
			order = append(order, said)
		}
		nodesWith[said] = append(nodesWith[said], node)
		looks[said] = append(looks[said], looked(node, seen[node], shows))
	}
	var clauses []Clause
	for _, said := range order {
		clauses = append(clauses, Clause{words.ListOf(nodesWith[said]) + " " + said, strings.Join(looks[said], "; ")})
	}
	return clauses
}

// looked summarizes a node's lists: "12 of 40 lists from n1 show it, the last at 35.500 s (operation 71 of o1)".
func looked(node string, views []view, shows func(view) string) string {
	count, last := 0, view{}
	for _, v := range views {
		if shows(v) != "" {
			count++
			if v.Answered > last.Answered {
				last = v
			}
		}
	}
	text := fmt.Sprintf("%d of %s from %s show it", count, words.Counted(len(views), "list"), node)
	if count > 0 {
		text += fmt.Sprintf(", the last at %s (operation %d of %s)", words.Seconds(last.Answered), last.Op, last.Client)
	}
	return text
}

// soon is how long after a write the first view may come and still count as immediate.
const soon = time.Second

// mostStretches limits the periods described per node.
const mostStretches = 3
