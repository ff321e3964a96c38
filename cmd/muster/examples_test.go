package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/testing/slow"
)

// command finds the commands in examples/README.md.
var command = regexp.MustCompile(`(?s)\nbuild/muster (run ./(?:examples|cmd)/(\w+) .*?)\n` + "```")

// storedOrder matches the NATS client's line with the number of an order, and the count of orders in the stream.
var storedOrder = regexp.MustCompile(`order (\d+) stored; .* holds (\d+)`)

// TestExamples runs the commands that examples/README.md shows, and repeats each run.
func TestExamples(t *testing.T) {
	slow.Test(t, "it builds third-party programs")
	readme, err := os.ReadFile("../../examples/README.md")
	require.NoError(t, err)
	// The output that each example must print, in order, as regular expressions.
	shows := map[string][]string{
		"nats": {
			"stored; n2 leads", "— kill:2", "connected to n[13]", "new stream leader", "stored; n[13] leads",
			"— restart:2",
		},
		"raft": {
			"StateLeader; member 3 leads", "— isolate:3", "StateLeader; member [12] leads", "— heal",
			"n3  StateFollower; member [12] leads", "n3  entry 11",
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
	// These commands name their victim, and the seed decides which of three servers leads, and for NATS also which one
	// serves the client. The other examples must work with their first seed.
	budgets := map[string]int{"nats": 200, "raft": 60}
	commands := command.FindAllStringSubmatch(string(readme), -1)
	require.Len(t, commands, len(shows))
	t.Chdir("../..")
	for _, found := range commands {
		name := found[2]
		t.Run(name, func(t *testing.T) {
			if budgets[name] > 0 {
				slow.Campaign(t, "the examples that need no search for a seed")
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
			story := regexp.MustCompile("(?s)" + strings.Join(shows[name], ".*"))
			var words []string
			var out string
			for seed := 1; seed <= max(1, budgets[name]) && !story.MatchString(out); seed++ {
				words = withSeed(shellWords(found[1]), seed)
				var code int
				var stderr string
				code, out, stderr = invoke(t, words...)
				require.Equal(t, exit.OK, code, stderr)
				for _, order := range storedOrder.FindAllStringSubmatch(out, -1) {
					require.Equal(t, order[1], order[2], "seed %d: each order is stored exactly once", seed)
				}
			}
			require.Regexp(t, story, out)
			t.Log(words)
			_, again, _ := invoke(t, words...)
			require.Equal(t, out, again, "the same seed gives the same run")
			if name == "registry" {
				requireSameNatively(t, out)
			}
		})
	}
}

// withSeed sets the seed of a command line. The flag comes last among muster's, so that it overrides an earlier one.
func withSeed(words []string, seed int) []string {
	end := slices.Index(words, "--")
	if end < 0 {
		end = len(words)
	}
	return slices.Insert(words, end, "--seed", strconv.Itoa(seed))
}
