package lists

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// A write without an answer may take effect at any time. But in a cluster with a leader, a node may show it only once
// it is committed. Either of two facts proves that it was not:
//
//	n3 is cut off   |================|     register v2  [--- - -
//	register v2        [--- - -            list at n3        [-] v2
//	list at n3               [-] v2        list at n1          |<- Sync ->| [-] v1

// dirtyReads finds the lists that show a write which was not committed.
type dirtyReads struct {
	in       history.Input
	groups   *reach.Groups
	observed map[model.Service][]*facts.View
	// until is the time up to which lists are judged.
	until time.Duration
	// shown holds the last state that each node has shown of each instance.
	shown map[instanceAtNode]string
}

// instanceAtNode is several times as fast to look up as conclude.InstanceAtNode, with its six strings.
type instanceAtNode struct {
	instance *allowed.Instance
	node     string
}

func newDirtyReads(in history.Input) dirtyReads {
	d := dirtyReads{in: in, groups: reach.Of(in), shown: map[instanceAtNode]string{}}
	d.observed, _ = facts.ByService(in.Record(false).Observed())
	if len(history.LeaderEvents(in.Events)) > 0 {
		d.until = in.ConsensusUntil()
	}
	return d
}

// checkCommitted judges an entry that the writes explain, if it is new at its node.
func (a *durableAudit) checkCommitted(d dirtyReads, c *allowed.Check, horizon time.Duration) {
	v, id := c.List.View, c.Instance.ID
	if v.Pushed() || v.Answered >= d.until {
		return
	}
	at, state := instanceAtNode{c.Instance, v.Node}, c.Instance.State(c.Entry)
	if d.shown[at] == state {
		return
	}
	d.shown[at] = state
	sent, found := unansweredWrite(c, state, horizon)
	if !found {
		return
	}
	witness, why := v, "the node was cut off from any majority since then"
	if !d.shownOnlyByMinority(c, state, sent) {
		if witness, found = d.olderInMajority(c, sent); !found {
			return
		}
		sinceStart := facts.Span{From: d.in.Bounds.Start, To: witness.Answered}
		if d.in.Traits().ReadsAnyReplica && !d.groups.Calm(sinceStart) { // it may be a lagging replica's list
			return
		}
		why = fmt.Sprintf("%s, in the majority, still showed an older state at %s", witness.Node,
			words.Seconds(witness.Answered))
	}
	e := conclude.ViewEvidence(v, id, "%s at %s, but that write was not committed: it was sent at %s, and %s",
		history.ListsAs(id.Key, state), words.Seconds(v.Answered), words.Seconds(sent), why)
	if !a.excused.Excuse(witness, tolerance.Case{ID: id}, e) {
		a.uncommitted = append(a.uncommitted, e)
	}
}

// addUncommitted adds the findings of checkCommitted to a verdict.
func (a *durableAudit) addUncommitted(v *verdict.Verdict) {
	v.Evidence = append(v.Evidence, a.uncommitted...)
	v.Incidents = append(v.Incidents, incident.Episodes(verdict.Wrong, "uncommitted write", a.uncommitted)...)
}

// unansweredWrite returns when the first write was sent that explains an entry. found is false if an acknowledged write
// explains it too.
func unansweredWrite(c *allowed.Check, state string, horizon time.Duration) (sent time.Duration, found bool) {
	required := c.Instance.Required(horizon)
	for _, write := range c.Instance.WritesOf(state) {
		overwritten := required != nil && write.To < required.Invoked
		switch {
		case overwritten || write.From > c.List.Answered:
		case write.To != facts.Never:
			return 0, false
		case !found:
			sent = write.From
			found = true
		}
	}
	if !found {
		return 0, false
	}
	if c.Entry != nil || len(c.Instance.Overrides.Writes) > 0 {
		horizon = 0 // an override may be older than the registrations
	}
	return sent, !c.Model.Written(c.Instance, min(horizon, sent-1), sent-1).Admit(c.Entry)
}

// shownOnlyByMinority reports whether a list's node has been cut off from any majority since a write was sent, and no
// node beyond the cut has shown that write meanwhile.
func (d dirtyReads) shownOnlyByMinority(c *allowed.Check, state string, sent time.Duration) bool {
	v, g := c.List.View, d.groups
	node, known := g.Numbers[v.Node]
	if !known {
		return false
	}
	period := facts.Span{From: sent, To: v.Answered}
	side := d.sideOf(node, period)
	inMinority := func(e *reach.Epoch) bool {
		return e.Members.Has(node) && side.Contains(e.PossiblePeers[node]) && !e.IsMajority(side)
	}
	shownBeyond := func(other *facts.View) bool {
		return !side.Has(g.Numbers[other.Node]) && facts.Showing(*other, c.Instance.ID.Key) == state
	}
	return g.Always(period, inMinority) && !slices.ContainsFunc(d.observedIn(v.Service, sent, v.Answered), shownBeyond)
}

// sideOf returns the nodes from which a node may have heard during a period, even through others. Unlike the groups, it
// counts only cuts of all ports in both directions, and no stops: a node that is shutting down may still commit.
func (d dirtyReads) sideOf(node int, period facts.Span) reach.NodeSet {
	cut := func(from, to string) bool {
		return slices.ContainsFunc(d.in.Plan.Injections, func(s run.Injection) bool {
			total := s.Kind.Cuts() && s.Skipped == "" && !s.Refuted && !s.Partial() && s.Period == 0
			lasts := s.Until == 0 || s.Until > period.To
			return total && s.At < period.From && lasts && slices.Contains(s.Links[from], to)
		})
	}
	side := reach.SetOf(node)
	for open := []string{d.groups.Nodes[node]}; len(open) > 0; open = open[1:] {
		for peer, name := range d.groups.Nodes {
			separated := cut(open[0], name) && cut(name, open[0])
			if !separated && !side.Has(peer) {
				side.Set(peer, true)
				open = append(open, name)
			}
		}
	}
	return side
}

// olderInMajority returns the majority's first list that must have all that a check's list had. found is set if it
// shows a state from before a write was sent.
func (d dirtyReads) olderInMajority(c *allowed.Check, sent time.Duration) (_ facts.View, found bool) {
	v, i := c.List.View, c.Instance
	later := d.observedIn(v.Service, v.Answered, d.until)
	first := slices.IndexFunc(later, func(other *facts.View) bool {
		return other.Node != v.Node && d.groups.IsFromMajority(*other) && d.groups.Horizon(*other) > v.Answered
	})
	if first < 0 || len(i.Overrides.Writes) > 0 { // an override may bring an older state back
		return facts.View{}, false
	}
	other := later[first]
	mayFollow := func(write facts.Span) bool { return write.To >= sent && write.From <= other.Answered }
	// A list that the writes do not explain is reported or excused separately.
	explained := c.Model.Written(i, d.groups.Horizon(*other), other.Answered).Admit(other.Entry(i.ID.Key))
	return *other, explained && !slices.ContainsFunc(i.WritesOf(facts.Showing(*other, i.ID.Key)), mayFollow)
}

// observedIn returns the observers' lists of a service that were requested in a period.
func (d dirtyReads) observedIn(service model.Service, from, to time.Duration) []*facts.View {
	all := d.observed[service]
	all = all[sort.Search(len(all), func(n int) bool { return all[n].Asked >= from }):]
	return all[:sort.Search(len(all), func(n int) bool { return all[n].Asked >= to })]
}
