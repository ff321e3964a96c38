package guest

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// TestWatch changes files between the two looks that surround go build, which may then have read either version.
func TestWatch(t *testing.T) {
	slow.Test(t, "it builds a guest several times")
	const source = "package main\n\nfunc main() {}\n"
	dir := t.TempDir()
	write := func(name, content string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644))
	}
	write("go.mod", "module example/hello\n")
	write("main.go", source)
	j, p, err := planOf(t.Context(), Options{Package: ".", Dir: dir, Cache: t.TempDir()})
	require.NoError(t, err)
	require.Contains(t, j.inputsOf(p).Installed[filepath.Join(j.tools.Root, "src", "runtime")], "proc.go")
	tools := filepath.Join(j.tools.Root, "pkg", "tool", runtime.GOOS+"_"+runtime.GOARCH)
	require.Subset(t, j.inputsOf(p).Installed[tools], []string{"asm", "compile", "link"})

	for _, test := range []struct {
		name           string
		before, during func()
		certain        bool
	}{
		{name: "no change", certain: true},
		{name: "an undone edit", during: func() { write("main.go", ""); write("main.go", source) }},
		{name: "a passing file", during: func() { write("a.go", ""); _ = os.Remove(filepath.Join(dir, "a.go")) }},
		{name: "an edit", during: func() { write("main.go", source+"//") }},
		{name: "an edit after planning", before: func() { write("main.go", source+"//") }},
		{name: "another setting", before: func() { t.Setenv("GOCOMPILEDEBUG", "checkptr=1") }},
	} {
		if write("main.go", source); test.before != nil {
			test.before()
		}
		time.Sleep(30 * time.Millisecond) // as go build would take
		finish := j.watch(p)
		if test.during != nil {
			test.during()
		}
		require.Equal(t, test.certain, finish() != nil, test.name)
	}
}

func TestARecentStampIsNotTrusted(t *testing.T) {
	second := time.Unix(1e9, 0)
	for _, test := range []struct {
		changed, at time.Duration // after a whole second
		settled     bool
	}{
		{time.Millisecond, 5 * time.Millisecond, false},
		{time.Millisecond, 50 * time.Millisecond, true},
		{0, 1500 * time.Millisecond, false}, // the file system may round to seconds
		{0, 3 * time.Second, true},
		{time.Hour, 0, false},
	} {
		s := stamp{Changed: second.Add(test.changed).UnixNano()}
		require.Equal(t, test.settled, s.settled(second.Add(test.at)), "%+v", test)
	}
}
