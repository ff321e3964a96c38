package node

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNodeDialsFromItsOwnLoopbackAddress(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.3:0")
	require.NoError(t, err)
	defer listener.Close()
	for self, source := range map[string]string{
		"127.0.0.2:8848": "127.0.0.2",
		"127.0.0.1:8848": "127.0.0.1",
		// The system chooses for an address that it lacks, for another family, and for a name.
		"192.0.2.7:8848": "127.0.0.1",
		"[::1]:8848":     "127.0.0.1",
		"nacos-0:8848":   "127.0.0.1",
	} {
		connection, err := dialFrom(self)(t.Context(), "tcp", listener.Addr().String())
		require.NoError(t, err, self)
		require.Equal(t, source, connection.LocalAddr().(*net.TCPAddr).IP.String(), self)
		require.NoError(t, connection.Close())
	}
}
