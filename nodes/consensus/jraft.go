package consensus

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"muster/nodes/consensus/wire"
	"muster/nodes/defect"
	"muster/nodes/rpc"
)

// Here stands what makes raft err as Nacos's JRaft does, if it is asked for by its name. The transport knows nothing of
// it.

// KeepBrokenConnections has raft keep its connections whatever becomes of them, one to each peer as it were. What a cut
// swallowed then waits for TCP to send it again, which it does less and less often: after a cut of 60 s a peer may stay
// out of reach for 50 s more, and a second cut soon after the first may leave a majority without a leader, as with a
// real Nacos, whose JRaft connections have no keep-alive. The node has to be started with it.
const KeepBrokenConnections defect.Name = "consensus/keepBrokenConnections"

// PatientElections has followers wait as long for their leader as Nacos's do before they stand for election: 5 s at
// least (JRaft: NodeOptions.electionTimeoutMs, which Nacos lets nobody lower). The node has to be started with it.
const PatientElections defect.Name = "consensus/patientElections"

// patientElectionTimeout is the election time-out with it.
const patientElectionTimeout = 5 * time.Second

// keeper dials, and refuses to while an earlier connection to the same address waits for an answer.
type keeper struct {
	dial dialer
	// patience is how long an answer may take before a connection counts as broken.
	patience time.Duration

	mu   sync.Mutex
	kept map[string][]*keptConn
}

// keptConn takes no deadlines.
type keptConn struct {
	net.Conn
	keeper *keeper
	to     string
	// asked is when something was written to which nothing has been read yet; zero if there is nothing of the kind.
	// keeper.mu guards it.
	asked time.Time
}

func newKeeper(dial dialer, patience time.Duration) *keeper {
	return &keeper{dial: dial, patience: patience, kept: map[string][]*keptConn{}}
}

// connect dials an address.
func (k *keeper) connect(to string, timeout time.Duration) (net.Conn, error) {
	k.mu.Lock()
	stuck := slices.ContainsFunc(k.kept[to], func(c *keptConn) bool { return !c.asked.IsZero() && time.Since(c.asked) > k.patience })
	k.mu.Unlock()
	if stuck {
		return nil, fmt.Errorf("dial %s: the connection that there is waits for an answer, and is kept on purpose (%s)", to, KeepBrokenConnections)
	}
	connection, err := k.dial(to, timeout)
	if err != nil {
		return nil, err
	}
	kept := &keptConn{Conn: connection, keeper: k, to: to}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.kept[to] = append(k.kept[to], kept)
	return kept, nil
}

// Write notes that an answer is waited for.
func (c *keptConn) Write(text []byte) (int, error) {
	c.keeper.mu.Lock()
	if c.asked.IsZero() {
		c.asked = time.Now()
	}
	c.keeper.mu.Unlock()
	return c.Conn.Write(text)
}

// Read notes that one came.
func (c *keptConn) Read(into []byte) (int, error) {
	n, err := c.Conn.Read(into)
	c.keeper.mu.Lock()
	c.asked = time.Time{}
	c.keeper.mu.Unlock()
	return n, err
}

// Close forgets the connection.
func (c *keptConn) Close() error {
	c.keeper.mu.Lock()
	c.keeper.kept[c.to] = slices.DeleteFunc(c.keeper.kept[c.to], func(other *keptConn) bool { return other == c })
	c.keeper.mu.Unlock()
	return c.Conn.Close()
}

// SetDeadline does nothing.
func (c *keptConn) SetDeadline(time.Time) error { return nil }

// SetReadDeadline does nothing.
func (c *keptConn) SetReadDeadline(time.Time) error { return nil }

// SetWriteDeadline does nothing.
func (c *keptConn) SetWriteDeadline(time.Time) error { return nil }

// A JRaft process has one connection to each peer, over which all its groups speak, four in Nacos's naming: what any of
// them sends into a cut blocks it for all. With KeepBrokenConnections votes go over such a connection, made when the
// node starts and always in use.
const (
	// otherGroupsVote is how often the groups that this node does not have would vote if they were without a leader, as
	// some of them are in a cut (JRaft: NodeOptions.electionTimeoutMs, 5 s in Nacos).
	otherGroupsVote = 5 * time.Second
	// oneConnection to each peer.
	oneConnection = 1
)

// ballots is a transport of votes alone, and of those of other groups. It listens to nobody.
type ballots struct {
	*wire.Transport
	gate *gate

	mu sync.Mutex
	// waiting are the peers to which the other groups' vote is under way.
	waiting map[raft.ServerID]bool
}

// shared is a transport whose connections are kept, and which sends votes over those that all groups share.
type shared struct {
	*transport
	ballots *ballots
}

// shareConnections has a transport keep its connections from now on.
func shareConnections(t *transport) shared {
	own, dial, config := *t.stream, t.stream.dial, t.config
	t.stream.dial = newKeeper(dial, config.Timeout).connect
	own.dial = newKeeper(dial, config.Timeout).connect
	config.Idle, config.Stream = oneConnection, deaf{&own, make(chan struct{})}
	b := &ballots{Transport: wire.New(config), gate: t.gate, waiting: map[raft.ServerID]bool{}}
	context.AfterFunc(t.calls, func() { _ = b.Close() }) // it holds nothing that could fail to be given back
	go b.speakForOtherGroups(t.calls)
	return shared{t, b}
}

// RequestVote asks a peer for its vote.
func (s shared) RequestVote(id raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return s.ballots.RequestVote(id, target, request, response)
}

// RequestPreVote asks a peer whether it would give it.
func (s shared) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	return s.ballots.RequestPreVote(id, target, request, response)
}

// speakForOtherGroups has them vote until the context ends.
func (b *ballots) speakForOtherGroups(ctx context.Context) {
	for {
		for _, peer := range b.gate.known() {
			if peer != b.gate.self && b.begin(peer) {
				go b.vote(peer)
			}
		}
		if !sleep(ctx, otherGroupsVote) {
			return
		}
	}
}

// begin notes that a vote is sent; false if the one before has not been answered.
func (b *ballots) begin(peer raft.ServerID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	free := !b.waiting[peer]
	b.waiting[peer] = true
	return free
}

// vote sends a peer a message that changes nothing, and waits for the answer: in place of what another group would
// send, a question for a vote in a term before all terms.
func (b *ballots) vote(peer raft.ServerID) {
	question := raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{
		ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(b.gate.self), Addr: b.EncodePeer(b.gate.self, b.LocalAddr()),
	}}
	// A peer that is out of reach is asked again.
	_ = b.RequestPreVote(peer, "", &question, new(raft.RequestPreVoteResponse))
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.waiting, peer)
}

// deaf accepts no connections.
type deaf struct {
	raft.StreamLayer
	closed chan struct{}
}

// Accept waits until the stream is closed.
func (d deaf) Accept() (net.Conn, error) {
	<-d.closed
	return nil, net.ErrClosed
}

// Close leaves the listener, which is another transport's, alone.
func (d deaf) Close() error {
	close(d.closed)
	return nil
}

// QuestionRequest is what members ask whoever leads, over the port for peers: what a cut swallowed on the one
// connection that there is to a peer would hold it up.
type QuestionRequest struct {
	Text []byte `json:"text"`
}

// QuestionResponse is the answer.
type QuestionResponse struct {
	rpc.Result
	Text []byte `json:"text"`
}

// askBeside asks a member over that port.
func (n *Node) askBeside(ctx context.Context, member raft.ServerID, question []byte) ([]byte, error) {
	var response QuestionResponse
	err := n.config.Peers.Call(ctx, string(member), QuestionRequest{question}, &response)
	if errors.Is(err, rpc.ErrNotSent) {
		err = fmt.Errorf("%w: %w", wire.ErrNotTaken, err)
	}
	return response.Text, err
}

// answerBeside has a server answer such questions.
func (n *Node) answerBeside(server *rpc.Server) {
	rpc.Handle(server, func(_ context.Context, request *QuestionRequest) (QuestionResponse, error) {
		return QuestionResponse{Result: rpc.OK(), Text: n.answer(request.Text)}, nil
	})
}
