package guest

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
)

const emptyModule = "\x00asm\x01\x00\x00\x00"

func exported(t testing.TB) (Program, []byte) {
	sum := sha256.Sum256([]byte(emptyModule))
	built := Program{Path: filepath.Join(t.TempDir(), "built.wasm"), SHA256: hex.EncodeToString(sum[:])}
	require.NoError(t, os.WriteFile(built.Path, []byte(emptyModule), 0o644))
	content, err := built.Export()
	require.NoError(t, err)
	return built, content
}

func TestImportReturnsWhatWasExported(t *testing.T) {
	built, content := exported(t)
	runtime := wazero.NewRuntimeWithConfig(t.Context(), wazero.NewRuntimeConfigInterpreter())
	defer runtime.Close(t.Context())
	_, err := runtime.CompileModule(t.Context(), content)
	require.NoError(t, err, "the stamp is valid WebAssembly")

	file, cache := filepath.Join(t.TempDir(), "shop.wasm"), t.TempDir()
	require.NoError(t, os.WriteFile(file, content, 0o644))
	imported, err := Import(file, cache)
	require.NoError(t, err)
	module, err := imported.Read()
	require.NoError(t, err)
	require.Equal(t, emptyModule, string(module))
	found, err := Find(cache, "shop", built.SHA256)
	require.NoError(t, err)
	require.Equal(t, imported, found)
}

func TestImportRefuses(t *testing.T) {
	_, content := exported(t)
	flipped := func(at int) []byte {
		changed := bytes.Clone(content)
		changed[at] ^= 1
		return changed
	}
	for _, c := range []struct {
		content []byte
		want    string
	}{
		{nil, "is not a WebAssembly module"},
		{[]byte("\x7fELF"), "is not a WebAssembly module"},
		{[]byte(emptyModule), "it is a plain WebAssembly module"},
		{content[:len(content)-1], "it is truncated"},
		{flipped(5), "has changed since muster built it"},
		{flipped(len(emptyModule) + len(stampHeader)), "was built by another version of muster"},
	} {
		file := filepath.Join(t.TempDir(), "shop.wasm")
		require.NoError(t, os.WriteFile(file, c.content, 0o644))
		_, err := Import(file, t.TempDir())
		require.ErrorContains(t, err, c.want)
		require.ErrorContains(t, err, "`muster build PACKAGE -o "+file+"`")
	}
}

func FuzzUnstamp(f *testing.F) {
	_, content := exported(f)
	f.Add(content)
	f.Add([]byte(emptyModule + stampHeader))
	f.Fuzz(func(t *testing.T, content []byte) {
		if module, err := unstamp(content); err == nil {
			require.Equal(t, content[:len(content)-stampSize], module)
		}
	})
}
