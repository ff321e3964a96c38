package consensus

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// Members with a shared secret start each connection with a challenge-response handshake. The secret is never sent, and
// the messages cannot be replayed:
//
//	called  →  challenge
//	caller  →  challenge of its own, HMAC-SHA256(secret, "caller", both challenges)
//	called  →  HMAC-SHA256(secret, "called", both challenges)
//
// The handshake does not protect later traffic from tampering. That needs TLS or a private network.
const (
	roleCaller = "caller"
	roleCalled = "called"
	// handshakeTimeout limits the handshake of an incoming connection.
	handshakeTimeout = 2 * time.Second
	// maxHandshakes limits concurrent incoming handshakes. Further connections are dropped.
	maxHandshakes = 64
)

// errStranger means that the other end failed the handshake.
var errStranger = errors.New("the peer failed to authenticate as a cluster member; start all members with the same " +
	"--accounts")

type (
	challenge [sha256.Size]byte
	proof     [sha256.Size]byte
)

// newChallenge returns a random challenge.
func newChallenge() (c challenge) {
	_, _ = rand.Read(c[:]) // it never fails
	return c
}

// prove returns one end's proof, which is valid for one connection.
func prove(secret, role string, called, caller challenge) proof {
	mac := hmac.New(sha256.New, []byte(secret))
	for _, part := range [][]byte{[]byte("muster raft " + role + "\n"), called[:], caller[:]} {
		mac.Write(part)
	}
	return proof(mac.Sum(nil))
}

// clientHandshake performs the handshake on an outgoing connection. The timeout applies to each of its two round trips.
func clientHandshake(connection net.Conn, secret string, timeout time.Duration) error {
	return within(connection, timeout, func() error {
		var theirs challenge
		if _, err := io.ReadFull(connection, theirs[:]); err != nil {
			return fmt.Errorf("read the challenge: %w", err)
		}
		if err := connection.SetDeadline(time.Now().Add(timeout)); err != nil {
			return err
		}
		ours := newChallenge()
		shown := prove(secret, roleCaller, theirs, ours)
		if _, err := connection.Write(append(ours[:], shown[:]...)); err != nil {
			return fmt.Errorf("answer the challenge: %w", err)
		}
		var answer proof
		if _, err := io.ReadFull(connection, answer[:]); err != nil {
			return fmt.Errorf("read the proof: %w", err)
		}
		if want := prove(secret, roleCalled, theirs, ours); !hmac.Equal(answer[:], want[:]) {
			return errStranger
		}
		return nil
	})
}

// serverHandshake performs the handshake on an incoming connection.
func serverHandshake(connection net.Conn, secret string) error {
	return within(connection, handshakeTimeout, func() error {
		ours := newChallenge()
		if _, err := connection.Write(ours[:]); err != nil {
			return fmt.Errorf("send the challenge: %w", err)
		}
		var theirs challenge
		var shown proof
		if _, err := io.ReadFull(connection, theirs[:]); err != nil {
			return fmt.Errorf("read the other end's challenge: %w", err)
		}
		if _, err := io.ReadFull(connection, shown[:]); err != nil {
			return fmt.Errorf("read the proof: %w", err)
		}
		if want := prove(secret, roleCaller, ours, theirs); !hmac.Equal(shown[:], want[:]) {
			return errStranger
		}
		answer := prove(secret, roleCalled, ours, theirs)
		_, err := connection.Write(answer[:])
		return err
	})
}

// within calls do with a deadline set on the connection.
func within(connection net.Conn, timeout time.Duration, do func() error) error {
	if err := connection.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	return connection.SetDeadline(time.Time{})
}

// guard wraps an incoming connection so that its first Read performs the handshake; the accept loop must not block. It
// returns nil if too many handshakes are in progress.
func (s *stream) guard(connection net.Conn) net.Conn {
	if s.gate.identity == "" {
		return connection
	}
	if s.gate.strangers.Add(1) > maxHandshakes {
		s.gate.strangers.Add(-1)
		return nil
	}
	leave := sync.OnceFunc(func() { s.gate.strangers.Add(-1) })
	return &guardedConn{Conn: connection, gate: s.gate, leave: leave, logger: s.logger}
}

// guardedConn is an incoming connection that authenticates on its first Read. Only one goroutine reads it.
type guardedConn struct {
	net.Conn
	gate *gate
	// leave releases the handshake slot.
	leave  func()
	logger hclog.Logger
	known  bool
}

// Read completes the handshake if necessary, and then reads.
func (s *guardedConn) Read(into []byte) (int, error) {
	if !s.known {
		if err := serverHandshake(s.Conn, s.gate.identity); err != nil {
			s.gate.refuse(s.logger, "dropped a raft connection", "from", s.RemoteAddr().String(), "error", err)
			return 0, errors.Join(err, s.Close())
		}
		s.known = true
		s.leave()
	}
	return s.Conn.Read(into)
}

// Close releases the handshake slot and closes the connection.
func (s *guardedConn) Close() error {
	s.leave()
	return s.Conn.Close()
}
