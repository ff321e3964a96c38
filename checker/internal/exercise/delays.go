package exercise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// route is a kind of call at one node.
type route struct {
	node        string
	call        model.Call
	mode        model.ReadMode
	isEphemeral bool
}

// examineDelay confirms a delay if all calls of some kind at one of its nodes took longer than the fastest before it.
// A busy host slows down only some calls, and so does a delay that ends early.
func examineDelay(in history.Input, s run.Injection, during period) finding {
	before := facts.Span{To: s.At}
	for _, earlier := range in.Plan.Injections {
		if earlier.At < s.At {
			before.From = max(before.From, earlier.At, earlier.Completed)
		}
	}
	_, usual := fastest(in, before)
	_, slowed := fastest(in, during.Span)
	lasting, _ := fastest(in, facts.Span{From: during.To - during.grace, To: during.To})
	for _, r := range lasting {
		added := slowed[r] - cmp.Or(usual[r], slowed[r])
		if slices.Contains(s.Machines, r.node) && added >= s.Delay/2 {
			return finding{confirmation: fmt.Sprintf("each %s at %s took at least %s longer than before", r.call,
				r.node, words.Bound(added.Truncate(time.Millisecond)))}
		}
	}
	return finding{}
}

// fastest returns the routes on which calls succeeded within a period, in order, and the shortest time on each.
func fastest(in history.Input, within facts.Span) (routes []route, times map[route]time.Duration) {
	times = map[route]time.Duration{}
	for _, o := range in.Operations() {
		if o.Completed.Phase != model.OK || o.Invoked.T < within.From || o.Completed.T >= within.To {
			continue
		}
		r := route{history.NodeOf(o), o.Invoked.Call, o.Invoked.Read, o.Invoked.Ephemeral}
		if _, isKnown := times[r]; !isKnown {
			routes = append(routes, r)
		}
		times[r] = min(cmp.Or(times[r], facts.Never), o.Completed.T-o.Invoked.T)
	}
	return routes, times
}
