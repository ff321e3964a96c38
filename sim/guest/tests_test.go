package guest_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/guest"
)

// testFile returns a test file with one test.
func testFile(pack, name, body string, imports ...string) string {
	source := "package " + pack + "\n\nimport \"testing\""
	for _, imported := range imports {
		source += "; import \"" + imported + "\""
	}
	return source + "\n\nfunc Test" + name + "(t *testing.T) { " + body + " }\n"
}

const mainAndExample = `package p_test

import (
	_ "embed"
	"fmt"
	"testing"
)

//go:embed testdata/text
var text string

func TestMain(m *testing.M) {
	fmt.Println(text)
	m.Run()
}

func Example() {
	fmt.Println("printed")
	// Output: printed
}
`

func TestATestBinaryRunsAsOnLinux(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := module(t, hello)
	writeTree(t, dir, map[string]string{
		"go.mod":            "module example/hello\n\ngo 1.16\n",
		"p/p_linux.go":      "package p\n\nconst Text = \"code\"\n",
		"p/p_wasip1.go":     "package p\n\nconst Text = \"unsupported\"\n",
		"p/a_linux_test.go": testFile("p", "A", `t.Log(runtime.GOOS, runtime.GOOS == "wasip1")`, "runtime"),
		"p/a_test.go":       "//go:build !wasm && extra\n\n" + testFile("p", "B", "t.Log(Text)"),
		"p/b_test.go":       "//go:build !linux\n\n" + testFile("p", "Other", "t.Fail()"),
		"p/c_linux_test.go": testFile("p_test", "C", "t.Log(aid.Text)", "example/hello/aid"),
		"p/main_test.go":    mainAndExample,
		"p/testdata/text":   "embedded",
		"aid/aid_linux.go":  "package aid\n\nimport \"example/hello/p\"\n\nconst Text = \"aid for \" + p.Text\n",
		"aid/aid_test.go":   testFile("aid", "Unused", "missing()"),
	})
	options := guest.Options{Package: "./p", Test: true, Dir: dir, Cache: newCache(t), Tags: []string{"extra"}}
	built := settledBuild(t, options)
	require.Equal(t, "p.test", built.Name)
	sources, err := built.Sources(t.Context())
	require.NoError(t, err)
	require.Contains(t, sources, guest.Source{
		Path: filepath.Join(dir, "p", "c_linux_test.go"), Name: "example/hello/p/c_linux_test.go", IsOwn: true,
	})

	loaded, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	var lines []string
	world, err := sim.New(sim.Options{Output: func(l sim.Line) {
		if !strings.HasPrefix(l.Text, "=== ") {
			lines = append(lines, strings.TrimSuffix(strings.TrimSpace(l.Text), " (0.00s)"))
		}
	}})
	require.NoError(t, err)
	defer world.Close()
	_, err = world.Boot("tests", loaded, "-test.v")
	require.NoError(t, err)
	require.NoError(t, world.Run(time.Second))
	require.Equal(t, []string{
		"embedded", "a_linux_test.go:5: linux false", "--- PASS: TestA", "a_test.go:7: code", "--- PASS: TestB",
		"c_linux_test.go:5: aid for code", "--- PASS: TestC", "--- PASS: Example", "PASS",
	}, lines)

	for _, file := range []string{"p/a_linux_test.go", "p/new_test.go", "p/testdata/text", "aid/aid_linux.go"} {
		t.Run(file, func(t *testing.T) {
			_, err := guest.Build(withoutGo(t), options)
			require.NoError(t, err)
			change(t, filepath.Join(dir, file), []byte("package p\n"))
			_, err = guest.Build(withoutGo(t), options)
			require.Error(t, err, "the receipt must not hold")
		})
	}
	writeSource(t, dir, "p/a_linux_test.go", testFile("p", "A", `t.Log("<<new>>", runtime.GC)`, "runtime"))
	require.Equal(t, []string{"<<new>>"}, markers(t, options))
}

func TestWhereTestsMayBe(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	options := downloading(t, map[string]string{
		"a_linux.go": saying("", "linux"), "a_linux_test.go": testFile("far_test", "A", "far.Go()", "example.com/far"),
	})
	options.Test = true
	writeSource(t, options.Dir, "main_linux_test.go", testFile("main", "A", "main()"))
	for _, step := range []struct{ command, pack string }{
		{"mod verify", "example.com/far"}, {"mod vendor", "."}, {"work init .", "example.com/far"},
	} {
		goIn(t, options.Dir, strings.Fields(step.command)...)
		before := contentOf(t, filepath.Join(options.Dir, "go.mod"))
		options.Package = step.pack
		require.Equal(t, []string{"<<linux>>"}, markers(t, options), step.command)
		require.Equal(t, before, contentOf(t, filepath.Join(options.Dir, "go.mod")))
	}
}

func TestWhyATestBinaryIsNotBuilt(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	t.Setenv("CGO_ENABLED", "0") // the outcome must not depend on whether the host has a C compiler
	const (
		noTests = iota
		unbuildable
		mistake
	)
	const declaring, inC = "package far\n\nfunc Go()\n", "package far\n\nimport \"C\"\n\nfunc Go() {}\n"
	calling, external := testFile("far", "A", "Go()"), testFile("far_test", "A", "far.Go()", "example/hello/far")
	options := guest.Options{Package: "./far", Test: true, Dir: module(t, hello), Cache: newCache(t)}
	for name, test := range map[string]struct {
		files map[string]string
		kind  int
		text  string
	}{
		"no tests":         {map[string]string{"a.go": inC}, noTests, ""},
		"tests for others": {map[string]string{"a.go": broken, "a_wasip1_test.go": calling}, noTests, ""},
		"cgo": {map[string]string{"a.go": inC, "a_test.go": external}, unbuildable,
			"example/hello/far cannot run on simulated machines as it is: it needs cgo\nTo supply"},
		"cgo in another package": {map[string]string{
			"c/a.go": inC, "c/doc.go": "package far\n",
			"a_test.go": testFile("p", "A", "far.Go()", "example/hello/far/c"),
		}, unbuildable, "far/c declares Go only in files that are left out"},
		"assembly": {map[string]string{
			"a.go": declaring, "a_amd64.s": assembly, "a_arm64.s": assembly, "a_test.go": calling,
		}, unbuildable, "its assembly is left out"},
		"a mistake that looks like an obstacle": {map[string]string{
			"a_linux_test.go": testFile("far_test", "A", "syscall.Typo()", "syscall"),
		}, mistake, "[example/hello/far.test]\nfar/a_linux_test.go:5:36: undefined: syscall.Typo"},
		"a missing import": {map[string]string{"a_test.go": testFile("far", "A", "", "example/hello/gone")},
			mistake, "example/hello/gone"},
		"bad syntax":       {map[string]string{"a_linux_test.go": "pack"}, mistake, "a_linux_test.go:1:1"},
		"a bad constraint": {map[string]string{"a_test.go": "//go:build (\n\n" + calling}, mistake, "go:build"},
		"no folder":        {nil, mistake, "directory not found"},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, os.RemoveAll(filepath.Join(options.Dir, "far")))
			writeTree(t, filepath.Join(options.Dir, "far"), test.files)
			_, err := guest.Build(t.Context(), options)
			err = guest.Explain(t.Context(), options, err)
			require.ErrorContains(t, err, test.text)
			require.Equal(t, test.kind == noTests, errors.Is(err, guest.ErrNoTests), err)
			_, explained := errors.AsType[*guest.Unbuildable](err)
			require.Equal(t, test.kind == unbuildable, explained, err)
			if test.kind == mistake {
				var compile *guest.CompileError
				require.ErrorAs(t, err, &compile)
				require.Contains(t, compile.Output, test.text)
			}
		})
	}
}

func TestPollingInABubbleLetsOthersRun(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := module(t, hello)
	writeSource(t, dir, "main_test.go", testFile("main", "A", `synctest.Test(t, func(t *testing.T) {
		var done atomic.Bool
		began := time.Now()
		go done.Store(true)
		for !done.Load() {
		}
		println("after", time.Since(began))
	})`, "sync/atomic", "testing/synctest", "time"))
	built, err := guest.Build(t.Context(), guest.Options{Package: ".", Test: true, Dir: dir, Cache: newCache(t)})
	require.NoError(t, err)
	loaded, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	loaded.WorkLimit = 300_000_000 // as outside a bubble, the first 200 million units are not interrupted
	world, err := sim.New(sim.Options{})
	require.NoError(t, err)
	defer world.Close()
	m, err := world.Boot("tests", loaded)
	require.NoError(t, err)
	require.NoError(t, world.Run(time.Second))
	require.Equal(t, []string{"after 0", "PASS"}, m.LastWords(), m.Exit().Reason)
}
