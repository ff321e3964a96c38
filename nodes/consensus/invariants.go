package consensus

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"sync"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/internal/checks"
)

// This file asserts that members with the same applied index have the same state. It has an effect only in a program
// that was built with the assertions of the Antithesis SDK, as it is for simulated machines.

// checksums caches the checksum of a machine's state.
type checksums struct {
	// using is held while the state machine is in use, which allows only one goroutine at a time.
	using sync.Mutex
	// index is the applied index at the previous request. sum is its checksum, or "" if that was not computed.
	index uint64
	sum   string
}

// lock reserves the state machine until unlock.
func (c *checksums) lock() {
	if checks.On {
		c.using.Lock()
	}
}

func (c *checksums) unlock() {
	if checks.On {
		c.using.Unlock()
	}
}

// Checksum returns "CLUSTER/INDEX CHECKSUM" of the state, for another member's AssertSameState. It returns "" without
// assertions, and if the state has changed since the last call: a busy member would rarely meet one at its index.
func (n *Node) Checksum() string {
	m, cluster := n.machine, n.gate.cluster.get().ID
	if !checks.On || cluster == "" || !m.checksums.using.TryLock() {
		return ""
	}
	defer m.checksums.using.Unlock()
	switch c := &m.checksums; {
	case c.index != m.index():
		c.index, c.sum = m.index(), ""
	case c.sum == "":
		if state, err := m.inner.Snapshot(); err == nil {
			c.sum = fmt.Sprintf("%s/%d %08x", cluster, c.index, crc32.ChecksumIEEE(state))
		}
	}
	return m.checksums.sum
}

// AssertSameState asserts that a peer's Checksum equals this member's, if both are at the same index.
func (n *Node) AssertSameState(peer, checksum string) {
	theirPlace, theirs, _ := strings.Cut(checksum, " ")
	if place, own, _ := strings.Cut(n.Checksum(), " "); place == theirPlace && own != "" {
		assert.Always(own == theirs, "members at the same Raft index have the same state",
			checks.Harm(map[string]any{"peer": peer, "index": n.machine.index()},
				"nodes list different persistent instances for ever"))
	}
}

// restoring returns a reader of a snapshot's content, and a function to call once the machine has restored it. That
// asserts that a new snapshot would be the same.
func (m *machine) restoring(content io.Reader) (_ io.Reader, restored func()) {
	if !checks.On {
		return content, func() {}
	}
	var read bytes.Buffer
	return io.TeeReader(content, &read), func() {
		if state, err := m.inner.Snapshot(); err == nil {
			again := append(binary.LittleEndian.AppendUint64(nil, m.index()), state...)
			assert.AlwaysOrUnreachable(bytes.Equal(again, read.Bytes()),
				"a member that has restored a snapshot has its index and its state",
				checks.Harm(map[string]any{"index": m.index()}, "that node lists wrong persistent instances for ever"))
		}
	}
}
