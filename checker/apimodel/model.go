// Package apimodel is a sequential model of the naming API of Nacos 2 and later. It says what a request does to a
// service, and what the answer must contain.
//
// The model has one rule for all that it cannot know. It follows a service for as long as each write is a request that
// it describes, comes after the previous one has reached all nodes, and does not race a timer. After any other write,
// it judges nothing more about that service. Only the registrations and deregistrations of persistent instances are
// followed through a fault, because their acknowledgement promises that they last.
package apimodel

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// Bounds are the times of a cluster. They mean the same as the checkers' bounds with these names.
type Bounds struct {
	Sync, UnhealthyAfter, RemovedAfter, ExpirySlack, Retained, UnusedOverride, MaxLease time.Duration
}

// Exchange is a request with its answer.
type Exchange struct {
	// From and To are when the request was sent and when it ended.
	From, To time.Duration
	// Period numbers the time without faults in which it lies, from 1. It is 0 if a fault may have affected it.
	Period int
	// Connection names the gRPC connection. It is empty for HTTP.
	Connection string
	// Request and Body are those of a model.Action, or HangUp.
	Request, Body string
	// Status is as in a model.Record. Answer is the body of a success, or empty if that was not recorded.
	Status int
	Answer string
}

// HangUp is the Request of a client that closes its connection.
const HangUp = "hang up"

// Result is the model's opinion of an exchange.
type Result struct {
	// Unjudged says why the model cannot judge the answer. Problem says what is wrong with it. Both are empty if it is
	// right.
	Unjudged, Problem string
	// Writes holds the indexes of the earlier exchanges that have changed its service, in order.
	Writes []int
}

// Model is the state of a cluster that starts empty.
type Model struct {
	// Traits say where the system departs from the API. Set them before the first request.
	Traits run.Traits

	bounds Bounds
	// services has nil for those that the model no longer follows. It is nil itself if the model follows none.
	services changes
}

// changes holds the new states of services.
type changes map[model.Service]*service

// New returns the model of an empty cluster.
func New(bounds Bounds) *Model { return &Model{bounds: bounds, services: changes{}} }

// Ignore stops following a service, such as one that other clients write.
func (m *Model) Ignore(name model.Service) {
	if m.services != nil {
		m.services[name] = nil
	}
}

// Judge applies exchanges, which may be in any order, and returns the result of each.
func (m *Model) Judge(exchanges []Exchange) []Result {
	requests, order := make([]request, len(exchanges)), make([]int, len(exchanges))
	for i, e := range exchanges {
		requests[i], order[i] = parse(e), i
	}
	// A read must come after each write that it overlaps.
	moment := func(i int) time.Duration {
		if requests[i].reads {
			return exchanges[i].To
		}
		return exchanges[i].From
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(moment(a), moment(b)) })
	results, writes := make([]Result, len(exchanges)), map[model.Service][]int{}
	for n, i := range order {
		r := requests[i]
		for _, next := range order[n+1:] {
			if r.reads || r.overtaken || moment(next) > r.To {
				break
			}
			r.overtaken = requests[next].mayOvertake(r)
		}
		var applied changes
		results[i], applied = m.judge(r)
		results[i].Writes = writes[r.service]
		for name, s := range applied {
			if s != nil && s.settles > r.To { // it was more than a heartbeat
				writes[name] = append(writes[name], i)
			}
		}
	}
	return results
}

// mayOvertake reports whether a request may change the service of an earlier one before that has ended.
func (r request) mayOvertake(earlier request) bool {
	return !r.reads && r.From < earlier.To && (r.service == earlier.service || r.service.Name == "")
}

// judge applies a request, and also returns the changes that it is known to have made.
func (m *Model) judge(r request) (Result, changes) {
	if after := m.committedUnderFault(r); after != nil {
		maps.Copy(m.services, after)
		return Result{Unjudged: disturbed}, after
	}
	want, after := m.predict(r)
	result := Result{Unjudged: want.unknown}
	switch {
	case result.Unjudged != "":
	case r.Request == HangUp, want.content != nil && r.Status == http.StatusOK && r.Answer == "":
		result.Unjudged = "its answer is not in the history"
	default:
		result.Problem = want.compare(r)
	}
	switch {
	case m.services == nil:
	case r.Request == HangUp, result.Unjudged == "" && result.Problem == "":
		maps.Copy(m.services, after)
		return result, after
	case r.reads, r.Connection == "" && r.Status/100 == 4:
	case r.service.Name != "":
		m.Ignore(r.service)
	default: // it may have changed anything
		m.services = nil
	}
	return result, nil
}

// committedUnderFault returns the effect of a persistent registration or deregistration that succeeded although a fault
// may have affected it. It returns nil for any other request, and if a timer may have changed the service.
func (m *Model) committedUnderFault(r request) changes {
	acknowledged := r.Period == 0 && r.Status == http.StatusOK && !r.overtaken
	if m.services == nil || !acknowledged || !r.publishes() || r.instance().Ephemeral {
		return nil
	}
	s, written := m.services[r.service]
	switch {
	case !written:
		s = newService(m.bounds, r.Period)
	case s == nil || s.ephemeral || len(s.published) == 0 || len(s.overrides) > 0:
		return nil
	default:
		s = s.clone()
	}
	s.period, s.settles = r.Period, max(s.settles, r.To+m.bounds.Sync)
	if !r.route.ofService(s, r).succeeds() {
		return nil
	}
	return changes{r.service: s}
}

// departs reports whether the system's Traits allow another answer or effect than the API defines.
func (m *Model) departs(r request) bool {
	laterVersion := r.api != version1 && r.api != overGRPC
	needsOwner := r.route.kind == renewing || r.publishes()
	unrouted := m.Traits.RoutesOnlyVersionOne && laterVersion && needsOwner && r.instance().Ephemeral
	refusable := m.Traits.RefusesHealth && r.route.kind == settingHealth
	return unrouted || refusable
}

// Plan applies a request that has not been sent yet, if the model knows its answer and its effect, and reports whether
// it does. Unless mayFail is set, it also declines a request that a node must refuse. Call it in chronological order.
func (m *Model) Plan(e Exchange, mayFail bool) bool {
	want, after := m.predict(parse(e))
	if want.unknown != "" || want.refusal != "" && !mayFail {
		return false
	}
	maps.Copy(m.services, after)
	return true
}

// predict returns the answer to a request and its effect. It does not change the model.
func (m *Model) predict(r request) (answer, changes) {
	switch {
	case m.services == nil:
		return answer{unknown: "an earlier write was not checked, and may have changed any service"}, nil
	case r.Request == HangUp:
		return m.hangUp(r)
	case r.route == nil:
		return answer{unknown: "the model does not have its route, or one of its parameters or values"}, nil
	case r.Period == 0:
		return answer{unknown: disturbed}, nil
	case r.overtaken:
		return answer{unknown: "it overlaps another write"}, nil
	case m.departs(r):
		return answer{unknown: "the system is known to depart from the API in this request"}, nil
	case r.route.ofCluster != nil:
		return r.route.ofCluster(m, r), nil
	}
	s, why := m.during(r.service, r)
	if s == nil {
		return answer{unknown: why}, nil
	}
	s.settles = r.To + m.bounds.Sync
	want := r.route.ofService(s, r)
	if r.reads || !want.succeeds() {
		return want, nil
	}
	return want, changes{r.service: s}
}

const disturbed = "the cluster was starting, or it or the client had a fault"

// during returns a copy of a service as all nodes have it during a request, or nil and why that is not certain.
func (m *Model) during(name model.Service, r request) (*service, string) {
	s, written := m.services[name]
	switch {
	case !written:
		return newService(m.bounds, r.Period), ""
	case s == nil:
		return nil, "its service is used by more than send actions, or has had a write that was not checked"
	case r.Period == 0:
		return nil, disturbed
	case r.From < s.settles:
		return nil, "the last write to its service may not have reached all nodes"
	case s.listsNothing(r):
		return s.clone(), ""
	case r.Period != s.period && !s.outlastsFaults(r):
		return nil, "a fault may have ended the connections or restarted the timers of its service"
	}
	until := r.To
	if !r.reads { // a timer may fire at a node that the write has not reached
		until += m.bounds.Sync
	}
	s = s.clone()
	if !s.age(r.From, until) {
		return nil, "an instance, or the empty service, may be expiring"
	}
	return s, ""
}

// hangUp removes the instances of a connection.
func (m *Model) hangUp(r request) (answer, changes) {
	want, after, by := success, changes{}, publisher{connection: r.Connection}
	for name, before := range m.services {
		if before == nil || before.published[by] == nil {
			continue
		}
		s, _ := m.during(name, r)
		after[name] = s
		if s == nil {
			want = unspecified
			continue
		}
		s.remove(by, r.period())
		s.settles = r.To + m.bounds.Sync
	}
	return want, after
}
