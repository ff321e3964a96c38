package execution

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// resolve resolves a fault's roles to the machines that have them now. It also returns a description.
func (c *roster) resolve(number int, fault scenarios.Fault) (injection Injection, text string, err error) {
	injection = Injection{
		Number: number, Kind: fault.Kind, ID: fault.ID, Undoes: fault.Undoes, Parameters: fault.Parameters,
	}
	c.LeaderAt[number] = c.leaderFor(fault)
	if fault.Kind.Fault().Names == run.NamesClients {
		err = c.resolveOperations(&injection, fault)
		return injection, describe(injection, nil), err
	}
	if fault.Turn != nil {
		if fault.On, err = c.targetOfTurn(number, fault); err != nil {
			return injection, "", err
		}
	}
	named := resolution{roster: c, number: number, kind: fault.Kind, words: map[string]string{}}
	named.reverted = c.revertedBy(injection)
	if err := named.take(fault.Roles()); err != nil {
		return injection, "", err
	}
	for _, role := range fault.On {
		injection.Machines = appendNew(injection.Machines, named.next(role)...)
	}
	for _, roles := range fault.Sides {
		var side []string
		for _, role := range roles {
			side = appendNew(side, named.next(role)...)
		}
		if slices.ContainsFunc(fault.Roles(), scenarios.Role.IsZone) {
			side = append(side, without(c.clientsBeside(side), named.taken)...)
		}
		injection.Sides = append(injection.Sides, side)
		injection.Machines = appendNew(injection.Machines, side...)
	}
	if kind := fault.Kind; kind.Stops() && !kind.Stays() && fault.Optional && fault.Turn == nil {
		if injection.Machines = slices.DeleteFunc(injection.Machines, named.off); len(injection.Machines) == 0 {
			return injection, "", errors.New("no target is running")
		}
	}
	if gone := c.refusingData(); gone != "" && fault.Optional && fault.Kind.Has(run.ErasesData) {
		return injection, "", fmt.Errorf("%s has not rejoined, so this could erase the last copies of the data", gone)
	}
	if err := c.overlap(injection); err != nil {
		return injection, "", err
	}
	if err := c.resolveLinks(&injection); err != nil {
		return injection, "", err
	}
	if err := named.needed(injection); err != nil {
		return injection, "", err
	}
	injection.Undone = undone(injection, named.reverted)
	if fault.Kind.Has(run.Boots) || injection.Undoes != "" {
		text = describe(injection, named.words, c.all...)
	}
	if injection.Undoes != "" {
		text += " (only " + injection.Undoes + ")"
		c.keepOthers(&injection, named.reverted)
	}
	if fault.Kind.Has(run.Boots) {
		c.meetPauses(&injection)
	}
	if fault.Kind.IsOperation() {
		if err := c.resolveOperations(&injection, fault); err != nil {
			return injection, "", err
		}
	}
	injection.Down = slices.DeleteFunc(slices.Clone(injection.Machines), func(m string) bool { return !c.down(m) })
	return injection, cmp.Or(text, describe(injection, named.words, c.all...)), nil
}

// revertedBy returns the faults in force that a step undoes on its machines.
func (c *roster) revertedBy(step Injection) (reverted []Injection) {
	if !step.Kind.Ends() {
		return nil
	}
	if step.Kind.Has(run.HealsNetwork) {
		for _, fault := range c.OnNetwork {
			if step.Undoes == "" || step.Undoes == fault.ID {
				reverted = append(reverted, Injection{Number: fault.Number})
			}
		}
		return reverted
	}
	for i := range c.InForce {
		if step.reverts(&c.InForce[i]) {
			reverted = append(reverted, c.InForce[i])
		}
	}
	return reverted
}

// clientsBeside returns the machines of the clients that contact some nodes first.
func (c *roster) clientsBeside(nodes []string) []string {
	elsewhere := func(workload string) bool { return !slices.Contains(nodes, c.beside[workload]) }
	return slices.DeleteFunc(slices.Clone(c.workloads), elsewhere)
}

// overlap returns an error if two sides share a machine.
func (c *roster) overlap(injection Injection) error {
	seen := map[string]bool{}
	for _, side := range injection.Sides {
		for _, machine := range side {
			if seen[machine] {
				return fmt.Errorf("%s is on two sides of the %s", machine, injection.Kind)
			}
			seen[machine] = true
		}
	}
	return nil
}

// needed returns an error if a step has nothing to undo, for example because the stage skipped the fault.
func (r *resolution) needed(injection Injection) error {
	c, reverted := r.roster, r.reverted
	for _, node := range injection.Machines {
		switch {
		case injection.Kind.HasOnly(run.ListsNodes) && !c.unlisted(node):
			return fmt.Errorf("no %s has taken %s off the member list", run.KindUnlistNode, node)
		case injection.Kind.HasOnly(run.UnlistsNodes) && !slices.Contains(c.members(), node):
			return fmt.Errorf("%s is not on the member list", node)
		}
	}
	if injection.Undoes != "" && len(reverted) == 0 {
		return fmt.Errorf("the fault %s is not in force", injection.Undoes)
	}
	if !injection.Kind.Ends() || c.named != nil { // an Injector does not know all faults
		return nil
	}
	if injection.Kind.Has(run.HealsNetwork) && len(reverted) == 0 {
		return errors.New("there is no network fault to heal")
	}
	if unaffected := without(injection.Machines, r.victims()); len(unaffected) > 0 {
		return fmt.Errorf("%s has no fault that %s undoes", unaffected[0], injection.Kind)
	}
	return nil
}

// undone returns the numbers of the faults that injection ends completely. A heal has no targets.
func undone(injection Injection, reverted []Injection) []int {
	var numbers []int
	for _, s := range reverted {
		if s.Number == 0 {
			continue // an exit caused by a disk fault, not a step of the plan
		}
		if injection.Kind.Has(run.HealsNetwork) || len(without(s.Machines, injection.Machines)) == 0 {
			numbers = append(numbers, s.Number)
		}
	}
	return numbers
}

// resolution finds the machines of one fault's roles, so that no machine is drawn twice.
type resolution struct {
	roster *roster
	number int
	kind   run.Kind
	// reverted holds the faults in force that this step undoes.
	reverted []Injection
	// taken holds the machines resolved so far. Others and drawn roles exclude them.
	taken []string
	// found holds the result of each mention of a role.
	found []found
	words map[string]string
	// isRolling is set for the roles of a fault with a Gap. Their nodes need not run now, and those of one role may all
	// have been named otherwise.
	isRolling bool
}

// leaderFor returns the node that has the role Leader in a step, or "". An earlier fault may keep the cluster without a
// leader, and only an optional step may be left out for that.
func (c *roster) leaderFor(fault scenarios.Fault) string {
	if fault.Optional || fault.Kind.Ends() {
		return c.Leader
	}
	return cmp.Or(c.Leader, c.FormerLeader)
}

// leader returns the node that has the role Leader, or "".
func (r *resolution) leader() string { return r.roster.LeaderAt[r.number] }

type found struct {
	role     scenarios.Role
	machines []string
}

// take resolves all roles of a fault: fixed roles, then drawn roles, then Followers, Others and All.
func (r *resolution) take(roles []scenarios.Role) error {
	last := []scenarios.Role{scenarios.Follower, scenarios.Any, scenarios.Followers, scenarios.Others, scenarios.All}
	byTurn := func(a, b scenarios.Role) int { return slices.Index(last, a) - slices.Index(last, b) }
	for _, role := range slices.SortedStableFunc(slices.Values(roles), byTurn) {
		machines, err := r.find(role)
		undoesNothing := err != nil || len(without(machines, r.victims())) > 0
		if former := r.formerHolders(role); undoesNothing && len(former) > 0 {
			machines, err = r.draw(role, former)
		}
		lacksLeader := r.leader() == "" && (role == scenarios.Follower || role == scenarios.Followers)
		mayBeEmpty := r.isRolling && slices.Contains(last, role) && !lacksLeader
		if err != nil && !mayBeEmpty {
			return err
		}
		r.taken = appendNew(r.taken, machines...)
		r.found = append(r.found, found{role, machines})
		if word := roleWord(role); word != "" && len(machines) == 1 {
			if role == scenarios.Leader && machines[0] != r.roster.Leader && machines[0] == r.leader() {
				word = "former leader"
			}
			r.words[machines[0]] = word
		}
	}
	return nil
}

// next consumes the result of one mention of a role, which take must have resolved.
func (r *resolution) next(role scenarios.Role) []string {
	i := slices.IndexFunc(r.found, func(f found) bool { return f.role == role })
	machines := r.found[i].machines
	r.found = slices.Delete(r.found, i, i+1)
	return machines
}

func (r *resolution) find(role scenarios.Role) ([]string, error) {
	c := r.roster
	if slices.Contains(c.named, string(role)) {
		return []string{string(role)}, nil
	}
	if nodes, known := c.zones[role]; known {
		return r.inZone(role, nodes)
	}
	if machineRole, _ := role.Application(); machineRole != "" {
		return r.applications(role)
	}
	switch role {
	case scenarios.Leader:
		if isOut := r.leader() != "" && c.down(r.leader()) && !r.isRolling; r.leader() == "" || isOut {
			return nil, errors.New("no node reports being the leader")
		}
		return []string{r.leader()}, nil
	case scenarios.Follower:
		if r.leader() == "" {
			return nil, errors.New("no node reports being the leader, so the followers are unknown")
		}
		return r.draw(role, r.candidates(r.leader()))
	case scenarios.Followers:
		return r.followers()
	case scenarios.Any:
		return r.draw(role, r.candidates())
	case scenarios.Others:
		if rest := without(c.members(), r.taken); len(rest) > 0 {
			return rest, nil
		}
		return nil, errors.New("there are no other nodes")
	case scenarios.All:
		return r.all()
	case scenarios.Victims:
		if victims := r.victims(); len(victims) > 0 {
			return victims, nil
		}
		return nil, errors.New("no node has a fault that this step undoes")
	case scenarios.Clients:
		if len(c.workloads) == 0 {
			return nil, errors.New("this stage has no client machines")
		}
		// As with All, a step that undoes faults affects only those that have one. An Injector does not know them all.
		if affected := without(c.workloads, without(c.workloads, r.victims())); len(affected) > 0 && c.named == nil {
			return affected, nil
		}
		return c.workloads, nil
	}
	if role.IsClient() {
		if !slices.Contains(c.workloads, string(role)) {
			return nil, fmt.Errorf("this stage has no machine %s", role)
		}
		return []string{string(role)}, nil
	}
	switch prefix, argument, _ := strings.Cut(string(role), ":"); {
	case prefix == roleNode:
		number, err := strconv.Atoi(argument)
		if all := max(len(c.nodes), len(c.Names)); err != nil || number < 1 || number > all {
			return nil, fmt.Errorf("there is no %s among the %d nodes", role, all)
		}
		return []string{scenarios.NodeName(number)}, nil
	case role.IsResponsible():
		return r.responsible(argument)
	case role == scenarios.NodeOf(argument):
		if node, known := c.Serving[argument]; known {
			return []string{node}, nil
		}
		return nil, fmt.Errorf("no node has acknowledged a registration of client %s", argument)
	}
	return nil, fmt.Errorf("unknown role %q", role)
}

// applications returns the providers or the consumers that a role names, and to which the fault can apply.
func (r *resolution) applications(role scenarios.Role) ([]string, error) {
	machineRole, number := role.Application()
	machines := slices.Clone(r.roster.applications[machineRole])
	if machineRole == run.RoleProvider && len(machines) > 0 {
		machines = machines[:len(machines)-1] // it starts after the plan
	}
	switch {
	case number > 0 && number <= len(machines):
		return machines[number-1 : number], nil
	case number != 0:
		machines = nil
	case len(r.kind.Undoes()) > 0:
		machines = without(machines, without(machines, r.victims()))
	}
	if len(machines) == 0 {
		return nil, fmt.Errorf("%s applies to no machine with the role %s", r.kind, role)
	}
	return machines, nil
}

// inZone returns the nodes of a zone to which the fault can apply. As with All, a step that undoes faults affects only
// those that have one.
func (r *resolution) inZone(role scenarios.Role, nodes []string) ([]string, error) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		switch member := slices.Contains(r.roster.members(), node); {
		case len(r.kind.Undoes()) > 0:
			return !slices.Contains(r.victims(), node)
		case r.kind.HasOnly(run.ListsNodes | run.StartsSpares):
			return member
		default:
			return !member
		}
	})
	if len(nodes) == 0 {
		return nil, fmt.Errorf("%s has no node to which %s applies", role, r.kind)
	}
	return nodes, nil
}

// victims returns the machines that have a fault which this one undoes.
func (r *resolution) victims() (victims []string) {
	for _, injection := range r.reverted {
		victims = appendNew(victims, injection.Machines...)
	}
	return victims
}

// formerHolders returns the victims that had the role Leader, Follower or Any when their fault was injected, and that
// this step does not name yet. A stopped node has no role now, but "restart the follower" can mean no other node.
func (r *resolution) formerHolders(role scenarios.Role) (nodes []string) {
	if r.roster.named != nil { // an Injector does not know all faults
		return nil
	}
	for _, injection := range r.reverted {
		for _, node := range without(injection.Machines, slices.Concat(r.taken, r.roster.clients())) {
			leader := r.roster.LeaderAt[injection.Number]
			wasLeader := role == scenarios.Leader && node == leader
			wasFollower := role == scenarios.Follower && leader != "" && node != leader
			if role == scenarios.Any || wasLeader || wasFollower {
				nodes = appendNew(nodes, node)
			}
		}
	}
	return nodes
}

// followers returns the nodes of the role Followers.
func (r *resolution) followers() ([]string, error) {
	if former := r.formerHolders(scenarios.Follower); len(former) > 0 {
		return former, nil
	}
	if r.leader() == "" {
		return nil, errors.New("no node reports being the leader, so the followers are unknown")
	}
	all, _ := r.all() // it has no nodes if it fails
	if followers := without(all, []string{r.leader()}); len(followers) > 0 {
		return followers, nil
	}
	return nil, fmt.Errorf("%s applies to none of the %s", r.kind, scenarios.Followers)
}

// all returns the members that the fault does not name otherwise, and to which it can apply.
func (r *resolution) all() ([]string, error) {
	rest, problem := without(r.roster.members(), r.taken), "there are no other nodes"
	fault := r.kind.Fault()
	if r.kind.Ends() {
		rest, problem = without(rest, without(rest, r.victims())), "no node has a fault that this step undoes"
	}
	hasSides := fault.Names != "" && fault.Names != run.NamesMachines
	if len(rest) == 0 && (hasSides || len(r.taken) == 0) {
		return nil, errors.New(problem)
	}
	return rest, nil
}

// off reports whether a node is already stopped in a way that this fault cannot add to. A paused node can still be
// killed.
func (r *resolution) off(node string) bool {
	return slices.ContainsFunc(r.roster.InForce, func(s Injection) bool {
		isPausedAgain := s.Kind.Has(run.Pauses) && r.kind.Has(run.Pauses)
		isOff := s.Kind.NeedsBoot() || isPausedAgain
		return isOff && slices.Contains(s.Machines, node)
	})
}

// responsible returns the node responsible for an instance while all are up. Nacos takes the Java hash of "ip:port"
// modulo the number of healthy members, sorted by address as text (DistroMapper.mapSrv).
func (r *resolution) responsible(instance string) ([]string, error) {
	members := r.roster.members()
	addresses := slices.DeleteFunc(slices.Sorted(maps.Keys(r.roster.Names)), func(address string) bool {
		return !slices.Contains(members, r.roster.Names[address])
	})
	if len(addresses) == 0 {
		return nil, errors.New("the nodes' addresses are not known")
	}
	return []string{r.roster.Names[addresses[scenarios.Responsible(instance, len(addresses))]]}, nil
}

// candidates returns the members that run, except some and those that the fault names already. A rolling fault takes
// those that are down if there is no other.
func (r *resolution) candidates(except ...string) []string {
	rest := without(r.roster.members(), slices.Concat(r.taken, except))
	if running := slices.DeleteFunc(slices.Clone(rest), r.roster.down); len(running) > 0 || !r.isRolling {
		return running
	}
	return rest
}

// draw picks one machine, from a random stream specific to this fault and mention.
func (r *resolution) draw(role scenarios.Role, from []string) ([]string, error) {
	if len(from) == 0 {
		return nil, fmt.Errorf("no running node is left for the role %s", role)
	}
	random := r.roster.seeding.stream(fmt.Sprintf("strike %d: %s %d", r.number, role, len(r.found)+1))
	return []string{seeded.Pick(random, from...)}, nil
}

// without returns a copy of list without the elements of less.
func without(list, less []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(text string) bool { return slices.Contains(less, text) })
}

// targetOfTurn returns the role of the machine whose turn it is.
func (c *roster) targetOfTurn(number int, fault scenarios.Fault) ([]scenarios.Role, error) {
	turn := fault.Turn
	targets, hasBegun := c.Turns[turn.Fault]
	if !hasBegun {
		named := resolution{roster: c, number: number, kind: fault.Kind, words: map[string]string{}, isRolling: true}
		if err := named.take(turn.Of); err != nil {
			return nil, err
		}
		for _, role := range turn.Of {
			machines := named.next(role)
			if role.IsZone() || role.IsClient() {
				targets = appendNew(targets, role)
				continue
			}
			for _, machine := range machines {
				targets = appendNew(targets, scenarios.RoleOf(machine))
			}
		}
		c.Turns[turn.Fault] = targets
	}
	if turn.Number > len(targets) {
		return nil, errors.New("each target has had its turn")
	}
	return scenarios.Side(targets[turn.Number-1]), nil
}

func appendNew[T comparable](to []T, more ...T) []T {
	for _, text := range more {
		if !slices.Contains(to, text) {
			to = append(to, text)
		}
	}
	return to
}
