package gocommand

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// newModule returns a module with an empty build cache. Its packages import nothing of Go's library.
func newModule(t *testing.T, files map[string]string) (dir string, variables []string) {
	dir = t.TempDir()
	files["go.mod"] = "module shop\n"
	for name, source := range files {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(source), 0o666))
	}
	return dir, []string{NoFlags, "GOCACHE=" + t.TempDir()}
}

func TestPackagesAreCounted(t *testing.T) {
	dir, variables := newModule(t, map[string]string{
		"shop.go": "package shop\n\nimport (\n_ \"shop/a\"\n_ \"shop/b\"\n)\n",
		"a/a.go":  "package a\n", "b/b.go": "//go:build extra\n\npackage b\n",
	})
	arguments := []string{"build", "-tags", "extra", "-trimpath", "-o", filepath.Join(t.TempDir(), "shop.a")}
	count := func() string {
		return countPackages(t.Context(), listingOf(New(t.Context(), dir, variables, append(arguments, ".")...)))
	}
	require.Equal(t, "0 of 3 packages compiled", count())
	require.NoError(t, Build(t.Context(), "b", New(t.Context(), dir, variables, append(arguments, "./b")...)))
	require.Equal(t, "1 of 3 packages compiled", count())
}

func TestATestBinaryIsListedWithItsTests(t *testing.T) {
	build := New(t.Context(), "", nil, "test", "-trimpath", "-o", "shop.test", "-c", "-vet=off", "./shop")
	require.Equal(t, []string{"list", "-e", "-deps", "-f", "{{.Stale}}", "-test", "-trimpath", "./shop"},
		listingOf(build).arguments)
}

func TestAFailedBuildHasTheCompilersMessage(t *testing.T) {
	dir, variables := newModule(t, map[string]string{"shop.go": "package shop\n\nvar _ = missing\n"})
	err := Build(t.Context(), "shop", New(t.Context(), dir, variables, "build", "."))
	require.EqualError(t, err, "go build: exit status 1\n# shop\n./shop.go:3:9: undefined: missing")
}
