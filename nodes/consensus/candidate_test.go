package consensus

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"muster/nodes/consensus/wire"
)

// The last message of a dead leader reaches a candidate with a short log, whose vote the other survivor needs.
func TestACandidateForgetsADeadLeader(t *testing.T) {
	t.Parallel()
	for _, last := range []string{"a snapshot", "a heartbeat during a transfer"} {
		t.Run(last, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, nil)
				leader := c.leader()
				behind, ahead := c.others(leader)[0], c.others(leader)[1]
				candidate := c.members[behind].node
				c.apply(leader, "1")
				c.isolate(behind, true)
				c.apply(leader, "2")
				snapshot, content := snapshotRequest(t, c.members[leader].node)
				c.apply(leader, "3")
				c.isolate(leader, true)
				time.Sleep(5 * time.Second)

				if last == "a snapshot" {
					// This transport bypasses the cut links.
					direct := wire.New(wire.Config{
						Stream:  &stream{Listener: c.network.listen(), dial: candidate.transport.stream.dial},
						Timeout: patience,
					})
					defer direct.Close()
					at := raft.ServerAddress(candidate.config.Listener.Addr().String())
					require.NoError(t, direct.InstallSnapshot(raft.ServerID(behind), at, snapshot,
						new(raft.InstallSnapshotResponse), bytes.NewReader(content)))
				} else {
					heartbeat := &raft.AppendEntriesRequest{RPCHeader: snapshot.RPCHeader, Term: snapshot.Term}
					candidate.transport.Inject(t.Context(), heartbeat)
					candidate.standAtOnce(t.Context())
					synctest.Wait()
					heartbeat.Term = candidate.raft.CurrentTerm() // as if the sender had won that term too
					candidate.transport.Inject(t.Context(), heartbeat)
					synctest.Wait()
				}
				_, known := candidate.raft.LeaderWithID()
				require.Equal(t, leader, string(known))
				require.Equal(t, raft.Candidate, candidate.raft.State())

				for _, p := range slices.Concat(c.links[behind+">"+ahead], c.links[ahead+">"+behind]) {
					p.set(false)
				}
				require.Equal(t, ahead, c.leader(leader))
				c.apply(behind, "4")
				c.isolate(leader, false)
				c.requireAll("1", "2", "3", "4")
			})
		})
	}
}

func TestAWaitingReadDoesNotReviveADeadLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		leader := c.leader()
		name := c.others(leader)[0]
		follower := c.members[name].node
		term := follower.raft.CurrentTerm()
		c.isolate(name, true)
		time.Sleep(5 * time.Second)

		follower.learnCommit(t.Context(), readIndex{leader: leader, term: term, committed: 100, committedTerm: term})
		time.Sleep(electionTimeout / 2)
		require.Empty(t, follower.Status().Leader)
		require.Equal(t, raft.Candidate, follower.raft.State())
	})
}

// snapshotRequest takes a snapshot of a leader, and returns what it would send.
func snapshotRequest(t *testing.T, leader *Node) (*raft.InstallSnapshotRequest, []byte) {
	taken := leader.raft.Snapshot()
	require.NoError(t, taken.Error())
	meta, file, err := taken.Open()
	require.NoError(t, err)
	defer file.Close()
	content, err := io.ReadAll(file)
	require.NoError(t, err)
	header := headerFrom(leader.config.Self)
	header.Addr = leader.transport.EncodePeer(raft.ServerID(leader.config.Self), leader.transport.LocalAddr())
	return &raft.InstallSnapshotRequest{
		RPCHeader: header, SnapshotVersion: meta.Version, Term: leader.raft.CurrentTerm(),
		LastLogIndex: meta.Index, LastLogTerm: meta.Term, Size: meta.Size,
		Configuration: raft.EncodeConfiguration(meta.Configuration), ConfigurationIndex: meta.ConfigurationIndex,
	}, content
}
