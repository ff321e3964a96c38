package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
)

// asWritten judges whether lists show what was written. It compares each list and push with the
// writes that it can reflect: weight, metadata, the enabled flag and health, under an operator's overrides, the list's
// filter and the service's protect threshold.
//
//	register  [--] weight 2 {a, b}
//	update           [--] weight 5 {b, c}
//	                      |<-Sync->|== weight 5 {a, b of the update, c} ==
//
// It cannot see the health of a persistent instance that was registered as healthy, which is Probed's job. It leaves a
// deregistration that a fault touched to NoGhost.
func asWritten(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: AsWritten, Guarantee: fmt.Sprintf(
		"Within %s after a write, every list shows each field of the instance as it was written, with overrides, "+
			"filters and the protect threshold applied. %s",
		words.Bound(in.Bounds.Sync), whileOwed(in.Bounds))}
	m, audit := in.registry(), newAudit(in, "list", wallClock(in))
	excused := newExcuses(in, "instance", m.excusesOfValues(in)...)
	instances, wrong := map[instanceID]bool{}, wrongViews{verdict: &verdict, audit: audit}
	for _, ephemeral := range []bool{true, false} {
		for _, v := range in.lists(ephemeral) {
			s := m.services[v.Service]
			if s == nil || !audit.count(ephemeral && m.from(v, (*epoch).unimpaired) || m.current(v)) {
				continue
			}
			var listed []listedInstance
			for _, i := range s.instances {
				if i.ephemeral != ephemeral {
					continue
				}
				shown, why := m.compare(i, i.published, v)
				switch at := (instanceInView{i, v}); {
				case why == "" && shown.instance != nil:
					if shown.health == healthy && excused.grants(LostUpdate) && m.replaced(v, i.id) {
						excused.count(excusedCase{tolerance: LostUpdate, id: i.id},
							viewEvidence(v, i.id, "lists %s as unhealthy", i.id.Key))
						shown.health = unhealthy
					}
					instances[i.id] = true
					listed = append(listed, shown)
				case why == "", i.deregistered(m.reading(v, ephemeral)) && m.explainedByLoss(at):
				case excused.find(at) != "":
					excused.count(excusedCase{tolerance: excused.find(at), id: i.id}, viewEvidence(v, i.id, "%s", why))
				default:
					wrong.add(v, i.id, "%s", why)
				}
			}
			if id, why := m.wrongHealth(s, v, listed); why != "" {
				wrong.add(v, id, "%s", why)
			}
		}
	}
	switch {
	case wrong.lists > 0:
		verdict = verdict.violated(CauseWrongData,
			"lists contradict what was written, in %s", words.Counted(wrong.lists, "case"))
	case len(instances) == 0:
		verdict = verdict.undecided(CauseNothingToJudge, "no instance was listed by a node that owed it")
	default:
		verdict = verdict.holds("%s shown as written in %s",
			words.Counted(len(instances), "instance"), words.Counted(audit.Judged, "list"))
	}
	return audit.addTo(excused.addTo(verdict))
}

// excusesOfValues returns the rules of the tolerances that explain how a list shows an instance.
func (m *registryModel) excusesOfValues(in Input) []excuse[instanceInView] {
	rules := []excuse[instanceInView]{{
		LostUpdate, "it shows the state from before a registration whose replication a fault prevented",
		func(at instanceInView) bool {
			return !(m.load.Mixed() && m.usesConnection(at.actions[0].Client)) && m.explainedByLoss(at) ||
				at.ephemeral && m.replaced(at.view, at.id)
		},
	}, {
		StaleConnection, "it shows a registration over an earlier connection, to a node that a fault has cut off",
		m.explainedByConnection,
	}}
	for _, rule := range pausedLeader(in) {
		rules = append(rules, excuse[instanceInView]{rule.tolerance, rule.when, func(at instanceInView) bool {
			return at.ephemeral && rule.applies(mistimed{id: at.id, list: at.view})
		}})
	}
	return rules
}

// instanceInView is an instance that a view shows or lacks.
type instanceInView struct {
	*instanceModel
	view view
}

// explainedByLoss reports whether a view is right if the ephemeral writes that a fault touched were lost.
func (m *registryModel) explainedByLoss(at instanceInView) bool {
	_, why := m.compare(at.instanceModel, at.lossy, at.view)
	return why == ""
}

// explainedByConnection reports whether an instance was registered over a connection that may linger at an earlier
// node, or whose node cannot repair the view's copy because it is cut off.
func (m *registryModel) explainedByConnection(at instanceInView) bool {
	writes := at.published.writes[:facts.Sent(at.published.writes, at.view.Answered)]
	if !at.ephemeral || len(writes) == 0 {
		return false
	}
	// The earlier connection may be to the same node: one whose end it has not seen, or one from before its restart.
	// It stands beside the new connection, so it explains a duplicate and nothing else.
	if listsTwice(at.view, at.id.Key) && m.onceWritten(at, writes) && m.strandedIn(at.view, writes[:len(writes)-1]) {
		return true
	}
	last, origins := writes[len(writes)-1].Node, m.origins(at.view)
	// A node that has restarted since the last write can no longer repair a copy that missed it.
	if m.restarted(last, span{From: writes[len(writes)-1].Invoked, To: at.view.Answered}) && m.explainedByLoss(at) {
		return m.strandedIn(at.view, writes)
	}
	if node, known := m.numbers[last]; known && m.epochs[m.at(at.view.Asked)].reach[node].contains(origins) {
		writes = slices.DeleteFunc(slices.Clone(writes), func(w action) bool { return w.Node == last })
	}
	return m.strandedIn(at.view, writes)
}

// onceWritten reports whether each copy of an instance in a view shows one of some writes.
func (m *registryModel) onceWritten(at instanceInView, writes []action) bool {
	v, overrides := at.view, m.overridesAt(at.instanceModel, m.reading(at.view, false))
	for i := v.Next(at.id.Key, 0); i < len(v.Listed); i = v.Next(at.id.Key, i+1) {
		if !slices.ContainsFunc(writes, func(w action) bool {
			return slices.ContainsFunc(overrides, func(o *action) bool { return showsAs(&v.Listed[i], &w, o) })
		}) {
			return false
		}
	}
	return true
}

func listsTwice(v view, key model.InstanceKey) bool {
	first := v.Next(key, 0)
	return first < len(v.Listed) && v.Next(key, first+1) < len(v.Listed)
}

// health is the true health of an instance, as far as the history shows it.
type health int

const (
	unknownHealth health = iota
	healthy
	unhealthy
)

// listedInstance is an instance of a list, with its true health.
type listedInstance struct {
	id       instanceID
	instance *model.Instance
	health   health
}

// compare returns how a view lists an instance. why explains what is wrong with that, or is "" if nothing is.
func (m *registryModel) compare(i *instanceModel, published timeline, v view) (shown listedInstance, why string) {
	read := m.reading(v, i.ephemeral)
	at := v.Next(i.id.Key, 0)
	present := m.has(v, i)
	if at == len(v.Listed) && (!present || !v.Filter.Includes(i.id.Key.Cluster)) {
		return shown, ""
	}
	writes, _ := published.possible(read)
	writes = slices.DeleteFunc(writes, func(w *action) bool { return w.Call == model.Deregister })
	overrides := m.overridesAt(i, m.reading(v, false))
	shown = listedInstance{id: i.id, health: m.healthOf(i, writes, present)}
	if at < len(v.Listed) {
		shown.instance = &v.Listed[at]
		if listsTwice(v, i.id.Key) {
			return shown, fmt.Sprintf("lists %s twice", i.id.Key)
		}
	} else if v.Filter.HealthyOnly && shown.health != healthy {
		return shown, ""
	}
	for _, w := range writes {
		for _, override := range overrides {
			if showsAs(shown.instance, w, override) {
				return shown, ""
			}
		}
	}
	return shown, fmt.Sprintf("%s%s, but %s", listsAs(i.id.Key, look(v, i.id.Key)), filterText(v.Filter),
		writtenText(i, read, writes, overrides))
}

// showsAs reports whether a registration and an override, which may be nil, make a list show an instance. A nil
// instance is one that is not listed.
func showsAs(listed *model.Instance, registered, override *action) bool {
	top := &registered.Instance
	if override != nil {
		top = &override.Instance
	}
	if listed == nil || !top.Enabled {
		return listed == nil && !top.Enabled
	}
	if !listed.Enabled || listed.Weight != top.Weight || listed.Ephemeral != registered.Instance.Ephemeral {
		return false
	}
	if override == nil {
		return sameMetadata(listed.Metadata, top.Metadata)
	}
	merged := map[string]string{}
	maps.Copy(merged, registered.Instance.Metadata)
	maps.Copy(merged, top.Metadata)
	return maps.Equal(listed.Metadata, merged)
}

// healthOf returns the true health of an instance that was registered by one of writes.
func (m *registryModel) healthOf(i *instanceModel, writes []*action, present bool) health {
	all := func(healthy bool) bool {
		return !slices.ContainsFunc(writes, func(w *action) bool { return w.Instance.Healthy != healthy })
	}
	switch {
	case i.ephemeral && present && all(true):
		return healthy
	case (i.ephemeral && m.usesConnection(i.actions[0].Client) || !i.ephemeral && !i.probed) && all(false):
		return unhealthy // nothing makes it healthy
	}
	return unknownHealth
}

// wrongHealth returns the first instance that a view lists with the wrong health, and why; "" if there is none.
func (m *registryModel) wrongHealth(s *serviceModel, v view, listed []listedInstance) (instanceID, string) {
	may, must := m.protects(s, v, listed)
	for _, l := range listed {
		why := ""
		switch {
		case l.instance.Healthy && l.health == unhealthy && !may:
			why = "as healthy, but it is unhealthy and the protect threshold is not reached"
		case l.instance.Healthy:
		case v.Filter.HealthyOnly:
			why = "as unhealthy, although only healthy instances were requested"
		case l.health == healthy:
			why = "as unhealthy, but its client is alive"
		case must:
			why = "as unhealthy, but the protect threshold is reached"
		}
		if why != "" {
			return l.id, fmt.Sprintf("lists %s %s", l.id.Key, why)
		}
	}
	return instanceID{}, ""
}

// protects reports whether a view may, and whether it must, show all instances as healthy because too few are.
func (m *registryModel) protects(s *serviceModel, v view, listed []listedInstance) (may, must bool) {
	if m.nacos1 { // it also counts the disabled instances, which no list shows
		return true, false
	}
	least, most := 0, len(v.Listed)
	for _, l := range listed {
		switch l.health {
		case healthy:
			least++
		case unhealthy:
			most--
		}
	}
	must = !v.Filter.HealthyOnly
	for _, settings := range s.settingsAt(m.reading(v, false)) {
		reached := func(count int) bool {
			return settings != nil && float32(count)/float32(len(v.Listed)) <= float32(settings.ProtectThreshold)
		}
		may = may || reached(least) || settings != nil && v.Filter.HealthyOnly
		must = must && reached(most)
	}
	return may, must
}

// filterText describes the filter of a list; "" if it has none.
func filterText(filter model.Filter) string {
	var text string
	if filter.Clusters != "" {
		text = " for the clusters " + filter.Clusters
	}
	if filter.HealthyOnly {
		text += " among the healthy instances"
	}
	return text
}

// writtenText describes the latest writes that a list should have shown.
func writtenText(i *instanceModel, read reading, writes, overrides []*action) string {
	if len(writes) == 0 {
		all, _ := i.published.possible(read)
		if len(all) == 0 {
			return "nobody had registered it yet"
		}
		return fmt.Sprintf("%s deregistered it at %s", all[0].Client, words.Seconds(all[0].Returned))
	}
	describe := func(verb string, a *action) string {
		text := look(view{Listed: []model.Instance{a.Instance}}, i.id.Key)
		return fmt.Sprintf("%s %s %s at %s", a.Client, verb, text, words.Seconds(a.Returned))
	}
	texts := []string{describe("wrote", writes[0])}
	if overrides[0] != nil {
		texts = append(texts, describe("overrode it with", overrides[0]))
	}
	return strings.Join(texts, ", and ")
}
