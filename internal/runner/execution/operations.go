package execution

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model/run"
	"muster/scenarios"
)

// Routine operations are steps of a plan that muster's clients perform, so that their requests enter the history:
//
//	step --> roster --> Injection.Operations --> stage --> a file and SIGUSR2 --> clients
//	           ^-------------------------- run.EventOperation ---------------------'

// valueOf returns the weight or the threshold, or 0.
func valueOf(p scenarios.Parameters) float64 { return *cmp.Or(p.Weight, p.Threshold, new(0.0)) }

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
func (c *roster) resolveOperations(injection *Injection, fault scenarios.Fault) error {
	targets := injection.Machines
	if fault.Kind.Fault().Names == run.NamesClients {
		for _, role := range fault.On {
			targets = appendNew(targets, string(role))
		}
	}
	if fault.Kind == run.KindDrainNode && len(without(c.balanced(), targets)) == 0 {
		return errors.New("the load balancer would have no node left")
	}
	value := valueOf(fault.Parameters)
	for _, target := range targets {
		operation := run.Operation{Step: injection.Number, Kind: fault.Kind, Target: target, Value: value}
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
