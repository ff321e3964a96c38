package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"muster/model/testing/slow"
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

func (e entry) allows(t test) bool {
	matches, _ := path.Match(e.test, t.Name) // a malformed pattern allows nothing
	return matches && strings.HasSuffix(t.Package, "/"+e.folder)
}

// longTest is the time from which a test is listed after the packages.
const longTest = 20 * time.Second

// checkSkips follows the events of slow tests. Its error also names the skipped tests that no entry allows. It allows
// campaigns to be skipped, and counts them. It lists the long tests.
func checkSkips(list string, events io.Reader, out io.Writer) error {
	allowed, err := parseSkips(list)
	if err != nil {
		return err
	}
	var problems []error
	campaigns := map[test]bool{}
	var long []event
	err = follow(events, out, func(e event, output []byte) {
		if e.Elapsed >= longTest.Seconds() && e.Name != "" && !strings.Contains(e.Name, "/") {
			long = append(long, e)
		}
		switch {
		case e.Key == slow.CampaignKey:
			campaigns[e.test] = true
		case e.Action != "skip", e.Name == "", campaigns[e.test]:
		case !slices.ContainsFunc(allowed, func(listed entry) bool { return listed.allows(e.test) }):
			problems = append(problems, fmt.Errorf("%s skipped %s: make it run, or list it with a reason\n%s",
				e.Package, e.Name, output))
		}
	})
	slices.SortStableFunc(long, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range long {
		fmt.Fprintf(out, "%6.0f s  %s %s\n", e.Elapsed, e.Package, e.Name)
	}
	if len(campaigns) > 0 {
		fmt.Fprintf(out, "tests left to make campaigns: %d\n", len(campaigns))
	}
	return errors.Join(append(problems, err)...)
}
