package execution

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	. "muster/scenarios"
)

// troupe returns a roster of five nodes and a workload that has heard the given events.
func troupe(seed uint64, events ...run.NodeEvent) *roster {
	c := newRoster([]string{"n1", "n2", "n3", "n4", "n5"}, seeding{seed, "test"})
	machines := []run.Machine{{Name: "w1", Address: "10.0.1.1", Role: "workload"}}
	for number := 1; number <= 5; number++ {
		machines = append(machines, run.Machine{
			Name: NodeName(number), Address: fmt.Sprintf("10.0.0.%d:8848", number), Role: "node",
		})
	}
	c.machines(machines)
	for _, event := range events {
		c.logged(event)
	}
	return c
}

func state(machine, state string, term float64) run.NodeEvent {
	return run.NodeEvent{
		Machine: machine, Name: run.EventRaftState, Attributes: map[string]any{"state": state, "term": term},
	}
}

func believes(machine, leader string, term float64) run.NodeEvent {
	return run.NodeEvent{
		Machine: machine, Name: run.EventRaftLeader, Attributes: map[string]any{"leader": leader, "term": term},
	}
}

func TestLeaderResolution(t *testing.T) {
	cases := []struct {
		name   string
		events []run.NodeEvent
		want   string
	}{
		{"nobody yet", nil, ""},
		{"who says so", []run.NodeEvent{state("n1", "follower", 0), state("n2", "leader", 2)}, "n2"},
		{"whom another believes in", []run.NodeEvent{believes("n1", "10.0.0.3:8848", 2)}, "n3"},
		{"the later term", []run.NodeEvent{state("n2", "leader", 2), state("n4", "leader", 3)}, "n4"},
		{"not a cut-off leader of an earlier term",
			[]run.NodeEvent{state("n4", "leader", 3), state("n2", "leader", 2)}, "n4"},
		{"nobody once it stepped down", []run.NodeEvent{state("n2", "leader", 2), state("n2", "follower", 2)}, ""},
		{"still, whatever a follower says of itself",
			[]run.NodeEvent{state("n2", "leader", 2), state("n3", "follower", 2)}, "n2"},
		{"still, if a node lost sight of it", []run.NodeEvent{state("n2", "leader", 2), believes("n3", "", 2)}, "n2"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			require.Equal(t, c.want, troupe(1, c.events...).Leader)
		})
	}
}

// TestLeaderResolutionAfterAMove has a node come back elsewhere, and others speak of it by its new address.
func TestLeaderResolutionAfterAMove(t *testing.T) {
	starts := run.NodeEvent{
		Machine: "n3", Name: run.EventNodeStart, Attributes: map[string]any{"node": "10.0.200.4:8848"},
	}
	c := troupe(1, state("n1", "leader", 2), starts, believes("n1", "10.0.200.4:8848", 3))
	require.Equal(t, "n3", c.Leader)
	require.Len(t, c.Names, 5, "its old address is nobody's")
}

func TestResolve(t *testing.T) {
	led := []run.NodeEvent{state("n2", "leader", 2)}
	cases := []struct {
		fault    Fault
		machines []string
		sides    [][]string
		text     string
	}{
		{Isolate(Leader), []string{"n2"}, [][]string{{"n2"}, {"n1", "n3", "n4", "n5"}}, "isolate n2 (leader)"},
		{Isolate(Node(1), Node(3)), []string{"n1", "n3"},
			[][]string{{"n1"}, {"n3"}, {"n2", "n4", "n5"}}, "isolate n1, n3"},
		{Partition(Side(Leader, Node(1)), Side(Others)), []string{"n2", "n1", "n3", "n4", "n5"},
			[][]string{{"n2", "n1"}, {"n3", "n4", "n5"}}, "partition n2 (leader), n1 | n3, n4, n5"},
		{Partition(Side(Others), Side(Leader, Clients)), []string{"n1", "n3", "n4", "n5", "n2", "w1"},
			[][]string{{"n1", "n3", "n4", "n5"}, {"n2", "w1"}}, "partition n1, n3, n4, n5 | n2 (leader), w1"},
		{Cut(Clients, Leader), []string{"w1", "n2"}, [][]string{{"w1"}, {"n2"}}, "cut what w1 sends to n2 (leader)"},
		{SlowLink(Node(1), Node(2), 5e6), []string{"n1", "n2"}, [][]string{{"n1"}, {"n2"}},
			"slow the links between n1 and n2 by 5ms"},
		{ClockOffset(Node(1), -5e9), []string{"n1"}, nil, "set the clock of n1 5s back"},
		{ClockDrift(Node(1), 200), []string{"n1"}, nil, "let the clock of n1 drift by +200 ppm"},
	}
	for _, c := range cases {
		t.Run(c.text, func(t *testing.T) {
			injection, text, err := troupe(1, led...).resolve(1, c.fault)
			require.NoError(t, err)
			require.Equal(t, c.machines, injection.Machines)
			require.Equal(t, c.sides, injection.Sides)
			require.Equal(t, c.text, text)
		})
	}
}

func TestLinksOfCuts(t *testing.T) {
	reached := func(injection Injection, from string) []string {
		var others []string
		for _, to := range []string{"n1", "n2", "n3", "n4", "n5"} {
			if to != from && !slices.Contains(injection.Links, Link{from, to}) {
				others = append(others, to)
			}
		}
		return others
	}
	c := troupe(1)
	cut, _, err := c.resolve(1, Cut(Node(1), Node(2)))
	require.NoError(t, err)
	require.Equal(t, []Link{{"n1", "n2"}}, cut.Links)

	split, _, err := c.resolve(1, Partition(Side(Node(1)), Side(Node(2), Clients)))
	require.NoError(t, err)
	require.ElementsMatch(t, []Link{{"n1", "n2"}, {"n1", "w1"}, {"n2", "n1"}, {"w1", "n1"}}, split.Links)

	bridge, text, err := c.resolve(1, Bridge(Node(3)))
	require.NoError(t, err)
	require.Len(t, reached(bridge, "n3"), 4, "the bridge reaches all")
	for _, node := range []string{"n1", "n2", "n4", "n5"} {
		require.Len(t, reached(bridge, node), 2, "%s reaches its half and the bridge: %s", node, text)
	}

	ring, text, err := c.resolve(1, MajorityRing())
	require.NoError(t, err)
	seen := map[string]bool{}
	for _, node := range []string{"n1", "n2", "n3", "n4", "n5"} {
		others := reached(ring, node)
		require.Len(t, others, 2, "%s and two others are a majority: %s", node, text)
		majority := append(others, node)
		slices.Sort(majority)
		require.False(t, seen[strings.Join(majority, " ")], "no two see the same majority")
		seen[strings.Join(majority, " ")] = true
	}

	everywhere, text, err := c.resolve(1, LossyLink(Everywhere, 0.1))
	require.NoError(t, err)
	require.Len(t, everywhere.Links, 6*5)
	require.Equal(t, "lose 10 % of the packets everywhere", text)
}

func TestFollowersAreDrawn(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(40) {
		c := troupe(seed, state("n2", "leader", 2))
		c.injected(Injection{Number: 1, Kind: run.KindKill, Machines: []string{"n5"}})
		injection, _, err := c.resolve(2, Partition(Side(Leader, Follower), Side(Follower), Side(Others)))
		require.NoError(t, err)
		drawn := []string{injection.Sides[0][1], injection.Sides[1][0]}
		require.NotEqual(t, drawn[0], drawn[1], "two followers are two nodes")
		for _, node := range drawn {
			require.NotContains(t, []string{"n2", "n5"}, node, "neither the leader nor a node that is down")
			seen[node] = true
		}
		again, _, err := c.resolve(2, Partition(Side(Leader, Follower), Side(Follower), Side(Others)))
		require.NoError(t, err)
		require.Equal(t, injection, again)
	}
	require.Len(t, seen, 3, "every follower is drawn by some seed")
}

func TestVictims(t *testing.T) {
	c := troupe(1)
	for i, fault := range []Fault{Crash(Node(1), Node(2)), Pause(Node(3)), Kill(Node(4))} {
		injection, _, err := c.resolve(i+1, fault)
		require.NoError(t, err)
		c.injected(injection)
	}
	one, _, err := c.resolve(4, Restart(Node(1)))
	require.NoError(t, err)
	require.Empty(t, one.Undone, "the crash still holds the second node")
	c.injected(one)
	require.False(t, c.down("n1"))
	require.True(t, c.down("n2"))
	rest, text, err := c.resolve(5, Restart(Victims))
	require.NoError(t, err)
	require.Equal(t, []string{"n2", "n4"}, rest.Machines)
	require.Equal(t, []int{1, 3}, rest.Undone)
	require.Equal(t, "restart n2, n4", text)
	c.injected(rest)
	require.True(t, c.down("n3"), "a restart wakes nobody")
	resumed, _, err := c.resolve(6, Resume(Victims))
	require.NoError(t, err)
	require.Equal(t, []string{"n3"}, resumed.Machines)
}

func TestResponsibleFor(t *testing.T) {
	c := troupe(1)
	// "10.1.0.1:8080".hashCode() is -1839857309 in Java; its absolute value modulo 5 is 4: the fifth address.
	injection, text, err := c.resolve(1, Pause(ResponsibleFor("10.1.0.1:8080")))
	require.NoError(t, err)
	require.Equal(t, "pause "+injection.Machines[0]+" (responsible for 10.1.0.1:8080)", text)
	require.Equal(t, []string{"n5"}, injection.Machines)
}

func TestWithoutALeaderAStepTakesTheFormerOne(t *testing.T) {
	c := troupe(1, state("n2", "leader", 2), state("n2", "follower", 2))
	_, text, err := c.resolve(1, Isolate(Leader))
	require.NoError(t, err)
	require.Equal(t, "isolate n2 (former leader)", text)
	injection, _, err := c.resolve(2, Kill(Followers))
	require.NoError(t, err)
	require.Equal(t, []string{"n1", "n3", "n4", "n5"}, injection.Machines)

	require.Equal(t, "n2", c.LeaderAt[1], "a later step may undo the fault by this role")

	optional := Isolate(Leader)
	optional.Optional = true
	_, _, err = c.resolve(3, optional)
	require.ErrorContains(t, err, "no node reports being the leader")
}

func TestUnresolvableRoles(t *testing.T) {
	led := state("n2", "leader", 2)
	cases := map[string]struct {
		roster *roster
		fault  Fault
	}{
		"no node reports being the leader": {troupe(1), Isolate(Leader)},
		"so the followers are unknown":     {troupe(1), Isolate(Follower)},
		"no running node is left for the role follower": {
			troupe(1, led), Kill(Follower, Follower, Follower, Follower, Follower),
		},
		"there are no other nodes": {
			troupe(1), Partition(Side(Node(1), Node(2), Node(3), Node(4), Node(5)), Side(Others)),
		},
		"no node has a fault that this step undoes": {troupe(1), Restart(Victims)},
		"there is no network fault to heal":         {troupe(1), Heal()},
		"n1 has no fault that restart undoes":       {troupe(1), Restart(Node(1))},
		"n2 is on two sides of the cut":             {troupe(1, led), Cut(Leader, Node(2))},
		"this stage has no client machines": {
			newRoster([]string{"n1"}, seeding{}), Cut(Clients, Node(1)),
		},
		"the nodes' addresses are not known": {
			newRoster([]string{"n1"}, seeding{}), Kill(ResponsibleFor("10.1.0.1:80")),
		},
	}
	for want, c := range cases {
		t.Run(want, func(t *testing.T) {
			_, _, err := c.roster.resolve(1, c.fault)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestRoleAll(t *testing.T) {
	c := troupe(1, state("n2", "leader", 1))
	number := 0
	resolve := func(fault Fault) Injection {
		require.NoError(t, fault.Validate(5, 0))
		number++
		injection, _, err := c.resolve(number, fault)
		require.NoError(t, err)
		return injection
	}
	everyone := []string{"n1", "n2", "n3", "n4", "n5"}
	require.Equal(t, everyone, resolve(Crash(All)).Machines)
	require.ElementsMatch(t, everyone, resolve(Fault{Kind: run.KindPause, On: []Role{All, Follower}}).Machines)
	require.Len(t, resolve(Isolate(All)).Links, 20)
	require.Equal(t, [][]string{{"n1", "n3", "n4", "n5"}, {"n2"}}, resolve(Partition(Side(All), Side(Leader))).Sides)

	_, _, err := c.resolve(9, Restart(All))
	require.EqualError(t, err, "no node has a fault that this step undoes")
	c.InForce = append(c.InForce, resolve(Kill(Node(1))), resolve(Pause(Node(3))))
	require.Equal(t, []string{"n1"}, resolve(Restart(All)).Machines)
	require.Equal(t, []string{"n3"}, resolve(Resume(All)).Machines)
	require.Equal(t, everyone, resolve(Kill(All)).Machines)
	require.Equal(t, everyone, resolve(Pause(All)).Machines)

	require.ErrorContains(t, Partition(Side(All), Side(Others)).Validate(5, 0), "only one side can be all or others")
	require.ErrorContains(t, Fault{Kind: run.KindBridge, On: []Role{All}}.Validate(5, 0), "cannot have the role all")
}

func TestANodeThatAClientRemovesMayExit(t *testing.T) {
	c := troupe(1)
	require.False(t, c.outlasts(exitOf("n2", 1, "exit status 0")))
	remove := func(outcome model.Phase) {
		c.recorded(model.Record{Phase: model.Invoke, Call: model.RemoveMember, Node: "n2"})
		c.recorded(model.Record{Phase: outcome, Call: model.RemoveMember})
	}
	remove(model.Fail)
	require.False(t, c.outlasts(exitOf("n2", 1, "exit status 0")), "the request was refused")
	remove(model.Unknown)
	remove(model.Fail)
	require.False(t, c.outlasts(exitOf("n1", 2, "exit status 0")))
	require.False(t, c.outlasts(exitOf("n2", 2, "exit status 2, panic: oops")))
	require.True(t, c.outlasts(exitOf("n2", 2, "exit status 1: stopping")))
	require.True(t, c.down("n2"))
}

func TestARestartFindsTheNodeThatHadItsRole(t *testing.T) {
	for role, want := range map[Role][]string{Leader: {"n2"}, Follower: {"n4"}, Any: {"n2", "n4"}} {
		for seed := range uint64(8) {
			c := troupe(seed, state("n2", "leader", 2))
			for i, fault := range []Fault{Kill(Node(4)), Kill(Leader)} {
				injection, _, err := c.resolve(i+1, fault)
				require.NoError(t, err)
				c.injected(injection)
			}
			if seed%2 == 0 {
				c.logged(state("n1", "leader", 3))
			}
			restart, _, err := c.clone(c.seeding).resolve(3, Restart(role))
			require.NoError(t, err, role)
			require.Len(t, restart.Machines, 1)
			require.Contains(t, want, restart.Machines[0], role)
		}
	}
}

func TestTheLastNodeCannotBeDrained(t *testing.T) {
	c := troupe(1, state("n2", "leader", 2))
	injection, _, err := c.resolve(1, DrainNode(Leader))
	require.NoError(t, err)
	c.injected(injection)
	_, _, err = c.resolve(2, DrainNode(Node(1), Node(3), Node(4), Node(5)))
	require.ErrorContains(t, err, "no node left")
}

func TestFaultsOnOneClientMachine(t *testing.T) {
	const eastAndWest = "cluster: {zones: [{name: east, nodes: [n1]}, {name: west, nodes: [2, n3]}]}\n"
	s := filled(t, eastAndWest+planOf("15s partition, sides: [[zone:east, clients-n2], [n2, n3]]"))
	c := newRoster([]string{"n1", "n2", "n3"}, seeding{})
	inEast := run.Machine{Name: "n1", Role: roleNode, Zone: "east"}
	c.machines(append(Deployment{Cluster: s.Cluster}.Workloads(), inEast))
	injection, _, err := c.resolve(1, s.Plan[0].Fault)
	require.NoError(t, err)
	assert.Equal(t, [][]string{{"n1", "clients-n2", "clients-n1"}, {"n2", "n3", "clients-n3"}}, injection.Sides)

	c.injected(Injection{Number: 2, Kind: run.KindPause, Machines: []string{"clients-n2"}})
	injection, _, err = c.resolve(3, Resume(Clients))
	require.NoError(t, err)
	assert.Equal(t, []string{"clients-n2"}, injection.Machines)
}
