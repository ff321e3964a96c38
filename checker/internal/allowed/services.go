package allowed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/words"
)

// CreatedTwice returns two acknowledged creations between which the service cannot have been deleted or expired; nil if
// there are none.
func (s *Service) CreatedTwice() (first, second *facts.Action) {
	for i := range s.Settings.Writes {
		w := &s.Settings.Writes[i]
		if w.Call != model.CreateService || !w.Acknowledged() {
			continue
		}
		if first != nil {
			both := facts.Span{From: first.Invoked, To: max(first.Returned, w.Returned)}
			deletes := func(a facts.Action) bool {
				return a.Call == model.DeleteService && a.Invoked <= both.To && a.Effective() >= both.From
			}
			if both.Length() < s.vacancy.retention && !slices.ContainsFunc(s.Settings.Writes, deletes) {
				return first, w
			}
		}
		first = w
	}
	return nil, nil
}

// Exists explains why a service must exist in a view; "" if it need not.
func (m *Model) Exists(s *Service, v facts.View) string {
	switch during := (Reading{Span: v.During()}); {
	case facts.Within(s.occupiedPeriods, v.Asked, v.Answered),
		slices.ContainsFunc(s.Instances, func(i *Instance) bool { return m.Has(v, i) }):
		return "it has instances"
	case !slices.Contains(s.SettingsAt(during), nil):
		writes, _ := s.Settings.Possible(during)
		return fmt.Sprintf("%s wrote it at %s", writes[0].Client, words.Seconds(writes[0].Returned))
	}
	return ""
}

// Ended explains why a service must not exist during a period; "" if it may.
func (m *Model) Ended(s *Service, during facts.Span) string {
	writes, _ := s.Settings.Possible(Reading{Span: during})
	if len(s.Instances) == 0 && len(writes) > 0 &&
		!slices.ContainsFunc(writes, func(w *facts.Action) bool { return w.Call != model.DeleteService }) {
		return fmt.Sprintf("%s deleted it at %s", writes[0].Client, words.Seconds(writes[0].Returned))
	}
	// A restart resets the cleaner's clock, so the whole wait must be free of faults.
	idle := facts.Span{From: during.From - m.Bounds.EmptyService, To: during.To}
	if idle.From < 0 || !s.WrittenBy(idle.From) || !m.Calm(idle) {
		return ""
	}
	busy := func(actions []facts.Action, since time.Duration) bool {
		for _, a := range slices.Backward(actions[:facts.Sent(actions, idle.To)]) { // the latest usually decides
			openWrite := !a.Acknowledged() && a.Call != model.Heartbeat
			if a.Returned >= since || openWrite {
				return true
			}
		}
		return false
	}
	if busy(s.Settings.Writes, idle.From) || slices.ContainsFunc(s.Instances, func(i *Instance) bool {
		return busy(i.Actions, idle.From) || !i.isAbsent(facts.Span{From: idle.From + m.Bounds.Sync, To: idle.To})
	}) {
		return ""
	}
	return "it has been empty since before " + words.Seconds(idle.From)
}

// WrongSettings explains why a service, which may be nil, cannot have some settings during a period; "" if it can.
func (s *Service) WrongSettings(shown *model.ServiceSettings, during facts.Span) string {
	possible := []*model.ServiceSettings{nil}
	if s != nil {
		possible = s.SettingsAt(Reading{Span: during})
	}
	orNone := func(settings *model.ServiceSettings) model.ServiceSettings {
		if settings == nil {
			return model.ServiceSettings{}
		}
		return *settings
	}
	got := orNone(shown)
	var texts []string
	for _, settings := range possible {
		written := orNone(settings)
		if float32(written.ProtectThreshold) == float32(got.ProtectThreshold) &&
			maps.Equal(written.Metadata, got.Metadata) {
			return ""
		}
		texts = append(texts, settingsText(written))
	}
	return fmt.Sprintf("describes the service with %s, but it must have %s",
		settingsText(got), strings.Join(texts, " or "))
}

func settingsText(settings model.ServiceSettings) string {
	var pairs []string
	for _, key := range facts.SortedKeys(settings.Metadata, strings.Compare) {
		pairs = append(pairs, fmt.Sprintf("%s: %q", key, settings.Metadata[key]))
	}
	return fmt.Sprintf("threshold %v {%s}", settings.ProtectThreshold, strings.Join(pairs, ", "))
}

// WrittenBy reports whether a client had written the service or one of its instances by the given time. s may be nil.
func (s *Service) WrittenBy(moment time.Duration) bool {
	if s == nil {
		return false
	}
	return facts.Sent(s.Settings.Writes, moment) > 0 ||
		slices.ContainsFunc(s.Instances, func(i *Instance) bool { return facts.Sent(i.Actions, moment) > 0 })
}

// SettingsAt returns the settings that a service can have in a period. nil stands for none: they were never set, the
// service was deleted, or it expired while it was empty.
func (s *Service) SettingsAt(read Reading) (all []*model.ServiceSettings) {
	writes, none := s.Settings.Possible(read)
	for _, w := range writes {
		if w.Call == model.DeleteService {
			none = true
			continue
		}
		all = append(all, w.Settings)
		none = none || s.vacancy.mayExpire(w.Invoked, facts.Span{From: w.Invoked, To: read.To})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// LastDue returns when the last write of a service or of its instances was acknowledged that is due at a moment, or 0.
func (m *Model) LastDue(service model.Service, at time.Duration) (last time.Duration) {
	s := cmp.Or(m.Services[service], &Service{})
	horizon := m.ReplicatedBefore(at)
	for _, a := range s.Settings.answers {
		if a.at < horizon {
			last = a.at
		}
	}
	for _, i := range s.Instances {
		if n, _ := slices.BinarySearch(i.ackTimes, horizon); n > 0 {
			last = max(last, i.ackTimes[n-1])
		}
	}
	return last
}
