package scenarios

import (
	"fmt"
	"slices"

	"muster/model/run"
)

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

// validateOperand checks that a role suits the kind of an operation.
func (r Role) validateOperand(kind run.Fault) error {
	onClients, everyNode := kind.Names == run.NamesClients, r == All && !kind.Kind.Ends()
	switch {
	case onClients && !r.namesInstances():
		return fmt.Errorf("%s cannot have the role %s; name a client that registers, such as e1 or p2", kind.Kind, r)
	case !onClients && r.IsClient():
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
