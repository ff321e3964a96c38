package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// test identifies a test or a subtest. Without a name, it stands for the package.
type test struct {
	Package string
	Name    string `json:"Test"`
}

// event is a line of go test -json. Key and Value belong to the action "attr".
type event struct {
	test
	Action, Output, Key, Value string
	// Elapsed is the seconds that a test or a package took.
	Elapsed float64
}

// follow prints the result of each package and the output of each failed test. It calls visit with each event, and with
// its test's output so far. Its error names the packages that failed.
func follow(events io.Reader, out io.Writer, visit func(e event, output []byte)) error {
	var problems []error
	running := map[test][]byte{} // the output so far
	packages := 0
	lines := bufio.NewScanner(events)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			fmt.Fprintln(out, lines.Text()) // such as a command that make echoes
			continue
		}
		t := e.test
		visit(e, running[t])
		switch {
		case t.Name == "" && e.Action == "fail":
			printUnfinished(out, running, t.Package)
			problems = append(problems, fmt.Errorf("%s failed", t.Package))
		case t.Name == "" && e.Action == "pass":
			packages++
		case t.Name == "":
			if e.Output != "PASS\n" {
				fmt.Fprint(out, e.Output)
			}
		case e.Action == "output":
			running[t] = append(running[t], e.Output...)
		case e.Action == "fail":
			fmt.Fprintf(out, "%s", running[t])
			delete(running, t)
		case e.Action == "pass", e.Action == "skip":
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
