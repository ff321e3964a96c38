package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/exit"
)

func TestBuildKeepsTheModule(t *testing.T) {
	folder := t.TempDir()
	code, out, stderr := invoke(t, "build", "./testdata/ring", "-o", folder)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, out, filepath.Join(folder, "ring.wasm")+": ")
	module, err := os.ReadFile(filepath.Join(folder, "ring.wasm"))
	require.NoError(t, err)
	require.True(t, bytes.HasPrefix(module, []byte("\x00asm")))
}

func TestBuildSaysWhatCannotRun(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t,
		os.WriteFile(filepath.Join(folder, "go.mod"), []byte("module example/mapper\n\ngo 1.26\n"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "main.go"),
		[]byte("package main\n\nimport \"syscall\"\n\nfunc main() { syscall.Ptrace(0) }\n"), 0o644))
	for _, command := range []string{"build", "run"} {
		code, _, stderr := invoke(t, command, folder)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, folder+": example/mapper cannot run on simulated machines as it is:")
		require.Contains(t, stderr, "needs raw system calls")
	}
}
