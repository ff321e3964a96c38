package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/internal/testing/slow"
)

// listPassed follows the events of make test, and lists the tests that the slow tier need not repeat: they passed,
// skipped no subtest, and did not ask for their tier. Each line has a package that passed, the word "all" or "some",
// and a pattern for go test -skip.
func listPassed(events io.Reader, out io.Writer) (list string, _ error) {
	complete := map[string]map[string]bool{} // by package and top-level test
	var passed []string
	err := follow(events, out, func(e event, _ []byte) {
		if complete[e.Package] == nil {
			complete[e.Package] = map[string]bool{}
		}
		top, _, isSubtest := strings.Cut(e.Name, "/")
		switch {
		case e.Name == "":
			if e.Action == "pass" {
				passed = append(passed, e.Package)
			}
		case e.Action == "run" && !isSubtest:
			complete[e.Package][top] = true
		case e.Action == "skip", e.Key == slow.TierKey:
			complete[e.Package][top] = false
		}
	})
	var lines strings.Builder
	for _, pack := range passed {
		tests, extent := complete[pack], "all"
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(tests)), func(name string) bool { return !tests[name] })
		if len(names) < len(tests) {
			extent = "some"
		}
		fmt.Fprintf(&lines, "%s %s ^(%s)$\n", pack, extent, strings.Join(names, "|"))
	}
	return lines.String(), err
}
