package consensus

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/storage"
)

// id waits until the running members among names have one cluster ID, and returns it.
func (c *cluster) id(names ...string) (id string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		ids := map[string]bool{}
		for _, name := range names {
			id = c.members[name].node.gate.cluster.get().ID
			ids[id] = true
		}
		return len(ids) == 1 && id != ""
	}, patience, 5*time.Millisecond)
	return id
}

// watch returns what a member finds out about its cluster within some seconds.
func (c *cluster) watch(name string) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*compareEvery)
	defer cancel()
	return c.members[name].node.WatchCluster(ctx)
}

// startWith starts a member with a list of its own.
func (c *cluster) startWith(name string, reset bool, list ...string) {
	names, tune := c.names, c.tune
	defer func() { c.names, c.tune = names, tune }()
	c.names, c.tune = list, func(config *Config) { config.ResetMembers = reset }
	c.start(name)
}

// forgetID makes the folder of a stopped member look like that of a release without IDs.
func (c *cluster) forgetID(name string) {
	quiet := slog.New(slog.DiscardHandler)
	store, err := storage.Open(c.members[name].folder, quiet, newRaftLogger(quiet))
	require.NoError(c.t, err)
	require.NoError(c.t, store.Stable.SetCluster(storage.Cluster{}))
	require.NoError(c.t, store.Close())
}

func TestNodeThatOnceRanAloneIsRefused(t *testing.T) {
	t.Parallel()
	for name, away := range map[string][]string{"by a majority": nil, "by a single member": {"b:2"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, nil)
				c.apply(c.leader(), "1")
				id := c.id(three...)
				c.stop("c:3")
				c.wipe("c:3")
				c.startWith("c:3", false, "c:3")
				c.leader("a:1", "b:2")
				c.apply("c:3", "alone")
				c.stop("c:3")
				for _, name := range away {
					c.stop(name)
				}

				c.start("c:3")
				err := c.members["c:3"].node.CheckCluster(t.Context())
				require.ErrorIs(t, err, ErrOtherCluster)
				require.ErrorContains(t, err, "start this node with an empty one")
				require.ErrorIs(t, c.watch("c:3"), ErrOtherCluster)
				require.NoError(t, c.watch("a:1"))
				c.readBarrier("c:3")
				require.Equal(t, []string{"alone"}, c.members["c:3"].machine.all(), "the logs were not mixed")

				c.stop("c:3")
				c.wipe("c:3")
				for _, name := range append(away, "c:3") {
					c.start(name)
				}
				c.requireAll("1")
				require.Equal(t, id, c.id(three...))
			})
		})
	}
}

func TestFolderOfAnEarlierClusterAtTheSameAddressesIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.apply(c.leader(), "earlier")
		c.id(three...)
		earlier := c.members["c:3"].folder
		for _, name := range three {
			c.stop(name)
			c.wipe(name)
		}
		for _, name := range three {
			c.start(name)
		}
		c.apply(c.leader(), "later")
		c.id(three...)
		c.stop("c:3")
		c.members["c:3"].folder = earlier
		c.start("c:3")
		require.ErrorContains(t, c.watch("c:3"), "[a:1 b:2], a majority of the listed members")
		require.NoError(t, c.watch("a:1"))
		require.Empty(t, c.members["c:3"].node.Status().Leader)
	})
}

// The first leader begins its heartbeats before there is an ID.
func TestHeartbeatsOfTheFirstLeaderCarryTheID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		leader := c.leader()
		c.id(three...)
		stranger := c.members[c.others(leader)[0]].node
		require.NoError(t, stranger.gate.cluster.replace(storage.Cluster{ID: newClusterID()}))
		time.Sleep(5 * electionTimeout)
		require.Empty(t, stranger.Status().Leader)
		require.Equal(t, "leader", c.members[leader].node.Status().State)
	})
}

func TestResetToOneMemberFoundsANewCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.apply(c.leader(), "1")
		c.requireAll("1")
		former := c.id(three...)
		for _, name := range three {
			c.stop(name)
		}
		c.startWith("a:1", true, "a:1")
		c.apply(c.leader(), "2")
		id := c.id("a:1")
		require.NotEqual(t, former, id)
		c.stop("a:1")
		c.startWith("a:1", true, "a:1")
		require.Equal(t, id, c.id("a:1"), "a flag that was left on changes nothing")

		c.list(three...)
		c.start("b:2")
		require.ErrorContains(t, c.watch("b:2"), "--reset-members has replaced that cluster")
		require.NoError(t, c.watch("a:1"))
		c.stop("b:2")

		c.startWith("c:3", true, "c:3")
		c.list(three...)
		time.Sleep(10 * electionTimeout)
		require.Equal(t, []string{"c:3"}, c.members["c:3"].node.voterNames(), "two resets are two clusters")
		require.Len(t, c.members["a:1"].node.configured(), 1)
		c.stop("c:3")

		for _, name := range three[1:] {
			c.wipe(name)
			c.start(name)
		}
		c.requireVoters(three...)
		c.requireAll("1", "2")
		require.Equal(t, id, c.id(three...))
	})
}

func TestResetMayDropOneMemberAtMost(t *testing.T) {
	t.Parallel()
	five := []string{"127.0.0.1:8848", "127.0.0.2:8848", "127.0.0.3:8848", "127.0.0.4:8848", "127.0.0.5:8848"}
	folder := t.TempDir()
	node, _, _ := openAlone(t, folder, nil)
	require.NoError(t, node.Close(t.Context()))
	for _, step := range []struct {
		members int
		refused bool
	}{{5, false}, {2, true}, {3, true}, {4, false}, {2, true}, {1, false}} {
		node, err := tryAlone(t, folder, func(c *Config) { c.Members, c.ResetMembers = five[:step.members], true })
		if step.refused {
			require.ErrorContains(t, err, "reset only the most up-to-date node, with itself as the only member")
			continue
		}
		require.NoError(t, err)
		require.Len(t, node.Status().Members, step.members)
		require.NoError(t, node.Close(t.Context()))
	}
}

// Snapshots hold no ID, so a leader without one must not pick another while a member that may have one is away.
func TestClusterWithoutAnIDGetsOne(t *testing.T) {
	t.Parallel()
	for name, forgets := range map[string][]string{"nobody has one": three, "a member has one": three[:2]} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, func(config *Config) {
					config.SnapshotEvery, config.SnapshotCheck = 16, 20*time.Millisecond
				})
				c.leader()
				former := c.id(three...)
				for _, command := range numbers(1, 20) {
					c.apply(c.leader(), command)
				}
				time.Sleep(time.Second) // all take a snapshot
				for _, name := range three {
					c.stop(name)
				}
				for _, name := range forgets {
					c.forgetID(name)
				}
				c.start("a:1")
				c.start("b:2")
				c.apply(c.leader(), "21")
				time.Sleep(10 * electionTimeout)
				require.Empty(t, c.members[c.leader()].node.gate.cluster.get().ID)
				c.start("c:3")
				require.Equal(t, len(forgets) < len(three), c.id(three...) == former)
				c.requireAll(numbers(1, 21)...)
			})
		})
	}
}
