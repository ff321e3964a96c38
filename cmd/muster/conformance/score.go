package conformance

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/system"
	"muster/model/words"
	"muster/nodes/golden"
)

// maxDifferences is the maximum number of incompatible cases printed in full.
const maxDifferences = 10

// differenceLists matches the files that list the deliberate differences of muster's node.
const differenceLists = "nodes/golden/recordings/differences-*.md"

// skipReason says why a case is skipped.
const skipReason = "needs a different number of nodes than the cluster has"

// score prints the results, and returns an error if they fall short. deliberate holds the reasons for the known
// differences of muster's node, by case name.
func (c Check) score(results []golden.Result, deliberate map[string]string) error {
	var unlisted, listed []golden.Result
	for _, r := range results {
		if r.Outcome != golden.Different && r.Outcome != golden.Compatible {
			continue
		}
		if _, ok := deliberate[r.Name()]; ok {
			listed = append(listed, r)
		} else {
			unlisted = append(unlisted, r)
		}
	}
	shown := unlisted
	excuses := c.system.Server.Is(system.KindOwnNode)
	if !excuses { // it may run muster's node, so show the reasons, but excuse no case
		shown = slices.Concat(unlisted, listed)
	}
	c.printIncompatible(shown, deliberate)
	matrix := golden.MatrixOf(results)
	fmt.Fprint(c.Stdout, matrix)
	inapplicable := c.printInapplicable(results)
	if skipped := matrix.All.Skipped - inapplicable; skipped > 0 {
		fmt.Fprintf(c.Stdout, "not checked: %d of the cases (each %s)\n", skipped, skipReason)
	}
	if len(listed) > 0 {
		fmt.Fprintf(c.Stdout, "known differences of muster's node: %d (%s gives the reasons)\n",
			len(listed), differenceLists)
	}
	if c.Out != "" {
		fmt.Fprintln(c.Stdout, filepath.Join(c.Out, TableFile))
	}
	switch identical, compatible := matrix.All.Shares(); {
	case matrix.All.Played() == 0 && inapplicable > 0:
		return exit.Failedf("no case was checked: the server lacks the old HTTP API; try --only grpc")
	case matrix.All.Played() == 0:
		return exit.Failedf("no case was checked: each %s", skipReason)
	case identical < c.Strict:
		return exit.Unexpectedf("%.1f %% of the cases are identical, but --strict requires %g %%", identical, c.Strict)
	case c.Compatible != nil && compatible < *c.Compatible:
		return exit.Unexpectedf("%.1f %% of the cases are compatible, but --compatible requires %g %%",
			compatible, *c.Compatible)
	case c.Compatible == nil && compatible < 100 && !excuses:
		return exit.Unexpectedf("a client would notice a difference in %d of %s; --compatible %d accepts that share",
			matrix.All.Played()-matrix.All.Strict-matrix.All.Compatible, words.Counted(matrix.All.Played(), "case"),
			int(compatible))
	case excuses && len(unlisted) > 0:
		return exit.Unexpectedf("muster's node differs in %d of the cases that are not listed in %s",
			len(unlisted), differenceLists)
	}
	return nil
}

// printInapplicable prints how many cases of each recording need an API that the server has dropped, and returns their
// total.
func (c Check) printInapplicable(results []golden.Result) (total int) {
	cases, inapplicable, apis := map[string]int{}, map[string]int{}, map[string]bool{}
	for _, r := range results {
		cases[r.File]++
		if r.Needs != "" {
			inapplicable[r.File]++
			apis[r.Needs] = true
			total++
		}
	}
	if total == 0 {
		return 0
	}
	fmt.Fprintf(c.Stdout, "not applicable: %d of the cases, because the server does not offer %s\n",
		total, strings.Join(slices.Sorted(maps.Keys(apis)), "; "))
	for _, file := range slices.Sorted(maps.Keys(inapplicable)) {
		fmt.Fprintf(c.Stdout, "    %-20s %3d of %d\n", file, inapplicable[file], cases[file])
	}
	return total
}

// printIncompatible prints the first cases whose differences a client would notice.
func (c Check) printIncompatible(results []golden.Result, deliberate map[string]string) {
	count := 0
	for _, r := range results {
		if r.Outcome != golden.Different {
			continue
		}
		if count++; count > maxDifferences {
			continue
		}
		fmt.Fprintf(c.Stdout, "%s: %s\n", r.Name(), r.About)
		if reason, ok := deliberate[r.Name()]; ok {
			fmt.Fprintf(c.Stdout, "    a known difference of muster's node: %s (%s)\n", reason, differenceLists)
		}
		for _, d := range r.Differences {
			if !d.Minor {
				fmt.Fprintf(c.Stdout, "    %s\n", words.OneLine(d.Text))
			}
		}
	}
	if count > maxDifferences {
		where := "--out FOLDER saves them all"
		if c.Out != "" {
			where = "all of them are in " + filepath.Join(c.Out, TableFile)
		}
		fmt.Fprintf(c.Stdout, "and %d more that differ: %s\n", count-maxDifferences, where)
	}
}
