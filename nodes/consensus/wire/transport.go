package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Config configures a Transport.
type Config struct {
	// Stream dials and accepts connections.
	Stream raft.StreamLayer
	// Addresses maps members to addresses.
	Addresses raft.ServerAddressProvider
	// Idle is the number of idle connections kept per address.
	Idle int
	// Timeout limits a request, and each snapshotUnit of a snapshot.
	Timeout time.Duration
	// Admit, if not nil, filters requests. Its error is returned to the sender, and Raft does not see the request.
	Admit func(request any) error
	// Reconcile, if not nil, sees each request just before Consumer does, after Raft has answered the previous one. It
	// may change the request, or return a response instead of Raft. It does not see heartbeats.
	Reconcile func(request any) (response any)
	// Term, if not nil, returns Raft's current term. While Raft is busy with another request, the transport itself
	// accepts the heartbeats of that term, so that a slow disk does not cost the leader its majority.
	Term func() uint64
	// Answer handles admitted questions (see Ask). It is called concurrently.
	Answer func(question []byte) []byte
	// Refused, if not nil, is called when a connection is dropped for malformed input or a wrong version.
	Refused func(from net.Addr, err error)
	Logger  hclog.Logger
}

const (
	// snapshotUnit is the number of snapshot bytes per Timeout, as in Raft's own transport.
	snapshotUnit = 256 << 10
	// maxLines is the number of idle lines kept per address. Each carries one question at a time.
	maxLines = 8
	// linesLinger is how long the further lines that a burst of questions has opened stay in the pool.
	linesLinger = time.Minute
	// maxDials limits concurrent dials of lines per address. The peer limits concurrent handshakes, and a line often
	// becomes idle during the wait.
	maxDials = 8
	// The backoff after a failed Accept.
	acceptPause, longestAcceptPause = 5 * time.Millisecond, time.Second
)

// Transport is a raft.Transport. It is safe for concurrent use.
type Transport struct {
	config   Config
	consumer chan raft.RPC
	closed   chan struct{}
	// consuming is held from Reconcile until Raft has answered.
	consuming sync.Mutex

	mu sync.Mutex
	// idle holds the idle Raft connections by address. It is nil after Close.
	idle map[string][]*connection
	// lines holds the idle lines by address.
	lines map[string][]*line
	// trimming is true while a call of trimLines is scheduled.
	trimming bool
	// dials holds a semaphore for each address; see maxDials.
	dials map[string]chan struct{}
	// incoming holds the accepted connections.
	incoming map[net.Conn]bool
}

// New returns a transport and starts accepting connections.
func New(config Config) *Transport {
	t := &Transport{
		config: config, consumer: make(chan raft.RPC), closed: make(chan struct{}),
		idle: map[string][]*connection{}, lines: map[string][]*line{},
		dials: map[string]chan struct{}{}, incoming: map[net.Conn]bool{},
	}
	go t.listen()
	return t
}

// Close closes the stream and all idle and incoming connections. Outgoing connections in use are left to the dialer.
// Close may be called more than once.
func (t *Transport) Close() error {
	t.mu.Lock()
	idle, lines, incoming := t.idle, t.lines, t.incoming
	t.idle, t.lines, t.incoming = nil, nil, nil
	t.mu.Unlock()
	if idle == nil {
		return nil
	}
	close(t.closed)
	err := t.config.Stream.Close()
	for _, connections := range idle {
		for _, c := range connections {
			c.Close()
		}
	}
	for _, kept := range lines {
		for _, l := range kept {
			l.Close()
		}
	}
	for c := range incoming {
		c.Close()
	}
	return err
}

// Consumer returns the channel of incoming requests.
func (t *Transport) Consumer() <-chan raft.RPC { return t.consumer }

// SetHeartbeatHandler does nothing. Raft's handler changes the term behind its main loop, so a former leader can append
// an entry in its successor's term (github.com/hashicorp/raft/issues/695). Config.Term serves the handler's purpose.
func (t *Transport) SetHeartbeatHandler(func(raft.RPC)) {}

// LocalAddr returns the advertised address.
func (t *Transport) LocalAddr() raft.ServerAddress {
	return raft.ServerAddress(t.config.Stream.Addr().String())
}

// EncodePeer encodes a member's address for a message header.
func (t *Transport) EncodePeer(id raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(t.address(id, address))
}

// DecodePeer is the inverse of EncodePeer.
func (t *Transport) DecodePeer(text []byte) raft.ServerAddress { return raft.ServerAddress(text) }

// AppendEntriesPipeline always fails. Raft's pipeline can deadlock when a follower refuses entries
// (github.com/hashicorp/raft/issues/612). That follower then gets only heartbeats until the leader changes, and Raft
// cannot shut down.
func (t *Transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// AppendEntries sends entries, or none as a heartbeat.
func (t *Transport) AppendEntries(
	id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse,
) error {
	return t.call(id, to, appendEntries, request, response)
}

// RequestVote asks a peer for its vote.
func (t *Transport) RequestVote(
	id raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse,
) error {
	return t.call(id, to, requestVote, request, response)
}

// RequestPreVote asks a peer whether it would grant its vote.
func (t *Transport) RequestPreVote(
	id raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	return t.call(id, to, requestPreVote, request, response)
}

// TimeoutNow hands leadership over.
func (t *Transport) TimeoutNow(
	id raft.ServerID, to raft.ServerAddress, request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse,
) error {
	return t.call(id, to, timeoutNow, request, response)
}

// InstallSnapshot sends a snapshot.
func (t *Transport) InstallSnapshot(
	id raft.ServerID, to raft.ServerAddress,
	request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, snapshot io.Reader,
) error {
	c, err := t.connect(t.address(id, to))
	if err != nil {
		return err
	}
	defer c.Close() // after a failure, part of the snapshot may still be in flight
	timeout := max(t.config.Timeout, t.config.Timeout*time.Duration(request.Size/snapshotUnit))
	if err := c.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if err := c.write(byte(installSnapshot), request); err != nil {
		return err
	}
	if _, err := io.Copy(c, snapshot); err != nil {
		return fmt.Errorf("send a snapshot: %w", err)
	}
	_, err = receive(c, response)
	return err
}

// call sends a request and waits for the answer.
func (t *Transport) call(id raft.ServerID, to raft.ServerAddress, what kind, request, response any) error {
	c, err := t.connect(t.address(id, to))
	if err != nil {
		return err
	}
	if err := c.SetDeadline(time.Now().Add(t.config.Timeout)); err != nil {
		return errors.Join(err, c.Close())
	}
	if err := c.write(byte(what), request); err != nil {
		return errors.Join(err, c.Close())
	}
	usable, err := receive(c, response)
	if !usable || !t.keep(c) {
		c.Close()
	}
	return err
}

// receive reads a response and reports whether the connection can be reused.
func receive(c *connection, response any) (usable bool, err error) {
	what, text, err := c.read()
	switch {
	case errors.Is(err, io.EOF):
		return false, fmt.Errorf("%s closed the connection without responding: %w", c.to, err)
	case err != nil:
		return false, err
	case what == failed:
		return true, errors.New(string(text))
	case what != answered:
		return false, fmt.Errorf("%w: response kind is %d, must be %d or %d", errMalformed, what, answered, failed)
	}
	err = decode(text, response)
	return err == nil, err
}

func (t *Transport) address(id raft.ServerID, otherwise raft.ServerAddress) string {
	if t.config.Addresses == nil {
		return string(otherwise)
	}
	at, err := t.config.Addresses.ServerAddr(id)
	if err != nil {
		t.config.Logger.Warn("cannot determine a member's address; using the one in the Raft configuration",
			"id", id, "address", otherwise, "error", err)
		return string(otherwise)
	}
	return string(at)
}

// connect returns the most recently used idle connection, or dials a new one.
func (t *Transport) connect(to string) (*connection, error) {
	t.mu.Lock()
	kept, found := takeLast(t.idle, to)
	t.mu.Unlock()
	if found {
		return kept, nil
	}
	made, err := t.config.Stream.Dial(raft.ServerAddress(to), t.config.Timeout)
	if err != nil {
		return nil, err
	}
	return newConnection(made, to), nil
}

// takeLast pops the last element of kept[to]. The caller must hold the lock, because the next append reuses the slot.
func takeLast[T any](kept map[string][]T, to string) (last T, found bool) {
	all := kept[to]
	if len(all) == 0 {
		return last, false
	}
	last, kept[to] = all[len(all)-1], all[:len(all)-1]
	return last, true
}

// keep returns a connection to the pool. It returns false if the pool is full or closed.
func (t *Transport) keep(c *connection) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.idle == nil || len(t.idle[c.to]) >= t.config.Idle {
		return false
	}
	t.idle[c.to] = append(t.idle[c.to], c)
	return true
}

// listen accepts connections until Close.
func (t *Transport) listen() {
	pause := acceptPause
	for {
		accepted, err := t.config.Stream.Accept()
		if err != nil {
			select {
			case <-t.closed:
				return
			case <-time.After(pause):
			}
			t.config.Logger.Error("failed to accept a raft connection", "error", err)
			pause = min(2*pause, longestAcceptPause)
			continue
		}
		pause = acceptPause
		if t.track(accepted) {
			go t.serve(accepted)
		}
	}
}

// track records an incoming connection for Close. After Close it closes the connection and returns false.
func (t *Transport) track(accepted net.Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.incoming == nil {
		accepted.Close()
		return false
	}
	t.incoming[accepted] = true
	return true
}

// serve handles the requests of a connection until it ends.
func (t *Transport) serve(accepted net.Conn) {
	defer func() {
		t.mu.Lock()
		delete(t.incoming, accepted)
		t.mu.Unlock()
		accepted.Close()
	}()
	c := newConnection(accepted, "")
	answers := make(chan raft.RPCResponse, 1)
	for {
		goesOn, err := t.answer(c, answers)
		if errors.Is(err, errOtherVersion) || errors.Is(err, errMalformed) {
			if t.config.Refused != nil {
				t.config.Refused(accepted.RemoteAddr(), err)
			}
		}
		if !goesOn {
			return
		}
	}
}

// answer handles one request and reports whether another may follow.
func (t *Transport) answer(c *connection, answers chan raft.RPCResponse) (goesOn bool, err error) {
	what, text, err := c.read()
	if errors.Is(err, errOtherVersion) {
		_, _ = io.WriteString(c, greeting) // lets the other end report the mismatch
	}
	if err != nil {
		return false, err
	}
	request := newRequest(kind(what))
	if request == nil {
		return false, fmt.Errorf("%w: kind is %d, must be %d to %d", errMalformed, what, appendEntries, ask)
	}
	if err := decode(text, request); err != nil {
		return false, fmt.Errorf("%w: %w", errMalformed, err)
	}
	rpc := raft.RPC{Command: request, RespChan: answers}
	if snapshot, is := request.(*raft.InstallSnapshotRequest); is {
		rpc.Reader = io.LimitReader(c.reader, snapshot.Size)
	}
	response, served := t.dispatch(rpc, answers)
	if !served {
		return false, raft.ErrTransportShutdown
	}
	if response.Error != nil {
		err = c.write(failed, response.Error.Error())
	} else {
		if rpc.Reader != nil { // drain even a skipped snapshot: the sender reads only after sending all of it
			_, _ = io.Copy(io.Discard, rpc.Reader)
		}
		err = c.write(answered, response.Response)
	}
	return err == nil && rpc.Reader == nil, err
}

// dispatch passes an admitted request to Raft, or a question to Config.Answer. It returns false if the transport closes
// first.
func (t *Transport) dispatch(rpc raft.RPC, answers <-chan raft.RPCResponse) (raft.RPCResponse, bool) {
	if t.config.Admit != nil {
		if err := t.config.Admit(rpc.Command); err != nil {
			return raft.RPCResponse{Error: err}, true
		}
	}
	if question, is := rpc.Command.(*Question); is {
		return raft.RPCResponse{Response: &reply{t.config.Answer(question.Text)}}, true
	}
	term, heartbeat := heartbeatTerm(rpc.Command)
	if !t.consuming.TryLock() {
		// Raft need not see this one: it restarts its election timer when it has stored the leader's other request.
		if heartbeat && t.config.Term != nil && term == t.config.Term() {
			return raft.RPCResponse{Response: &raft.AppendEntriesResponse{Term: term, Success: true}}, true
		}
		t.consuming.Lock()
	}
	defer t.consuming.Unlock()
	if t.config.Reconcile != nil && !heartbeat {
		if response := t.config.Reconcile(rpc.Command); response != nil {
			return raft.RPCResponse{Response: response}, true
		}
	}
	select {
	case t.consumer <- rpc:
	case <-t.closed:
		return raft.RPCResponse{}, false
	}
	select {
	case response := <-answers:
		return response, true
	case <-t.closed:
		return raft.RPCResponse{}, false
	}
}

// heartbeatTerm returns the term of a heartbeat, which is an AppendEntries with nothing else.
func heartbeatTerm(request any) (term uint64, ok bool) {
	r, ok := request.(*raft.AppendEntriesRequest)
	if !ok {
		return 0, false
	}
	return r.Term, r.Term != 0 && len(r.Entries) == 0 &&
		r.PrevLogEntry == 0 && r.PrevLogTerm == 0 && r.LeaderCommitIndex == 0
}

// Inject delivers a request to the local Raft and ignores the response. It blocks while Raft is busy, until ctx ends.
func (t *Transport) Inject(ctx context.Context, request any) {
	select {
	case t.consumer <- raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-t.closed:
	case <-ctx.Done():
	}
}
