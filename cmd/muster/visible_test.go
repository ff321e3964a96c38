package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
)

// controlCharacter returns the first thing in some output that must not reach a terminal, or "".
func controlCharacter(output string) string {
	if !utf8.ValidString(output) {
		return "invalid UTF-8"
	}
	return controls.FindString(output)
}

var controls = regexp.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202a}-\x{202e}\x{2066}-\x{2069}]`)

// hostileRun returns a run in which the nodes list an address and a metadata key with control characters.
func hostileRun(t *testing.T) string {
	folder := run.Folder(filepath.Join(t.TempDir(), "saved-seed5"))
	require.NoError(t, os.CopyFS(string(folder), os.DirFS("testdata/released-run")))
	const hostile = `\u001b[2J\r\u009b\u202e\nFORGED`
	history, err := os.ReadFile(folder.Path(run.HistoryFile))
	require.NoError(t, err)
	var changed strings.Builder
	for line := range strings.Lines(string(history)) {
		if strings.Contains(line, `"instances":[`) {
			line = strings.Replace(line, `"ip":"`, `"ip":"`+hostile, 1)
			line = strings.ReplaceAll(line, `"metadata":{`, `"metadata":{"`+hostile+`":"a",`)
		}
		changed.WriteString(line)
	}
	require.NoError(t, os.WriteFile(folder.Path(run.HistoryFile), []byte(changed.String()), 0o666))
	stored, err := folder.ReadRun()
	require.NoError(t, err)
	stored.Checksums = nil
	require.NoError(t, folder.WriteJSON(run.RunFile, stored))
	return string(folder)
}

func TestListedValuesStayText(t *testing.T) {
	t.Parallel()
	hostile := hostileRun(t)
	said := withCode(t, exit.Unexpected, "check", hostile)
	require.Contains(t, said, `\x1b[2J\r\u009b\u202e\nFORGED`)
	_, stdout, stderr := invoke(t, "compare", "testdata/released-run", hostile)
	require.Contains(t, stdout, "FORGED")
	said += stdout + stderr
	require.Empty(t, controlCharacter(said))
	require.NotRegexp(t, `(?m)^FORGED`, said)
}

// Only the writers that execute gives to a command escape control characters.
func TestCommandsPrintOnlyToTheirWriters(t *testing.T) {
	direct := regexp.MustCompile(`\bos\.Std(out|err)\b|\bfmt\.Print`)
	require.NoError(t, filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch name := entry.Name(); {
		case name == "testdata" || strings.HasPrefix(name, "_"):
			return fs.SkipDir
		case path == "main.go", path == "process.go", strings.HasSuffix(name, "_test.go"):
		case strings.HasSuffix(name, ".go"):
			source, err := os.ReadFile(path)
			require.Empty(t, string(direct.Find(source)), path)
			return err
		}
		return err
	}))
}
