package release_test

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest/release"
)

// publish adds a version of a module to a folder that serves as a module proxy. files alternates names and contents.
func publish(t *testing.T, proxy, module, version, directives string, files ...string) {
	goMod := "module " + module + "\n\ngo 1.24\n\n" + directives
	files = append(files, "go.mod", goMod)
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for i := 0; i < len(files); i += 2 {
		file, err := archive.Create(module + "@" + version + "/" + files[i])
		require.NoError(t, err)
		_, err = file.Write([]byte(files[i+1]))
		require.NoError(t, err)
	}
	require.NoError(t, archive.Close())
	folder := filepath.Join(proxy, module, "@v")
	require.NoError(t, os.MkdirAll(folder, 0o777))
	for name, content := range map[string]string{
		"list": version, version + ".info": `{"Version":"` + version + `"}`, version + ".mod": goMod,
		version + ".zip": packed.String(),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o666))
	}
}

func TestFetchFollowsTheModulesOwnGoMod(t *testing.T) {
	proxy, cache := t.TempDir(), t.TempDir()
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOPRIVATE", "none.invalid")
	t.Setenv("GONOPROXY", "none.invalid")
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Cleanup(func() { require.NoError(t, exec.Command("go", "clean", "-modcache").Run()) }) // it is read-only
	for _, version := range []string{"v1.0.0", "v1.1.0", "v1.2.0"} {
		publish(t, proxy, "example.com/tea", version, "", "tea.go", "package tea\n")
	}
	for version, directives := range map[string]string{
		"v1.0.0": "require example.com/tea v1.0.0\n",
		"v1.1.0": "require example.com/tea v1.0.0\nreplace example.com/tea => example.com/tea v1.1.0\n",
		"v1.2.0": "require example.com/tea v1.0.0\nreplace example.com/tea => ../tea\n",
		"v1.3.0": "require example.com/tea v0.0.0\nreplace example.com/tea => ../tea\n",
	} {
		publish(t, proxy, "example.com/shop", version, directives,
			"cmd/shop/main.go", "package main\n\nimport _ \"example.com/tea\"\n\nfunc main() {}\n")
	}
	require.NoError(t, os.WriteFile(filepath.Join(proxy, "example.com/shop/@v/list"), []byte("v1.1.0\n"), 0o666))

	const shop = "example.com/shop/cmd/shop"
	teaOf := func(version string) string {
		options, err := release.Fetch(t.Context(), shop, version, cache)
		require.NoError(t, err)
		list := exec.Command("go", "list", "-deps", "-f", "{{if not .Standard}}{{.Dir}}{{end}}", options.Package)
		list.Dir = options.Dir
		out, err := list.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return filepath.Base(strings.Fields(string(out))[0])
	}
	require.Equal(t, "tea@v1.0.0", teaOf("v1.0.0"))
	require.Equal(t, "tea@v1.1.0", teaOf("v1.1.0"))
	require.Equal(t, "tea@v1.0.0", teaOf("v1.2.0"))
	require.Equal(t, "tea@v1.1.0", teaOf("latest"))

	for _, c := range []struct{ pack, version, want string }{
		{shop, "v1.3.0", "its go.mod replaces example.com/tea by a folder"},
		{shop, "v1.9.0", "no module provides it"},
		{shop, "", "the version is missing"},
		{shop + "s", "v1.0.0", "module example.com/shop has no such package in v1.0.0"},
		{"-x", "v1.0.0", "malformed import path"},
	} {
		_, err := release.Fetch(t.Context(), c.pack, c.version, cache)
		require.ErrorContains(t, err, c.want)
	}

	t.Setenv("GOPROXY", "off")
	require.Equal(t, "tea@v1.1.0", teaOf("v1.1.0"), "only the first call needs the network")
}
