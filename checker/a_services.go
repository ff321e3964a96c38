package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// createdTwice returns two acknowledged creations between which the service cannot have been deleted or expired; nil if
// there are none.
func (s *serviceModel) createdTwice() (first, second *action) {
	for i := range s.settings.writes {
		w := &s.settings.writes[i]
		if w.Call != model.CreateService || !w.Acknowledged() {
			continue
		}
		if first != nil {
			both := span{From: first.Invoked, To: max(first.Returned, w.Returned)}
			deletes := func(a action) bool {
				return a.Call == model.DeleteService && a.Invoked <= both.To && a.Effective() >= both.From
			}
			if both.Length() < s.vacant.retained && !slices.ContainsFunc(s.settings.writes, deletes) {
				return first, w
			}
		}
		first = w
	}
	return nil, nil
}

// exists explains why a service must exist in a view; "" if it need not.
func (m *registryModel) exists(s *serviceModel, v view) string {
	switch during := (reading{span: v.During()}); {
	case facts.Within(s.occupied, v.Asked, v.Answered),
		slices.ContainsFunc(s.instances, func(i *instanceModel) bool { return m.has(v, i) }):
		return "it has instances"
	case !slices.Contains(s.settingsAt(during), nil):
		writes, _ := s.settings.possible(during)
		return fmt.Sprintf("%s wrote it at %s", writes[0].Client, words.Seconds(writes[0].Returned))
	}
	return ""
}

// ended explains why a service must not exist during a period; "" if it may.
func (m *registryModel) ended(s *serviceModel, during span) string {
	writes, _ := s.settings.possible(reading{span: during})
	if len(s.instances) == 0 && len(writes) > 0 &&
		!slices.ContainsFunc(writes, func(w *action) bool { return w.Call != model.DeleteService }) {
		return fmt.Sprintf("%s deleted it at %s", writes[0].Client, words.Seconds(writes[0].Returned))
	}
	// A restart resets the cleaner's clock, so the whole wait must be free of faults.
	idle := span{From: during.From - m.bounds.EmptyService, To: during.To}
	if idle.From < 0 || !s.writtenBy(idle.From) || !m.calm(idle) {
		return ""
	}
	busy := func(actions []action, since time.Duration) bool {
		for _, a := range slices.Backward(actions[:facts.Sent(actions, idle.To)]) { // the latest usually decides
			openWrite := !a.Acknowledged() && a.Call != model.Heartbeat
			if a.Returned >= since || openWrite {
				return true
			}
		}
		return false
	}
	if busy(s.settings.writes, idle.From) || slices.ContainsFunc(s.instances, func(i *instanceModel) bool {
		return busy(i.actions, idle.From) || !i.absent(span{From: idle.From + m.bounds.Sync, To: idle.To})
	}) {
		return ""
	}
	return "it has been empty since before " + words.Seconds(idle.From)
}

// wrongSettings explains why a service, which may be nil, cannot have some settings during a period; "" if it can.
func (s *serviceModel) wrongSettings(shown *model.ServiceSettings, during span) string {
	possible := []*model.ServiceSettings{nil}
	if s != nil {
		possible = s.settingsAt(reading{span: during})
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
	for _, key := range sortedKeys(settings.Metadata, strings.Compare) {
		pairs = append(pairs, fmt.Sprintf("%s: %q", key, settings.Metadata[key]))
	}
	return fmt.Sprintf("threshold %v {%s}", settings.ProtectThreshold, strings.Join(pairs, ", "))
}

// writtenBy reports whether a client had written the service or one of its instances by the given time. s may be nil.
func (s *serviceModel) writtenBy(moment time.Duration) bool {
	if s == nil {
		return false
	}
	return facts.Sent(s.settings.writes, moment) > 0 ||
		slices.ContainsFunc(s.instances, func(i *instanceModel) bool { return facts.Sent(i.actions, moment) > 0 })
}

// settingsAt returns the settings that a service can have in a period. nil stands for none: they were never set, the
// service was deleted, or it expired while it was empty.
func (s *serviceModel) settingsAt(read reading) (all []*model.ServiceSettings) {
	writes, none := s.settings.possible(read)
	for _, w := range writes {
		if w.Call == model.DeleteService {
			none = true
			continue
		}
		all = append(all, w.Settings)
		none = none || s.vacant.mayExpire(w.Invoked, span{From: w.Invoked, To: read.To})
	}
	if none {
		all = append(all, nil)
	}
	return all
}
