package checker_test

import (
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// margin keeps mutations away from deadlines, where the documentation leaves open what is right.
const margin = time.Second

// The most that a drift of 10 % shortens or lengthens a time, with a margin.
func atEarliest(d time.Duration) time.Duration { return d*10/11 - margin }
func atLatest(d time.Duration) time.Duration   { return d*10/9 + margin }

// operation is a call of a client. It ends with the run if it has no completion.
type operation struct {
	call     model.Call
	client   string
	node     string
	from, to time.Duration
	phase    model.Phase
	argument *model.Instance
	listed   []model.Instance
	// record is the index of its completion.
	record int
}

func (o operation) writes() bool { return o.call == model.Register || o.call == model.Deregister }

// evidence is what the history and the plan of a world prove. It does not look into the nodes, as a checker cannot.
type evidence struct {
	*world
	// owned holds the operations of each owner. observed and queried hold the lists that were answered.
	owned             [len(habits)][]operation
	observed, queried []operation
}

func newEvidence(w *world) *evidence {
	e := &evidence{world: w}
	var all []operation
	open := map[string]int{}
	for i, r := range w.records {
		switch r.Phase {
		case model.Event:
		case model.Invoke:
			open[r.Client] = len(all)
			all = append(all, operation{
				call: r.Call, client: r.Client, node: r.Node, from: r.T, to: lasts, phase: model.Unknown,
				argument: r.Instance,
			})
		default:
			o := &all[open[r.Client]]
			o.to, o.phase, o.listed, o.record = r.T, r.Phase, r.Instances, i
		}
	}
	for _, o := range all {
		if o.call != model.Observe {
			i := o.client[1] - '1'
			e.owned[i] = append(e.owned[i], o)
		}
		switch {
		case o.phase == model.OK && o.call == model.Observe:
			e.observed = append(e.observed, o)
		case o.phase == model.OK && o.call == model.Query:
			e.queried = append(e.queried, o)
		}
	}
	return e
}

// site is one instance in one list.
type site struct {
	*evidence
	list     operation
	instance int
}

func (s site) String() string {
	return fmt.Sprintf("10.1.0.%d in the list of %s for %s at %v", s.instance+1, s.list.node, s.list.client, s.list.to)
}

// is reports whether a listed instance is the site's.
func (s site) is(listed model.Instance) bool {
	return listed.IP[len(listed.IP)-1] == '1'+byte(s.instance)
}

// shown returns the instance as the list shows it.
func (s site) shown() (model.Instance, bool) {
	if i := slices.IndexFunc(s.list.listed, s.is); i >= 0 {
		return s.list.listed[i], true
	}
	return model.Instance{}, false
}

// past returns the operations that the instance's owner invoked before the list was answered.
func (s site) past() []operation {
	all := s.owned[s.instance]
	n, _ := slices.BinarySearchFunc(all, s.list.to+1, func(o operation, t time.Duration) int { return int(o.from - t) })
	return all[:n]
}

// last returns the latest past operation that satisfies a condition.
func (s site) last(wanted func(operation) bool) (operation, bool) {
	for _, o := range slices.Backward(s.past()) {
		if wanted(o) {
			return o, true
		}
	}
	return operation{}, false
}

// written returns the last write, if it is of the given kind, has had time to spread, and no write is in doubt.
func (s site) written(call model.Call) (operation, bool) {
	write, found := s.last(operation.writes)
	_, doubt := s.last(func(o operation) bool { return o.writes() && o.phase == model.Unknown })
	return write, found && !doubt && write.call == call && write.phase == model.OK && write.argument.Enabled &&
		write.to+s.promised.Sync+margin < s.list.from
}

// renewedSince reports whether each request of the owner since a time was answered, without a missed heartbeat.
func (s site) renewedSince(since time.Duration) bool {
	next := s.list.to
	for _, o := range slices.Backward(s.past()) {
		if o.phase != model.OK || next-o.from > s.load.BeatInterval+2*margin {
			return false
		}
		if o.call != model.Query {
			if next = o.from; next <= since {
				return true
			}
		}
	}
	return false
}

// live returns the registration of an instance that is listed, and whose owner has kept it alive.
func (s site) live() (operation, bool) {
	write, ok := s.written(model.Register)
	_, listed := s.shown()
	return write, ok && listed && !s.silent() && s.renewedSince(max(write.from, s.list.from-s.promised.RemovedAfter))
}

// silent reports whether the owner has fallen silent before the list was answered, and has not resumed.
func (s site) silent() bool {
	return slices.ContainsFunc(s.load.Silences, func(silence model.Silence) bool {
		return silence.Client == s.instance+1 && silence.From <= s.list.to &&
			(silence.For == 0 || s.list.from < silence.From+silence.For)
	})
}

// age returns the range of the age of a registered instance whose owner has fallen silent for good, in a quiet time.
func (s site) age() (low, high time.Duration, ok bool) {
	write, ok := s.written(model.Register)
	if !ok || habits[s.instance] != dies || !s.silent() {
		return 0, 0, false
	}
	sign, _ := s.last(func(o operation) bool { return o.call != model.Query })
	request, _ := s.last(func(operation) bool { return true })
	before := s
	before.list.to = request.to
	return s.list.from - request.to, s.list.to - sign.from,
		s.quietSince(sign.from) && before.renewedSince(max(write.from, sign.from-s.promised.RemovedAfter))
}

// recovery returns how long after a fault a group is stable, and has spread what it knows.
func (e *evidence) recovery() time.Duration {
	return max(e.promised.Converge, e.promised.Detect) + e.promised.Sync + margin
}

// quietSince reports whether the cluster was whole and stable from a time until after the list.
func (s site) quietSince(t time.Duration) bool {
	return len(s.faults.during(t-s.recovery(), s.list.to+s.promised.Sync)) == 0
}

// onlyFault returns the fault that was in force from a time until after the list, if there was no other.
func (s site) onlyFault(since time.Duration) (run.Injection, bool) {
	all := s.faults.during(0, s.list.to+s.promised.Sync)
	if len(all) != 1 {
		return run.Injection{}, false
	}
	return all[0], all[0].At < since && inForce(all[0], s.list.to+margin, s.list.to+margin)
}

// wasStopped reports whether the list's node was killed or paused before it answered.
func (s site) wasStopped() bool {
	return slices.ContainsFunc(s.faults.during(0, s.list.to), func(f run.Injection) bool {
		return stops(f) && slices.Contains(f.Machines, s.list.node)
	})
}

// earlier returns the latest value that was acknowledged and overwritten before the shown one was written.
func (s site) earlier() (model.Instance, bool) {
	shown, listed := s.shown()
	first := slices.IndexFunc(s.past(), func(o operation) bool {
		return o.call == model.Register && sameValue(*o.argument, shown)
	})
	if !listed || first < 0 {
		return model.Instance{}, false
	}
	for _, o := range slices.Backward(s.past()[:first]) {
		if o.call == model.Register && o.phase == model.OK && o.argument.Enabled {
			_, doubt := s.last(func(other operation) bool {
				return other.call == model.Register && other.phase == model.Unknown &&
					sameValue(*other.argument, *o.argument)
			})
			return *o.argument, !doubt
		}
	}
	return model.Instance{}, false
}
