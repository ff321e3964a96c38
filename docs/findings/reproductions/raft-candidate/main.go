// This program shows that two of three servers of hashicorp/raft can stay without a leader for ever. It only drops
// messages, and exits with 1 if the bug shows.
//
// Suggested fix: call r.setLeader("", "") at the top of runCandidate. The two servers then elect a leader.
package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const timeout = 200 * time.Millisecond

// transport can drop the entries and heartbeats for one peer.
type transport struct {
	*raft.InmemTransport
	dropsFor atomic.Value // a raft.ServerID
}

func (t *transport) AppendEntries(
	id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse,
) error {
	if t.dropsFor.Load() == id {
		return errors.New("dropped")
	}
	return t.InmemTransport.AppendEntries(id, to, request, response)
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

type server struct {
	*raft.Raft
	id        raft.ServerID
	transport *transport
}

func main() {
	servers := start()
	var leader, ahead, behind server
	mustWait("a leader", func() bool {
		for i := range servers {
			if servers[i].State() == raft.Leader {
				leader, ahead, behind = servers[i], servers[(i+1)%3], servers[(i+2)%3]
			}
		}
		return leader.Raft != nil
	})
	write := func() { check(leader.Apply([]byte("x"), 0).Error()) }
	knowsLeader := func() bool { _, id := behind.LeaderWithID(); return id == leader.id }
	mustWait("the first heartbeat", knowsLeader)

	leader.transport.dropsFor.Store(behind.id)
	mustWait("a candidate", func() bool { return behind.State() == raft.Candidate })
	fmt.Println("a follower gets no heartbeats, and becomes a candidate")
	write()
	check(leader.Snapshot().Error())
	write()
	mustWait("the snapshot", knowsLeader)
	fmt.Println("it gets a snapshot, and is then a", behind.State())

	check(leader.Shutdown().Error())
	fmt.Println("the leader stops")
	if !wait(func() bool { return ahead.State() == raft.Leader }) {
		fmt.Println("after 50 election timeouts, the other two have no leader")
		os.Exit(1)
	}
	fmt.Println("the other two have elected a leader")
}

// start starts a cluster of three servers, which keep no entries before a snapshot.
func start() (servers []server) {
	var members raft.Configuration
	for _, id := range []raft.ServerID{"a", "b", "c"} {
		address, inMemory := raft.NewInmemTransport(raft.ServerAddress(id))
		servers = append(servers, server{id: id, transport: &transport{InmemTransport: inMemory}})
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: address})
	}
	for i, s := range servers {
		for _, peer := range servers {
			s.transport.Connect(peer.transport.LocalAddr(), peer.transport.InmemTransport)
		}
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput, config.TrailingLogs = s.id, io.Discard, 0
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
		store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		check(raft.BootstrapCluster(config, store, store, snapshots, s.transport, members))
		var err error
		servers[i].Raft, err = raft.NewRaft(config, &raft.MockFSM{}, store, store, snapshots, s.transport)
		check(err)
	}
	return servers
}

// wait reports whether a condition holds within 50 election timeouts.
func wait(condition func() bool) bool {
	for end := time.Now().Add(50 * timeout); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

func mustWait(what string, condition func() bool) {
	if !wait(condition) {
		log.Panicln("timed out waiting for", what)
	}
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
