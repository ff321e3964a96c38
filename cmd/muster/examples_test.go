package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/exit"
	"muster/internal/testing/slow"
)

// command finds the commands in examples/README.md.
var command = regexp.MustCompile(`(?s)\nbuild/muster (run ./(?:examples|cmd)/(\w+) .*?)\n` + "```")

// TestExamples runs the commands that examples/README.md shows, each twice.
func TestExamples(t *testing.T) {
	readme, err := os.ReadFile("../../examples/README.md")
	require.NoError(t, err)
	// The output that each example must print, in order.
	shows := map[string][]string{
		"nats": {
			"order 10 stored; n2 leads", "— kill:2", "connected to n3", "new stream leader",
			"order 11 stored; n3 leads and holds 11", "— restart:2",
		},
		"raft": {
			"StateLeader; member 3 leads", "— isolate:3", "n2  StateLeader; member 2 leads", "— heal",
			"n3  StateFollower; member 2 leads", "n3  entry 11",
		},
		"registry": {
			"registered", "receives: 10.1.0.1:8080 weight 3 version 2", "kill node 1 now", "— kill:1",
			"has lost node 1", "— restart:1", "has found node 1 again", "the end",
		},
		"redis": {
			"visit 4", "— kill:1", "visit not counted", "— restart:1", "visit 2", "— isolate:1",
			"i/o timeout", "visit 4", "visit 6",
		},
		"websocket": {
			"opened by 10.0.0.2", "message 4 came back", "— crash:1", "deadline exceeded", "message 3 came back",
		},
	}
	commands := command.FindAllStringSubmatch(string(readme), -1)
	require.Len(t, commands, len(shows))
	t.Chdir("../..")
	for _, found := range commands {
		name := found[2]
		t.Run(name, func(t *testing.T) {
			if name != "websocket" {
				slow.Test(t, "it takes a minute to build")
			}
			download := exec.Command("go", "mod", "download")
			download.Dir = filepath.Join("examples", name)
			if name == "registry" { // muster's node, with a third-party client
				download.Dir = filepath.Join("examples", "nacos")
			}
			download.Env = append(os.Environ(), "GOFLAGS=") // make's flags name muster's module
			if output, err := download.CombinedOutput(); err != nil {
				if ci, _ := strconv.ParseBool(os.Getenv("CI")); ci {
					t.Fatalf("fetching the example's modules: %v\n%s", err, output)
				}
				t.Skipf("THE EXAMPLE DID NOT RUN: run it where the module proxy has its modules: %v\n%s", err, output)
			}
			words := shellWords(found[1])
			code, out, stderr := invoke(t, words...)
			require.Equal(t, exit.OK, code, stderr)
			rest := out
			for _, want := range shows[name] {
				_, after, ok := strings.Cut(rest, want)
				require.True(t, ok, "%q is missing or out of order in:\n%s", want, out)
				rest = after
			}
			_, again, _ := invoke(t, words...)
			require.Equal(t, out, again, "the same seed gives the same run")
			if name == "registry" {
				requireSameNatively(t, out)
			}
		})
	}
}

// shellWords splits a command like a shell, but supports only single quotes and continuation lines.
func shellWords(text string) []string {
	var words []string
	for i, part := range strings.Split(strings.ReplaceAll(text, "\\\n", " "), "'") {
		if i%2 == 1 {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}
