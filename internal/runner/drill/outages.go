package drill

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/model/run"
	"muster/registries"
)

// outage is a period in which a node did not serve. It begins with the last poll that found the node serving, so that
// it covers the whole of the true period.
type outage struct {
	node string
	// until is 0 while the outage lasts.
	from, until time.Duration
	// silent is set if the node failed to answer, rather than only answering that it does not serve.
	silent bool
	why    string
}

func (o outage) open() bool { return o.until == 0 }

// poll is the result of asking a node once.
type poll struct {
	asked, answered time.Duration
	state           registries.State
	err             error
}

// tracker derives outages from polls. It is safe for concurrent use.
type tracker struct {
	// say reports a change to the user.
	say func(format string, arguments ...any)

	mutex   sync.Mutex
	nodes   map[string]*tracked
	outages []outage
}

// tracked is what is known of one node.
type tracked struct {
	last poll
	// served is when the last poll was sent that found the node serving.
	served time.Duration
	// current is 1 plus the index of its open outage, or 0.
	current int
	// listed is when its observer last got a list. unlisted is the error since then, if any.
	listed   time.Duration
	unlisted error
}

func newTracker(names []string, say func(string, ...any)) *tracker {
	t := &tracker{say: say, nodes: map[string]*tracked{}}
	for _, name := range names {
		t.nodes[name] = &tracked{}
	}
	return t
}

// observed records the outcome of a list by a node's observer; failure is "" for a success. A paused node still accepts
// connections, so if a node reports no status, only a failed list shows that it does not answer.
func (t *tracker) observed(name string, at time.Duration, failure string) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	n := t.nodes[name]
	if failure == "" {
		n.listed, n.unlisted = at, nil
	} else {
		n.unlisted = errors.New(failure)
	}
}

// polled records a poll.
func (t *tracker) polled(name string, p poll) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	n := t.nodes[name]
	before := n.last
	n.last = p
	failure, why := cmp.Or(p.err, n.unlisted), ""
	switch {
	case failure != nil:
		why = "does not answer: " + failure.Error()
	case !p.state.Serves:
		why = "answers, but does not serve"
	case t.deposed(p.state):
		why = "claims to lead, but has been replaced"
	}
	if why == "" {
		n.served = p.asked
		if n.current > 0 {
			o := &t.outages[n.current-1]
			o.until, n.current = p.answered, 0
			t.say("%s serves again after %.1f s", name, (o.until - o.from).Seconds())
		}
		if p.state.Leads && p.state != before.state {
			t.say("%s leads", name)
		}
		return
	}
	if n.current == 0 {
		from := n.served
		if n.unlisted != nil && n.listed > 0 {
			from = min(from, n.listed)
		}
		t.outages = append(t.outages, outage{node: name, from: from})
		n.current = len(t.outages)
	}
	if o := &t.outages[n.current-1]; o.why == "" || failure != nil && !o.silent {
		o.silent, o.why = failure != nil, why
		t.say("%s %s", name, why)
	}
}

// deposed reports whether a state is that of a leader while another node leads in a later term.
func (t *tracker) deposed(state registries.State) bool {
	for _, other := range t.nodes {
		if state.Leads && other.last.state.Leads && other.last.state.Term > state.Term {
			return true
		}
	}
	return false
}

// all returns the outages so far.
func (t *tracker) all() []outage {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return slices.Clone(t.outages)
}

// notServing returns the sorted names of the nodes that have an outage, or have not served since a time. certain
// reports whether all of them have an outage. The next polls decide about the others.
func (t *tracker) notServing(since time.Duration) (names []string, certain bool) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	certain = true
	for name, n := range t.nodes {
		if n.current > 0 || n.served < since {
			names, certain = append(names, name), certain && n.current > 0
		}
	}
	slices.Sort(names)
	return names, certain
}

// faultsOf returns outages as the faults of a plan. It omits the elections that a node's absence causes: they are the
// cluster's reaction, and must not excuse the other nodes.
func faultsOf(outages []outage) (faults []run.Injection) {
	for _, o := range outages {
		fault := run.Injection{
			At: o.from, Until: o.until, Kind: run.KindOutage, Text: "outage of " + o.node, Machines: []string{o.node},
			HadEffect: true, Evidence: fmt.Sprintf("seen by muster's polls: %s %s", o.node, o.why),
		}
		if !o.silent {
			fault.Kind, fault.Text = run.KindNoLeader, "no leader at "+o.node
			if slices.ContainsFunc(outages, func(cause outage) bool { return cause.silent && cause.covers(o) }) {
				continue
			}
		}
		faults = append(faults, fault)
	}
	return faults
}

// covers reports whether another outage lies within this one, as far as polls can tell.
func (o outage) covers(other outage) bool {
	return o.from-pollTimeout <= other.from && (o.open() || !other.open() && other.until <= o.until+pollTimeout)
}
