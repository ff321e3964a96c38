package consensus

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// ports are members by the addresses of their Raft ports, as operators name them.
func ports(members ...string) string {
	var list []string
	for _, member := range members {
		host, port, _ := strings.Cut(member, ":")
		list = append(list, host+":"+map[string]string{"2001": "1001", "2002": "1002", "2003": "1003"}[port])
	}
	return strings.Join(list, ",")
}

func TestATransferToAnUnreachableMemberHoldsUpNoWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newClusterOf(t, []string{"a:2001", "b:2002", "c:2003"}, nil, nil)
		leader := c.leader()
		node, away := c.members[leader].node, c.others(leader)[0]
		c.apply(leader, "1")
		c.requireAll("1")
		c.isolate(away, true)
		c.apply(leader, "2")
		time.Sleep(time.Minute) // replication backs off
		for range 3 {
			require.Error(t, node.Operate(t.Context(), "transferLeader", ports(away)))
			_, err := node.Apply(t.Context(), []byte("3"))
			require.NoError(t, err)
		}
	})
}

// Without the check, the second transfer would block within Raft, which then refuses all commands.
func TestATransferToAMemberThatStoresNothingHoldsUpNoWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newClusterOf(t, []string{"a:2001", "b:2002", "c:2003"}, nil, nil)
		leader := c.leader()
		node, broken := c.members[leader].node, c.others(leader)[0]
		c.apply(leader, "1")
		c.requireAll("1")
		m := c.members[broken]
		require.NoError(t, m.node.store.Close())
		defer func() { // stop would require the store to close once more
			require.Error(t, m.node.Close(t.Context()))
			m.server.Stop(t.Context())
			m.pool.Close()
			m.node = nil
		}()
		c.apply(leader, "2")
		for range 3 {
			require.Error(t, node.Operate(t.Context(), "transferLeader", ports(broken)))
			time.Sleep(5 * time.Second)
			_, err := node.Apply(t.Context(), []byte("3"))
			require.NoError(t, err)
		}
	})
}

func TestOperatorsCommands(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		names := []string{"a:2001", "b:2002", "c:2003"}
		c := newClusterOf(t, names, nil, nil)
		leader := c.leader()
		c.apply(leader, "1")
		c.requireAll("1")
		follower := c.others(leader)[0]
		operate := func(at, command, value string) error {
			return c.members[at].node.Operate(t.Context(), command, value)
		}

		require.NoError(t, operate(follower, "doSnapshot", ports(leader)))
		snapshots, err := c.members[leader].node.store.Snapshots.List()
		require.NoError(t, err)
		require.Len(t, snapshots, 1)
		time.Sleep(time.Millisecond) // Raft names snapshots by the millisecond
		require.NoError(t, operate(leader, "doSnapshot", ports(leader)), "there is nothing new, which is not an error")

		require.NoError(t, operate(c.others(leader)[1], "transferLeader", ports(follower)))
		require.Eventually(t, func() bool { return c.leader() == follower }, patience, 5*time.Millisecond)

		require.NoError(t, operate(leader, "changePeers", ports(names...)))
		require.NoError(t, operate(leader, "removePeer", "x:1999"), "it is not a member")
		for want, command := range map[string][2]string{
			"is in the member list":             {"removePeers", ports(leader)},
			"differ from the member list":       {"restRaftCluster", ports(leader, follower)},
			"start each once with --reset-memb": {"resetPeers", ports(names...)},
			"must be a member's Raft address":   {"transferLeader", "nobody"},
			"is not a number":                   {"doSnapshot", "a:b"},
			"not one of the voters":             {"transferLeader", "x:1999"},
			"not one of the members":            {"doSnapshot", "x:1999"},
			"choose one of [transferLeader":     {"dance", ports(leader)},
			"must name exactly one member":      {"doSnapshot", ports(names...)},
		} {
			require.ErrorContains(t, operate(leader, command[0], command[1]), want)
		}
		c.stop(follower)
		c.stop(c.others(follower)[0])
		last := c.others(follower)[1]
		require.Eventually(t, func() bool {
			return c.members[last].node.Status().Leader == ""
		}, patience, 5*time.Millisecond)
		require.ErrorIs(t, operate(last, "transferLeader", ports(last)), ErrNoLeader)
	})
}
