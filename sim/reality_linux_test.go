package sim_test

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

func TestRealityOfExt4(t *testing.T) {
	slow.Test(t, "it builds its programs for this computer too")
	var system syscall.Statfs_t
	require.NoError(t, syscall.Statfs("/tmp", &system))
	if system.Type != 0xef53 || system.Bsize != 4096 {
		t.Skip("run this test where /tmp is on ext4 with blocks of 4 KiB")
	}
	arguments := []string{"ext4"}
	simulated := asGuest(t, load(t, "reality"), arguments)
	require.Zero(t, simulated.code, simulated.errors)
	require.Empty(t, compareEndings(natively(t, buildNatively(t, "reality"), arguments), simulated, nil))
}
