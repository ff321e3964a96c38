package measure

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// WrongLists is a period in which the lists of one node or subscriber had one kind of flaw. Like Harm, it includes what
// a fault or a tolerance excuses.
type WrongLists struct {
	// Window begins after the time that the registry may take to follow a write or a death. Since includes that time.
	Window
	Since float64 `json:"since_ms,omitempty"`
	// Holder is the node or the subscriber. It is empty if clients do not know which node answered.
	Holder     string `json:"holder"`
	Subscriber bool   `json:"subscriber,omitempty"`
	// Flaw is "missing", "unhealthy", "dead" or "stale", as in Harm. Persistent instances that were all absent are
	// "missing".
	Flaw string `json:"flaw"`
	// Instances counts the instances that were wrong at some time in the period.
	Instances int `json:"instances_count"`
	// Service and Instance identify the instance that was wrong for longest.
	Service  model.Service `json:"service"`
	Instance string        `json:"instance"`
}

var flawNames = map[facts.Flaw]string{
	facts.FlawMissing: "missing", facts.FlawUnhealthy: "unhealthy", facts.FlawLingering: "dead",
	facts.FlawLost: "stale", facts.FlawDead: "dead", facts.FlawTwice: "duplicated",
}

// wrongListsOf joins the overlapping lapses of each holder and class of flaws.
func wrongListsOf(in history.Input) (all []WrongLists) {
	ofHolder, holders := facts.Grouped(Followed(in).Overdue, func(l facts.Lapse) string { return l.Holder },
		strings.Compare)
	for _, holder := range holders {
		ofClass, classes := facts.Grouped(ofHolder[holder], func(l facts.Lapse) facts.Flaw { return l.Flaw.Class() },
			cmp.Compare[facts.Flaw])
		for _, class := range classes {
			for lapses := ofClass[class]; len(lapses) > 0; {
				period, joined := joinLapses(lapses)
				all, lapses = append(all, period), lapses[joined:]
			}
		}
	}
	slices.SortStableFunc(all, func(a, b WrongLists) int { return cmp.Compare(a.From, b.From) })
	return all
}

// joinLapses returns the first period that sorted lapses cover without a gap, and the number of lapses in it.
func joinLapses(lapses []facts.Lapse) (period WrongLists, joined int) {
	longest, during, instances := lapses[0], lapses[0].Span, map[facts.InstanceID]bool{}
	since := during.From
	for ; joined < len(lapses) && lapses[joined].Span.From <= during.To; joined++ {
		l := lapses[joined]
		during.To, since, instances[l.ID] = max(during.To, l.Span.To), min(since, l.Since), true
		if l.Span.Length() > longest.Span.Length() {
			longest = l
		}
	}
	class := longest.Flaw.Class()
	if !slices.ContainsFunc(lapses[:joined], func(l facts.Lapse) bool { return l.Flaw != facts.FlawLost }) {
		class = facts.FlawMissing
	}
	return WrongLists{
		Window: Window{milliseconds(during.From), milliseconds(during.To)}, Since: milliseconds(since),
		Holder: longest.Holder, Subscriber: longest.Lists[0].Pushed(), Flaw: flawNames[class],
		Instances: len(instances), Service: longest.ID.Service, Instance: longest.ID.Key.String(),
	}, joined
}
