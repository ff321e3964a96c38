package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/model/words"
)

// This file relates roles to the names that reports give machines.

var (
	// numberedMachine matches the name of a node or an application.
	numberedMachine = regexp.MustCompile(`^(n|provider|consumer)(0|[1-9][0-9]*)$`)
	// clientMachine matches the name of one of several machines of Clients; see Cluster.Workloads.
	clientMachine = regexp.MustCompile(`^` + workloadName + `(-n?[0-9]+)+$`)
	// misspeltMachine matches other spellings of a numberedMachine, such as "2", "Node-2" and "n2 (leader)".
	misspeltMachine = regexp.MustCompile(`(?i)^(?:n|node|(provider|consumer))?[-_: ]*n?0*([1-9][0-9]*)(?: \(.*\))?$`)
	// shareOfNodes matches words for some of the nodes, such as "majority", "two followers" and "follower2".
	shareOfNodes = regexp.MustCompile(
		`(?i)^(m(aj|in)ority|quorum|half|(\d+|two|three)[-_ ]*(followers|nodes)|followers?[-_: ]*\d+)$`)
	// otherClient matches the names of the numbered clients that are no registrant.
	otherClient = regexp.MustCompile(`^([sv]|(rival|operator|watcher)-)[1-9][0-9]*$`)
)

// replaceMachineNames replaces names such as n2 and provider1 by their roles, so that each has only one spelling.
func (p Plan) replaceMachineNames() {
	replace := func(roles []Role) {
		for i, role := range roles {
			roles[i] = RoleOf(string(role))
		}
	}
	for _, step := range p {
		replace(step.Fault.On)
		for _, side := range step.Fault.Sides {
			replace(side)
		}
	}
}

// RoleOf returns the role that names a machine. It leaves any other text as it is.
func RoleOf(machine string) Role {
	switch parts := numberedMachine.FindStringSubmatch(machine); {
	case parts == nil:
		return Role(machine)
	case parts[1] == "n":
		return Role(nodePrefix + parts[2])
	default:
		return Role(parts[1] + ":" + parts[2])
	}
}

// isWorkload reports whether a role names all machines of muster's clients, or one of them.
func (r Role) isWorkload() bool { return r == Clients || clientMachine.MatchString(string(r)) }

// namesWorkload reports whether the fault is aimed at a machine of muster's clients.
func (f Fault) namesWorkload() bool { return slices.ContainsFunc(f.Roles(), Role.isWorkload) }

// validateTargets checks the roles of a fault against the names of the scenario's zones and client machines.
func (s Scenario) validateTargets(f Fault) error {
	for _, role := range f.Roles() {
		isNamed := func(zone ClusterZone) bool { return zone.Name == strings.TrimPrefix(string(role), "zone ") }
		if i := slices.IndexFunc(s.Cluster.Zones, isNamed); i >= 0 && role.validate(f, MaxNodes) != nil {
			return fmt.Errorf("role %q: did you mean %s?", role, InZone(s.Cluster.Zones[i].Name))
		}
		if !clientMachine.MatchString(string(role)) {
			continue
		}
		var machines []string
		for _, m := range s.Cluster.Workloads(s.Load, s.Plan.Kinds()) {
			machines = append(machines, m.Name)
		}
		if !slices.Contains(machines, string(role)) {
			return fmt.Errorf("role %q: there is no such machine; the clients run on %s "+
				"(with cluster.zones, each node has one beside it)", role, words.SomeOf(machines))
		}
	}
	return nil
}
