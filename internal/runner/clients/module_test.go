package clients

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestModuleKeepsTheUsersReplacements(t *testing.T) {
	t.Setenv("GOWORK", "")
	top := t.TempDir()
	for name, text := range map[string]string{
		"go.work":           "go 1.22\nuse ./book\nuse ./library\n",
		"library/go.mod":    "module example.com/library\n",
		"installed/go.mod":  "module muster\ngo 1.26.0\n",
		"book/adapter/a.go": "package adapter\n",
		"book/go.mod": "module example.com/book/v3\ngo 1.22\n" +
			"replace example.com/fork => ../fork\nreplace muster => example.com/muster v1.0.0\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(top, name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(top, name), []byte(text), 0o666))
	}
	m, err := newModule(t.Context(), filepath.Join(top, "book/adapter"), filepath.Join(top, "installed"))
	require.NoError(t, err)
	require.Equal(t, "example.com/book/v3/adapter", m.adapter)
	text := string(m.text())
	require.Contains(t, text, "example.com/book/v3 v3.0.0")
	require.Contains(t, text, "go 1.26.0")
	require.NotContains(t, text, top, "the program must be the same in any folder")
	folders := map[string]string{}
	for _, r := range m.file.Replace {
		folders[r.Old.Path] = m.links[filepath.Clean(r.New.Path)]
	}
	require.Equal(t, map[string]string{
		"example.com/book/v3": top + "/book", "example.com/fork": top + "/fork",
		"example.com/library": top + "/library", "muster": top + "/installed",
	}, folders)

	_, err = newModule(t.Context(), t.TempDir(), top)
	require.ErrorContains(t, err, "go mod init")
}

func TestErrorsNameTheUsersFiles(t *testing.T) {
	p := Program{Folder: "/cache/x/" + workload, links: map[string]string{"_module1": "/book"}}
	for _, at := range []string{"_module1", "../../_module1", "/cache/x/_module1"} {
		require.EqualError(t, p.Explain(errors.New(at+"/a.go:3: wrong")), "/book/a.go:3: wrong")
	}
}

func TestTheCopiedPackagesImportEachOther(t *testing.T) {
	root := "../../.."
	own, err := readModule(root)
	require.NoError(t, err)
	m := &mainModule{muster: own.Module.Mod.Path, adapter: "example.com/adapter"}
	files, err := sources(root, m)
	require.NoError(t, err)
	require.Contains(t, string(files[workload+"/main.go"]), `"`+m.path()+"/"+workload+`/internal/clients"`)
	require.Contains(t, files, workload+"/internal/protocol/driver.go")
	for name, text := range files {
		require.NotContains(t, string(text), `"`+m.muster+"/"+workload, name)
		require.NotRegexp(t, `/drivers|_test\.go$`, name)
	}
}
