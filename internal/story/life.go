package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/internal/story/claim"
	"muster/model"
)

// lifeOf describes the instance that e is about: its client's last action, and when each node listed it. It returns
// nothing if no client wrote the instance.
func lifeOf(in Input, ephemeral bool, property verdict.Property, e verdict.Evidence) (life []clause, at time.Duration) {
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
	var did clause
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
		did = plain(fmt.Sprintf("%s sent the last sign of life for %s at %s", sign.Client, name, words.Tenths(since)),
			citeAction(sign))
		if gone := since + bounds.RemovedAfter + bounds.ExpirySlack; e.T > gone {
			did.text += ", so it must be gone by " + words.Tenths(gone)
		}
	case write != nil:
		since = write.Invoked
		did = stating(claim.Acknowledged{
			Node: write.Node, Client: write.Client, Call: write.Call, Instance: write.ID.Key, At: write.Returned,
		}, citeAction(write))
	case actions[0].Acknowledged():
		did = plain(fmt.Sprintf("%s asked to %s %s at %s",
			actions[0].Client, actions[0].Call, name, words.Tenths(since)), citeAction(&actions[0]))
	default:
		did = plain(fmt.Sprintf("%s tried to %s %s at %s and got no answer",
			actions[0].Client, actions[0].Call, name, words.Tenths(since)), citeAction(&actions[0]))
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
	version := !ephemeral && write != nil && write.Call == model.Register
	if version {
		written := model.NewWrite(write.Call, write.Instance).Shows()
		shows = func(v view) string {
			if facts.Showing(v, actions[0].ID.Key) == written {
				return "listed"
			}
			return ""
		}
	}
	life = []clause{did}
	if ephemeral {
		life = append(life, lastGap(actions, since, e.T, in.Bounds)...)
	}
	life = append(life, listings(in, r, *e.Service, version, since, shows)...)
	for i := range life {
		life[i].text += ";"
	}
	last := &life[len(life)-1]
	last.text = strings.TrimSuffix(last.text, ";") + "."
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
		life = append(life, plain(
			fmt.Sprintf("The list that %s returned to %s at %s %s.", e.Node, e.Client, words.Tenths(e.T), wrong),
			quoteEvidence(e),
		))
	}
	return life, since
}

// asUnhealthy marks the periods in which a node listed an instance as unhealthy.
const asUnhealthy = "unhealthy"

// lastGap describes the last pause between acknowledged signs of life that ended in [from, to], and was long enough to
// make an instance unhealthy.
func lastGap(actions []action, from, to time.Duration, bounds Bounds) (clauses []clause) {
	var last *action
	for i, a := range actions[:facts.Sent(actions, to)] {
		if !facts.SignOfLife(a) || !a.Acknowledged() {
			continue
		}
		if last != nil && a.Call == model.Heartbeat && a.Invoked >= from &&
			a.Invoked-last.Invoked > bounds.UnhealthyAfter {
			clauses = []clause{plain(
				fmt.Sprintf("none of its heartbeats was acknowledged from %s until %s",
					words.Tenths(last.Returned), words.Tenths(a.Returned)),
				citeAction(last)+"; "+citeAction(&a),
			)}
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

func quoteEvidence(e verdict.Evidence) string { return citeEvidence(e) + ": " + e.Text }

// listings describes when each node listed an instance after since. Nodes with the same description share a clause.
func listings(
	in Input, r record, service model.Service, version bool, since time.Duration, shows func(view) string,
) []clause {
	seen, _ := facts.ByNode(slices.DeleteFunc(slices.Clone(r.Views), func(v view) bool {
		return v.Service != service || v.Answered < since
	}))
	var all []claim.Listed
	var texts []string // of each claim, without its nodes
	looks := map[int][]string{}
	for _, node := range in.Members {
		if len(seen[node]) == 0 {
			continue
		}
		facts.SortByRequest(seen[node])
		stretches := facts.StretchesOf(seen[node], func(v *view) string { return shows(*v) })
		listed := claim.Listed{Version: version, Periods: periodsOf(stretches, since, in.End)}
		at := slices.Index(texts, listed.String())
		if at < 0 {
			at, all, texts = len(all), append(all, listed), append(texts, listed.String())
		}
		all[at].Nodes, looks[at] = append(all[at].Nodes, node), append(looks[at], looked(node, seen[node], shows))
	}
	var clauses []clause
	for i, listed := range all {
		clauses = append(clauses, stating(listed, strings.Join(looks[i], "; ")))
	}
	return clauses
}

// periodsOf returns the stretches in which a node listed an instance, between its write and the end of the run.
func periodsOf(stretches []facts.Stretch, written, end time.Duration) (all []claim.Listing) {
	for i, s := range stretches {
		if s.Shows == "" {
			continue
		}
		rest := stretches[i+1:]
		l := claim.Listing{
			During: s.Span, Unhealthy: s.Shows == asUnhealthy, FromTheWrite: i == 0 && s.Span.From-written < soon,
			ToTheEnd: len(rest) == 0 && s.Span.To >= end-facts.SilentTail/2,
		}
		// The last list with the instance can be much older than its loss.
		if len(rest) > 0 && rest[0].Shows == "" && rest[0].Span.From-s.Span.To > soon {
			l.Absent = rest[0].Span.From
		}
		all = append(all, l)
	}
	return all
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
