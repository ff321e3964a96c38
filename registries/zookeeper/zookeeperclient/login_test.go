package zookeeperclient

import (
	"bytes"
	"io"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries/access"
)

// The values are those of the example in RFC 2831, section 4.
func TestDigestOfTheRFC(t *testing.T) {
	response, proof, err := answerDigest(
		`realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8`,
		"chris", "secret", "OA6MHXh6VqTrRk", "imap/elwood.innosoft.com")
	require.NoError(t, err)
	require.Contains(t, response, ",response=d388dad90d4bbd760a152321f2143af7,")
	require.Equal(t, "rspauth=ea40f60335c427b5527b84dbabcdfffd", proof)
}

// scripted is a connection whose server sends fixed bytes.
type scripted struct {
	net.Conn
	sent io.Reader
}

func (s scripted) Read(into []byte) (int, error)  { return s.sent.Read(into) }
func (s scripted) Write(data []byte) (int, error) { return len(data), nil }

// Whatever a server sends, a SASL login that it does not prove gives the library no session.
func FuzzLogin(f *testing.F) {
	session := withLength(bytes.Repeat([]byte{1}, 36))
	reply := func(token string) []byte { return withLength(append(make([]byte, 16), withLength([]byte(token))...)) }
	f.Add(append(reply(`nonce="n"`), reply("rspauth=0")...))
	f.Add(reply(""))
	f.Add(withLength(make([]byte, 17)))
	f.Add(withLength(nil))
	f.Add([]byte("HTTP/1.1 400"))
	f.Fuzz(func(t *testing.T, replies []byte) {
		c := &loginConn{
			Conn:   scripted{sent: io.MultiReader(bytes.NewReader(session), bytes.NewReader(replies))},
			access: access.Access{Username: "u", Password: "p", SASL: true}, done: func(error) {},
		}
		n, err := c.Read(make([]byte, 4))
		require.Zero(t, n)
		require.Error(t, err)
	})
}
