package scenarios

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// This file says what a team's own applications mean for a scenario. application_phases.go runs them.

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

// application returns the run.Machine.Role of the applications that a role names, or "". number is 0 for all of them,
// and negative if it is invalid.
func (r Role) application() (machineRole string, number int) {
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
	machineRole, _ := r.application()
	return machineRole != ""
}

// isClient reports whether a role names no node, but muster's clients or applications.
func (r Role) isClient() bool { return r.isWorkload() || r.isApplication() || r.namesInstances() }

// NamesConsumers reports whether a fault is aimed at a consumer.
func (p Plan) NamesConsumers() bool {
	return p.names(func(r Role) bool {
		machineRole, _ := r.application()
		return machineRole == run.RoleConsumer
	})
}

func (p Plan) names(matches func(Role) bool) bool {
	return slices.ContainsFunc(p, func(s Step) bool { return slices.ContainsFunc(s.Fault.roles(), matches) })
}

// standInService is the service of muster's own clients when they take the place of applications.
const standInService = "shop"

// witnessLoad is the load beside applications. Its clients show whether the registry works, and cost little.
func witnessLoad() model.Load {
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
	given = applications.Hide(given)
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
		load := witnessLoad()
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
	revealed, _ := applications.Reveal(s.Applications) // only a run needs all values
	for _, err := range each(revealed.Validate()) {
		invalid, _ := errors.AsType[*model.FieldError](err)
		wrong = append(wrong, problem{"applications." + invalid.Field, err})
	}
	for _, command := range [][2]string{{"provider", s.Applications.Provider}, {"consumer", s.Applications.Consumer}} {
		if _, err := applications.Parse(command[1]); err != nil && command[1] != "" {
			wrong = append(wrong, problem{"applications." + command[0], fmt.Errorf("%s: %w", command[0], err)})
		}
	}
	if s.Applications.Any() && s.Load.ObserveInterval == 0 {
		wrong = append(wrong, problem{"load.observe_interval",
			errors.New("observe_interval must be above 0, because observers show what the providers have registered")})
	}
	for i, step := range s.Plan {
		for _, role := range step.Fault.roles() {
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
	machineRole, number := r.application()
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

// ApplicationMachines returns the machines of the providers and the consumers, without addresses. A stage starts none
// of their programs in Boot; the execution does that with a restart. The last provider starts only at the end.
func (d Deployment) ApplicationMachines() (machines []run.Machine) {
	a := d.Applications.WithDefaults()
	for number := 1; a.Any() && number <= a.Providers+1; number++ {
		machines = append(machines, run.Machine{Name: run.RoleProvider + strconv.Itoa(number), Role: run.RoleProvider})
	}
	for number := 1; number <= a.Consumers; number++ {
		machines = append(machines, run.Machine{Name: run.RoleConsumer + strconv.Itoa(number), Role: run.RoleConsumer})
	}
	return machines
}

// CommandOf returns the command of an application's machine. It is empty if muster's own client stands in.
func (d Deployment) CommandOf(m run.Machine) string {
	if m.Role == run.RoleProvider {
		return d.Applications.Provider
	}
	return d.Applications.Consumer
}

// StandInArguments is like WorkloadArguments for a workload in the place of the application on a machine, which must
// have its address.
func (d Deployment) StandInArguments(m run.Machine, nodes []string) ([]string, error) {
	d.Load = model.Load{
		EphemeralClients: 1, EphemeralServices: 1, Protocol: d.Load.Protocol, Timeout: d.Load.Timeout,
		BeatInterval: cmp.Or(d.Load.BeatInterval, witnessLoad().BeatInterval), Lease: d.Load.Lease,
		UnhealthyAfter: d.Load.UnhealthyAfter, Retry: d.Load.Retry, Etcd: d.Load.Etcd,
	}
	arguments, err := d.WorkloadArguments(run.Machine{}, nodes)
	if m.Role == run.RoleProvider {
		return slices.Concat(arguments, d.ObserverArguments(nil), []string{"--stand-in", m.Address}), err
	}
	return slices.Concat(arguments, d.ObserverArguments(nil), []string{"--stand-in", run.RoleConsumer}), err
}

// ObserverArguments returns the further arguments of a workload that observes the applications on some machines, which
// must have their addresses.
func (d Deployment) ObserverArguments(machines []run.Machine) []string {
	if !d.Applications.Any() {
		return nil
	}
	// The observers need to know only whether there is a provider. Its command would put paths into the trace.
	a := d.Applications
	observed := model.Applications{Service: a.Service}
	if a.Provider != "" {
		observed.Provider = run.RoleProvider
	}
	text, _ := json.Marshal(observed) // it cannot fail for strings
	arguments := []string{"--applications", string(text)}
	var consumers []string
	for _, m := range machines {
		if m.Role == run.RoleConsumer {
			consumers = append(consumers, m.Name+"=http://"+m.Address)
		}
	}
	if len(consumers) > 0 && d.callsConsumers() {
		arguments = append(arguments, "--consumers", strings.Join(consumers, ","))
	}
	if a.Request != nil {
		var providers []string
		for _, m := range machines {
			if m.Role == run.RoleProvider {
				providers = append(providers, m.Name+"="+m.Address)
			}
		}
		if len(providers) > 0 {
			arguments = append(arguments, "--providers", strings.Join(providers, ","))
		}
	}
	return arguments
}

func (d Deployment) callsConsumers() bool {
	return d.Applications.Request != nil || d.Applications.ListURL("") != ""
}

// ObserverEnvironment returns the variables that belong to ObserverArguments. They hold what may be secret.
func (d Deployment) ObserverEnvironment() []string {
	if !d.callsConsumers() {
		return nil
	}
	others := d.Applications
	others.Request = nil // the workload finds those secrets itself, and a variable's size is limited
	calls := model.Calls{Request: d.Applications.Request, List: others.List, Secrets: applications.Secrets(others)}
	text, _ := json.Marshal(calls) // Validate has refused a rate that is not a number
	return []string{model.EnvCalls + "=" + string(text)}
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
	return applications.Flags(a)
}
