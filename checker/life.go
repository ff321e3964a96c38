package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// lifeOf describes the instance that e is about: its client's last action, and when each node listed it. It returns
// nothing if no client wrote the instance.
func lifeOf(in Input, ephemeral bool, property Property, e Evidence) (life []Clause, at time.Duration) {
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
	// A non-linearizable list is compared with the last write that it had to reflect.
	list := slices.IndexFunc(r.views, func(v view) bool {
		return e.Orders != "" && v.client == e.Client && v.op == e.Op
	})
	var write, sign *action // the last acknowledged write before the evidence, and the last sign of life
	for i := range actions {
		a := &actions[i]
		if a.invoked > e.T {
			break
		}
		if a.call != model.Heartbeat && a.acknowledged() && (list < 0 || a.returned < r.views[list].asked) {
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
		e.T-sign.invoked > in.Bounds.UnhealthyAfter && property != Spread && property != Converged
	switch {
	case silent:
		since = sign.invoked
		did = Clause{fmt.Sprintf("%s sent the last sign of life for %s at %s", sign.client, name, tenths(since)),
			sign.operation()}
		if gone := since + in.Bounds.RemovedAfter + in.Bounds.ExpirySlack; e.T > gone {
			did.Text += ", so it must be gone by " + tenths(gone)
		}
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
		instance, listed := v.find(actions[0].id.key)
		switch {
		case !listed:
			return ""
		case ephemeral && !instance.Healthy:
			return asUnhealthy
		}
		return "listed"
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
		what = "listed that version"
	}
	life = []Clause{did}
	if ephemeral {
		life = append(life, lastGap(actions, since, e.T, in.Bounds)...)
	}
	life = append(life, listings(in, r, *e.Service, what, since, end, shows)...)
	for i := range life {
		life[i].Text += ";"
	}
	last := &life[len(life)-1]
	last.Text = strings.TrimSuffix(last.Text, ";") + "."
	if ephemeral {
		life = append(life, lastExpiry(in, e, since)...)
		life = append(life, failedSyncs(in, e.Node, since, e.T)...)
	}
	if list >= 0 && write != nil && write.call != model.Update &&
		showing(r.views[list], write.id.key) != model.NewWrite(write.call, write.instance).Shows() {
		wrong := "had another version of it"
		if showing(r.views[list], write.id.key) == "" {
			wrong = "lacked it"
		} else if write.call == model.Deregister {
			wrong = "still had it"
		}
		life = append(life, Clause{
			fmt.Sprintf("The list that %s returned to %s at %s %s.", e.Node, e.Client, tenths(e.T), wrong),
			fmt.Sprintf("%s: %s", e.operation(), e.Text),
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
	for i, a := range actions[:sent(actions, to)] {
		if !signOfLife(a) || !a.acknowledged() {
			continue
		}
		if last != nil && a.call == model.Heartbeat && a.invoked >= from &&
			a.invoked-last.invoked > bounds.UnhealthyAfter {
			clauses = []Clause{{
				fmt.Sprintf("none of its heartbeats was acknowledged from %s until %s",
					tenths(last.returned), tenths(a.returned)),
				last.operation() + "; " + a.operation(),
			}}
		}
		last = &actions[i]
	}
	return clauses
}

// operation cites the action's place in the history.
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

// nouns names the calls on an instance.
var nouns = map[model.Call]string{
	model.Register: "registration", model.Deregister: "deregistration", model.Update: "change",
	model.Heartbeat: "heartbeat",
}

// listings describes when each node listed an instance after since. Nodes with the same description share a clause.
func listings(
	in Input, r record, service model.Service, what string, since, end time.Duration, shows func(view) string,
) []Clause {
	seen, _ := byNode(slices.DeleteFunc(slices.Clone(r.views), func(v view) bool {
		return v.service != service || v.answered < since
	}))
	var order []string
	nodesWith, looks := map[string][]string{}, map[string][]string{}
	for _, node := range nodes(in) {
		if len(seen[node]) == 0 {
			continue
		}
		var when []string
		sortByRequest(seen[node])
		stretches := stretchesOf(seen[node], func(v *view) string { return shows(*v) })
		for i, s := range stretches {
			from := "from " + tenths(s.span.from) + " "
			if i == 0 && s.span.from-since < soon {
				from = ""
			}
			how := ""
			if s.shows == asUnhealthy {
				how = asUnhealthy
			}
			switch {
			case s.shows == "":
			case i == len(stretches)-1 && s.span.to >= end-silentTail/2:
				when = append(when, how+from+"until the end")
			case s.span.length() < time.Second:
				when = append(when, how+"at "+tenths(s.span.from))
			default:
				when = append(when, how+from+"until "+tenths(s.span.to))
			}
			// The last list with the instance can be much older than its loss.
			if rest := stretches[i+1:]; s.shows != "" && len(rest) > 0 && rest[0].shows == "" &&
				rest[0].span.from-s.span.to > soon {
				when[len(when)-1] += " (not at " + tenths(rest[0].span.from) + ")"
			}
		}
		said := "never " + what + " after that"
		if len(when) > mostStretches {
			when = append(when[:mostStretches], fmt.Sprintf("and %s more", counted(len(when)-mostStretches, "time")))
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
		clauses = append(clauses, Clause{listOf(nodesWith[said]) + " " + said, strings.Join(looks[said], "; ")})
	}
	return clauses
}

// looked summarizes a node's lists: "12 of 40 lists from n1 show it, the last at 35.500 s (operation 71 of o1)".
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
	text := fmt.Sprintf("%d of %s from %s show it", count, counted(len(views), "list"), node)
	if count > 0 {
		text += fmt.Sprintf(", the last at %s (operation %d of %s)", seconds(last.answered), last.op, last.client)
	}
	return text
}

// soon is how long after a write the first view may come and still count as immediate.
const soon = time.Second

// mostStretches limits the periods described per node.
const mostStretches = 3
