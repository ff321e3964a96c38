package lists

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Services judges the lists of services and the settings of each, in a stable majority. A service must be listed
// while it has an instance, and for a minute after it was created or changed. It must be gone once it was deleted, or
// has been empty for over two minutes. In between, either is right. Of two clients that create a service, only one may
// succeed. Namespaces and switches are judged too; see checkNamespaces and checkSwitch.
//
//	its instances   |========|<- EmptyService ->|
//	the service      listed       either          gone
func Services(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Services, Guarantee: fmt.Sprintf(
		"Within %s after a write, every node lists the services that have instances or were created, with their "+
			"settings, and no service that was deleted or has been empty for %s. This applies to a majority "+
			"that has had time to notice its last change. A service is never created twice, even during a fault. "+
			"Namespaces are listed from their creation to their deletion, within the same bounds.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.EmptyService))}
	m := allowed.Of(in)
	a := &serviceAudit{
		in: in, m: m, coverage: conclude.Counting("list"), wrong: conclude.WrongViews{Verdict: &result}}
	a.rules, a.excused = tolerance.Services.Widenings(in, "service")
	for _, o := range in.Operations() {
		switch o.Invoked.Call {
		case model.CreateService, model.UpdateService:
			a.tried, a.written = true, a.written || o.Completed.Phase == model.OK
		case model.ListServices, model.DescribeService:
			a.checkRead(o)
		}
	}
	for _, service := range m.ServiceNames {
		if first, second := m.Services[service].CreatedTwice(); second != nil {
			a.addWrong(facts.View{
				Node: second.Node, Client: second.Client, Op: second.Op, Answered: second.Returned,
			},
				service, "let %s create %s, which %s had created at %s",
				second.Client, service, first.Client, words.Seconds(first.Returned))
		}
	}
	a.wrongServices = a.wrong.Lists
	a.namespaces = a.checkNamespaces()
	a.wrongNamespaces = a.wrong.Lists - a.wrongServices
	a.checkSwitch()
	result.Incidents = append(result.Incidents, a.delays.Incidents()...)
	return a.coverage.AddTo(a.excused.AddTo(a.word(result)))
}

// serviceAudit counts the right, excused and wrong answers about services.
type serviceAudit struct {
	in       history.Input
	m        *allowed.Model
	delays   incident.Tracker[serviceRead]
	coverage conclude.Counter
	wrong    conclude.WrongViews
	// rules are the tolerances for a missing instance.
	rules   []tolerance.NamedRule[tolerance.Widening]
	excused *tolerance.Excuses[*allowed.Check]
	// found and gone count the services that were rightly listed and absent, and namespaces does both for namespaces.
	found, gone, described, namespaces int
	wrongServices, wrongNamespaces     int
	// tried is set if a client has sent a write of a service, and written if one has succeeded.
	tried, written bool
}

// excusesAbsence reports whether a service need not be in a view, because tolerances excuse the absence
// of all its instances. It then counts that.
func (a *serviceAudit) excusesAbsence(service model.Service, v facts.View) bool {
	m := a.m
	s, last := m.Services[service], -1
	if !slices.Contains(s.SettingsAt(allowed.Reading{Span: v.During()}), nil) {
		return false
	}
	v.Service = service
	for _, i := range s.Instances {
		c := m.NewCheck(i, m.ListOf(v, i.IsEphemeral))
		widened := c.States
		for n := 0; ; n++ {
			if must, _ := c.Exists(widened); !must {
				break
			} else if n == len(a.rules) {
				return false
			}
			a.rules[n].Rule.Widen(&c, &widened)
			last = max(last, n)
		}
	}
	if last >= 0 {
		id := facts.InstanceID{Service: service}
		evidence := conclude.ViewEvidence(v, id, "lacks the service %s", service)
		evidence.Instance = ""
		a.excused.Count(tolerance.Case{Tolerance: a.rules[last].Tolerance, ID: id}, evidence)
	}
	return last >= 0
}

// serviceRead identifies one node's answers to one call about a service, a namespace or the switch.
type serviceRead struct {
	call  model.Call
	node  string
	about model.Service
}

func (a *serviceAudit) addRight(v facts.View, about model.Service) {
	a.delays.Right(serviceRead{v.Call, v.Node, about}, v.Asked)
}

// addStale counts an answer that misses a write, which was acknowledged at the given time.
func (a *serviceAudit) addStale(
	v facts.View, about model.Service, written time.Duration, format string, arguments ...any,
) {
	deadline := incident.After(a.in, "a write", written, facts.BoundSync).OrRecovery(a.in, v.Asked)
	a.delays.BehindOrUndone(serviceRead{v.Call, v.Node, about}, deadline, "served old services or settings",
		a.wrong.AddOfService(v, about, format, arguments...))
}

// addWrong counts an answer that no delay explains.
func (a *serviceAudit) addWrong(v facts.View, about model.Service, format string, arguments ...any) {
	e := a.wrong.AddOfService(v, about, format, arguments...)
	a.wrong.Verdict.Incidents = append(a.wrong.Verdict.Incidents, incident.Of(verdict.Wrong, e))
}

// checkRead checks a list or a description of services, if it comes from a stable majority.
func (a *serviceAudit) checkRead(o *model.Operation) {
	m, v := a.m, history.ViewOf(o)
	if !a.coverage.Count(m.IsFromMajority(v) && m.IsFromStableGroup(v) &&
		m.Always(v.During(), (*reach.Epoch).IsUndivided)) {
		return
	}
	switch s := m.Services[v.Service]; {
	case o.Completed.Phase != model.OK:
		refused := o.Completed.Status != 0 // a request without an answer is for Available
		if refused && s != nil && m.Exists(s, v) != "" && !a.excusesAbsence(v.Service, v) {
			a.addStale(v, v.Service, m.LastDue(v.Service, v.Asked), "does not describe the service, but %s: %s",
				m.Exists(s, v), o.Completed.Error)
		}
	case o.Invoked.Call == model.DescribeService:
		a.described++
		switch why := s.WrongSettings(o.Completed.Settings, v.During()); {
		case why == "":
			a.addRight(v, v.Service)
		case s.WrongSettings(o.Completed.Settings, facts.Span{To: v.Answered}) != "": // it never had these settings
			a.addWrong(v, v.Service, "%s", why)
		default:
			a.addStale(v, v.Service, m.LastDue(v.Service, v.Asked), "%s", why)
		}
	default:
		a.checkList(v, o.Completed.Names)
	}
}

// checkList checks the names in a list of services.
func (a *serviceAudit) checkList(v facts.View, names []string) {
	m := a.m
	for _, service := range m.ServiceNames {
		if service.Scope() != v.Service {
			continue
		}
		s, at := m.Services[service], slices.Index(names, service.Name)
		exists, ended := m.Exists(s, v), m.Ended(s, v.During())
		switch {
		case at >= 0 && slices.Contains(names[at+1:], service.Name):
			a.addWrong(v, service, "lists the service %s twice", service)
		case at < 0 && exists != "" && a.excusesAbsence(service, v):
		case at < 0 && exists != "":
			a.addStale(v, service, m.LastDue(service, v.Asked), "does not list the service %s, but %s", service, exists)
		case at >= 0 && ended != "":
			bound := facts.BoundSync
			if len(s.Instances) > 0 {
				bound = facts.BoundEmptyService
			}
			a.delays.BehindOrUndone(serviceRead{v.Call, v.Node, service},
				incident.After(a.in, "its last write", m.LastDue(service, v.Asked), bound),
				"listed a service that had ended",
				a.wrong.AddOfService(v, service, "lists the service %s, but %s", service, ended))
		case exists != "":
			a.found++
			a.addRight(v, service)
		case ended != "":
			a.gone++
			a.addRight(v, service)
		}
	}
}

// word concludes the verdict from the counts.
func (a *serviceAudit) word(result verdict.Verdict) verdict.Verdict {
	switch {
	case a.wrongServices > 0:
		return conclude.Violated(result, verdict.CauseWrongData,
			"services are listed or described wrongly, in %s", words.Counted(a.wrongServices, "case"))
	case a.wrongNamespaces > 0:
		return conclude.Violated(result, verdict.CauseWrongScope, "namespaces are listed wrongly, in %s",
			words.Counted(a.wrongNamespaces, "case"))
	case a.wrong.Lists > 0:
		return conclude.Violated(result, verdict.CauseStale, "a switch has the wrong value, in %s",
			words.Counted(a.wrong.Lists, "case"))
	case a.namespaces > 0 && a.found == 0 && !a.tried:
		return conclude.Holds(result, "namespaces were correctly listed or absent %s",
			words.Counted(a.namespaces, "time"))
	case a.tried && !a.written:
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "no service could be created or changed")
	case a.found == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no list of a stable majority covered a service that had to exist")
	}
	return conclude.Holds(result, "services were correctly listed %s and correctly absent %s, and %s matched",
		words.Counted(a.found, "time"), words.Counted(a.gone, "time"), words.Counted(a.described, "description"))
}
