package lapse

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/checker/internal/track"
	"muster/model"
)

// This file follows the tracks of lists. Each kind of lapse is a rule: which entries are wrong, and in which periods.

// Lists holds the lapses of all lists. Its other fields say what the lists could have shown, without the steady calls.
// In a run with applications, the instances are the providers.
type Lists struct {
	// Lapses are sorted by their start.
	Lapses []*account.Lapse
	// Viewers are those of ephemeral instances.
	Viewers track.Viewers
	// Owners maps each ephemeral instance to the client that first registered it. Living counts those that were listed,
	// and stayed live for Bounds.Sync.
	Owners map[facts.InstanceID]string
	Living int
	// Deaths and Deregistrations are those of the ephemeral instances. ServersDown counts the outages of the servers of
	// persistent ones.
	Deaths                       []Death
	Deregistrations, ServersDown int
}

// Death is the death of a client that had an instance.
type Death struct {
	Client string
	At     time.Duration
}

// OfLists returns the lapses of all lists.
func OfLists(in history.Input) *Lists {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) *Lists {
		all := &Lists{Viewers: track.Viewers{}, Owners: map[facts.InstanceID]string{}}
		if in.HasApplications() {
			for _, a := range applicationsOf(in) {
				a.follow(all, in)
			}
		} else {
			all.followEphemeral(in)
			all.followPersistent(in)
		}
		slices.SortStableFunc(all.Lapses, func(a, b *account.Lapse) int {
			return cmp.Or(account.ByStart(a, b), a.Listing.Service.Compare(b.Listing.Service),
				strings.Compare(a.Listing.Instance, b.Listing.Instance))
		})
		return all
	})
}

func (all *Lists) followEphemeral(in history.Input) {
	m, viewers := allowed.Of(in), track.Of(in, true)
	all.Viewers = maps.Clone(viewers)
	maps.DeleteFunc(all.Viewers, func(s model.Service, _ []track.Viewer) bool { return s.IsSteady() })
	followers := followersOf(in, viewers, in.Design().PathOf(true))
	for i := range m.Instances(true) {
		l := lifeOf(in, i)
		if l.owner == "" {
			continue
		}
		if len(all.Viewers[i.ID.Service]) > 0 {
			all.addEnds(m, i, l)
		}
		all.addOwner(in, i.ID, l)
		for _, f := range followers[i.ID.Service] {
			f.begin(i.ID)
			found := f.againstLife(l)
			if len(i.Registrations.Writes)+len(i.Overrides.Writes) > 1 {
				found = append(found, withoutDead(f.againstWrites(m, i), found)...)
			}
			all.Lapses = append(all.Lapses, found...)
		}
	}
}

func (all *Lists) addOwner(in history.Input, id facts.InstanceID, l life) {
	if id.Service.IsSteady() {
		return
	}
	all.Owners[id] = l.owner
	isLasting := func(s facts.Span) bool { return s.Length() > in.Bounds.Sync }
	if len(all.Viewers[id.Service]) > 0 && slices.ContainsFunc(l.live, isLasting) {
		all.Living++
	}
}

// withoutDead removes the stale lapses that only repeat the wait for a deregistration. If the instance has come back
// after that, its stale lapse stays as the delay of that write, but is no harm of its own.
func withoutDead(stale, others []*account.Lapse) []*account.Lapse {
	others = slices.DeleteFunc(slices.Clone(others), func(l *account.Lapse) bool {
		return l.Kind != account.Dead || !l.Listing.IsDeregistered
	})
	return slices.DeleteFunc(stale, func(l *account.Lapse) bool {
		next := sort.Search(len(others), func(i int) bool { return others[i].From > l.From })
		isCovered := next > 0 && others[next-1].To >= l.To
		l.Listing.IsLate = l.Listing.IsLate && !isCovered
		return isCovered && others[next-1].Listing.AwaitsWrite
	})
}

func (all *Lists) followPersistent(in history.Input) {
	m := allowed.Of(in)
	followers := followersOf(in, track.Of(in, false), in.Design().PathOf(false))
	down := map[facts.InstanceID][]facts.Span{}
	for _, s := range history.ServersOf(in) {
		down[s.ID] = s.Down
		if len(followers[s.ID.Service]) > 0 && !s.ID.Service.IsSteady() {
			all.ServersDown += len(s.Down)
		}
	}
	for i := range m.Instances(false) {
		for _, f := range followers[i.ID.Service] {
			f.begin(i.ID)
			all.Lapses = append(all.Lapses, f.againstWrites(m, i)...)
			all.Lapses = append(all.Lapses, f.during(account.DeadHealthy, isHealthy, down[i.ID])...)
		}
	}
}

// listFollower finds the lapses of one viewer of one service, for one instance after another.
type listFollower struct {
	track.Viewer
	in   history.Input
	path account.Path
	// longGap is the longest time between two lists that does not end a lapse: Bounds.Sync, or twice the observers'
	// interval or the median one if lists are rare.
	longGap time.Duration
	// skips is set if the client has left entries out of some list.
	skips bool
	// emptyAnswers are those of Viewer.FromLeader without any instance.
	emptyAnswers []*facts.View

	id    facts.InstanceID
	track track.Track
}

func followersOf(in history.Input, viewers track.Viewers, path account.Path) map[model.Service][]*listFollower {
	all := map[model.Service][]*listFollower{}
	for service, ofService := range viewers {
		for _, v := range ofService {
			gaps := []time.Duration{0}
			for i := 1; i < len(v.Lists); i++ {
				gaps = append(gaps, v.Lists[i].Asked-v.Lists[i-1].Asked)
			}
			slices.Sort(gaps)
			all[service] = append(all[service], &listFollower{
				Viewer: v, in: in, path: path, emptyAnswers: slices.DeleteFunc(slices.Clone(v.FromLeader), hasEntries),
				longGap: max(in.Bounds.Sync, 2*reach.Of(in).Load.ObserveInterval, 2*facts.Percentile(gaps, 50)),
				skips:   slices.ContainsFunc(v.Lists, func(list *facts.View) bool { return len(list.Skipped) > 0 }),
			})
		}
	}
	return all
}

func (f *listFollower) begin(id facts.InstanceID) {
	f.id = id
	f.track = f.Track(id.Key)
}

func hasEntries(v *facts.View) bool { return len(v.Listed) > 0 }

func isAbsent(p *track.Phase) bool    { return p.Entry == nil }
func isListed(p *track.Phase) bool    { return p.Entry != nil }
func isHealthy(p *track.Phase) bool   { return p.Entry != nil && p.Entry.Healthy }
func isUnhealthy(p *track.Phase) bool { return p.Entry != nil && !p.Entry.Healthy }

// againstLife compares the presence and the health of an ephemeral instance with its life.
func (f *listFollower) againstLife(l life) []*account.Lapse {
	ended := facts.Extended(slices.Concat(l.dead, l.gone), 1) // a deregistration that is retried continues its failure
	dead := append(f.during(account.Dead, isListed, ended), f.during(account.DeadHealthy, isHealthy, ended)...)
	for _, d := range dead {
		d.Listing.Due = d.Listing.Since + f.in.Bounds.RemovedAfter + f.in.Bounds.ExpirySlack
		if gone := d.Listing.Last.During().Among(l.gone); len(gone) > 0 {
			d.Listing.Due = min(d.Listing.Due, gone[0].From+f.in.Bounds.Sync)
			d.Listing.IsDeregistered = true
		}
		d.Listing.AwaitsWrite = d.Listing.AwaitsWrite && d.Listing.IsDeregistered
		d.Listing.IsLate = d.Listing.Last.Asked >= d.Listing.Due
	}
	var unreachable []facts.Span
	for _, live := range l.live {
		unreachable = append(unreachable, live.Within(history.PlacesOf(f.in).Cuts(f.Name, l.owner))...)
	}
	// Consul's client leaves unhealthy entries out, and merges duplicates, which other consumers would get.
	mayBeUnhealthy := func(p *track.Phase) bool { return isUnhealthy(p) || isAbsent(p) && f.skips }
	unhealthy := f.follow(account.Unhealthy, mayBeUnhealthy, func(p *track.Phase, v *facts.View) (facts.Span, bool) {
		period, isWrong := periodOf(v, l.healthy)
		return period, isWrong && (p.Entry != nil || v.Skips(f.id.Key, false))
	})
	duplicated := f.follow(account.Duplicated, func(p *track.Phase) bool { return p.IsDuplicated || f.skips },
		func(p *track.Phase, v *facts.View) (facts.Span, bool) {
			return facts.Span{To: facts.Never}, p.IsDuplicated || v.Skips(f.id.Key, true)
		})
	for _, d := range duplicated { // no delay explains them
		d.Listing.IsLate, d.Listing.AwaitsWrite = true, false
	}
	return slices.Concat(dead, unhealthy, duplicated, f.during(account.Missing, isAbsent, l.live),
		f.ofEmptyAnswers(l.live), f.during(account.Unreachable, isHealthy, unreachable))
}

// ofEmptyAnswers returns a lapse for each empty answer from the leader that lacks a live instance, although the node's
// own last list had it. It lasts until the node's next list.
func (f *listFollower) ofEmptyAnswers(live []facts.Span) (all []*account.Lapse) {
	for _, v := range f.emptyAnswers {
		period, isLive := periodOf(v, live)
		if n := f.track.At(v.Asked); !isLive || n >= 0 && f.track[n].Entry == nil {
			continue
		}
		l := f.newLapse(account.Missing, v, period.From)
		l.Listing.Last, l.Listing.IsLate = v, v.Asked >= l.Listing.Due
		next := sort.Search(len(f.Lists), func(i int) bool { return f.Lists[i].Asked > v.Answered })
		if next < len(f.Lists) && f.adjoins(v, f.Lists[next].Asked) {
			l.To = min(f.Lists[next].Answered, period.To)
		}
		all = append(all, l)
	}
	return all
}

// againstWrites finds the lists that show a state which an acknowledged write has replaced, with a lapse for each first
// such write. The lists of an instance that is written often can be behind all the time, although each write appears
// soon. The life of an ephemeral instance decides about its absence.
func (f *listFollower) againstWrites(m *allowed.Model, i *allowed.Instance) []*account.Lapse {
	isCompared := func(p *track.Phase) bool { return p.Entry != nil || !i.IsEphemeral }
	found := f.follow(account.Stale, isCompared, func(p *track.Phase, v *facts.View) (facts.Span, bool) {
		if m.Written(i, v.Asked, v.Answered).Admit(p.Entry) {
			return facts.Span{}, false
		}
		since, wasWritten := m.FirstMissed(i, p.Entry, v.Answered)
		if !wasWritten {
			since = p.Lists[0].Answered
		}
		return facts.Span{From: since, To: facts.Never}, wasWritten || !i.IsEphemeral
	})
	if design := f.in.Design(); design.UpdatesNeedRaft && len(f.in.Record(false).Views) > 0 {
		for _, l := range found { // Distro is not to blame for a list that lacks an update
			isMissed := func(a facts.Action) bool { return a.Call == model.Update && a.Returned == l.Listing.Since }
			if slices.ContainsFunc(i.Overrides.Writes, isMissed) {
				l.Path = design.PathOf(false)
			}
		}
	}
	return found
}

// during returns the lapses in which some entries were listed in some periods.
func (f *listFollower) during(kind account.Kind, shows func(*track.Phase) bool, periods []facts.Span) []*account.Lapse {
	if len(periods) == 0 {
		return nil
	}
	return f.follow(kind, shows, func(_ *track.Phase, v *facts.View) (facts.Span, bool) { return periodOf(v, periods) })
}

// periodOf returns the period in which a list lies entirely, if there is one.
func periodOf(v *facts.View, periods []facts.Span) (_ facts.Span, found bool) {
	if !facts.Within(periods, v.Asked, v.Answered) {
		return facts.Span{}, false
	}
	around := facts.Span{From: v.Asked, To: v.Asked}.Among(periods)
	return around[len(around)-1], true
}

// follow returns the lapses of one kind. shows selects the phases that may be wrong, and wrongIn says whether a list of
// such a phase is, and in which period its state is wrong. Nothing is known about a long gap between two lists, so that
// ends a lapse. So does a subscriber's absence.
func (f *listFollower) follow(
	kind account.Kind, shows func(*track.Phase) bool, wrongIn func(*track.Phase, *facts.View) (facts.Span, bool),
) (all []*account.Lapse) {
	var open *account.Lapse
	var until time.Duration // when the state of the open lapse ceases to be wrong
	var before *facts.View
	for n := range f.track {
		p := &f.track[n]
		isSuspect := shows(p)
		for _, v := range p.Lists {
			period, isWrong := facts.Span{}, false
			if isSuspect {
				period, isWrong = wrongIn(p, v)
			}
			isNear := before != nil && f.adjoins(before, v.Asked)
			previous := open
			if open != nil && isNear {
				open.To = max(open.From, min(v.Answered, until))
				open.Listing.EndsUnseen = false
			}
			isOfOtherPeriod := open != nil && open.Listing.Since != period.From
			if !isWrong || !isNear || isOfOtherPeriod {
				open = nil
			}
			if isWrong && open == nil {
				open = f.newLapse(kind, v, period.From)
				skipsWrite := previous != nil && previous.Listing.Since < period.From
				open.Listing.AwaitsWrite = before == nil || before.Asked < period.From || skipsWrite
				if isNear && open.Listing.AwaitsWrite {
					open.From = max(period.From, cmp.Or(previous, &account.Lapse{}).From)
				}
				all = append(all, open)
			}
			if isWrong {
				until = period.To
				open.Listing.Last, open.Listing.EndsUnseen = v, true
				open.Listing.IsLate = v.Asked >= open.Listing.Due
			}
			before = v
			if !isSuspect {
				before = p.Last()
				break
			}
		}
	}
	if open != nil {
		open.ToTheEnd = until >= f.in.End() && f.adjoins(before, f.in.End())
	}
	for _, l := range all {
		if f.IsSubscriber() {
			l.Nodes = []string{l.Listing.Last.Sender}
		}
	}
	return all
}

// newLapse returns a lapse that begins with a list, whose state has been wrong since a moment.
func (f *listFollower) newLapse(kind account.Kind, first *facts.View, since time.Duration) *account.Lapse {
	l := listLapse(f.in, f.Name, f.IsSubscriber(), f.id.Service, f.id.Key.String())
	l.Path, l.Kind = f.path, kind
	l.From, l.To = first.Answered, first.Answered
	l.Listing.Since, l.Listing.Due = since, since+f.in.Bounds.Sync
	return l
}

// listLapse returns a lapse that has only its track.
func listLapse(
	in history.Input, viewer string, isSubscriber bool, service model.Service, instance string,
) *account.Lapse {
	l := &account.Lapse{
		Row: account.Row{Use: account.Lists}, Place: account.AtSubscriber, Viewer: viewer,
		Zone: history.PlacesOf(in).ZoneOf(viewer),
		Listing: account.Listing{
			Service: service, Instance: instance, IsPinned: service.IsSteady() || model.IsPinned(viewer),
		},
	}
	if !isSubscriber {
		l.Place = account.AtNode
	} else if in.HasApplications() {
		l.Place = account.AtConsumer
	}
	return l
}

// adjoins reports whether a list says what the viewer had until a later moment: the gap is not long, and the viewer has
// not left in it.
func (f *listFollower) adjoins(v *facts.View, moment time.Duration) bool {
	return moment-v.Answered <= f.longGap && !v.PrecedesAbsence
}
