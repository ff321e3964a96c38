package checker

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/base/words"
	"muster/model"
)

// serviceLists judges the lists of services and the settings of each, in a stable majority. A service must be listed
// while it has an instance, and for a minute after it was created or changed. It must be gone once it was deleted, or
// has been empty for over two minutes. In between, either is right. Of two clients that create a service, only one may
// succeed. Namespaces and switches are judged too; see checkNamespaces and checkSwitch.
func serviceLists(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: Services, Guarantee: fmt.Sprintf(
		"Within %s after a write, every node lists the services that have instances or were created, with their "+
			"settings, and no service that was deleted or has been empty for %s. This applies to a majority "+
			"that has had time to notice its last change. A service is never created twice, even during a fault. "+
			"Namespaces are listed from their creation to their deletion, within the same bounds.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.EmptyService))}
	m := in.registry()
	a := &serviceAudit{m: m, coverage: counter{Unit: "list"}, wrong: wrongViews{verdict: &verdict}}
	a.rules, a.excused = widenings(in, Services, "service")
	for _, o := range in.operations() {
		switch o.Invoked.Call {
		case model.CreateService, model.UpdateService:
			a.tried, a.written = true, a.written || o.Completed.Phase == model.OK
		case model.ListServices, model.DescribeService:
			a.checkRead(o)
		}
	}
	for _, service := range m.names {
		if first, second := m.services[service].createdTwice(); second != nil {
			a.wrong.addOfService(view{
				Node: second.Node, Client: second.Client, Op: second.Op, Answered: second.Returned,
			},
				service, "let %s create %s, which %s had created at %s",
				second.Client, service, first.Client, words.Seconds(first.Returned))
		}
	}
	a.wrongServices = a.wrong.lists
	a.namespaces = m.checkNamespaces(in, &a.wrong, &a.coverage)
	a.wrongNamespaces = a.wrong.lists - a.wrongServices
	m.checkSwitch(in, &a.wrong, &a.coverage)
	return a.coverage.addTo(a.excused.addTo(a.word(verdict)))
}

// serviceAudit counts the right, excused and wrong answers about services.
type serviceAudit struct {
	m        *registryModel
	coverage counter
	wrong    wrongViews
	// rules are the tolerances for a missing instance.
	rules   []granted[widening]
	excused *excuses[*check]
	// found and gone count the services that were rightly listed and absent, and namespaces does both for namespaces.
	found, gone, described, namespaces int
	wrongServices, wrongNamespaces     int
	// tried is set if a client has sent a write of a service, and written if one has succeeded.
	tried, written bool
}

// excusesAbsence reports whether a service need not be in a view, because tolerances excuse the absence
// of all its instances. It then counts that.
func (a *serviceAudit) excusesAbsence(service model.Service, v view) bool {
	m := a.m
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
			} else if n == len(a.rules) {
				return false
			}
			a.rules[n].rule.widen(&c, &widened)
			last = max(last, n)
		}
	}
	if last >= 0 {
		id := instanceID{Service: service}
		evidence := viewEvidence(v, id, "lacks the service %s", service)
		evidence.Instance = ""
		a.excused.count(excusedCase{tolerance: a.rules[last].tolerance, id: id}, evidence)
	}
	return last >= 0
}

// checkRead checks a list or a description of services, if it comes from a stable majority.
func (a *serviceAudit) checkRead(o *model.Operation) {
	m, v := a.m, viewOf(o)
	if !a.coverage.count(m.current(v) && m.stable(v) && m.always(v.During(), (*epoch).undivided)) {
		return
	}
	switch s := m.services[v.Service]; {
	case o.Completed.Phase != model.OK:
		refused := o.Completed.Status != 0 // a request without an answer is for Available
		if refused && s != nil && m.exists(s, v) != "" && !a.excusesAbsence(v.Service, v) {
			a.wrong.addOfService(v, v.Service, "does not describe the service, but %s: %s",
				m.exists(s, v), o.Completed.Error)
		}
	case o.Invoked.Call == model.DescribeService:
		a.described++
		if why := s.wrongSettings(o.Completed.Settings, v.During()); why != "" {
			a.wrong.addOfService(v, v.Service, "%s", why)
		}
	default:
		a.checkList(v, o.Completed.Names)
	}
}

// checkList checks the names in a list of services.
func (a *serviceAudit) checkList(v view, names []string) {
	m := a.m
	for _, service := range m.names {
		if service.Scope() != v.Service {
			continue
		}
		s, at := m.services[service], slices.Index(names, service.Name)
		exists, ended := m.exists(s, v), m.ended(s, v.During())
		switch {
		case at >= 0 && slices.Contains(names[at+1:], service.Name):
			a.wrong.addOfService(v, service, "lists the service %s twice", service)
		case at < 0 && exists != "" && a.excusesAbsence(service, v):
		case at < 0 && exists != "":
			a.wrong.addOfService(v, service, "does not list the service %s, but %s", service, exists)
		case at >= 0 && ended != "":
			a.wrong.addOfService(v, service, "lists the service %s, but %s", service, ended)
		case exists != "":
			a.found++
		case ended != "":
			a.gone++
		}
	}
}

// word concludes the verdict from the counts.
func (a *serviceAudit) word(verdict Verdict) Verdict {
	switch {
	case a.wrongServices > 0:
		return verdict.violated(CauseWrongData,
			"services are listed or described wrongly, in %s", words.Counted(a.wrongServices, "case"))
	case a.wrongNamespaces > 0:
		return verdict.violated(CauseWrongScope, "namespaces are listed wrongly, in %s",
			words.Counted(a.wrongNamespaces, "case"))
	case a.wrong.lists > 0:
		return verdict.violated(CauseStale, "a switch has the wrong value, in %s", words.Counted(a.wrong.lists, "case"))
	case a.namespaces > 0 && a.found == 0 && !a.tried:
		return verdict.holds("namespaces were correctly listed or absent %s", words.Counted(a.namespaces, "time"))
	case a.tried && !a.written:
		return verdict.undecided(CauseNothingToJudge, "no service could be created or changed")
	case a.found == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no list of a stable majority covered a service that had to exist")
	}
	return verdict.holds("services were correctly listed %s and correctly absent %s, and %s matched",
		words.Counted(a.found, "time"), words.Counted(a.gone, "time"), words.Counted(a.described, "description"))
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
