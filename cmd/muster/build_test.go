package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/testing/slow"
)

func TestBuildKeepsTheModule(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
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
