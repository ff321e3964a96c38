package against

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/search/changes"
	"muster/model/run"
	"muster/scenarios"
)

// The shares of simulated time that the sources of cases get, while they last. A simulated second of a drawn case costs
// about three times as much as one of a trial, because it has more clients and brings generated requests.
const (
	changedPlacesShare = 48
	// The other places on disk get less than a family. Their stacks show the code that they try, while a message's ends
	// at the goroutine that sends it.
	familyShare, unchangedPlacesShare = 16, 1
	scenariosShare                    = 2
	drawnShare                        = 1
)

// urgency says how directly a case aims at the change.
type urgency int

const (
	unrelated urgency = iota
	atOlderChange
	atLatestChange
	// failedSurvey may be a regression, and hides all its branches.
	failedSurvey
)

// urgencyOf returns the urgency of a trial, or of a case without one.
func (a *aim) urgencyOf(t *trial) urgency {
	if t == nil {
		return unrelated
	}
	isIn := func(changed changes.Targets) bool {
		return slices.ContainsFunc(t.Site.Stack, func(f scenarios.Frame) bool { return changed.Edited(f.File, f.Line) })
	}
	areAllLatest := len(a.latest.Changed) == len(a.Changed)
	switch {
	case t.Failed:
		return failedSurvey
	case isIn(a.latest), t.isNew && areAllLatest:
		return atLatestChange
	case isIn(a.Targets), t.isNew:
		return atOlderChange
	}
	return unrelated
}

// changedFirst mixes screened cases with those of another queue, which may be nil. The changed places come first. If
// one is on disk, so do the other cases that cut the power: the harm may need a load or a moment that no survey has.
func (c *comparison) changedFirst(screened []*candidate, other *queue) *mixed {
	changesDisk := false
	for _, each := range screened {
		if each.urgency = c.aim.urgencyOf(each.trial); each.urgency == atLatestChange && isOnDisk(each) {
			changesDisk = true
		}
	}
	var changed, powerCuts, catalog []*candidate
	ofFamily := map[string][]*candidate{}
	for _, each := range screened {
		switch {
		case each.urgency >= atLatestChange:
			changed = append(changed, each)
		case changesDisk && !each.trial.hasSite() && run.AnyHas(each.scenario.Plan.Kinds(), run.CutsPower):
			powerCuts = append(powerCuts, each)
		case each.trial == nil:
			catalog = append(catalog, each)
		default:
			ofFamily[each.trial.family.Name] = append(ofFamily[each.trial.family.Name], each)
		}
	}
	c.changedPlaces = *c.guide(changed)
	m := &mixed{limit: c.maxCases}
	m.add(&c.changedPlaces, changedPlacesShare)
	if other != nil {
		m.queues = append(m.queues, other)
	}
	m.add(c.guide(powerCuts), changedPlacesShare)
	m.add(c.guide(catalog), scenariosShare)
	for _, family := range scenarios.Families() {
		share := familyShare
		if family.IsHeavy || slices.ContainsFunc(ofFamily[family.Name], isOnDisk) {
			share = unchangedPlacesShare
		}
		m.add(c.guide(ofFamily[family.Name]), share)
	}
	return m
}

// queue is a source of cases, with its share of a comparison.
type queue struct {
	caseSource
	share int
	// started holds the cases that it has provided.
	started []*candidate
}

// usage returns the simulated time that the queue's cases have taken, for each of its shares.
func (q *queue) usage() (sum time.Duration) {
	for _, c := range q.started {
		sum += time.Duration(c.runs) * c.scenario.Lasts
	}
	return sum / time.Duration(q.share)
}

// mixed takes each case from the queue that has used the least of its share, and among equals from the first.
type mixed struct {
	queues []*queue
	// limit, if not 0, is the largest number of cases. The queues then take turns, because a case of any length counts.
	limit int
}

func (m *mixed) add(source caseSource, share int) {
	m.queues = append(m.queues, &queue{caseSource: source, share: share})
}

func (m *mixed) next(started, suspects []*candidate) *candidate {
	if m.limit > 0 && len(started) >= m.limit {
		return nil
	}
	for len(m.queues) > 0 {
		q := slices.MinFunc(m.queues, func(a, b *queue) int {
			if m.limit > 0 {
				return len(a.started) - len(b.started)
			}
			return cmp.Compare(a.usage(), b.usage())
		})
		if c := q.next(q.started, suspects); c != nil {
			q.started = append(q.started, c)
			return c
		}
		m.queues = slices.DeleteFunc(m.queues, func(other *queue) bool { return other == q })
	}
	return nil
}
