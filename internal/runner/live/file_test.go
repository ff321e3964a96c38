package live

import (
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/registries/leftovers"
	"muster/scenarios"
)

func TestFilesOfNodesAreReplacedAtomically(t *testing.T) {
	s := newStage(Options{})
	s.mark, s.members = &leftovers.Mark{Folder: t.TempDir()}, []string{"127.0.0.1:1"}
	s.inForce = append(s.inForce, execution.Injection{
		Kind: run.KindFailpoint, Machines: []string{"n1"},
		Parameters: scenarios.Parameters{Failpoint: "a/b", Term: "off"},
	})
	for _, c := range []struct {
		path, want string
		write      func() error
	}{
		{s.membersFile("n1"), "127.0.0.1:1\n", func() error { return s.writeMembers("n1") }},
		{s.failpointsFile("n1"), "a/b=off\n", func() error {
			return s.applyToProcess(&injected{injection: s.inForce[0]}, &process{name: "n1"})
		}},
	} {
		require.NoError(t, os.WriteFile(c.path, []byte("old"), 0o666))
		opened, err := os.Open(c.path)
		require.NoError(t, err)
		defer opened.Close()
		require.NoError(t, c.write())
		old, err := io.ReadAll(opened)
		require.NoError(t, err)
		require.Equal(t, "old", string(old))
		fresh, err := os.ReadFile(c.path)
		require.NoError(t, err)
		require.Equal(t, c.want, string(fresh))
	}
}
