// Standard checks the results of Go's own tests on simulated machines against a list of expectations. It reads
// test2json events, prints a table of the packages, and exits with 1 if a result is not as expected.
//
//	muster test -json -short --seeds 1 os net | go run ./internal/tools/standard .ci/standard
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: muster test -json PACKAGES | standard LIST")
		os.Exit(2)
	}
	list, err := os.ReadFile(os.Args[1])
	if err == nil {
		err = check(string(list), os.Stdin, os.Stdout)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "checking against %s:\n%v\n", os.Args[1], err)
		os.Exit(1)
	}
}

// expectation is what the list says about a package.
type expectation struct {
	pack    string
	minimum int      // of top-level tests that pass
	failing []string // tests or subtests
}

// parseList reads lines with a package and its minimum, each followed by indented lines with a test and the limit that
// makes it fail. A line that begins with # is a comment.
func parseList(text string) (all []expectation, _ error) {
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case strings.HasPrefix(line, words[0]):
			minimum, err := strconv.Atoi(strings.Join(words[1:], " "))
			if err != nil || minimum < 1 {
				return nil, fmt.Errorf("line %d: must have a package and a positive number of tests", i+1)
			}
			all = append(all, expectation{pack: words[0], minimum: minimum})
		case len(all) == 0 || len(words) < 2:
			return nil, fmt.Errorf("line %d: must follow a package, and have a test and its limit", i+1)
		default:
			last := &all[len(all)-1]
			last.failing = append(last.failing, words[0])
		}
	}
	if len(all) == 0 {
		return nil, errors.New("the list has no package")
	}
	return all, nil
}

// result is how a test or a package ended.
type result struct {
	action string // pass, fail or skip; empty if it did not end
	output []byte
}

// results holds the results of a package by test. That of the package itself has no name.
type results map[string]result

// readResults returns the results by package. It prints the compiler's messages to out.
func readResults(events io.Reader, out io.Writer) (map[string]results, error) {
	all := map[string]results{}
	for decoder := json.NewDecoder(events); ; {
		var event struct{ Package, Test, Action, Output string }
		if err := decoder.Decode(&event); err == io.EOF {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("reading the events: %w", err)
		}
		if event.Package == "" {
			fmt.Fprint(out, event.Output)
			continue
		}
		if all[event.Package] == nil {
			all[event.Package] = results{}
		}
		r := all[event.Package][event.Test]
		r.output = append(r.output, event.Output...)
		if r.action != "fail" && slices.Contains([]string{"pass", "fail", "skip"}, event.Action) {
			r.action = event.Action
		}
		all[event.Package][event.Test] = r
	}
}

// count returns the number of top-level tests that ended with an action.
func (all results) count(action string) (n int) {
	for name, r := range all {
		if name != "" && !strings.Contains(name, "/") && r.action == action {
			n++
		}
	}
	return n
}

// contains reports whether inner is a subtest of outer, or a test if outer is the package.
func contains(outer, inner string) bool {
	return outer == "" && inner != "" || strings.HasPrefix(inner, outer+"/")
}

// problems returns an error for each result that is not as expected.
func (e expectation) problems(all results) (problems []error) {
	names := slices.Sorted(maps.Keys(all))
	for _, name := range names {
		covers := func(listed string) bool { return listed == name || contains(listed, name) }
		causes := func(inner string) bool { return contains(name, inner) && all[inner].action == "fail" }
		switch r, what := all[name], strings.TrimSpace(e.pack+" "+name); {
		case r.action == "" && !strings.Contains(name, "/"):
			problems = append(problems, fmt.Errorf("%s did not end\n%s", what, r.output))
		case r.action == "fail" && !slices.ContainsFunc(e.failing, covers) && !slices.ContainsFunc(names, causes):
			problems = append(problems, fmt.Errorf("%s failed, and is not listed with a limit\n%s", what, r.output))
		}
	}
	for _, name := range e.failing {
		if all[name].action != "fail" {
			problems = append(problems, fmt.Errorf("%s %s did not fail: remove it from the list", e.pack, name))
		}
	}
	if passed := all.count("pass"); passed < e.minimum {
		problems = append(problems, fmt.Errorf("%s: at least %d tests must pass, got %d", e.pack, e.minimum, passed))
	}
	return problems
}

// check prints the table to out, and returns all problems.
func check(list string, events io.Reader, out io.Writer) error {
	expected, err := parseList(list)
	if err != nil {
		return err
	}
	packages, err := readResults(events, out)
	if err != nil {
		return err
	}
	const row = "%-12v %7v %7v %7v\n"
	fmt.Fprintf(out, row, "package", "passed", "skipped", "failed")
	var problems []error
	for _, e := range expected {
		all := packages[e.pack]
		fmt.Fprintf(out, row, e.pack, all.count("pass"), all.count("skip"), all.count("fail"))
		problems = append(problems, e.problems(all)...)
	}
	return errors.Join(problems...)
}
