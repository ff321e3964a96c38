package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// expectation is what the list says about a package.
type expectation struct {
	pack    string
	minimum int               // of top-level tests that pass
	listed  map[string]string // fail or unsupported, by test or subtest
}

// heading matches the beginning of a group of tests that one limit affects.
var heading = regexp.MustCompile(`^\s+(fail|unsupported) \(.+\):`)

// parseStandard reads lines with a package and its minimum, each followed by indented lines of the form
// "RESULT (LIMIT): TESTS". The tests may continue on further lines. A line that begins with # is a comment.
func parseStandard(text string) (all []expectation, _ error) {
	action := ""
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case strings.HasPrefix(line, words[0]):
			minimum, err := strconv.Atoi(strings.Join(words[1:], " "))
			if err != nil || minimum < 1 {
				return nil, fmt.Errorf("line %d: must have a package and a positive number of tests", i+1)
			}
			all, action = append(all, expectation{words[0], minimum, map[string]string{}}), ""
		default:
			if match := heading.FindStringSubmatch(line); match != nil {
				action, words = match[1], strings.Fields(line[len(match[0]):])
			}
			if len(all) == 0 || action == "" {
				return nil, fmt.Errorf(`line %d: tests must follow a package, and "fail (LIMIT):" or `+
					`"unsupported (LIMIT):"`, i+1)
			}
			for _, test := range words {
				all[len(all)-1].listed[test] = action
			}
		}
	}
	if len(all) == 0 {
		return nil, errors.New("the list has no package")
	}
	return all, nil
}

// result is how a test or a package ended.
type result struct {
	action string // pass, fail, skip or unsupported; empty if it did not end
	cause  string // the attribute muster.cause
	output []byte
}

// results holds the results of a package by test. That of the package itself has no name.
type results map[string]result

// readResults returns the results by package. It prints the compiler's messages to out.
func readResults(events io.Reader, out io.Writer) (map[string]results, error) {
	all := map[string]results{}
	for decoder := json.NewDecoder(events); ; {
		var event struct{ Package, Test, Action, Output, Key, Value string }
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
		if event.Key == "muster.cause" {
			r.cause = event.Value
		}
		if r.action == "skip" && r.cause == "unsupported" {
			r.action = r.cause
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
	names, listed := slices.Sorted(maps.Keys(all)), slices.Sorted(maps.Keys(e.listed))
	for _, name := range names {
		covers := func(outer string) bool { return outer == name || contains(outer, name) }
		causes := func(inner string) bool { return contains(name, inner) && all[inner].action == "fail" }
		switch r, what := all[name], strings.TrimSpace(e.pack+" "+name); {
		case r.action == "" && !strings.Contains(name, "/"):
			problems = append(problems, fmt.Errorf("%s did not end\n%s", what, r.output))
		case r.action == "fail" && !slices.ContainsFunc(listed, covers) && !slices.ContainsFunc(names, causes):
			problems = append(problems, fmt.Errorf("%s failed, and is not listed with a limit\n%s", what, r.output))
		case r.action == "unsupported" && !slices.ContainsFunc(listed, covers):
			problems = append(problems, fmt.Errorf("%s is unsupported, and not listed\n%s", what, r.output))
		}
	}
	for _, name := range listed {
		if r := all[name]; r.action != e.listed[name] {
			problems = append(problems, fmt.Errorf("%s %s is listed as %s, got %s\n%s",
				e.pack, name, e.listed[name], cmp.Or(r.action, "no result"), r.output))
		}
	}
	if passed := all.count("pass"); passed < e.minimum {
		problems = append(problems, fmt.Errorf("%s: at least %d tests must pass, got %d", e.pack, e.minimum, passed))
	}
	return problems
}

// checkStandard prints the table to out, and returns all problems.
func checkStandard(list string, events io.Reader, out io.Writer) error {
	expected, err := parseStandard(list)
	if err != nil {
		return err
	}
	packages, err := readResults(events, out)
	if err != nil {
		return err
	}
	const row = "%-12v %7v %7v %12v %7v\n"
	fmt.Fprintf(out, row, "package", "passed", "skipped", "unsupported", "failed")
	var problems []error
	for _, e := range expected {
		all := packages[e.pack]
		fmt.Fprintf(out, row, e.pack, all.count("pass"), all.count("skip"), all.count("unsupported"), all.count("fail"))
		problems = append(problems, e.problems(all)...)
	}
	return errors.Join(problems...)
}
