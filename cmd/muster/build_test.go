package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/exit"
)

func TestBuildKeepsTheModule(t *testing.T) {
	folder := t.TempDir()
	code, out, stderr := invoke(t, "build", "./testdata/ring", "-o", folder)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, out, filepath.Join(folder, "ring.wasm")+": ")
	module, err := os.ReadFile(filepath.Join(folder, "ring.wasm"))
	require.NoError(t, err)
	require.True(t, bytes.HasPrefix(module, []byte("\x00asm")))
	require.Contains(t, out, fmt.Sprintf("SHA-256 %x", sha256.Sum256(module)))

	code, fromSource, stderr := invoke(t, "run", "./testdata/ring", "--for", "1s")
	fileCode, fromFile, _ := invoke(t, "run", filepath.Join(folder, "ring.wasm"), "--for", "1s")
	require.NotEmpty(t, fromSource, stderr)
	require.Equal(t, code, fileCode)
	require.Equal(t, fromSource, fromFile)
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
		require.Contains(t, stderr, "example/mapper: lacks syscall.Ptrace")
	}
}
