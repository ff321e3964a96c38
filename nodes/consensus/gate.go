package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"muster/nodes/consensus/wire"
)

// gate filters requests before they reach Raft. Raft panics on an entry that it cannot decode, and once the entry is in
// the log it panics at every restart. The gate accepts members of this node's list and of Raft's latest configuration,
// which may follow another node's list.
type gate struct {
	// self is this member. address is Config.RaftAddress.
	self    raft.ServerID
	address func(member string) (string, error)
	// configured is raft's newest configuration; nil before raft runs.
	configured atomic.Pointer[func() []raft.Server]
	// identity is Config.Identity.
	identity string
	// connect is Config.Dial.
	connect connector
	// strangers counts the connections that are still in their handshake.
	strangers atomic.Int64
	// refused counts refused connections and messages, except for errNotYet.
	refused atomic.Uint64
	// open is false until Raft runs and this node has joined; see Node.arrive.
	open atomic.Bool
	// cluster is this node's cluster ID. mixed is set when a message of another cluster arrives.
	cluster clusterID
	mixed   atomic.Bool

	mu sync.RWMutex
	// listed is this node's member list.
	listed []string
	// logged is when a refusal was last logged.
	logged time.Time
}

// refusalsEvery is the minimum interval between logged refusals, so that a flood does not fill the log.
const refusalsEvery = time.Second

// refuse counts a refusal and logs it at a limited rate.
func (g *gate) refuse(logger hclog.Logger, what string, details ...any) {
	count := g.refused.Add(1)
	g.mu.Lock()
	silent := time.Since(g.logged) < refusalsEvery
	if !silent {
		g.logged = time.Now()
	}
	g.mu.Unlock()
	if !silent {
		logger.Error(what, append(details, "so_far", count)...)
	}
}

func newGate(self string, listed []string, address func(string) (string, error)) *gate {
	return &gate{self: raft.ServerID(self), address: address, listed: slices.Clone(listed)}
}

// list replaces the member list.
func (g *gate) list(listed []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.listed = slices.Clone(listed)
}

// lists reports whether a member is on this node's list.
func (g *gate) lists(member raft.ServerID) bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return slices.Contains(g.listed, string(member))
}

// ServerAddr implements raft.ServerAddressProvider.
func (g *gate) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	at, err := g.address(string(id))
	return raft.ServerAddress(at), err
}

// known returns the listed members, followed by the others in Raft's configuration.
func (g *gate) known() []raft.ServerID {
	g.mu.RLock()
	defer g.mu.RUnlock()
	var known []raft.ServerID
	for _, member := range g.listed {
		known = append(known, raft.ServerID(member))
	}
	if configured := g.configured.Load(); configured != nil {
		for _, server := range (*configured)() {
			if !slices.Contains(known, server.ID) {
				known = append(known, server.ID)
			}
		}
	}
	return known
}

// mayBeMember reports whether a remote address may be a member's. Loopback is always accepted, for proxies and members
// on the same host. If any member has a host name, every address is accepted, because DNS records change.
func (g *gate) mayBeMember(from net.Addr) bool {
	tcp, ok := from.(*net.TCPAddr)
	if !ok {
		return true
	}
	host := tcp.AddrPort().Addr().Unmap().WithZone("")
	if !host.IsValid() || host.IsLoopback() {
		return true
	}
	for _, member := range g.known() {
		text, err := g.address(string(member))
		if err != nil {
			continue
		}
		at, err := netip.ParseAddrPort(text)
		if err != nil || at.Addr().Unmap() == host {
			return true
		}
	}
	return false
}

// check returns an error if Raft must not see the request.
func (g *gate) check(command any) error {
	if !g.open.Load() {
		return errNotYet
	}
	request, ok := command.(raft.WithRPCHeader)
	if !ok {
		return fmt.Errorf("request of type %T is not a Raft request", command)
	}
	sender := raft.ServerID(request.GetRPCHeader().ID)
	if sender == g.self || !g.lists(sender) && !slices.Contains(g.known(), sender) {
		return fmt.Errorf("sender %q must be one of the other members of %v", sender, g.known())
	}
	switch request := command.(type) {
	case *wire.Question:
		return nil // members ask only their own leader
	case *raft.AppendEntriesRequest:
		if err := g.checkEntries(request); err != nil {
			return err
		}
	case *raft.InstallSnapshotRequest:
		if request.SnapshotVersion != raft.SnapshotVersionMax {
			return fmt.Errorf("snapshot version is %d, must be %d", request.SnapshotVersion, raft.SnapshotVersionMax)
		}
		if err := g.checkConfiguration(request.Configuration); err != nil {
			return fmt.Errorf("snapshot up to entry %d: %w", request.LastLogIndex, err)
		}
	}
	return g.checkCluster(request)
}

func (g *gate) checkEntries(request *raft.AppendEntriesRequest) error {
	for i, entry := range request.Entries {
		want := request.PrevLogEntry + 1 + uint64(i)
		if entry.Index != want {
			return fmt.Errorf("entries after entry %d are not consecutive: expected entry %d at position %d",
				request.PrevLogEntry, want, i)
		}
		switch entry.Type {
		case raft.LogCommand, raft.LogNoop, raft.LogBarrier:
		case raft.LogConfiguration:
			if err := g.checkConfiguration(entry.Data); err != nil {
				return fmt.Errorf("entry %d: %w", entry.Index, err)
			}
		default:
			return fmt.Errorf("entry %d has type %d; must be a command, a no-op, a barrier or a configuration",
				entry.Index, entry.Type)
		}
	}
	// A deposed leader may still be replicating from its log, and can then send the placeholders of raftLog.GetLog.
	if request.PrevLogEntry > 0 && request.PrevLogTerm == 0 ||
		slices.ContainsFunc(request.Entries, func(entry *raft.Log) bool { return entry.Term == 0 }) {
		return errors.New("entry has term 0; it must have the term of the leader that created it")
	}
	return nil
}

// checkConfiguration requires valid addresses and at least one voter. It accepts unknown members, because the log also
// names members that left long ago.
func (g *gate) checkConfiguration(encoded []byte) (err error) {
	defer func() {
		if problem := recover(); problem != nil { // DecodeConfiguration panics on bad input
			err = fmt.Errorf("invalid configuration of %d bytes: %v", len(encoded), problem)
		}
	}()
	voters := 0
	for _, server := range raft.DecodeConfiguration(bytes.Clone(encoded)).Servers {
		if at, err := g.address(string(server.ID)); err != nil || at == "" {
			return fmt.Errorf("configuration has the invalid member %q; must be ip:port", server.ID)
		}
		if server.Suffrage == raft.Voter {
			voters++
		}
	}
	if voters == 0 {
		return errors.New("configuration has no voters")
	}
	return nil
}

// errNotYet refuses messages to a node that has not joined yet.
var errNotYet = errors.New("this node has not joined the cluster yet")
