package checker

import (
	"maps"
	"slices"
	"time"

	"muster/internal/base/facts"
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
// A fault widens both, and a tolerance widens them further. Neither switches the comparison off.

// states is a set of states of an instance. A state is absence, or a write's values with a health.
type states struct {
	// writes are the registrations that may be the last, the latest first. removed is set if there may be none.
	writes  []*action
	removed bool
	// overrides are the updates that may lie on top of them. nil stands for none.
	overrides []*action
	// heard is when the timers of an ephemeral instance may have started. It reaches from longAgo if no sign of life
	// must have arrived, to never if no deadline is owed.
	heard span
	// mayProtect is set if the list may show any instance as healthy, and twice if it may show two copies.
	mayProtect, twice bool
}

// list is a view, with what the checks of all its instances share.
type list struct {
	view
	// origins are the nodes whose state it shows.
	origins nodeSet
	// read says which writes it must know, and committed which overrides and settings.
	read, committed reading
	// timers is the time from which its nodes must have watched for silent clients; see groups.timersStart.
	timers time.Duration
	// surelyHealthy counts the listed instances that are certainly healthy. mustProtect is set if the protect threshold
	// is certainly reached.
	surelyHealthy int
	mustProtect   bool
}

func (m *registryModel) listOf(v view, ephemeral bool) *list {
	if v.Pushed() && m.losesPackets(v.Asked) {
		v.Asked -= m.lossStaleness()
	}
	return &list{
		view: v, origins: m.origins(v), read: m.reading(v, ephemeral), committed: m.reading(v, false),
		timers: m.timersStart(v),
	}
}

// check is one instance in one list.
type check struct {
	*registryModel
	*instanceModel
	*list
	// shown is the listed instance, and second a further copy. Both may be nil.
	shown, second *model.Instance
	allowed       states
	// sign is the newest sign of life that must have arrived, or nil.
	sign *action
}

// newCheck returns a check with the states that a list may show of an instance, before the protect threshold.
func (m *registryModel) newCheck(i *instanceModel, l *list) check {
	c := check{registryModel: m, instanceModel: i, list: l}
	c.allowed.overrides = m.overridesAt(i, l.committed)
	c.allowed.add(i.published.possible(l.read))
	if i.ephemeral {
		c.sign = oldestSign(l.origins, func(node int) *action {
			sign, own := i.leases.sign(node, l.view), i.ownLeases.sign(node, l.view)
			if sentAt(own) > sentAt(sign) {
				return own
			}
			return sign
		})
		c.allowed.heard = span{From: sentAt(c.sign), To: max(c.lastArrival(), l.timers)}
	}
	return c
}

// sentAt returns when a sign of life was sent, or longAgo for nil.
func sentAt(sign *action) time.Duration {
	if sign == nil {
		return longAgo
	}
	return sign.Invoked
}

// lastArrival returns the latest time at which a node can have heard of the instance, before the list's answer.
func (c *check) lastArrival() time.Duration {
	if sent := facts.Sent(c.actions, c.Answered); sent > 0 {
		return c.arrived[sent-1]
	}
	return longAgo
}

// add adds the result of timeline.possible. An update without an answer changes an instance, and does not create it.
func (s *states) add(writes []*action, unwritten bool) {
	removes := func(w *action) bool { return w.Call == model.Deregister }
	creates := func(w *action) bool {
		updated := !removes(w) && w.Acknowledged()
		return w.Call == model.Register || updated
	}
	s.removed = s.removed || unwritten || slices.ContainsFunc(writes, removes)
	if slices.ContainsFunc(writes, creates) {
		s.writes = append(slices.DeleteFunc(writes, removes), s.writes...)
	}
}

// early reports whether the list came before an instance can have reached an age, and late whether it came after the
// nodes must have noticed that age.
func (c *check) early(s states, age time.Duration) bool {
	return c.ephemeral && c.Answered < c.soonest(s.heard.From, age)
}

func (c *check) late(s states, age time.Duration) bool {
	return c.ephemeral && c.Asked > c.latest(s.heard.To, age+c.promises.ExpirySlack)
}

// exists reports whether the instance must and whether it may exist. A lease outweighs a deregistration without an
// answer, because it begins only with a sign of life that was sent too late for that.
func (c *check) exists(s states) (must, may bool) {
	may = len(s.writes) > 0 && !c.late(s, c.promises.RemovedAfter)
	if c.ephemeral {
		return may && c.early(s, c.promises.RemovedAfter), may
	}
	return may && !s.removed, may
}

// health returns the true health that the instance may have. Heartbeats and probes heal an instance that was
// registered as unhealthy, and a connection does not. Probed judges the probes.
func (c *check) health(s states) (healthy, unhealthy bool) {
	written := func(healthy bool) bool {
		return slices.ContainsFunc(s.writes, func(w *action) bool { return w.Instance.Healthy == healthy })
	}
	sendsHeartbeats := c.ephemeral && !c.connected
	wasHealthy := sendsHeartbeats || c.probed || written(true)
	return wasHealthy && !c.late(s, c.promises.UnhealthyAfter),
		written(false) || !c.early(s, c.promises.UnhealthyAfter)
}

// hidden reports whether the list may leave out the instance although it exists, and whether it must.
func (c *check) hidden(s states) (may, must bool) {
	if !c.Filter.Includes(c.id.Key.Cluster) {
		return true, true
	}
	if _, unhealthy := c.health(s); c.Filter.HealthyOnly && unhealthy {
		may = true
	}
	must = true
	for _, w := range s.writes {
		for _, override := range s.overrides {
			enabled := topOf(w, override).Enabled
			may, must = may || !enabled, must && !enabled
		}
	}
	return may, must
}

// constrained reports whether the allowed states exclude either presence or absence.
func (c *check) constrained() bool {
	mustExist, mayExist := c.exists(c.allowed)
	mayHide, mustHide := c.hidden(c.allowed)
	mustList := mustExist && !mayHide
	return mustList || !mayExist || mustHide
}

// mismatch is a set of ways in which a list differs from all allowed states.
type mismatch int

const (
	// missing and sickened: the instance is absent or unhealthy too soon.
	missing mismatch = 1 << iota
	sickened
	// lingering: it is listed although it is not registered.
	lingering
	// overdue and stillHealthy: it is listed, or healthy, for too long after its last sign of life.
	overdue
	stillHealthy
	// miswritten: it has values that it may not have, or is listed twice or against the filter.
	miswritten
	// misjudged: its health contradicts its registration, the filter or the protect threshold.
	misjudged
	// regressed: its reader has already seen a later write; see reader.
	regressed

	tooSoon  = missing | sickened
	mistimed = tooSoon | overdue | stillHealthy
)

// mismatch compares what the list shows with a set of states.
func (c *check) mismatch(s states) (found mismatch) {
	must, may := c.exists(s)
	if c.shown == nil {
		if hides, _ := c.hidden(s); must && !hides {
			return missing
		}
		return 0
	}
	healthy, unhealthy := c.health(s)
	mayLookHealthy := healthy || s.mayProtect
	switch {
	case len(s.writes) == 0:
		return lingering
	case !may:
		found = overdue
	case c.shown.Healthy && mayLookHealthy:
	case c.shown.Healthy && c.late(s, c.promises.UnhealthyAfter):
		found = stillHealthy
	case !c.shown.Healthy && !unhealthy:
		found = sickened
	case c.shown.Healthy, c.Filter.HealthyOnly, c.mustProtect && !s.twice:
		found = misjudged
	}
	wrongCopy := c.second != nil && !(s.twice && s.explain(c.second))
	if !s.explain(c.shown) || wrongCopy ||
		!c.Filter.Includes(c.id.Key.Cluster) {
		found |= miswritten
	}
	return found
}

// explain reports whether one of the states has the values of a listed instance.
func (s states) explain(listed *model.Instance) bool {
	return slices.ContainsFunc(s.writes, func(w *action) bool {
		return slices.ContainsFunc(s.overrides, func(override *action) bool {
			top, metadata := topOf(w, override), w.Instance.Metadata
			if !top.Enabled || !listed.Enabled || listed.Weight != top.Weight ||
				listed.Ephemeral != w.Instance.Ephemeral {
				return false
			}
			if override != nil {
				metadata = map[string]string{}
				maps.Copy(metadata, w.Instance.Metadata)
				maps.Copy(metadata, top.Metadata)
			}
			return sameMetadata(listed.Metadata, metadata)
		})
	})
}

// topOf returns the values that count, of a registration and an override, which may be nil.
func topOf(registration, override *action) *model.Instance {
	if override != nil {
		return &override.Instance
	}
	return &registration.Instance
}

// protect applies a service's protect threshold to the checks of a list. Nacos lists all instances as healthy if the
// share of the healthy ones is at most the threshold.
func (m *registryModel) protect(s *serviceModel, l *list, checks []check) {
	maxHealthy := len(l.Listed)
	for n := range checks {
		// An instance that should be gone may have either health. Its own check reports it, or counts its excuse.
		if c := &checks[n]; c.shown != nil && len(c.allowed.writes) > 0 {
			switch healthy, unhealthy := c.health(c.allowed); {
			case !unhealthy:
				l.surelyHealthy++
			case !healthy:
				maxHealthy--
			}
		}
	}
	read := l.committed
	if l.Sampled { // a change of the threshold is not pushed
		read.shows = func(action) bool { return false }
	}
	// The list need not hold all that counts: Nacos 1.x counts disabled instances too.
	partial := l.Filter.HealthyOnly || m.nacos1
	may, must := false, !partial
	for _, settings := range s.settingsAt(read) {
		reached := func(healthy int) bool {
			return settings != nil && float32(healthy)/float32(len(l.Listed)) <= float32(settings.ProtectThreshold)
		}
		reachedUnseen := settings != nil && partial && settings.ProtectThreshold > 0
		may = may || reached(l.surelyHealthy) || reachedUnseen
		must = must && reached(maxHealthy)
	}
	l.mustProtect = must
	for n := range checks {
		checks[n].allowed.mayProtect = may
	}
}
