package scenarios

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/model/spelling"
)

// Role names the target of a fault. It is resolved when the fault is injected, from the nodes' logs and the history so
// far.
type Role string

// The roles; see also Node, InZone, NodeOf, ResponsibleFor and Client. If a step that undoes a fault finds none at its
// Leader, Follower or Any, it takes a victim that had this role when the fault was injected.
const (
	// Leader is the node that leads the Raft group.
	Leader Role = "leader"
	// Follower is a running node that does not lead, drawn from the run's seed. Named twice in one fault, it is two
	// nodes.
	Follower Role = "follower"
	// Followers are all members that do not lead, and that the fault does not name otherwise. A step that undoes faults
	// affects the victims that were followers.
	Followers Role = "followers"
	// Any is a running node, drawn from the run's seed.
	Any Role = "any"
	// Others are all nodes that the fault does not name otherwise.
	Others Role = "others"
	// All are all members of the cluster, except members on another side. A step that undoes faults affects only the
	// members that have such a fault.
	All Role = "all"
	// Victims are the nodes affected by the faults that this one undoes: Restart(Victims) boots whatever was crashed.
	Victims Role = "victims"
	// Clients are the machines that the workload runs on. A fault affects them only if it names them or their zone.
	Clients Role = "clients"
)

// Prefixes of the roles that carry an argument.
const (
	nodePrefix        = "node:"
	nodeOfPrefix      = "node-of:"
	responsiblePrefix = "responsible-for:"
)

// Node returns the role of a fixed node, counted from 1.
func Node(number int) Role { return Role(nodePrefix + strconv.Itoa(number)) }

// NodeOf returns the role of the node that last acknowledged a client's registration or heartbeat. Clients are named as
// in the history: "e3" is the third with an ephemeral instance, "p1" the first with persistent ones.
func NodeOf(client string) Role { return Role(nodeOfPrefix + client) }

// ResponsibleFor returns the role of the node responsible for an ephemeral instance while all nodes are up. For the
// tag, see [Responsible].
func ResponsibleFor(tag string) Role { return Role(responsiblePrefix + tag) }

// IsResponsible reports whether the role is one of ResponsibleFor.
func (r Role) IsResponsible() bool { return strings.HasPrefix(string(r), responsiblePrefix) }

// WithRoles returns the fault with each of its roles replaced by those that replace returns.
func (f Fault) WithRoles(replace func(Role) []Role) Fault {
	replaced := func(roles []Role) (all []Role) {
		for _, role := range roles {
			all = append(all, replace(role)...)
		}
		return all
	}
	f = f.withTargets(replaced)
	if f.Turn != nil {
		f.On = f.On[:min(1, len(f.On))]
		f.Turn = &Turn{Fault: f.Turn.Fault, Number: f.Turn.Number, Of: replaced(f.Turn.Of)}
	}
	return f
}

// withTargets returns the fault with On and each of its sides replaced.
func (f Fault) withTargets(replace func([]Role) []Role) Fault {
	f.On = replace(f.On)
	f.Sides = slices.Clone(f.Sides)
	for i, side := range f.Sides {
		f.Sides[i] = replace(side)
	}
	return f
}

// registrant matches the names of clients that register instances.
var registrant = regexp.MustCompile(`^[ep][1-9][0-9]*$`)

// validate checks a role of a fault against a cluster's size.
func (r Role) validate(f Fault, nodes int) error {
	switch r {
	case Leader, Follower, Followers, Any, All, Others, Victims, Clients:
		return nil
	}
	if r.IsZone() || r.isApplication() || r.isWorkload() {
		return nil // see Scenario.zoneProblems, Scenario.applicationProblems and Scenario.validateTargets
	}
	if number := r.number(nodePrefix); number >= 1 && number <= nodes {
		return nil
	}
	if address, ok := strings.CutPrefix(string(r), responsiblePrefix); ok && address != "" {
		return nil
	}
	if client, ok := strings.CutPrefix(string(r), nodeOfPrefix); ok {
		if !registrant.MatchString(client) {
			return fmt.Errorf("role %q: must name a client that registers, such as %s or %s",
				r, NodeOf("e3"), NodeOf("p1"))
		}
		return nil
	}
	return fmt.Errorf("role %q: %s", r, r.hint(f, nodes))
}

// hint says what a fault can have instead of an invalid role.
func (r Role) hint(f Fault, nodes int) string {
	nodeRange := fmt.Sprintf("the node must be 1 to %d (n1 to %s); cluster.nodes sets that", nodes, NodeName(nodes))
	switch parts := misspeltMachine.FindStringSubmatch(string(r)); {
	case parts != nil:
		meant := Role(cmp.Or(strings.ToLower(parts[1]), "node") + ":" + parts[2])
		number := meant.number(nodePrefix)
		isNode := 1 <= number && number <= nodes
		if !meant.isApplication() && !isNode {
			return nodeRange
		}
		return fmt.Sprintf("did you mean %s?", meant)
	case strings.HasPrefix(string(r), nodePrefix):
		return nodeRange
	case r.namesInstances():
		return fmt.Sprintf("only an operation can name a client; its node is %s, its machine is %s, and "+
			"load.silences stops one ephemeral client", NodeOf(string(r)), Clients)
	case otherClient.MatchString(string(r)):
		return fmt.Sprintf("this client has no machine of its own; write %s for that of all clients", Clients)
	case shareOfNodes.MatchString(string(r)):
		return "name each node: [follower, follower] are two followers, [leader, follower] includes the leader, and " +
			"followers are all of them"
	}
	roles := []Role{
		Leader, Follower, Followers, Any, All, Others, Victims, Clients, Node(1), ResponsibleFor("10.1.0.1:8080"),
		NodeOf("e3"), Providers, Consumers, Provider(1), Consumer(1),
	}
	// One follower and all of them are different experiments, so the hint keeps the number.
	otherNumber := Followers
	if word := strings.ToLower(string(r)); strings.HasSuffix(word, "s") {
		otherNumber = Follower
	}
	if len(spelling.Near(string(r), []string{string(Follower), string(Followers)})) > 0 {
		roles = slices.DeleteFunc(roles, func(role Role) bool { return role == otherNumber })
	}
	return spelling.Hint(r, slices.DeleteFunc(roles, func(role Role) bool {
		switch role {
		case All:
			return f.validateAll(f.Kind.Fault()) != nil
		case Victims:
			return !f.Kind.Ends()
		}
		return role.isApplication() && !suitsApplications(f.Kind)
	}))
}

// validateClient checks that the client of a NodeOf role is part of a load, and has started at a time.
func (r Role) validateClient(load model.Load, at time.Duration) error {
	client, ok := strings.CutPrefix(string(r), nodeOfPrefix)
	if !ok || !registrant.MatchString(client) || len(load.Scripted) > 0 {
		return nil
	}
	return r.validateRegistrant(client, load, at)
}

// validateRegistrant checks that a load has the client that a role names, and that the client has started at a time.
func (r Role) validateRegistrant(client string, load model.Load, at time.Duration) error {
	count, field := load.EphemeralClients, "ephemeral_clients"
	if client[0] == 'p' {
		count, field = load.PersistentClients, "persistent_clients"
	}
	if number, err := strconv.Atoi(client[1:]); err != nil || number > count {
		return fmt.Errorf("role %q: the load has only %d %s", r, count, field)
	}
	if at <= load.WarmUp {
		return fmt.Errorf("role %q at %v: the step must come after the clients start, at %v", r, at, load.WarmUp)
	}
	return nil
}

// Responsible returns the index of the member that Nacos's hash picks for a tag, among members sorted by address as
// text. The tag is an instance's "ip:port", or in nacos1 a service's "group@@name".
func Responsible(tag string, members int) int {
	var hash int32
	for _, character := range tag {
		hash = 31*hash + character
	}
	positive := hash % (1<<31 - 1)
	if positive < 0 {
		positive = -positive
	}
	return int(positive) % members
}
