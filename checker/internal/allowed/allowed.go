package allowed

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// This file is the model of what a node or subscriber may show of an instance. Two things decide it:
//
//   - Which writes: the last one that the viewer must know, every later one, and those without an answer.
//   - Which age: counted from the newest sign of life that must have arrived, up to the newest that can have.
//
//	heartbeat [-]                                                            (nothing more is sent)
//	          |<- UnhealthyAfter ->|<- ExpirySlack ->|
//	           must be healthy                        must be unhealthy or absent
//	          |<- RemovedAfter ---------->|<- ExpirySlack ->|
//	           must be listed                                must be absent
//
// The earliest times count from the heartbeat's request, and the deadlines from its answer.
//
// A fault widens both, and a tolerance widens them further. Neither switches the comparison off.

// States is a set of states of an instance. A state is absence, or a write's values with a health.
type States struct {
	// Writes are the registrations that may be the last, the latest first. MayBeRemoved is set if there may be none.
	Writes       []*facts.Action
	MayBeRemoved bool
	// Overrides are the updates that may lie on top of them. nil stands for none.
	Overrides []*facts.Action
	// TimerStarts is when the timers of an ephemeral instance may have started. It reaches from LongAgo if no sign of
	// life must have arrived, to never if no deadline applies.
	TimerStarts facts.Span
	// PassedAge keeps the deadlines that had passed before a fault moved TimerStarts.
	PassedAge PassedAge
	// MayProtect is set if the list may show any instance as healthy, and MayListTwice if it may show two copies.
	MayProtect, MayListTwice bool
}

// List is a view, with what the checks of all its instances share.
type List struct {
	facts.View
	// Origins are the nodes whose state it shows.
	Origins reach.NodeSet
	// WriteReading says which writes it must know, and commitReading which overrides and settings.
	WriteReading, commitReading Reading
	// timersStartAt is the time from which its nodes must have watched for silent clients; see Groups.TimersStart.
	timersStartAt time.Duration
	// MinHealthy counts the listed instances that are certainly healthy. mustProtect is set if the protect threshold
	// is certainly reached.
	MinHealthy  int
	mustProtect bool
}

// ListOf returns a view of ephemeral or of persistent instances as a List.
func (m *Model) ListOf(v facts.View, ephemeral bool) *List {
	if v.Pushed() && m.LosesPackets(v.Asked) {
		v.Asked -= m.LossStaleness()
	}
	origins, period := m.Origins(v), v.During()
	return &List{
		View: v, Origins: origins, WriteReading: reading(m.Groups, origins, period, ephemeral),
		commitReading: reading(m.Groups, origins, period, false), timersStartAt: m.TimersStart(origins, period),
	}
}

// Check is one instance in one list.
type Check struct {
	Groups   *reach.Groups
	Model    *Model
	Instance *Instance
	List     *List
	// Entry is the listed instance, and Duplicate a further copy. Both may be nil.
	Entry, Duplicate *model.Instance
	// States are the states that the list may show, without any tolerance.
	States States
	// Sign is the newest sign of life that must have arrived, or nil.
	Sign *facts.Action
}

// NewCheck returns a check with the states that a list may show of an instance, before the protect threshold.
func (m *Model) NewCheck(i *Instance, l *List) Check {
	c := Check{Groups: m.Groups, Model: m, Instance: i, List: l}
	c.States.Overrides = m.overridesAt(i, l.commitReading)
	c.States.Add(i.Registrations.possible(l.WriteReading))
	if i.IsEphemeral {
		c.Sign = oldestSign(l.Origins, func(node int) *facts.Action {
			sign := m.keptWithConnection(i, i.leases.Sign(node, l.View), l.View)
			own := i.OwnLeases.Sign(node, l.View)
			if SentAt(own) > SentAt(sign) {
				return own
			}
			return sign
		})
		arrival := c.LastArrival()
		start := max(arrival, l.timersStartAt)
		goneAfter := i.Promises.RemovedAfter + i.Promises.ExpirySlack
		c.States.TimerStarts = facts.Span{From: SentAt(c.Sign), To: m.LastRestart(start, goneAfter, l.Answered)}
		if len(c.States.Writes) > 0 {
			c.States.PassedAge = c.findPassedAge(arrival)
		}
	}
	return c
}

// SentAt returns when a sign of life was sent, or LongAgo for nil.
func SentAt(sign *facts.Action) time.Duration {
	if sign == nil {
		return reach.LongAgo
	}
	return sign.Invoked
}

// LastArrival returns the latest time at which a node can have heard of the instance, before the list's answer.
func (c *Check) LastArrival() time.Duration {
	i := c.Instance
	sent := facts.Sent(i.Actions, c.List.Answered)
	if sent == 0 {
		return reach.LongAgo
	}
	stillHeld := i.arrivalTimes[sent-1] > c.List.Answered && c.List.timersStartAt < c.List.Asked
	silent := i.Actions[sent-1].Invoked+i.Promises.UnhealthyAfter < c.List.Asked
	if !stillHeld || !silent || i.HasConnection {
		return i.arrivalTimes[sent-1]
	}
	last := i.arrivalTimes[0]
	for _, a := range i.Actions[:sent] {
		switch {
		case c.isHeldOutside(a):
			last = max(last, c.List.timersStartAt)
		case facts.SignOfLife(a):
			last = max(last, c.Groups.Times.Arrival(a))
		}
	}
	return last
}

// isHeldOutside reports whether an unanswered heartbeat has either arrived before the list's group became stable, or
// waits behind a fault that still keeps it from that group.
func (c *Check) isHeldOutside(a facts.Action) bool {
	if a.Call != model.Heartbeat || a.Acknowledged() || a.Returned >= c.List.timersStartAt {
		return false
	}
	return c.Groups.Always(facts.Span{From: a.Invoked, To: c.List.Answered}, func(e *reach.Epoch) bool {
		return e.FaultyDisks.Empty() && e.ConnectedNodes[c.Groups.Homes[a.Client]].Contains(e.RunningNodes)
	})
}

// Add adds the result of Timeline.Possible. An update without an answer changes an instance, and does not create it.
func (s *States) Add(writes []*facts.Action, unwritten bool) {
	removes := func(w *facts.Action) bool { return w.Call == model.Deregister }
	creates := func(w *facts.Action) bool {
		updated := !removes(w) && w.Acknowledged()
		return w.Call == model.Register || updated
	}
	s.MayBeRemoved = s.MayBeRemoved || unwritten || slices.ContainsFunc(writes, removes)
	if slices.ContainsFunc(writes, creates) {
		s.Writes = append(without(writes, removes), s.Writes...)
	}
}

// IsEarly reports whether the list came before an instance can have reached an age.
func (c *Check) IsEarly(s States, age time.Duration) bool {
	return c.Instance.IsEphemeral && c.List.Answered < c.Groups.Soonest(s.TimerStarts.From, age)
}

// IsLate reports whether the list came after the nodes must have noticed an age.
func (c *Check) IsLate(s States, age time.Duration) bool {
	return c.Instance.IsEphemeral && c.List.Asked > c.Deadline(s, age)
}

// Deadline returns when the nodes must have noticed an age.
func (c *Check) Deadline(s States, age time.Duration) time.Duration {
	return c.Groups.Latest(s.TimerStart(age), age+c.Instance.Promises.ExpirySlack)
}

// Exists reports whether the instance must and whether it may exist. A lease outweighs a deregistration without an
// answer, because it begins only with a sign of life that was sent too late for that.
func (c *Check) Exists(s States) (must, may bool) {
	may = len(s.Writes) > 0 && !c.IsLate(s, c.Instance.Promises.RemovedAfter)
	if c.Instance.IsEphemeral {
		return may && c.IsEarly(s, c.Instance.MinRemovalAge), may
	}
	return may && !s.MayBeRemoved, may
}

// health returns the true health that the instance may have. Heartbeats and probes heal an instance that was
// registered as unhealthy, and a connection does not. Probed judges the probes.
func (c *Check) health(s States) (healthy, unhealthy bool) {
	written := func(healthy bool) bool {
		return slices.ContainsFunc(s.Writes, func(w *facts.Action) bool { return w.Instance.Healthy == healthy })
	}
	sendsHeartbeats := c.Instance.IsEphemeral && !c.Instance.HasConnection
	wasHealthy := sendsHeartbeats || c.Instance.isProbed || written(true)
	return wasHealthy && !c.IsLate(s, c.Instance.Promises.UnhealthyAfter),
		written(false) || !c.IsEarly(s, c.Instance.Promises.UnhealthyAfter)
}

// Hidden reports whether the list may leave out the instance although it exists, and whether it must.
func (c *Check) Hidden(s States) (may, must bool) {
	if !c.List.Filter.Includes(c.Instance.ID.Key.Cluster) {
		return true, true
	}
	may, must = s.disabledStates()
	if c.List.Filter.HealthyOnly && !may {
		_, may = c.health(s)
	}
	return may, must
}

// disabledStates reports whether some of the states that exist are disabled, and whether all are.
func (s States) disabledStates() (may, must bool) {
	must = true
	for _, override := range s.Overrides {
		tops := s.Writes
		if override != nil { // it hides the values of any registration
			tops = tops[:min(len(tops), 1)]
		}
		for _, w := range tops {
			enabled := topOf(w, override).Enabled
			may = may || !enabled
			must = must && !enabled
		}
	}
	return may, must
}

// IsConstrained reports whether the allowed states exclude either presence or absence.
func (c *Check) IsConstrained() bool {
	mustExist, mayExist := c.Exists(c.States)
	mayHide, mustHide := c.Hidden(c.States)
	mustList := mustExist && !mayHide
	return mustList || !mayExist || mustHide
}

// Mismatch is a set of ways in which a list differs from all allowed states.
type Mismatch int

const (
	// Missing and Unhealthy: the instance is absent or unhealthy too soon.
	Missing Mismatch = 1 << iota
	Unhealthy
	// Lingering: it is listed although it is not registered.
	Lingering
	// Overdue and StillHealthy: it is listed, or healthy, for too long after its last sign of life.
	Overdue
	StillHealthy
	// Miswritten: it has values that it may not have, or is listed twice or against the filter.
	Miswritten
	// Misjudged: its health contradicts its registration, the filter or the protect threshold.
	Misjudged
	// Regressed: its reader has already seen a later write. Only package lists, which follows readers, sets it.
	Regressed

	TooSoon  = Missing | Unhealthy
	Mistimed = TooSoon | Overdue | StillHealthy
)

// Mismatch compares what the list shows with a set of states.
func (c *Check) Mismatch(s States) (found Mismatch) {
	must, may := c.Exists(s)
	if c.Entry == nil {
		if hides, _ := c.Hidden(s); must && !hides {
			return Missing
		}
		return 0
	}
	healthy, unhealthy := c.health(s)
	mayLookHealthy := healthy || s.MayProtect
	switch {
	case len(s.Writes) == 0:
		return Lingering
	case !may:
		found = Overdue
	case c.Entry.Healthy && mayLookHealthy:
	case c.Entry.Healthy && c.IsLate(s, c.Instance.Promises.UnhealthyAfter):
		found = StillHealthy
	case !c.Entry.Healthy && !unhealthy:
		found = Unhealthy
	case c.Entry.Healthy, c.List.Filter.HealthyOnly, c.List.mustProtect && !s.MayListTwice:
		found = Misjudged
	}
	wrongCopy := c.Duplicate != nil && !(s.MayListTwice && s.Explain(c.Duplicate))
	if !s.Explain(c.Entry) || wrongCopy || !c.List.Filter.Includes(c.Instance.ID.Key.Cluster) {
		found |= Miswritten
	}
	return found
}

// Explain reports whether one of the states has the values of a listed instance.
func (s States) Explain(listed *model.Instance) bool {
	return slices.ContainsFunc(s.Writes, func(w *facts.Action) bool {
		return slices.ContainsFunc(s.Overrides, func(override *facts.Action) bool {
			top := topOf(w, override)
			if !top.Enabled || !listed.Enabled || listed.Weight != top.Weight ||
				listed.Ephemeral != w.Instance.Ephemeral {
				return false
			}
			if override == nil {
				return history.SameMetadata(listed.Metadata, top.Metadata)
			}
			return isMerged(listed.Metadata, w.Instance.Metadata, top.Metadata)
		})
	})
}

// isMerged reports whether metadata consists of the pairs of top, and those of base whose keys top lacks.
func isMerged(metadata, base, top map[string]string) bool {
	var inBase, inTop int
	for key, value := range metadata {
		want, found := base[key]
		if found {
			inBase++
		}
		if above, overridden := top[key]; overridden {
			inTop++
			want = above
			found = true
		}
		if !found || value != want {
			return false
		}
	}
	return inBase == len(base) && inTop == len(top)
}

// topOf returns the values that count, of a registration and an override, which may be nil.
func topOf(registration, override *facts.Action) *model.Instance {
	if override != nil {
		return &override.Instance
	}
	return &registration.Instance
}

// ChecksOf returns a check for each instance that was written to a view's service or that the view shows. It reuses the
// memory of checks, which may be nil.
func (m *Model) ChecksOf(v facts.View, ephemeral bool, checks []Check) []Check {
	l := m.ListOf(v, ephemeral)
	s := cmp.Or(m.Services[v.Service], &Service{})
	checks = checks[:0]
	for _, i := range s.Instances {
		if i.IsEphemeral == ephemeral {
			checks = append(checks, m.NewCheck(i, l))
		}
	}
	written := len(checks)
	next := 0
	for n := range l.Listed {
		listed := &l.Listed[n]
		at := next // lists are usually sorted
		known := next < written && checks[next].Instance.ID.Key == listed.Key()
		if !known {
			at, known = sort.Find(written, func(n int) int { return listed.Key().Compare(checks[n].Instance.ID.Key) })
		}
		next = at + 1
		if !known {
			unwritten := m.instanceOf(facts.InstanceID{Service: l.Service, Key: listed.Key()}, ephemeral, nil)
			at = len(checks)
			checks = append(checks, m.NewCheck(unwritten, l))
		}
		if c := &checks[at]; c.Entry == nil {
			c.Entry = listed
		} else {
			c.Duplicate = listed
		}
	}
	m.protect(s, l, checks)
	return checks
}
