package consensus

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// The test acts as the leaders of one follower. In the end the follower has applied commands 1 to 16, and no others.
func TestSnapshotsThatOverlapTheLog(t *testing.T) {
	t.Parallel()
	const deposed, term = 2, 3
	// A message from 0 is a snapshot. Any other has the entries from to to, which may be none.
	type message struct{ term, from, to, commit uint64 }
	snapshot := func(to uint64) message { return message{term: term, to: to} }
	restart, reset := message{}, message{to: 1}
	for name, messages := range map[string][]message{
		"the same again":   {{term, 11, 13, 12}, snapshot(10), {term, 14, 16, 16}},
		"an older one":     {snapshot(13), snapshot(11), {term, 14, 16, 16}},
		"within the log":   {{term, 11, 14, 10}, snapshot(12), {term, 15, 16, 16}},
		"entries again":    {{term, 11, 13, 10}, {term, 11, 16, 16}},
		"entries it has":   {snapshot(13), {term, 12, 16, 16}},
		"a longer log":     {{deposed, 11, 20, 10}, snapshot(12), {term, 13, 12, 16}, {term, 13, 16, 16}},
		"a log as long":    {{deposed, 11, 12, 10}, snapshot(12), {term, 13, 16, 16}},
		"after a restart":  {snapshot(13), restart, {term, 12, 16, 16}},
		"after a reset":    {{deposed, 11, 14, 10}, reset, {term, 11, 16, 10}, restart, {term, 17, 16, 16}},
		"a commit too far": {{deposed, 11, 14, 10}, {term, 11, 10, 16}, {term, 11, 16, 16}},
	} {
		test := func(t *testing.T) {
			resets := false
			c := newClusterOf(t, nil, []string{"a:1", "b:2"}, func(config *Config) {
				config.Members, config.ElectionTimeout = []string{"a:1", "b:2"}, time.Hour
				config.ResetMembers = resets
			})
			c.start("a:1")
			follower, leader := c.members["a:1"], c.forge()
			follower.node.gate.open.Store(true)
			header := raft.RPCHeader{ProtocolVersion: 3, ID: []byte("b:2"), Addr: []byte(follower.raftTo["b:2"])}
			servers, err := voters(follower.node.config)
			require.NoError(t, err)
			to := raft.ServerAddress(follower.raft)
			for _, m := range append([]message{{term: 1, to: 10}}, messages...) {
				termAt := func(index uint64) uint64 { return map[bool]uint64{true: 1, false: m.term}[index <= 10] }
				if m == restart || m == reset {
					resets = m == reset
					c.stop("a:1")
					c.start("a:1")
					to = raft.ServerAddress(follower.raft)
					continue
				}
				if m.from == 0 {
					state := strings.Join(numbers(1, int(m.to)), "\n")
					content := append(binary.LittleEndian.AppendUint64(nil, m.to), state...)
					var response raft.InstallSnapshotResponse
					require.NoError(t, leader.InstallSnapshot("", to, &raft.InstallSnapshotRequest{
						RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: m.term,
						LastLogIndex: m.to, LastLogTerm: termAt(m.to), Size: int64(len(content)),
						Configuration: raft.EncodeConfiguration(raft.Configuration{Servers: servers}),
					}, &response, bytes.NewReader(content)))
					require.True(t, response.Success, "%+v", m)
					continue
				}
				request := &raft.AppendEntriesRequest{RPCHeader: header, Term: m.term,
					PrevLogEntry: m.from - 1, PrevLogTerm: termAt(m.from - 1), LeaderCommitIndex: m.commit}
				for index := m.from; index <= m.to; index++ {
					command := map[uint64]string{term: fmt.Sprint(index), deposed: "lost"}[m.term]
					entry := &raft.Log{Index: index, Term: m.term, Data: []byte(command)}
					request.Entries = append(request.Entries, entry)
				}
				var response raft.AppendEntriesResponse
				require.NoError(t, leader.AppendEntries("", to, request, &response))
				require.True(t, response.Success, "%+v", m)
			}
			require.Eventually(t, func() bool { return follower.node.machine.index() == 16 },
				patience, time.Millisecond)
			require.Equal(t, numbers(1, 16), follower.machine.all())
		}
		t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
	}
}
