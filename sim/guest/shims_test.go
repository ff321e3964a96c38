package guest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest"
)

// TestShims builds a program whose dependency has nothing for guests, in two caches: it is the same program.
func TestShims(t *testing.T) {
	dir := module(t, "package main\n\nimport \"golang.org/x/sys/unix\"\n\nfunc main() { unix.Munmap(nil) }\n")
	get := exec.Command("go", "get", "golang.org/x/sys/unix@v0.39.0")
	get.Dir, get.Env = dir, append(os.Environ(), "GOFLAGS=-mod=mod")
	if out, err := get.CombinedOutput(); err != nil {
		t.Skipf("SKIPPED: needs golang.org/x/sys from the module proxy: %v\n%s", err, out)
	}
	var built []guest.Program
	for _, name := range []string{"short", strings.Repeat("long", 10)} {
		cache := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.MkdirAll(cache, 0o777))
		for range 2 { // the second time it is known from the beginning
			p, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache})
			require.NoError(t, err)
			built = append(built, p)
		}
	}
	for _, p := range built {
		require.Equal(t, built[0].SHA256, p.SHA256)
	}

	writeSource(t, dir, "go.mod", "module example/hello\n\ngo 1.26\n")
	writeSource(t, dir, "main.go", hello)
	_, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: filepath.Dir(built[0].Path)})
	require.NoError(t, err, "the program no longer has that dependency")
}
