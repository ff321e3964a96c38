package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// serviceLists judges the lists of services and the settings of each, in a stable majority. A service must be listed
// while it has an instance, and for a minute after it was created or changed. It must be gone once it was deleted, or
// has been empty for over two minutes. In between, either is right. Of two clients that create a service, only one may
// succeed. Namespaces and switches are judged too; see checkNamespaces and checkSwitch.
func serviceLists(_ context.Context, in Input) Verdict {
	coverage := Coverage{Unit: "list"}
	rules := slices.DeleteFunc(in.registry().widenings(in), func(rule widening) bool {
		return slices.Contains([]Tolerance{FormerMember, PinnedClient, ClientTimeout}, rule.tolerance)
	})
	losses := newTally(in, &listProperty{property: NoLoss}, rules)
	losses.excused.noun = "service"
	return coverage.addTo(losses.excused.addTo(judgeServices(in, &coverage, losses)))
}

// excusesAbsence reports whether a service need not be in a view, because the tolerances of losses excuse the absence
// of all its instances. It then counts that.
func (m *registryModel) excusesAbsence(losses *tally, service model.Service, v view) bool {
	s, last := m.services[service], -1
	if !slices.Contains(s.settingsAt(reading{span: v.During()}), nil) {
		return false
	}
	v.Service = service
	for _, i := range s.instances {
		c := m.newCheck(i, m.listOf(v, i.ephemeral))
		widened := c.allowed
		for n := 0; ; n++ {
			if must, _ := c.exists(widened); !must {
				break
			} else if n == len(losses.rules) {
				return false
			}
			losses.rules[n].widen(&c, &widened)
			last = max(last, n)
		}
	}
	if last >= 0 {
		id := instanceID{Service: service}
		evidence := viewEvidence(v, id, "lacks the service %s", service)
		evidence.Instance = ""
		losses.excused.count(excusedCase{tolerance: losses.rules[last].tolerance, id: id}, evidence)
	}
	return last >= 0
}

// judgeServices judges the services. losses holds the tolerances for a missing instance.
func judgeServices(in Input, coverage *Coverage, losses *tally) Verdict {
	verdict := Verdict{Property: Services, Guarantee: fmt.Sprintf(
		"Within %s after a write, every node lists the services that have instances or were created, with their "+
			"settings, and no service that was deleted or has been empty for %s. This applies to a majority "+
			"that has had time to notice its last change. A service is never created twice, even during a fault. "+
			"Namespaces are listed from their creation to their deletion, within the same bounds.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.EmptyService))}
	m := in.registry()
	found, gone, described, wrong := 0, 0, 0, wrongViews{verdict: &verdict}
	tried, written := false, false
	for _, o := range in.operations() {
		call := o.Invoked.Call
		if call == model.CreateService || call == model.UpdateService {
			tried, written = true, written || o.Completed.Phase == model.OK
		}
		if call != model.ListServices && call != model.DescribeService {
			continue
		}
		v := viewOf(o)
		if !coverage.count(m.current(v) && m.stable(v) && m.always(v.During(), (*epoch).undivided)) {
			continue
		}
		if o.Completed.Phase != model.OK {
			// A request without an answer is for Available.
			if s := m.services[v.Service]; s != nil && o.Completed.Status != 0 && m.exists(s, v) != "" &&
				!m.excusesAbsence(losses, v.Service, v) {
				wrong.addOfService(v, v.Service, "does not describe the service, but %s: %s",
					m.exists(s, v), o.Completed.Error)
			}
			continue
		}
		if call == model.DescribeService {
			described++
			if why := m.services[v.Service].wrongSettings(o.Completed.Settings, v.During()); why != "" {
				wrong.addOfService(v, v.Service, "%s", why)
			}
			continue
		}
		for _, service := range m.names {
			if service.Scope() != v.Service {
				continue
			}
			s, at := m.services[service], slices.Index(o.Completed.Names, service.Name)
			exists, ended := m.exists(s, v), m.ended(s, v.During())
			switch {
			case at >= 0 && slices.Contains(o.Completed.Names[at+1:], service.Name):
				wrong.addOfService(v, service, "lists the service %s twice", service)
			case at < 0 && exists != "" && m.excusesAbsence(losses, service, v):
			case at < 0 && exists != "":
				wrong.addOfService(v, service, "does not list the service %s, but %s", service, exists)
			case at >= 0 && ended != "":
				wrong.addOfService(v, service, "lists the service %s, but %s", service, ended)
			case exists != "":
				found++
			case ended != "":
				gone++
			}
		}
	}
	for _, service := range m.names {
		if first, second := m.services[service].createdTwice(); second != nil {
			wrong.addOfService(view{Node: second.Node, Client: second.Client, Op: second.Op, Answered: second.Returned},
				service, "let %s create %s, which %s had created at %s",
				second.Client, service, first.Client, words.Seconds(first.Returned))
		}
	}
	wrongServices := wrong.lists
	namespaces := m.checkNamespaces(in, &wrong, coverage)
	wrongNamespaces := wrong.lists - wrongServices
	m.checkSwitch(in, &wrong, coverage)
	switch {
	case wrongServices > 0:
		return verdict.violated(CauseWrongData,
			"services are listed or described wrongly, in %s", words.Counted(wrongServices, "case"))
	case wrongNamespaces > 0:
		return verdict.violated(CauseWrongScope, "namespaces are listed wrongly, in %s",
			words.Counted(wrongNamespaces, "case"))
	case wrong.lists > 0:
		return verdict.violated(CauseStale, "a switch has the wrong value, in %s", words.Counted(wrong.lists, "case"))
	case namespaces > 0 && found == 0 && !tried:
		return verdict.holds("namespaces were correctly listed or absent %s", words.Counted(namespaces, "time"))
	case tried && !written:
		return verdict.undecided(CauseNothingToJudge, "no service could be created or changed")
	case found == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no list of a stable majority covered a service that had to exist")
	}
	return verdict.holds("services were correctly listed %s and correctly absent %s, and %s matched",
		words.Counted(found, "time"), words.Counted(gone, "time"), words.Counted(described, "description"))
}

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

// addOfService is like add for a view that is wrong about a whole service, or about none.
func (a *wrongViews) addOfService(v view, service model.Service, format string, arguments ...any) {
	before := len(a.verdict.Evidence)
	a.add(v, instanceID{Service: service}, format, arguments...)
	if len(a.verdict.Evidence) > before {
		a.verdict.Evidence[before].Instance = ""
		if service == (model.Service{}) {
			a.verdict.Evidence[before].Service = nil
		}
	}
}
