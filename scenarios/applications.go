package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
)

// This file says what a team's own applications mean for a scenario. Package execution runs them.

// The roles of applications; see also Provider and Consumer. As with All, a step that undoes faults affects only those
// that have such a fault, and a step that stops programs only those that run.
const (
	// Providers are the providers that run from the start.
	Providers Role = "providers"
	// Consumers are all consumers.
	Consumers Role = "consumers"
)

// Provider returns the role of one provider, counted from 1.
func Provider(number int) Role { return Role(run.RoleProvider + ":" + strconv.Itoa(number)) }

// Consumer returns the role of one consumer, counted from 1.
func Consumer(number int) Role { return Role(run.RoleConsumer + ":" + strconv.Itoa(number)) }

// Application returns the run.Machine.Role of the applications that a role names, or "". number is 0 for all of them,
// and negative if it is invalid.
func (r Role) Application() (machineRole string, number int) {
	for _, machineRole := range []string{run.RoleProvider, run.RoleConsumer} {
		if string(r) == machineRole+"s" {
			return machineRole, 0
		}
		if strings.HasPrefix(string(r), machineRole+":") {
			return machineRole, cmp.Or(r.number(machineRole+":"), -1)
		}
	}
	return "", 0
}

func (r Role) isApplication() bool {
	machineRole, _ := r.Application()
	return machineRole != ""
}

// IsClient reports whether a role names no node, but muster's clients or applications.
func (r Role) IsClient() bool { return r.isWorkload() || r.isApplication() || r.namesInstances() }

// NamesConsumers reports whether a fault is aimed at a consumer.
func (p Plan) NamesConsumers() bool {
	return p.names(func(r Role) bool {
		machineRole, _ := r.Application()
		return machineRole == run.RoleConsumer
	})
}

func (p Plan) names(matches func(Role) bool) bool {
	return slices.ContainsFunc(p, func(s Step) bool { return slices.ContainsFunc(s.Fault.Roles(), matches) })
}

// standInService is the service of muster's own clients when they take the place of applications.
const standInService = "shop"

// WitnessLoad is the load beside applications. Its clients show whether the registry works, and cost little.
func WitnessLoad() model.Load {
	return model.Load{
		EphemeralClients: 2, EphemeralServices: 1, Subscribers: 1, OperationsPerSecond: 0.2,
		Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: time.Second, WarmUp: warmUp,
	}
}

// WithApplications returns the scenario with other applications. Each field of theirs that is not zero replaces the
// scenario's. Unless its file names clients, the load becomes a small one that shows whether the registry works.
func (s Scenario) WithApplications(given model.Applications) Scenario {
	if !given.Any() {
		return s
	}
	given = applaunch.Hide(given)
	hadAny, a := s.Applications.Any(), &s.Applications
	if given.Provider+given.Consumer != "" { // the commands share a folder, so they are replaced together
		a.Provider, a.Consumer, a.Folder = given.Provider, given.Consumer, given.Folder
		s.open.applications = false
	}
	s.open.flags = given
	a.Service, a.List = cmp.Or(given.Service, a.Service), cmp.Or(given.List, a.List)
	a.Providers, a.Consumers = cmp.Or(given.Providers, a.Providers), cmp.Or(given.Consumers, a.Consumers)
	a.StartsWithin = cmp.Or(given.StartsWithin, a.StartsWithin)
	a.GracePeriod = cmp.Or(given.GracePeriod, a.GracePeriod)
	a.RestartOnExit = given.RestartOnExit || a.RestartOnExit
	a.Request = mergedRequest(a.Request, given.Request)
	hasDefaultClients := s.IsBuiltIn() || s.open.clients
	if hasDefaultClients && !hadAny {
		load := WitnessLoad()
		load.Protocol, load.WarmUp, load.Timeout = s.Load.Protocol, s.Load.WarmUp, s.Load.Timeout
		load.CompactInterval, load.Namespace, load.Prefix = s.Load.CompactInterval, s.Load.Namespace, s.Load.Prefix
		s.Load = load
		s.Sometimes = nil
	}
	return s
}

// mergedRequest returns the request that replaces a file's. One that is only a URL keeps the file's other fields.
func mergedRequest(written, given *model.Request) *model.Request {
	if written == nil || given == nil || !reflect.DeepEqual(*given, model.Request{URL: given.URL}) {
		return cmp.Or(given, written)
	}
	merged := *written
	merged.URL = given.URL
	return &merged
}

// HeartbeatProperties are the properties whose checkers must see the heartbeats of the instances' clients.
var HeartbeatProperties = []verdict.Property{verdict.NoLoss, verdict.Kept, verdict.NoGhost, verdict.Expiry}

// JudgingApplications returns a scenario that has applications with the expectations that suit them.
// What its file expects of muster's own clients stays, except for HeartbeatProperties.
func (s Scenario) JudgingApplications() Scenario {
	if !s.Applications.Any() {
		return s
	}
	expect := Expect{}
	for _, property := range s.ofApplications() {
		expect[property] = verdict.Holds
	}
	if !s.IsDefault("expect") {
		expect = expect.With(s.Expect)
	}
	for _, property := range HeartbeatProperties {
		delete(expect, property)
	}
	s.Expect = expect
	return s
}

// ofApplications returns the properties that judge the scenario's applications.
func (s Scenario) ofApplications() []verdict.Property {
	a, properties := s.Applications.WithDefaults(), []verdict.Property{verdict.Listed}
	if a.Consumers > 0 && a.ShowsList() {
		properties = append(properties, verdict.Pushed)
	}
	if a.Request != nil {
		properties = append(properties, verdict.Served)
	}
	return properties
}

// applicationProblems returns what is wrong with the applications, and with the faults that are aimed at them.
func (s Scenario) applicationProblems() (wrong []problem) {
	revealed, _ := applaunch.Reveal(s.Applications) // only a run needs all values
	for _, err := range each(revealed.Validate()) {
		invalid, _ := errors.AsType[*model.FieldError](err)
		wrong = append(wrong, problem{"applications." + invalid.Field, err})
	}
	for _, command := range [][2]string{{"provider", s.Applications.Provider}, {"consumer", s.Applications.Consumer}} {
		if _, err := applaunch.Parse(command[1]); err != nil && command[1] != "" {
			wrong = append(wrong, problem{"applications." + command[0], fmt.Errorf("%s: %w", command[0], err)})
		}
	}
	if s.Applications.Any() && s.Load.ObserveInterval == 0 {
		wrong = append(wrong, problem{"load.observe_interval",
			errors.New("observe_interval must be above 0, because observers show what the providers have registered")})
	}
	for i, step := range s.Plan {
		for _, role := range step.Fault.Roles() {
			err := role.validateApplication(step.Fault.Kind, s.Applications)
			if err != nil && len(wrong) <= maxProblems {
				wrong = append(wrong, problem{fmt.Sprintf("plan[%d].fault", i), fmt.Errorf("step %d: %w", i+1, err)})
			}
		}
	}
	return wrong
}

// validateApplication checks that a scenario has the applications that a role names, and that a kind suits them.
func (r Role) validateApplication(kind run.Kind, a model.Applications) error {
	machineRole, number := r.Application()
	a = a.WithDefaults()
	count := map[string]int{run.RoleProvider: a.Providers, run.RoleConsumer: a.Consumers}[machineRole]
	switch {
	case machineRole == "":
	case count == 0:
		return fmt.Errorf("role %q: there is no %s; give one with --%[2]s, or under applications", r, machineRole)
	case number < 0 || number > count:
		return fmt.Errorf("role %q: the %s must be 1 to %d; applications.%[2]ss sets that", r, machineRole, count)
	case !suitsApplications(kind):
		return fmt.Errorf("%s cannot have the role %s; aim it at nodes, or use kill, pause or isolate", kind, r)
	}
	return nil
}

// suitsApplications reports whether a kind of fault can be aimed at an application.
func suitsApplications(kind run.Kind) bool {
	const ofProcess = run.CutsPower | run.Kills | run.Terminates | run.Boots | run.Pauses | run.SlowsCPU | run.Resumes
	switch split := kind.Fault().Split; {
	case kind.HasOnly(ofProcess):
		return true
	case split == run.SplitZone, split == run.SplitBridge, kind.Needs(run.NeedsBalancer), kind.Has(run.FailsSends):
		return false
	}
	return slices.Contains([]run.Family{run.NetworkFamily, run.ClockFamily, run.SchedulingFamily}, kind.Family())
}

// applicationFlags returns the flags that give the scenario its applications.
func (s Scenario) applicationFlags() []string {
	a := s.Applications
	if onlyStandIns := a.Provider+a.Consumer == "" && a.Service == standInService; onlyStandIns {
		return nil
	}
	if s.open.applications {
		a = s.open.flags
	}
	return applaunch.Flags(a)
}
