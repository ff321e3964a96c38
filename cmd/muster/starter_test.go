package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/machine"
)

func TestStarterBuildsTheOtherCommands(t *testing.T) {
	slow.Test(t, "it builds muster again")
	if err := machine.Translates(); err != nil {
		t.Skipf("run this on linux/amd64 without MUSTER_ENGINE: %v", err)
	}
	root := t.TempDir()
	starter := filepath.Join(root, "build", "starter")
	said, err := exec.Command("go", "build", "-tags=minimal,starter", "-o", starter, ".").CombinedOutput()
	require.NoError(t, err, "%s", said)
	require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module muster\n"), 0o666))
	const makefile = "build/muster:\n\tprintf '#!/bin/sh\\necho complete \"$$@\"' >$@ && chmod +x $@\n"
	require.NoError(t, os.WriteFile(filepath.Join(root, "Makefile"), []byte(makefile), 0o666))

	said, _ = exec.Command(starter, "simulate", "clam", "--seed", "7").CombinedOutput()
	require.Contains(t, string(said), "calm")
	said, _ = exec.Command(starter, "version").CombinedOutput()
	require.Contains(t, string(said), "muster version ")
	require.NoFileExists(t, filepath.Join(root, "build", "muster"))
	for _, line := range []string{"replay a", "help", "simulate -h", "simulate --for 1s", "simulate --checkpoints"} {
		said, err := exec.Command(starter, strings.Fields(line)...).Output()
		require.NoError(t, err)
		require.Equal(t, "complete "+line+"\n", string(said))
	}
	t.Setenv("MUSTER_ENGINE", "wazero")
	said, _ = exec.Command(starter, "simulate", "clam").Output()
	require.Equal(t, "complete simulate clam\n", string(said))
}
