package system

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/gocommand"
)

func TestWhichNodesPromiseToServeUnderAnyPartition(t *testing.T) {
	// packageIn returns a package in a new module.
	packageIn := func(module, path string) Program {
		root := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module "+module+"\n"), 0o666))
		return Program{Package: filepath.Join(root, path)}
	}
	checkout := packageIn(gocommand.OwnModule(), "cmd/registry")
	foreign := packageIn("example.com/registry", "cmd/registry")
	upgradedTo := func(next Program) Description {
		d := OwnNode()
		d.Server.Next = new(Node(next).Server)
		return d
	}
	for name, c := range map[string]struct {
		system            Description
		asNacos, promises bool
	}{
		"muster's node":              {OwnNode(), false, true},
		"as Nacos":                   {OwnNode(), true, false},
		"another checkout of it":     {Node(checkout), false, true},
		"another program of muster":  {Node(packageIn(gocommand.OwnModule(), "cmd/queue")), false, false},
		"another implementation":     {Node(foreign), false, false},
		"an upgrade to a checkout":   {upgradedTo(checkout), false, true},
		"an upgrade to another node": {upgradedTo(foreign), false, false},
	} {
		t.Run(name, func(t *testing.T) {
			_, traits := c.system.Recorded(c.asNacos)
			require.Equal(t, c.promises, traits.AnyNodeServes)
			require.Equal(t, c.promises, traits.TakesDetours)
			require.Equal(t, c.promises, traits.HidesOldConnections)
			require.Equal(t, c.promises, traits.DiscountsPauses)
		})
	}
}
