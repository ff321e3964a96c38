package exercise

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/compare"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// conditions holds a check for each condition. It returns why the condition was not met, or "".
var conditions = map[history.Condition]func(history.Input) string{
	history.LeaderChanged: func(in history.Input) string {
		leaders := map[string]bool{}
		for _, e := range history.LeaderEvents(in.Events) {
			leaders[e.Machine] = true
		}
		if len(leaders) > 1 {
			return ""
		}
		return fmt.Sprintf("%s logged becoming leader", words.Counted(len(leaders), "node"))
	},
	history.WriteRefused: func(in history.Input) string {
		for _, o := range in.Operations() {
			kind, ok := facts.KindOf(o.Invoked)
			if ok && kind == facts.PersistentWrite && o.Completed.Phase != model.OK {
				return ""
			}
		}
		return "every persistent write was acknowledged"
	},
	history.MemberDown: func(in history.Input) string {
		return noEvent(in, "no node saw a peer DOWN", func(e run.NodeEvent) bool {
			return e.Name == run.EventMemberState && e.Text("state") == "DOWN"
		})
	},
	history.InstanceExpired: func(in history.Input) string {
		const missing = "no node expired a silent instance or connection"
		return noEvent(in, missing, func(e run.NodeEvent) bool {
			return e.Name == run.EventInstanceExpired || e.Name == run.EventClientExpired
		})
	},
	history.SnapshotLoaded: func(in history.Input) string {
		return noEvent(in, "no node loaded a snapshot from a peer", func(e run.NodeEvent) bool {
			return e.Name == run.EventDistroLoaded
		})
	},
	history.ViewsDiffered: func(in history.Input) string {
		found := compare.Differences(reach.Of(in).Observed(true), nil, time.Second, history.Look)
		for _, d := range found {
			if d.Span.Length() > time.Second {
				return ""
			}
		}
		return "no two nodes listed an ephemeral instance differently for over 1 s"
	},
}

// Conditions returns all conditions, sorted.
func Conditions() []history.Condition { return slices.Sorted(maps.Keys(conditions)) }

// missed returns why a condition was not met, or "".
func missed(condition history.Condition, in history.Input) string {
	judge, known := conditions[condition]
	if !known {
		return fmt.Sprintf("unknown condition; this build supports %v", Conditions())
	}
	return judge(in)
}

func noEvent(in history.Input, none string, matches func(run.NodeEvent) bool) string {
	if slices.ContainsFunc(in.Events, matches) {
		return ""
	}
	return none
}
