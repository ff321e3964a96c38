package consensus

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"muster/nodes/storage"
)

// Raft takes two entries with the same index and term to be equal, which holds only within one cluster. So a cluster
// has a random ID, and its members refuse the messages of any other. The ID travels in ways that releases without IDs
// ignore:
//
//   - A leader commits it in the Extensions of an empty command before it uses it, so that no other leader picks
//     another.
//   - Members append it to their address in the header of each message.
//   - A member without an ID stores that of its leader.
//
// A node that is the only voter needs no agreement, and picks an ID when it opens its folder.

// clusterID is a data folder's cluster ID. It is safe for concurrent use.
type clusterID struct {
	stable *storage.Stable
	// storing is held while an ID is stored.
	storing sync.Mutex
	current atomic.Pointer[storage.Cluster]
}

// get returns the stored cluster. Its ID is empty if there is none yet.
func (c *clusterID) get() storage.Cluster {
	if current := c.current.Load(); current != nil {
		return *current
	}
	return storage.Cluster{}
}

// load reads the ID of a folder. That of a folder without a log is void.
func (c *clusterID) load(stable *storage.Stable, empty bool) error {
	c.stable = stable
	stored, err := stable.Cluster()
	if err != nil {
		return err
	}
	c.current.Store(&stored)
	if empty && stored.ID != "" {
		return c.replace(storage.Cluster{})
	}
	return nil
}

// replace stores a cluster, whatever was stored before.
func (c *clusterID) replace(cluster storage.Cluster) error {
	if err := c.stable.SetCluster(cluster); err != nil {
		return err
	}
	c.current.Store(&cluster)
	return nil
}

// adopt stores an ID, unless there is one already.
func (c *clusterID) adopt(id string) error {
	if id == "" || c.get().ID != "" {
		return nil
	}
	c.storing.Lock()
	defer c.storing.Unlock()
	if c.get().ID != "" {
		return nil
	}
	return c.replace(storage.Cluster{ID: id})
}

// settled is like get, but waits for an ID that is being stored.
func (c *clusterID) settled() storage.Cluster {
	c.storing.Lock()
	defer c.storing.Unlock()
	return c.get()
}

// idBytes is the size of an ID, which is written in hexadecimal.
const idBytes = 8

func newClusterID() string {
	var id [idBytes]byte
	_, _ = rand.Read(id[:]) // it never fails
	return hex.EncodeToString(id[:])
}

// idSeparator separates the address in a header from the cluster ID.
const idSeparator = " "

// EncodePeer returns a member's address for a message header, with the cluster ID.
func (t *transport) EncodePeer(id raft.ServerID, address raft.ServerAddress) []byte {
	return t.gate.cluster.appendTo(t.Transport.EncodePeer(id, address))
}

// appendTo appends the ID, if there is one, to a header's address that has none.
func (c *clusterID) appendTo(address []byte) []byte {
	if id := c.get().ID; id != "" && !bytes.Contains(address, []byte(idSeparator)) {
		return append(append(address, idSeparator...), id...)
	}
	return address
}

// DecodePeer returns the address in the result of EncodePeer.
func (t *transport) DecodePeer(text []byte) raft.ServerAddress {
	address, _, _ := bytes.Cut(text, []byte(idSeparator))
	return raft.ServerAddress(address)
}

// checkCluster refuses a Raft request of another cluster. A member without an ID adopts its leader's.
func (g *gate) checkCluster(request raft.WithRPCHeader) error {
	header := request.GetRPCHeader()
	_, theirs, _ := bytes.Cut(header.Addr, []byte(idSeparator))
	switch ours := g.cluster.get().ID; {
	case ours != "" && string(theirs) == ours:
		return nil
	case len(theirs) == 0:
		// It may be a member of an older release. But the only voter has no use for requests in any case.
		if configured := g.configured.Load(); configured != nil && onlyVoter((*configured)(), g.self) {
			return fmt.Errorf("%s is the only voter of its cluster, and does not follow %s", g.self, header.ID)
		}
		return nil
	case len(theirs) != 2*idBytes:
		return fmt.Errorf("the cluster ID of %s has %d characters, must have %d", header.ID, len(theirs), 2*idBytes)
	case ours != "":
		g.mixed.Store(true)
		return fmt.Errorf("%s belongs to cluster %s, but %s belongs to cluster %s", header.ID, theirs, g.self, ours)
	}
	switch request.(type) {
	case *raft.AppendEntriesRequest, *raft.InstallSnapshotRequest:
		return g.cluster.adopt(string(theirs))
	}
	return nil
}

// onlyVoter reports whether a member votes, and no other does.
func onlyVoter(servers []raft.Server, member raft.ServerID) bool {
	votes := func(s raft.Server) bool { return s.Suffrage == raft.Voter }
	return slices.ContainsFunc(servers, votes) &&
		!slices.ContainsFunc(servers, func(s raft.Server) bool { return votes(s) && s.ID != member })
}

// identify makes sure, if this node leads, that the cluster has an ID and that the log holds it.
func (n *Node) identify(ctx context.Context) (err error) {
	term, id := n.raft.CurrentTerm(), n.gate.cluster.get().ID
	if n.raft.State() != raft.Leader {
		return nil
	}
	if id == "" {
		if id, err = n.chooseID(ctx); err != nil {
			return fmt.Errorf("choose a cluster ID: %w", err)
		}
	}
	if logged, _ := n.machine.clusterID(); logged != id {
		if n.raft.CurrentTerm() != term {
			return fmt.Errorf("term %d has ended", term)
		}
		if err := await(ctx, n.raft.ApplyLog(raft.Log{Extensions: []byte(id)}, n.config.Timeout)); err != nil {
			return fmt.Errorf("commit the cluster ID: %w", err)
		}
	}
	return n.gate.cluster.adopt(id)
}

// chooseID returns the ID that the cluster has already, or a new one if it certainly has none. Snapshots hold no ID, so
// a leader that has restored one must hear from all members.
func (n *Node) chooseID(ctx context.Context) (string, error) {
	var members []string
	for _, server := range n.configured() {
		members = append(members, string(server.ID))
	}
	answers, all := n.progress(ctx, members), true
	for _, member := range members {
		switch cluster := answers[member].Cluster; {
		case member == n.config.Self:
		case cluster == nil:
			all = false
		case cluster.ID != "" && !slices.Equal(answers[member].Voters, []string{member}):
			return cluster.ID, nil
		}
	}
	unknown := errors.New("not all members answer, or some run a release without cluster IDs")
	if logged, whole := n.machine.clusterID(); logged == "" && !whole && !all {
		return "", unknown // before the barrier, which would add an entry at each attempt
	}
	if err := await(ctx, n.raft.Barrier(n.config.Timeout)); err != nil {
		return "", err
	}
	switch logged, whole := n.machine.clusterID(); {
	case logged != "":
		return logged, nil
	case whole || all:
		return newClusterID(), nil
	}
	return "", unknown
}
