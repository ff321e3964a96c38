package zookeeperclient

import (
	"bytes"
	"crypto/md5"
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"muster/registries/access"
)

// Numbers of ZooKeeper's protocol.
const (
	opAuth, xidAuth = 100, -4
	// The library numbers its own requests from 1, and sends none until the login is done.
	opSASL, xidSASL = 102, 0
	// codeLoginRequired is the error of a server that accepts only authenticated sessions.
	codeLoginRequired = -124
	// frameLimit is an upper bound on the size of a server's frames during a login, in bytes.
	frameLimit = 1 << 16
)

// loginConn logs in between the server's answer to the connect request and the library's first request. A login lasts
// only as long as its connection, and the library has no SASL.
type loginConn struct {
	net.Conn
	access access.Access
	// done receives the outcome of the login.
	done func(error)
	// held is the part of the answer to the connect request that the library has yet to read. It is nil at first.
	held *bytes.Reader
}

func (c *loginConn) Read(into []byte) (int, error) {
	if c.held == nil {
		answer, err := readFrame(c.Conn)
		if err != nil {
			return 0, err
		}
		// After the version and the timeout comes the session's ID, which is zero if the session has expired.
		if len(answer) >= 16 && binary.BigEndian.Uint64(answer[8:]) != 0 {
			err = c.logIn()
			c.done(err)
			if err != nil {
				return 0, err
			}
		}
		c.held = bytes.NewReader(withLength(answer))
	}
	if c.held.Len() > 0 {
		return c.held.Read(into)
	}
	return c.Conn.Read(into)
}

func (c *loginConn) logIn() error {
	name, password := c.access.Username, c.access.Password
	if !c.access.SASL {
		request := slices.Concat(make([]byte, 4), withLength([]byte("digest")), withLength([]byte(name+":"+password)))
		_, err := c.call(xidAuth, opAuth, request)
		return err
	}
	challenge, err := c.call(xidSASL, opSASL, withLength(nil))
	if err != nil {
		return err
	}
	response, proof, err := answerDigest(string(challenge), name, password, rand.Text(), saslURI)
	if err != nil {
		return err
	}
	final, err := c.call(xidSASL, opSASL, withLength([]byte(response)))
	if err == nil && subtle.ConstantTimeCompare(final, []byte(proof)) != 1 {
		return fmt.Errorf("%w: the server did not confirm the SASL login of %s", access.ErrDenied, name)
	}
	return err
}

// call sends a request, and returns the token in its reply, if any.
func (c *loginConn) call(xid, op int32, body []byte) ([]byte, error) {
	header := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(xid)), uint32(op))
	if _, err := c.Conn.Write(withLength(append(header, body...))); err != nil {
		return nil, fmt.Errorf("log in: %w", err)
	}
	// A reply has the xid, a zxid, an error code, and the token with its length.
	reply, err := readFrame(c.Conn)
	switch {
	case err != nil:
		return nil, fmt.Errorf("log in: %w", err)
	case len(reply) < 16:
		return nil, fmt.Errorf("log in: the reply has only %d bytes", len(reply))
	}
	if code := int32(binary.BigEndian.Uint32(reply[12:])); code != 0 {
		return nil, fmt.Errorf("%w: the server rejected the login of %s (code %d)", access.ErrDenied,
			c.access.Username, code)
	}
	return reply[min(20, len(reply)):], nil
}

func withLength(data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
}

func readFrame(r io.Reader) ([]byte, error) {
	var length uint32
	if err := binary.Read(r, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	if length > frameLimit {
		return nil, errors.New("the answer is not in ZooKeeper's protocol")
	}
	frame := make([]byte, length)
	_, err := io.ReadFull(r, frame)
	return frame, err
}

// saslURI is the service that ZooKeeper's servers expect in DIGEST-MD5.
const saslURI = "zookeeper/zk-sasl-md5"

// directive matches a quoted field of a DIGEST-MD5 challenge.
var directive = regexp.MustCompile(`(\w+)="([^"]*)"`)

// answerDigest returns the response to a DIGEST-MD5 challenge (RFC 2831), and the proof with which a server that knows
// the password answers it. own is the client's nonce.
func answerDigest(challenge, name, password, own, uri string) (response, proof string, err error) {
	fields := map[string]string{}
	for _, found := range directive.FindAllStringSubmatch(challenge, -1) {
		fields[found[1]] = found[2]
	}
	realm, nonce := fields["realm"], fields["nonce"]
	if nonce == "" {
		return "", "", fmt.Errorf("%w: the server does not offer SASL DIGEST-MD5", access.ErrDenied)
	}
	secret := md5.Sum(bytes.Join([][]byte{latin1(name), latin1(realm), latin1(password)}, []byte(":")))
	key := md5.Sum(fmt.Appendf(secret[:], ":%s:%s", nonce, own))
	digest := func(method string) [md5.Size]byte {
		return md5.Sum(fmt.Appendf(nil, "%x:%s:00000001:%s:auth:%x", key, nonce, own, md5.Sum([]byte(method+":"+uri))))
	}
	response = fmt.Sprintf(
		`charset=utf-8,username="%s",realm="%s",nonce="%s",nc=00000001,cnonce="%s",digest-uri="%s",response=%x,qop=auth`,
		strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(name), realm, nonce, own, uri, digest("AUTHENTICATE"))
	return response, fmt.Sprintf("rspauth=%x", digest("")), nil
}

// latin1 encodes text in ISO 8859-1 if it can, and otherwise in UTF-8, as DIGEST-MD5 requires.
func latin1(text string) []byte {
	encoded, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(text))
	if err != nil {
		return []byte(text)
	}
	return encoded
}
