package protocol

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Linux draws from some 28,000 ports, so 1,000 draws would almost certainly repeat one.
func TestPushPortsAreNotReusedAtOnce(t *testing.T) {
	ports, seen := new(PushPorts), map[string]bool{}
	for range 1000 {
		socket, err := ports.open()
		require.NoError(t, err)
		address := socket.LocalAddr().String()
		require.False(t, seen[address], address)
		seen[address] = true
		require.NoError(t, socket.Close())
	}
}
