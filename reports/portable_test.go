package reports

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestCommandsWorkInAnotherCheckout(t *testing.T) {
	tree := filepath.Join(t.TempDir(), "Ann's shop")
	require.NoError(t, os.MkdirAll(tree+"/.git", 0o777))
	require.NoError(t, os.Mkdir(tree+"/test", 0o777))
	t.Chdir(tree + "/test")
	for word, want := range map[string]string{
		tree + "/test/system.yaml": "'./system.yaml'",
		tree + "/tests/node":       "'../tests/node'",
		"etcd@" + tree:             "'etcd@../'",
		tree + "-main":             run.CommandLine(tree + "-main"),
		"/backup" + tree:           run.CommandLine("/backup" + tree),
	} {
		require.Equal(t, "muster "+want, portable(run.CommandLine("muster", word)))
	}
}
