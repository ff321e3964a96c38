package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
)

// This file measures the impacts that lists show.

// usualDelay is how long a write may be on its way to a list before an instance counts as missing. It is fixed, so that
// neither a bound nor a server's setting can change an impact.
const usualDelay = 5 * time.Second

// unusual reports whether a lapse is more than the usual delay of a write.
func unusual(l facts.Lapse) bool { return l.Lists[len(l.Lists)-1].Asked >= l.Since+usualDelay }

// raiseTo raises an impact to a lapse that counts from a moment. did says what the holder did with the instance.
func (i *Impact) raiseTo(l facts.Lapse, from time.Duration, did string) {
	counts := unusual(l) || l.Flaw == facts.FlawDead
	stillGrowing := l.ToTheEnd && counts
	i.AtLeast = i.AtLeast || stillGrowing
	side, name := &i.AtNodes, cmp.Or(l.Holder, "a node")
	if l.Lists[0].Pushed() {
		side, name = &i.AtSubscribers, "subscriber "+l.Holder
	}
	*side = larger(*side, new(milliseconds(l.Span.To-from)))
	i.raise(l.Span.To-from, func() Evidence {
		last, until := l.Lists[len(l.Lists)-1], words.Tenths(l.Span.To)
		if l.ToTheEnd {
			until = "the end"
		}
		e := viewEvidence(*last, l.ID, "")
		e.Text = fmt.Sprintf("%s %s %s from %s until %s", name, did, l.ID.Key, words.Tenths(from), until)
		return e
	})
}

// inLists sets the values at nodes and at subscribers to 0 if the run has such lists of ephemeral instances.
func (i *Impact) inLists(in runInput) doubt {
	for _, holders := range in.followed().Held {
		for _, lists := range holders {
			if lists[0].Pushed() {
				i.AtSubscribers = new(0.0)
			} else {
				i.AtNodes = new(0.0)
			}
		}
	}
	if i.AtNodes == nil && i.AtSubscribers == nil {
		return doubtf(CauseUnobserved, "nobody listed an ephemeral service; to decide it, set load.ephemeral_clients, "+
			"and load.observe_interval or load.subscribers")
	}
	return doubt{}
}

var nobodyDied = doubtf(CauseNothingToJudge, "no client of a listed instance died or deregistered it; to decide it, "+
	"add {client: 1, from: 30s} to load.silences")

func deadListed(in runInput, i *Impact) doubt {
	if why := i.inLists(in); why.exists() {
		return why
	}
	if lists := in.followed(); lists.Deaths+lists.Deregistrations == 0 {
		return nobodyDied
	}
	type end struct {
		instanceAtNode
		at time.Duration
	}
	died := map[end]time.Duration{} // a deregistration that is retried with success continues the lapse of its failure
	for _, l := range in.followed().Lapses {
		switch place := (instanceAtNode{l.ID, l.Holder}); l.Flaw {
		case facts.FlawDead:
			died[end{place, l.Span.To}] = l.Since
			i.raiseTo(l, l.Since, "listed the dead instance")
		case facts.FlawLingering:
			i.raiseTo(l, cmp.Or(died[end{place, l.Since}], l.Since), "listed the deregistered instance")
		}
	}
	return doubt{}
}

func deadHealthy(in runInput, i *Impact) doubt {
	lists := in.followed()
	if why := i.inLists(in); lists.ServersDown+lists.Deaths+lists.Deregistrations == 0 {
		return cmp.Or(why, nobodyDied)
	}
	for _, l := range lists.DeadHealthy {
		i.raiseTo(l, l.Since, "listed as healthy the dead or deregistered instance")
	}
	return doubt{}
}

// liveWith measures a flaw of live instances. Only changeDelay counts the usual delay of a registration.
func liveWith(flaw facts.Flaw, did string) func(runInput, *Impact) doubt {
	return func(in runInput, i *Impact) doubt {
		if why := withLiveInstances(in, i); why.exists() {
			return why
		}
		for _, l := range in.followed().Lapses {
			if l.Flaw == flaw && unusual(l) {
				i.raiseTo(l, l.Span.From, did)
			}
		}
		return doubt{}
	}
}

// withLiveInstances is like Impact.inLists, but also requires a live instance.
func withLiveInstances(in runInput, i *Impact) doubt {
	if why := i.inLists(in); why.exists() || in.followed().LiveDuring(span{To: never}) > 0 {
		return why
	}
	return doubtf(CauseNothingToJudge, "no ephemeral instance stayed registered for %s", words.Bound(in.Bounds.Sync))
}

func emptyLists(in runInput, i *Impact) doubt {
	if why := withLiveInstances(in, i); why.exists() {
		return why
	}
	if i.AtSubscribers == nil && !slices.ContainsFunc(in.record(true).Views, view.Received) {
		return doubtf(CauseUnobserved, "no client looked up or subscribed to an ephemeral service; to decide it, set "+
			"load.subscribers")
	}
	seen := map[*view]bool{}
	for _, l := range in.followed().Lapses {
		for _, v := range l.Lists {
			if l.Flaw != facts.FlawMissing || !unusual(l) || len(v.Listed) > 0 || !v.Received() || seen[v] {
				continue
			}
			seen[v] = true
			if v.Pushed() {
				*i.AtSubscribers++
			} else {
				*i.AtNodes++
			}
			i.Value++
			if i.Worst == nil || v.Answered < i.Worst.T {
				i.Worst = new(viewEvidence(*v, l.ID, ""))
				i.Worst.Text = fmt.Sprintf("%s got the first at %s", v.Client, words.Tenths(v.Answered))
			}
		}
	}
	return doubt{}
}

func changeDelay(in runInput, i *Impact) doubt {
	why, persistent := i.inLists(in), in.record(false)
	if len(persistent.Views) > 0 {
		why, i.AtNodes = doubt{}, new(0.0)
	}
	if !why.exists() && in.record(true).AcknowledgedWrites()+persistent.AcknowledgedWrites() == 0 {
		return doubtf(CauseNothingToJudge, "no write was acknowledged")
	}
	ofPersistent := func(l facts.Lapse) bool { return l.Flaw.Class() == facts.FlawLost } // Outdated has their parts
	lists := in.followed()
	for _, l := range append(slices.DeleteFunc(slices.Clone(lists.Lapses), ofPersistent), lists.Outdated...) {
		awaitsWrite := l.Flaw != facts.FlawDead && l.Pending
		if l.Flaw.Class() == facts.FlawLost || awaitsWrite {
			i.raiseTo(l, l.Span.From, "did not show an acknowledged write of")
		}
	}
	return why
}
