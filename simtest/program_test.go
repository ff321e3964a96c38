package simtest_test

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/programs"
	"muster/model/testing/slow"
	"muster/simtest"
)

const teller = "./testdata/service/cmd/teller"

func TestBootFromAnotherModuleAndFromAFile(t *testing.T) {
	_, file, err := programs.Export(t.Context(), io.Discard, teller, t.TempDir())
	require.NoError(t, err)
	simtest.Run(t, func(w *simtest.World) {
		for name, program := range map[string]string{"folder": teller, "file": file} {
			m := w.Boot(name, program, "please")
			m.Exit()
			require.Equal(w, "hello green  please", string(m.ReadFile("/told")))
		}
	})
}

func TestBootARelease(t *testing.T) {
	slow.Test(t, "it builds another module")
	// muster requires this module, so the module cache can serve it.
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Version}}", "github.com/cespare/xxhash/v2").Output()
	require.NoError(t, err)
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	require.NoError(t, err)
	t.Setenv("GOPROXY", "file://"+strings.TrimSpace(string(cache))+"/cache/download")
	t.Setenv("GOSUMDB", "off")
	simtest.Run(t, func(w *simtest.World) {
		m := w.Boot("n1", "github.com/cespare/xxhash/v2/xxhsum@"+strings.TrimSpace(string(out)), "/empty")
		m.WriteFile("/empty", nil)
		m.Exit()
		require.Equal(w, []string{"ef46db3751d8e999  /empty"}, w.Sim().Machine("n1").LastWords())
	})
}

func TestRestartWithAnotherProgram(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Setenv("SIZE", "large")
		m := w.Boot("n1", "./testdata/echo", ":7")
		w.Setenv("SIZE", "small")
		m.WriteFile("/kept", []byte("yes"))
		w.Run(time.Second)
		m.Kill()
		m.RestartWith(teller)
		m.Exit()
		require.Equal(w, "hello green large :7", string(m.ReadFile("/told")))
		require.Equal(w, "yes", string(m.ReadFile("/kept")))
		m.Restart("again")
		m.Exit()
		require.Equal(w, "hello green large again", string(m.ReadFile("/told")))
	})
}

// With -mod=mod in its configuration file, the go command would add the missing requirement.
func TestBuildNeverEditsGoMod(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS("testdata/service")))
	const untidy = "module example.com/service\n\ngo 1.26.0\n\nreplace example.com/tea => ./tea\n"
	require.NoError(t, os.WriteFile(filepath.Join(folder, "go.mod"), []byte(untidy), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "env"), []byte("GOFLAGS=-mod=mod\nGOPROXY=off\n"), 0o644))
	t.Setenv("GOENV", filepath.Join(folder, "env"))
	_, err := programs.Guest(t.Context(), io.Discard, filepath.Join(folder, "cmd", "teller"))
	require.ErrorContains(t, err, "go get example.com/tea")
	after, err := os.ReadFile(filepath.Join(folder, "go.mod"))
	require.NoError(t, err)
	require.Equal(t, untidy, string(after))
}

// go test by itself ignores the files outside the test's module.
func TestResultsAreKeptUntilAnotherModuleChanges(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	service := t.TempDir()
	require.NoError(t, os.CopyFS(service, os.DirFS("testdata/service")))
	test := func() string { return run("go test -run TestBoots .", "PROGRAM="+service+"/cmd/teller") }
	run("go list -test . && find . '" + service + "' -type f -exec touch -t 202601010000 {} +")
	require.Contains(t, test(), "ok")
	require.Contains(t, test(), "(cached)")
	for _, file := range []string{"tea/tea.go", "cmd/teller/texts/en/greeting"} {
		run("cd '" + service + "' && echo >> " + file + " && touch -t 202601010000 " + file)
		require.Regexp(t, `ok\s+example.com/project\s+\d`, test(), file)
	}
}
