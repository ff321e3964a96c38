package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
)

// entry names tests that may be skipped.
type entry struct {
	folder string // relative to the root of the repository
	test   string // a pattern for path.Match, such as TestName or TestName/*
}

// parseSkips reads lines that each have a folder, a test and a reason. A line that begins with # is a comment.
func parseSkips(text string) ([]entry, error) {
	var entries []entry
	for i, line := range strings.Split(text, "\n") {
		switch words := strings.Fields(line); {
		case len(words) == 0 || strings.HasPrefix(line, "#"):
		case len(words) < 3:
			return nil, fmt.Errorf("line %d: must have a folder, a test and a reason", i+1)
		default:
			entries = append(entries, entry{words[0], words[1]})
		}
	}
	return entries, nil
}

// test identifies a test or a subtest. Without a name, it stands for the package.
type test struct {
	Package string
	Name    string `json:"Test"`
}

func (e entry) allows(t test) bool {
	matches, _ := path.Match(e.test, t.Name) // a malformed pattern allows nothing
	return matches && strings.HasSuffix(t.Package, "/"+e.folder)
}

// checkSkips prints the result of each package and the output of each failed test. Its error names the packages that
// failed, and the skipped tests that no entry allows.
func checkSkips(list string, events io.Reader, out io.Writer) error {
	allowed, err := parseSkips(list)
	if err != nil {
		return err
	}
	var problems []error
	running := map[test][]byte{} // the output so far
	packages := 0
	lines := bufio.NewScanner(events)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var event struct {
			test
			Action, Output string
		}
		if json.Unmarshal(lines.Bytes(), &event) != nil {
			fmt.Fprintln(out, lines.Text()) // such as a command that make echoes
			continue
		}
		t := event.test
		switch {
		case t.Name == "" && event.Action == "fail":
			printUnfinished(out, running, t.Package)
			problems = append(problems, fmt.Errorf("%s failed", t.Package))
		case t.Name == "" && event.Action == "pass":
			packages++
		case t.Name == "":
			if event.Output != "PASS\n" {
				fmt.Fprint(out, event.Output)
			}
		case event.Action == "output":
			running[t] = append(running[t], event.Output...)
		case event.Action == "skip" && !slices.ContainsFunc(allowed, func(e entry) bool { return e.allows(t) }):
			problems = append(problems, fmt.Errorf("%s skipped %s: make it run, or list it with a reason\n%s",
				t.Package, t.Name, running[t]))
			delete(running, t)
		case event.Action == "fail":
			fmt.Fprintf(out, "%s", running[t])
			delete(running, t)
		case event.Action == "pass", event.Action == "skip":
			delete(running, t)
		}
	}
	if packages == 0 {
		problems = append(problems, errors.New("no package passed"))
	}
	return errors.Join(append(problems, lines.Err())...)
}

// printUnfinished prints the output of the tests that a package's crash or timeout interrupted.
func printUnfinished(out io.Writer, running map[test][]byte, pack string) {
	byName := func(a, b test) int { return strings.Compare(a.Name, b.Name) }
	for _, t := range slices.SortedFunc(maps.Keys(running), byName) {
		if t.Package == pack {
			fmt.Fprintf(out, "%s", running[t])
		}
	}
}
