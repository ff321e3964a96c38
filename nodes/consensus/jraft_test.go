package consensus

import (
	"errors"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pingcap/failpoint"
	"github.com/stretchr/testify/require"

	"muster/nodes/imitation"
)

func TestBrokenConnectionsAreKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var far net.Conn
		k := newKeeper(func(string, time.Duration) (near net.Conn, err error) {
			near, far = net.Pipe()
			return near, nil
		}, 2*time.Second)
		connection, err := k.connect("a:1", time.Second)
		require.NoError(t, err)
		server := far
		require.NoError(t, connection.SetDeadline(time.Now().Add(time.Second)))
		answered := make(chan error, 1)
		go func() {
			_, err := connection.Write([]byte("?"))
			if err == nil {
				_, err = connection.Read(make([]byte, 1))
			}
			answered <- err
		}()
		time.Sleep(time.Second)
		_, err = k.connect("a:1", time.Second)
		require.NoError(t, err, "it has not waited long")
		time.Sleep(time.Minute)
		_, err = k.connect("a:1", time.Second)
		require.ErrorContains(t, err, "still waiting for a response")
		_, err = k.connect("b:2", time.Second)
		require.NoError(t, err)

		_, err = server.Read(make([]byte, 1))
		require.NoError(t, err)
		_, err = server.Write([]byte("!"))
		require.NoError(t, err)
		require.NoError(t, <-answered, "no deadline ended it")
		_, err = k.connect("a:1", time.Second)
		require.NoError(t, err)
	})
}

// A healed cut is over at once, unless broken connections are kept: then the cluster waits for what the cut swallowed.
func TestHealedPeerStaysOutOfReachWhileItsConnectionsAreKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.NoError(t, failpoint.Enable("muster/nodes/"+string(imitation.KeepBrokenConnections), "return(true)"))
		defer failpoint.Disable("muster/nodes/" + string(imitation.KeepBrokenConnections))
		const timeout = 400 * time.Millisecond
		c := newCluster(t, func(config *Config) { config.MessageTimeout = timeout })
		leader := c.leader()
		c.apply(leader, "1")
		c.requireAll("1")
		follower := c.others(leader)[0]
		link := c.links[leader+">"+follower][0]
		link.set(true)
		c.apply(leader, "2")
		time.Sleep(2 * timeout)
		require.Equal(t, []string{"1"}, c.members[follower].machine.all(), "everything waits on one connection")
		link.set(false)
		c.requireAll("1", "2")
	})
}

// JRaft's followers look every 5 to 6 s, so one of them stands 5 to 11 s after the leader's last message.
func TestPatientElections(t *testing.T) {
	require.NoError(t, failpoint.Enable("muster/nodes/"+string(imitation.PatientElections), "return(true)"))
	defer failpoint.Disable("muster/nodes/" + string(imitation.PatientElections))
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		var took []time.Duration
		for range 15 {
			leader := c.leader()
			time.Sleep(10 * time.Second)
			began := time.Now()
			c.isolate(leader, true)
			c.leader(leader)
			took = append(took, time.Since(began))
			c.isolate(leader, false)
		}
		slices.Sort(took)
		require.Greater(t, took[0], 4*time.Second, "the last heartbeat is at most a second old")
		require.Less(t, took[len(took)/2], 9*time.Second, "a timeout of 5 s alone gives about 10 s")
	})
}

func TestHaltedMembersForwardCommandsButMakeNoMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(config *Config) { config.Imitate = imitation.Set{imitation.StopsAfterFailedAppend} })
		leader := c.leader()
		followers := c.others(leader)
		halt := func(name string) {
			c.members[name].node.transport.halt.appendFailed(errors.New("the disk is full"))
			time.Sleep(10 * electionTimeout)
		}
		halt(followers[0])
		c.apply(followers[0], "1")
		require.Equal(t, []string{"1"}, c.members[leader].machine.all())
		halt(followers[1])
		require.NotEqual(t, "leader", c.members[leader].node.Status().State)
	})
}
