package wire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
)

// greeting precedes the first frame in each direction. The number is the version of the wire format.
const greeting = "muster raft 2\n"

// A frame is a four-byte big-endian length followed by that many bytes. The first of them is a request's kind, or
// answered or failed. An installSnapshot frame is followed by the snapshot.
const (
	lengthSize = 4
	answered   = 0
	failed     = 1
	// maxFrame is the largest frame. Raft sends at most 64 entries at a time, and no command exceeds 10 MiB.
	maxFrame = 1 << 30
	// readAtOnce is the most memory allocated for a frame before its bytes arrive.
	readAtOnce = 64 << 10
)

// Errors of connections.
var (
	errOtherVersion = errors.New("all members must use the same protocol version")
	errMalformed    = errors.New("malformed message")
)

// connection reads and writes frames. It is used by one goroutine at a time.
type connection struct {
	net.Conn
	reader *bufio.Reader
	// to is the dialed address.
	to string
	// out is the reused write buffer. A large one is not kept.
	out []byte
	// greeted is true once this end's greeting is sent, met once the other end's is read.
	greeted, met bool
}

func newConnection(over net.Conn, to string) *connection {
	return &connection{Conn: over, reader: bufio.NewReader(over), to: to}
}

// write sends a frame. The message is a Raft message, or a string for an error.
func (c *connection) write(what byte, message any) error {
	out := c.out[:0]
	if !c.greeted {
		out = append(out, greeting...)
	}
	start := len(out)
	out = append(out, 0, 0, 0, 0, what)
	if text, isError := message.(string); isError {
		out = append(out, text...)
	} else {
		var err error
		if out, err = encode(out, message); err != nil {
			return err
		}
	}
	size := len(out) - start - lengthSize
	if size > maxFrame {
		return fmt.Errorf("message of %d bytes exceeds the limit of %d", size, maxFrame)
	}
	binary.BigEndian.PutUint32(out[start:], uint32(size))
	if c.out = out; cap(out) > readAtOnce {
		c.out = nil
	}
	_, err := c.Write(out)
	c.greeted = true
	return err
}

// read returns the next frame, or io.EOF if the connection ended between frames.
func (c *connection) read() (what byte, text []byte, err error) {
	if !c.met {
		if err := c.meet(); err != nil {
			return 0, nil, err
		}
	}
	head, err := c.reader.Peek(lengthSize)
	if err != nil {
		if len(head) > 0 {
			err = unexpectedEOF(err)
		}
		return 0, nil, err
	}
	size := binary.BigEndian.Uint32(head)
	if size == 0 || size > maxFrame {
		return 0, nil, fmt.Errorf("%w: size is %d bytes, must be 1 to %d", errMalformed, size, maxFrame)
	}
	if _, err := c.reader.Discard(lengthSize); err != nil {
		return 0, nil, err
	}
	if text, err = readAll(c.reader, int(size)); err != nil {
		return 0, nil, unexpectedEOF(err)
	}
	return text[0], text[1:], nil
}

// meet reads the other end's greeting.
func (c *connection) meet() error {
	said, err := c.reader.Peek(len(greeting))
	if string(said) != greeting[:len(said)] {
		return fmt.Errorf("the peer sent the greeting %q instead of %q: %w",
			said, greeting, errOtherVersion)
	}
	if err == nil {
		c.met = true
		_, err = c.reader.Discard(len(greeting))
	}
	return err
}

// unexpectedEOF converts io.EOF to io.ErrUnexpectedEOF.
func unexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// readAll reads size bytes. It allocates at most about twice as much as has arrived.
func readAll(from io.Reader, size int) ([]byte, error) {
	if size <= readAtOnce {
		text := make([]byte, size)
		_, err := io.ReadFull(from, text)
		return text, err
	}
	var text bytes.Buffer
	_, err := io.CopyN(&text, from, int64(size))
	return text.Bytes(), err
}
