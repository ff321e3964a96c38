package requests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Only a call that succeeds shows that a node has recovered. For each kind of call at each node that must serve it in
// the end:
//
//	                  last change |<- bound ->|
//	x x x x x x x x x x x x x x x x x x x x x x x x x    stuck; see available.go
//	x x x x x x x x x x x x x x x x x                    undecided
//	x x                                                  not checked, if the clients were then served elsewhere
//	x x                                          o       recovered

// witnesses holds the last attempts of each kind of call.
type witnesses struct {
	// changed is when a fault that needs a recovery last began or ended.
	changed time.Duration
	// uses are in the order of their first attempts.
	uses []*use
}

// use is one kind of call.
type use struct {
	name string
	// example is any such call. served is when the last one that succeeded at any node was sent.
	example *model.Operation
	served  time.Duration
	at      map[string]*attempts
}

// attempts are the calls of one kind at one node.
type attempts struct {
	// served is the last that succeeded. first and last are the failures since then. Each may be nil.
	served, first, last *model.Operation
	// witnessed is set if one succeeded after the bound.
	witnessed bool
}

func newWitnesses(in history.Input) (w witnesses) {
	for _, s := range in.Plan.Injections {
		if s.Skipped == "" && s.Harms() && !reach.ExcusesNothing(s, in.Bounds) {
			w.changed = max(w.changed, s.At, s.Until)
		}
	}
	for _, exit := range in.Plan.Exits {
		w.changed = max(w.changed, exit.At)
	}
	return w
}

// useOf names the kind of a call.
func useOf(o *model.Operation) string {
	r := &o.Invoked
	writes := r.Call == model.Register || r.Call == model.Deregister
	switch {
	case r.Call == model.Heartbeat:
		return "heartbeats"
	case r.Call == model.Update && !r.Ephemeral && model.IsSteady(r.Client):
		return "persistent updates"
	case r.Call == model.Update:
		return "updates"
	case len(seriesOf(o)) == 0:
		return "other calls"
	case writes && r.Ephemeral:
		return "ephemeral writes"
	case writes:
		return "persistent writes"
	case r.Read == model.ReadLinearizable:
		return "linearizable reads"
	case r.Read == model.ReadLeader:
		return "leader-mode reads"
	}
	return "local reads"
}

// noteAttempt adds an operation to the witnesses, unless its failure says nothing about the node.
func (f *failures) noteAttempt(o *model.Operation, took facts.Span, answered bool) {
	_, scripted := f.ScriptUsesConnection[o.Invoked.Client]
	mayBeInvalid := scripted && o.Completed.Status/100 == 4
	if mayBeInvalid || f.TimeoutTooShort(o, took) {
		return
	}
	w, name := &f.witnesses, useOf(o)
	i := slices.IndexFunc(w.uses, func(u *use) bool { return u.name == name })
	if i < 0 {
		i = len(w.uses)
		w.uses = append(w.uses, &use{name: name, example: o, at: map[string]*attempts{}})
	}
	u, node := w.uses[i], history.NodeOf(o)
	if u.at[node] == nil {
		u.at[node] = &attempts{}
	}
	a := u.at[node]
	if !answered {
		a.first = cmp.Or(a.first, o)
		a.last = o
		return
	}
	*a = attempts{served: o, witnessed: a.witnessed || took.From >= f.Times.SettledAt}
	u.served = took.From
}

// missingWitnesses returns the first kind of call whose last attempts failed at a node that must serve it in the end.
// untried names those that nobody made at such a node after the recovery, or that no node must serve.
func (f *failures) missingWitnesses() (unrecovered, untried conclude.Doubt) {
	var names, nodes, unowed []string
	for _, u := range f.witnesses.uses {
		owes := func(node string) bool { return f.owesInTheEnd(*u.example, node) }
		if !slices.ContainsFunc(f.Nodes, owes) && u.served < f.witnesses.changed {
			unowed = append(unowed, u.name)
		}
		for _, node := range f.Nodes {
			a := cmp.Or(u.at[node], &attempts{})
			switch {
			case !f.owesInTheEnd(*cmp.Or(a.last, a.served, u.example), node):
			case f.witnesses.endedFailing(u, a):
				unrecovered = cmp.Or(unrecovered, f.unrecovered(u, a.last))
			case !a.witnessed && f.Times.SettledAt > 0:
				names = append(names, u.name)
				nodes = append(nodes, node)
			}
		}
	}
	var gaps []string
	if len(names) > 0 {
		slices.Sort(names)
		slices.Sort(nodes)
		gaps = append(gaps, fmt.Sprintf("%s, which clients did not try at %s after %s",
			words.ListOf(slices.Compact(names)), words.ListOf(slices.Compact(nodes)), words.Seconds(f.Times.SettledAt)))
	}
	if len(unowed) > 0 {
		gaps = append(gaps, words.ListOf(unowed)+", which no node is required to serve after these faults")
	}
	if len(gaps) > 0 {
		untried = conclude.Doubtf(verdict.CauseLoadStopped, "the recovery of %s", strings.Join(gaps, ", and of "))
	}
	return unrecovered, untried
}

// endedFailing reports whether the last attempts at a node have failed, and nothing shows that they would succeed.
func (w *witnesses) endedFailing(u *use, a *attempts) bool {
	switch {
	case a.last == nil:
		return false
	case a.last.Invoked.T < w.changed:
		return u.served < a.last.Invoked.T
	case a.served != nil && a.served.Invoked.T >= w.changed:
		// It had recovered. Calls that fail together are one attempt, as when the end of a run cancels them.
		return a.last.Invoked.T-a.first.Invoked.T >= time.Second
	}
	return true
}

// unrecovered describes the last failure of a kind at a node, unless a tolerance excuses it.
func (f *failures) unrecovered(u *use, last *model.Operation) conclude.Doubt {
	e := verdict.Evidence{
		T: last.Completed.T, Client: last.Invoked.Client, Op: last.Invoked.Op, Node: history.NodeOf(last),
	}
	e.Text = u.name + " were still failing at " + e.Node + " when clients last tried, at " +
		words.Seconds(last.Invoked.T)
	if f.excused.Excuse(last, tolerance.Case{Client: e.Node}, e) {
		return conclude.Doubt{}
	}
	return conclude.Doubtf(verdict.CauseLoadStopped, "%s, so nothing shows that it recovers", e.Text)
}
