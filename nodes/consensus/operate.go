package consensus

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"muster/nodes/rpc"
)

// Operations lists the commands of Operate (Nacos: core/distributed/raft/utils/JRaftConstants and JRaftOps).
// "restRaftCluster" is Nacos's spelling.
var Operations = []string{
	"transferLeader", "restRaftCluster", "doSnapshot", "removePeer", "removePeers", "changePeers", "resetPeers",
}

// OperateRequest forwards an operator's command to the member that must run it.
type OperateRequest struct {
	Command string `json:"command"`
	Value   string `json:"value"`
}

// OperateResponse is the response to an OperateRequest.
type OperateResponse struct{ rpc.Result }

// Operate runs one of Operations. The value is a comma-separated list of Raft addresses. Any member accepts the command
// and forwards it, usually to the leader.
//
// Commands cannot contradict the member list: removePeer removes only unlisted members, and changePeers must name
// exactly the listed ones. resetPeers always fails; see Config.ResetMembers.
func (n *Node) Operate(ctx context.Context, command, value string) error {
	to := ""
	switch command {
	case "resetPeers":
		return errors.New("cannot reset the Raft members of a running node; stop all nodes and start each once with " +
			"--reset-members")
	case "doSnapshot":
		members, err := n.members(value)
		if err != nil {
			return err
		}
		if len(members) != 1 {
			return fmt.Errorf("%s of %q: must name exactly one member", command, value)
		}
		// Any other address would get the members' identity, and keep a connection for ever.
		if to = members[0]; to != n.config.Self && !slices.Contains(n.listed(), to) {
			return fmt.Errorf("%s of %s: not one of the members %v", command, to, n.listed())
		}
	default:
		leader := n.leader()
		if to = string(leader); to == "" {
			return n.noLeader()
		}
	}
	if to == n.config.Self {
		return n.operate(ctx, command, value)
	}
	return n.config.Peers.Call(ctx, to, OperateRequest{command, value}, new(OperateResponse))
}

// operate runs a command on this member.
func (n *Node) operate(ctx context.Context, command, value string) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.Timeout)
	defer cancel()
	members, err := n.members(value)
	if err != nil {
		return err
	}
	switch command {
	case "doSnapshot":
		if err := await(ctx, n.raft.Snapshot()); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			return fmt.Errorf("take a snapshot: %w", err)
		}
		return nil
	case "transferLeader":
		return n.transfer(ctx, members)
	case "removePeer", "removePeers":
		for _, member := range members {
			if err := n.removeUnlisted(ctx, member); err != nil {
				return err
			}
		}
		return nil
	case "changePeers", "restRaftCluster":
		return n.changeTo(ctx, members)
	}
	return fmt.Errorf("unknown command %q; choose one of %v", command, Operations)
}

// members converts a comma-separated list of Raft addresses to member names.
func (n *Node) members(value string) (members []string, err error) {
	for _, peer := range strings.Split(value, ",") {
		host, text, err := net.SplitHostPort(strings.TrimSpace(peer))
		if err != nil {
			return nil, fmt.Errorf("peer %q: %w; must be a member's Raft address as ip:port", peer, err)
		}
		port, err := strconv.Atoi(text)
		if err != nil {
			return nil, fmt.Errorf("peer %q: port %q is not a number", peer, text)
		}
		members = append(members, net.JoinHostPort(host, strconv.Itoa(port-rpc.RaftOffset)))
	}
	return members, nil
}

// transfer hands leadership to a member.
func (n *Node) transfer(ctx context.Context, to []string) error {
	if len(to) != 1 {
		return fmt.Errorf("transferLeader to %v: must name exactly one member", to)
	}
	if to[0] == n.config.Self {
		return nil
	}
	servers := n.configured()
	at := slices.IndexFunc(servers, named(to[0]))
	if at < 0 || servers[at].Suffrage != raft.Voter {
		return fmt.Errorf("transferLeader to %s: not one of the voters %v", to[0], n.voters())
	}
	// Raft refuses all commands until its replication to the member has had a turn. With a member that is out of reach,
	// that takes many seconds. Any response to an empty question shows that it is not.
	limited, cancel := context.WithTimeout(ctx, n.config.ElectionTimeout)
	defer cancel()
	if _, err := n.ask(limited, servers[at].ID, nil); err != nil {
		return fmt.Errorf("transferLeader to %s: it does not respond: %w", to[0], err)
	}
	if err := n.awaitLog(limited, to[0]); err != nil {
		return fmt.Errorf("transferLeader to %s: %w", to[0], err)
	}
	return await(ctx, n.raft.LeadershipTransferToServer(servers[at].ID, servers[at].Address))
}

// awaitLog waits until a member has as many entries as this node has now. Raft must not wait for that itself: if
// replication is stuck, a second transfer blocks, and the leader refuses all commands from then on
// (github.com/hashicorp/raft/issues/696). That remains possible if replication gets stuck just after this check.
func (n *Node) awaitLog(ctx context.Context, member string) error {
	var has uint64
	for want := n.raft.LastIndex(); ; {
		if has = max(has, n.progress(ctx, []string{member})[member].Last); has >= want {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("it has reported only %d of %d entries", has, want)
		case <-time.After(n.config.ElectionTimeout / 20):
		}
	}
}

// removeUnlisted removes a member, unless the list names it.
func (n *Node) removeUnlisted(ctx context.Context, member string) error {
	if slices.Contains(n.listed(), member) {
		return fmt.Errorf("%s is in the member list, which determines the Raft members; remove it from the list first",
			member)
	}
	if !slices.ContainsFunc(n.configured(), named(member)) {
		return nil
	}
	return n.remove(ctx, member)
}

// changeTo waits until the voters match the list.
func (n *Node) changeTo(ctx context.Context, members []string) error {
	want := n.listed()
	slices.Sort(want)
	slices.Sort(members)
	if !slices.Equal(want, members) {
		return fmt.Errorf("members %v differ from the member list %v, which determines the Raft members; change the "+
			"list first",
			members, want)
	}
	n.wake()
	for {
		have := n.voters()
		unwanted := func(id raft.ServerID) bool { return !slices.Contains(want, string(id)) }
		if len(have) == len(want) && !slices.ContainsFunc(have, unwanted) {
			return nil
		}
		if !sleep(ctx, changeRetry) {
			return fmt.Errorf("the Raft members are still %v: %w", have, ctx.Err())
		}
	}
}
