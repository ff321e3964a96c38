package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// biography is what the clients did to the instance that a piece of evidence is about.
type biography struct {
	evidence  verdict.Evidence
	ephemeral bool
	actions   []action
	// list is the non-linearizable list that the evidence points at, or nil.
	list *view
	// write is the last acknowledged write before the evidence, and sign the last sign of life. Either may be nil.
	write, sign *action
}

// lifeOf describes the instance that e is about: its client's last action, and when each node listed it. It returns
// nothing if no client wrote the instance.
func lifeOf(in Input, ephemeral bool, property verdict.Property, e verdict.Evidence) (life []clause, at time.Duration) {
	r := in.Persistent
	if ephemeral {
		r = in.Ephemeral
	}
	b := biographyOf(r, ephemeral, e)
	if len(b.actions) == 0 {
		return nil, 0
	}
	did, since := b.lastAction(in, property)
	life = []clause{did}
	if ephemeral {
		life = append(life, lastGap(b.actions, since, e.T, in.Bounds)...)
	}
	life = append(life, listings(in, r, *e.Service, b.needsVersion(), since, b.shownIn)...)
	for i := range life[:len(life)-1] {
		life[i].text += ";"
	}
	life[len(life)-1].text += "."
	if ephemeral {
		life = append(life, lastExpiry(in, e, since)...)
		life = append(life, failedSyncs(in, e.Node, since, e.T)...)
	}
	return append(life, b.wrongList()...), since
}

func biographyOf(r record, ephemeral bool, e verdict.Evidence) biography {
	b := biography{evidence: e, ephemeral: ephemeral}
	for _, a := range r.Actions {
		if a.ID.Service == *e.Service && a.ID.Key.String() == e.Instance {
			b.actions = append(b.actions, a)
		}
	}
	isEvidence := func(v *view) bool { return e.Orders != "" && v.Client == e.Client && v.Op == e.Op }
	if i := slices.IndexFunc(r.Views, isEvidence); i >= 0 {
		b.list = r.Views[i]
	}
	for i := range b.actions {
		a := &b.actions[i]
		if a.Invoked > e.T {
			break
		}
		// A non-linearizable list is compared with the last write that it had to reflect.
		precedesList := b.list == nil || a.Returned < b.list.Asked
		if a.Call != model.Heartbeat && a.Acknowledged() && precedesList {
			b.write = a
		}
		if facts.SignOfLife(*a) {
			b.sign = a
		}
	}
	return b
}

// lastAction describes the action that decides what the nodes must list, and returns when it was invoked.
func (b biography) lastAction(in Input, property verdict.Property) (did clause, at time.Duration) {
	bounds := in.Bounds
	if in.BoundsFor != nil {
		bounds = in.BoundsFor(b.actions)
	}
	name := strings.TrimSuffix(b.evidence.Instance, "#"+model.DefaultCluster)
	deregistered := b.write != nil && b.write.Call == model.Deregister
	silent := b.ephemeral && b.sign != nil && b.evidence.T-b.sign.Invoked > bounds.UnhealthyAfter
	aboutAgreement := property == verdict.Spread || property == verdict.Converged
	if silent && !deregistered && !aboutAgreement {
		at = b.sign.Invoked
		text := fmt.Sprintf("%s sent the last sign of life for %s at %s", b.sign.Client, name, words.Tenths(at))
		if gone := at + bounds.RemovedAfter + bounds.ExpirySlack; b.evidence.T > gone {
			text += ", so it must be gone by " + words.Tenths(gone)
		}
		return plain(text, citeAction(b.sign)), at
	}
	if w := b.write; w != nil {
		return stating(claim.Acknowledged{
			Node: w.Node, Client: w.Client, Call: w.Call, Instance: w.ID.Key, At: w.Returned,
		}, citeAction(w)), w.Invoked
	}
	first := &b.actions[0]
	what := fmt.Sprintf("%s %s at %s", first.Call, name, words.Tenths(first.Invoked))
	if first.Acknowledged() {
		return plain(first.Client+" asked to "+what, citeAction(first)), first.Invoked
	}
	return plain(first.Client+" tried to "+what+" and got no answer", citeAction(first)), first.Invoked
}

// needsVersion reports whether a list counts only if it has the instance as it was last written.
func (b biography) needsVersion() bool {
	return !b.ephemeral && b.write != nil && b.write.Call == model.Register
}

// reflectsWrite reports whether a list shows the result of the last write.
func (b biography) reflectsWrite(v view) bool {
	return facts.Showing(v, b.write.ID.Key) == model.NewWrite(b.write.Call, b.write.Instance).Shows()
}

// shownIn returns asListed or asUnhealthy, or "" if a list lacks the instance.
func (b biography) shownIn(v view) string {
	instance, listed := v.Find(b.actions[0].ID.Key)
	if b.needsVersion() {
		listed = b.reflectsWrite(v)
	}
	switch {
	case !listed:
		return ""
	case b.ephemeral && !instance.Healthy:
		return asUnhealthy
	}
	return asListed
}

// wrongList says how the non-linearizable list differs from the last write, if it does.
func (b biography) wrongList() []clause {
	if b.list == nil || b.write == nil || b.write.Call == model.Update || b.reflectsWrite(*b.list) {
		return nil
	}
	wrong := "had another version of it"
	if facts.Showing(*b.list, b.write.ID.Key) == "" {
		wrong = "lacked it"
	} else if b.write.Call == model.Deregister {
		wrong = "still had it"
	}
	e := b.evidence
	text := fmt.Sprintf("The list that %s returned to %s at %s %s.", e.Node, e.Client, words.Tenths(e.T), wrong)
	return []clause{plain(text, quoteEvidence(e))}
}

// The ways in which a node may list an instance.
const (
	asListed    = "listed"
	asUnhealthy = "unhealthy"
)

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
	in Input, r record, service model.Service, needsVersion bool, since time.Duration, shows func(view) string,
) []clause {
	seen, _ := facts.ByNode(slices.DeleteFunc(slices.Clone(r.Views), func(v *view) bool {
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
		listed := claim.Listed{Version: needsVersion, Periods: periodsOf(stretches, since, in.End)}
		at := slices.Index(texts, listed.String())
		if at < 0 {
			at = len(all)
			all = append(all, listed)
			texts = append(texts, listed.String())
		}
		all[at].Nodes = append(all[at].Nodes, node)
		looks[at] = append(looks[at], looked(node, seen[node], shows))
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
func looked(node string, views []*view, shows func(view) string) string {
	count, last := 0, view{}
	for _, v := range views {
		if shows(*v) != "" {
			count++
			if v.Answered > last.Answered {
				last = *v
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
