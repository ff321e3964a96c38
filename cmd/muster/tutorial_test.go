package main

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/machine"
)

// TestTutorials follows the README and some guides in a copy of the checkout. It reads their "console" code blocks:
//
//	$ COMMAND                    runs in bash, and must exit with 0; variables last until the end of the page
//	$ COMMAND   # exits with 1   must exit with that code
//	other lines                  must be in the command's output, in this order; see quotePattern
//
// A command continues on the next line after a backslash.
// Output whose words depend on the seed belongs in a block of another kind.
func TestTutorials(t *testing.T) {
	slow.Test(t, "it builds etcd, and the node with and without a bug")
	t.Parallel()
	// Pages share a copy if they need the same programs, and edit nothing.
	for name, pages := range map[string][]string{
		"tutorial": {"docs/tutorial.md"},
		"settings": {"docs/settings.md"},
		"etcd":     {"README.md", "docs/debugging.md"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkout := copyOfCheckout(t)
			for _, page := range pages {
				followPage(t, page, checkout)
			}
		})
	}
}

func followPage(t *testing.T, page, checkout string) {
	text, err := os.ReadFile("../../" + page)
	require.NoError(t, err)
	steps := tutorialSteps(string(text))
	require.NotEmpty(t, steps, page)
	require.Len(t, steps, strings.Count(string(text), "\n$ "), "each command of %s must be in a console block", page)
	for _, step := range steps {
		step.check(t, checkout)
	}
}

// tutorialStep is a command of a tutorial, with its exit code and the output that the page quotes.
type tutorialStep struct{ command, code, quote string }

func tutorialSteps(page string) (steps []tutorialStep) {
	page = strings.ReplaceAll(page, "\\\n", "")
	for _, block := range regexp.MustCompile("(?ms)^```console(\n.*?)^```").FindAllStringSubmatch(page, -1) {
		for _, text := range strings.Split(block[1], "\n$ ")[1:] {
			line, quote, _ := strings.Cut(text, "\n")
			typed, code, _ := strings.Cut(line, "# exits with ")
			steps = append(steps, tutorialStep{strings.TrimSpace(typed), cmp.Or(code, "0"), strings.TrimSpace(quote)})
		}
	}
	return steps
}

func (s tutorialStep) check(t *testing.T, checkout string) {
	const prelude = "set -a -o pipefail; touch .variables; . ./.variables; trap 'export -p > .variables' EXIT\n"
	shell := exec.CommandContext(t.Context(), "bash", "-c", prelude+s.command)
	shell.Dir = checkout
	engine := cmp.Or(os.Getenv(machine.EngineVariable), "no-rebuild") // else muster may rebuild itself
	shell.Env = append(shell.Environ(), machine.EngineVariable+"="+engine, "GITHUB_STEP_SUMMARY=")
	began := time.Now()
	output, err := shell.CombinedOutput()
	t.Logf("$ %s (%.0f s)\n%s", s.command, time.Since(began).Seconds(), output)
	require.Equal(t, s.code, strconv.Itoa(shell.ProcessState.ExitCode()), "the exit code of %s: %v", s.command, err)
	require.True(t, quotePattern(s.quote).Match(output), "the output of %s lacks:\n%s", s.command, s.quote)
}

// quoteToken captures a position or a version, a number, an ellipsis, or white space. Otherwise it matches one letter.
var quoteToken = regexp.MustCompile(`(\.go:\d+|v\d[\d.]*\d)|(\d+(?:\.\d+)?)|(\s*…\s*)|(\s+)|.`)

// quotePattern matches output that contains a quote. An ellipsis stands for any text, and white space for any white
// space. A number stands for any number, because each build has other runs. Source positions and versions are exact.
func quotePattern(quote string) *regexp.Regexp {
	pattern := "(?s)"
	for _, token := range quoteToken.FindAllStringSubmatch(quote, -1) {
		switch {
		case token[1] != "":
			pattern += regexp.QuoteMeta(token[1]) + `\b`
		case token[2] != "":
			pattern += `\d+(?:\.\d+)?`
		case token[3] != "":
			pattern += `.*`
		case token[4] != "":
			pattern += `\s+`
		default:
			pattern += regexp.QuoteMeta(token[0])
		}
	}
	return regexp.MustCompile(pattern)
}

// copyOfCheckout returns a repository with the files of the work tree, and with this binary as build/muster.
func copyOfCheckout(t *testing.T) string {
	files, err := exec.Command("git", "-C", "../..", "ls-files", "-z", "-c", "-o", "--exclude-standard").Output()
	require.NoError(t, err)
	folder := t.TempDir()
	for file := range strings.SplitSeq(strings.TrimSuffix(string(files), "\x00"), "\x00") {
		info, err := os.Stat(filepath.Join("../..", file))
		if errors.Is(err, fs.ErrNotExist) { // deleted, but not yet committed
			continue
		}
		require.NoError(t, err)
		content, err := os.ReadFile(filepath.Join("../..", file))
		require.NoError(t, err)
		require.NoError(t, os.MkdirAll(filepath.Join(folder, filepath.Dir(file)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(folder, file), content, info.Mode()))
	}
	muster, err := exec.LookPath("muster") // see TestMain
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(folder, "build"), 0o777))
	require.NoError(t, os.Symlink(muster, filepath.Join(folder, "build", "muster")))
	commit := exec.Command("sh", "-c", "git init -q && git add -A && "+
		"git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm all")
	commit.Dir = folder
	output, err := commit.CombinedOutput()
	require.NoError(t, err, "%s", output)
	return folder
}

func TestTutorialSteps(t *testing.T) {
	page := "```console\n$ a=1\n$ b \\\nc   # exits with 1\none\ntwo\n```\n" +
		"```text\nother\n```\n```console\n$ d\n```\n"
	require.Equal(t, []tutorialStep{{"a=1", "0", ""}, {"b c", "1", "one\ntwo"}, {"d", "0", ""}}, tutorialSteps(page))
}

func TestQuotePattern(t *testing.T) {
	const output = "etcd v3.6.16\n  seed 12: violated (0.5 s)\nat watch.go:327\n"
	for quote, want := range map[string]bool{
		"etcd v3.6.16 seed 1: violated (2 s)": true,
		"etcd\n…\nat watch.go:327":            true,
		"etcd v3.6.1":                         false,
		"watch.go:32":                         false,
		"seed 1: holds":                       false,
		"violated … seed":                     false,
		"etcd v3.6.16\nat watch.go":           false,
	} {
		require.Equal(t, want, quotePattern(quote).MatchString(output), quote)
	}
}
