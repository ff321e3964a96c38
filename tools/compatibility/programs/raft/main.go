// Raft is the smoke test of github.com/hashicorp/raft with github.com/hashicorp/raft-boltdb.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.RunStorage(func(sync bool) store { return open(".", sync) }, test) }

type store struct{ *raftboltdb.BoltStore }

func open(folder string, sync bool) store {
	return store{smoke.Must(raftboltdb.New(raftboltdb.Options{Path: filepath.Join(folder, "log"), NoSync: !sync}))}
}

func (s store) Put(n int, value []byte) {
	smoke.Check(s.StoreLog(&raft.Log{Index: uint64(n), Term: 1, Data: value}))
}

func (s store) Get(n int) []byte {
	var entry raft.Log
	err := s.GetLog(uint64(n), &entry)
	if errors.Is(err, raft.ErrLogNotFound) {
		return nil
	}
	return smoke.Must(entry.Data, err)
}

// highest is a state machine that keeps the highest number proposed, so that proposals can be repeated.
type highest struct{ atomic.Int64 }

func (h *highest) Apply(entry *raft.Log) any {
	h.Store(max(h.Load(), int64(entry.Data[0])))
	return nil
}

func (h *highest) Snapshot() (raft.FSMSnapshot, error) { return snapshot(h.Load()), nil }

func (h *highest) Restore(from io.ReadCloser) error {
	h.Store(int64(smoke.Must(io.ReadAll(from))[0]))
	return nil
}

type snapshot byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	smoke.Must(sink.Write([]byte{byte(s)}))
	return sink.Close()
}

func (snapshot) Release() {}

type node struct {
	*raft.Raft
	server raft.Server
	log    store
	state  *highest
}

func start(name, address string) *node {
	smoke.Check(os.MkdirAll(name, 0o700))
	transport := smoke.Must(raft.NewTCPTransport(address, nil, 2, smoke.Patience, io.Discard))
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = raft.ServerID(name), io.Discard
	n := &node{
		server: raft.Server{ID: config.LocalID, Address: transport.LocalAddr()},
		log:    open(name, true),
		state:  new(highest),
	}
	snapshots := smoke.Must(raft.NewFileSnapshotStore(name, 1, io.Discard))
	n.Raft = smoke.Must(raft.NewRaft(config, n.state, n.log.BoltStore, n.log.BoltStore, snapshots, transport))
	return n
}

// propose commits a number through whichever node leads, waits until all have applied it, and returns that leader.
func propose(nodes []*node, number byte) (leader int) {
	smoke.Await(func() bool {
		leader = (leader + 1) % len(nodes)
		return nodes[leader].Apply([]byte{number}, smoke.Patience).Error() == nil
	})
	for _, n := range nodes {
		smoke.Await(func() bool { return n.state.Load() == int64(number) })
	}
	fmt.Println(len(nodes), "nodes applied", number)
	return leader
}

func test() {
	var nodes []*node
	var members raft.Configuration
	for _, name := range []string{"a", "b", "c"} {
		n := start(name, serving.AnyPort)
		nodes, members.Servers = append(nodes, n), append(members.Servers, n.server)
	}
	smoke.Check(nodes[0].BootstrapCluster(members).Error())
	leader := propose(nodes, 1)

	old := nodes[leader]
	smoke.Check(old.Snapshot().Error())
	smoke.Check(old.Shutdown().Error())
	smoke.Check(old.log.Close())
	nodes = append(nodes[:leader], nodes[leader+1:]...)
	propose(nodes, 2)

	restarted := start(string(old.server.ID), string(old.server.Address))
	fmt.Println("restarted from its snapshot:", restarted.state.Load() >= 1)
	propose(append(nodes, restarted), 3)
}
