package scenarios

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model/run"
)

// Routine operations are steps of a plan that muster's clients perform, so that their requests enter the history:
//
//	step --> roster --> Injection.Operations --> stage --> a file and SIGUSR2 --> clients
//	           ^-------------------------- run.EventOperation ---------------------'

// Client returns the role of a client's instances in an operation. Clients are named as in [NodeOf].
func Client(name string) Role { return Role(name) }

// TakeOffline returns the step in which an operator disables the instances of some clients.
func TakeOffline(clients ...Role) Fault { return Fault{Kind: run.KindTakeOffline, On: clients} }

// BringOnline returns the step in which an operator enables the instances of some clients.
func BringOnline(clients ...Role) Fault { return Fault{Kind: run.KindBringOnline, On: clients} }

// SetWeight returns the step in which an operator sets the weight of the instances of some clients.
func SetWeight(weight float64, clients ...Role) Fault {
	return Fault{Kind: run.KindSetWeight, On: clients, Parameters: Parameters{Weight: &weight}}
}

// SetThreshold returns the step in which an operator sets the protection threshold, from 0 to 1, of the services of
// some clients.
func SetThreshold(threshold float64, clients ...Role) Fault {
	return Fault{Kind: run.KindSetThreshold, On: clients, Parameters: Parameters{Threshold: &threshold}}
}

// DrainNode returns the step that takes nodes out of the clients' load balancer.
func DrainNode(roles ...Role) Fault { return Fault{Kind: run.KindDrainNode, On: roles} }

// UndrainNode returns the step that puts drained nodes back.
func UndrainNode(roles ...Role) Fault { return Fault{Kind: run.KindUndrainNode, On: roles} }

// HasFaults reports whether the plan has more than routine operations.
func (p Plan) HasFaults() bool {
	return slices.ContainsFunc(p, func(s Step) bool { return !s.Fault.Kind.IsOperation() })
}

// namesInstances reports whether a role is one of [Client].
func (r Role) namesInstances() bool { return registrant.MatchString(string(r)) }

// value returns the weight or the threshold, or 0.
func (p Parameters) value() float64 {
	switch {
	case p.Weight != nil:
		return *p.Weight
	case p.Threshold != nil:
		return *p.Threshold
	}
	return 0
}

// validateOperand checks that a role suits the kind of an operation.
func (r Role) validateOperand(kind run.Fault) error {
	onClients, everyNode := kind.Names == run.NamesClients, r == All && !kind.Kind.Ends()
	switch {
	case onClients && !r.namesInstances():
		return fmt.Errorf("%s cannot have the role %s; name a client that registers, such as e1 or p2", kind.Kind, r)
	case !onClients && r.isClient():
		return fmt.Errorf("%s cannot have the role %s; name a node, such as %s", kind.Kind, r, Node(1))
	case everyNode:
		return fmt.Errorf("%s cannot have the role %s; the load balancer must keep a node", kind.Kind, r)
	}
	return nil
}

// validateOperation checks that the scenario's clients can perform a step, if it is an operation.
func (s Scenario) validateOperation(step Step) error {
	kind := step.Fault.Kind
	switch {
	case !kind.IsOperation():
		return nil
	case s.Load.Store != "":
		return fmt.Errorf("%s needs the clients of a registry, but load.store is %q", kind, s.Load.Store)
	case kind == run.KindDrainNode && s.Applications.Any():
		return fmt.Errorf("%s cannot be used with applications, which connect to the nodes without a load balancer",
			kind)
	}
	for _, role := range step.Fault.On {
		if !role.namesInstances() {
			continue
		}
		if err := role.validateRegistrant(string(role), s.Load, step.At); err != nil {
			return err
		}
		if role[0] == 'p' && s.Load.OperationsPerSecond == 0 {
			return fmt.Errorf("role %q: a persistent client has no instance unless operations_per_second is above 0",
				role)
		}
	}
	return nil
}

// OperationsFile returns the content of the file from which the clients read the operations among some injections.
func OperationsFile(injections []Injection) string {
	injections = slices.SortedFunc(slices.Values(injections), func(a, b Injection) int { return a.Number - b.Number })
	var text strings.Builder
	for _, injection := range injections {
		for _, operation := range injection.Operations {
			_ = json.NewEncoder(&text).Encode(operation) // its value is finite, and a Builder does not fail
		}
	}
	return text.String()
}

// operationResult is what the clients have reported of an operation.
type operationResult struct {
	run.Operation
	Done    bool   `json:"done"`
	Outcome string `json:"outcome"`
	// At is when it succeeded.
	At time.Duration `json:"at"`
}

// resolveOperations adds an operation for each target of a step, and awaits their results.
func (c *roster) resolveOperations(injection *Injection, fault Fault) error {
	targets := injection.Machines
	if fault.Kind.Fault().Names == run.NamesClients {
		for _, role := range fault.On {
			targets = appendNew(targets, string(role))
		}
	}
	if fault.Kind == run.KindDrainNode && len(without(c.balanced(), targets)) == 0 {
		return errors.New("the load balancer would have no node left")
	}
	for _, target := range targets {
		operation := run.Operation{Step: injection.Number, Kind: fault.Kind, Target: target, Value: fault.value()}
		injection.Operations = append(injection.Operations, operation)
		c.Results = append(slices.Clip(c.Results),
			operationResult{Operation: operation, Outcome: "the operation on " + target + " was never completed"})
	}
	return nil
}

// balanced returns the members that are not drained.
func (c *roster) balanced() []string {
	nodes := c.members()
	for _, injection := range c.InForce {
		if injection.Kind == run.KindDrainNode {
			nodes = without(nodes, injection.Machines)
		}
	}
	return nodes
}

// operated records a run.EventOperation. The first success counts, because clients report a drain at each start.
func (c *roster) operated(event run.NodeEvent) {
	c.Results = slices.Clone(c.Results)
	for i := range c.Results {
		if r := &c.Results[i]; r.Step == int(event.Number("step")) && r.Target == event.Text("target") && !r.Done {
			r.Done = event.Attributes["done"] == true
			r.Outcome = event.Text("outcome")
			r.At = event.T
		}
	}
}

// withResults returns the records of the steps with what has become of their operations. A step is dated by the success
// of its last one, and so is the end of what it undoes. The plan does not wait for that, so its own records stay.
func withResults(steps []run.Injection, results []operationResult) []run.Injection {
	if len(results) == 0 {
		return steps
	}
	planned := steps
	steps = slices.Clone(steps)
	ofStep, numbers := facts.Grouped(results, func(r operationResult) int { return r.Step }, cmp.Compare)
	for _, number := range numbers {
		if number > len(steps) || steps[number-1].Skipped != "" {
			continue
		}
		step := &steps[number-1]
		asked, succeeded := step.At, step.At
		var outcomes []string
		step.HadEffect = true
		for _, r := range ofStep[number] {
			step.HadEffect = step.HadEffect && r.Done
			succeeded = max(succeeded, r.At)
			outcomes = append(outcomes, r.Outcome)
		}
		step.Evidence = strings.Join(outcomes, "; ")
		var ends time.Duration
		if step.HadEffect {
			step.Began = cmp.Or(step.Began, asked)
			step.At = succeeded
			ends = succeeded
			if step.Until > 0 {
				step.Until = max(step.Until, succeeded)
			}
		}
		for i, earlier := range planned[:number-1] {
			isUndone := earlier.Until == asked && step.Ends() && earlier.Kind.Remedy() == step.Kind
			isForOthers := len(step.Machines) > 0 && len(without(step.Machines, earlier.Machines)) == len(step.Machines)
			if !isUndone || isForOthers {
				continue
			}
			if steps[i].Until = ends; ends > 0 {
				steps[i].Until = max(ends, steps[i].At)
			}
		}
	}
	return steps
}
