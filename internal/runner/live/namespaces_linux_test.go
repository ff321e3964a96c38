package live

import (
	"net"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// Under unshare -n, sysfs still shows the interfaces of the outer namespace.
func TestNamespacesNeedNoSysfs(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so that the thread ends with the test
	unshared := unix.Unshare(unix.CLONE_NEWNET)
	n := machinesForTest(t, "n1") // it skips the test without the permission
	require.NoError(t, unshared)
	_, err := n.dropped(t.Context())
	require.NoError(t, err)

	require.NoError(t, n.close())
	left, err := net.Interfaces()
	require.NoError(t, err)
	for _, link := range left {
		require.NotContains(t, link.Name, n.token)
	}
}
