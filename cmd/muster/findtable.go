package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/checker"
	"muster/findings"
)

// findingsBegin marks the start of the table in a page.
const findingsBegin = "<!-- table: muster find --table docs/findings.md -->\n"

// tabulate measures some bugs, and rewrites the table after each. The other bugs keep their rows.
func (f findFlags) tabulate(command *cobra.Command, bugs ...findings.Finding) error {
	if _, err := placeIn(f.table, "--table", findingsBegin); err != nil {
		return err
	}
	var verdict error
	for _, bug := range bugs {
		if bug.IsHunt() || bug.Scenario.File != "" {
			return errors.New("--table: a server or a run has no row: want a bug, or none for all")
		}
		row, red, err := f.measure(command, bug)
		if err == nil {
			err = replaceFindingRow(f.table, row)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", bug.Name, err)
		}
		if red > 0 {
			verdict = &statusError{exitUnexpected, fmt.Errorf("%s: the mended build is red", bug.Name)}
		}
	}
	return verdict
}

// replaceFindingRow puts a bug's row into the table of a page.
func replaceFindingRow(page, row string) error {
	place, err := placeIn(page, "--table", findingsBegin)
	if err != nil {
		return err
	}
	table := "| `muster find` | what users lost | has it | has it not " +
		"| searches | seeds | CPU s | red where mended |\n|---|---|---|---|--:|--:|--:|--:|\n"
	for _, bug := range findings.All() {
		for line := range strings.Lines(row + place.table) {
			if strings.HasPrefix(line, "| ["+bug.Name+"](") {
				table += line
				break
			}
		}
	}
	return place.write(table)
}

// measure makes a bug's row. Each search begins where the last one ended; then all their seeds run on the mended build.
// red counts those that fail there.
func (f findFlags) measure(command *cobra.Command, finding findings.Finding) (row string, red int, err error) {
	search, err := f.on(command, finding, finding.Has)
	if err != nil {
		return "", 0, err
	}
	var seeds []int
	var costs []time.Duration
	for range f.searches {
		attempts, err := search.untilFound(command.Context())
		if err != nil {
			return "", 0, err
		}
		if !attempts[len(attempts)-1].found {
			return "", 0, fmt.Errorf("not found: %s", effortOf(attempts))
		}
		seeds, costs = append(seeds, len(attempts)), append(costs, costOf(attempts))
		search.seed += uint64(len(attempts))
	}
	var mended, reds string
	if finding.IsMended() {
		attempts, err := f.onMended(command, finding, int(search.seed-f.seed))
		if err != nil {
			return "", 0, err
		}
		red = countOf(attempts, checker.Violated)
		reds = fmt.Sprintf("%d of %d", red, len(attempts))
		if undecided := countOf(attempts, checker.Undecided); undecided > 0 {
			reds += fmt.Sprintf(", %d undecided", undecided)
		}
		if mended = finding.Mended.Version; mended == finding.Has.Version {
			mended = "`" + strings.TrimPrefix(finding.Mended.Settings, finding.Has.Settings+", ") + "`"
		}
	}
	slices.Sort(seeds)
	slices.Sort(costs)
	return fmt.Sprintf("| [%s](%s) | %s | %s | %s | %d | %d | %.1f | %s |\n",
		finding.Name, finding.Source, finding.Lost, finding.Has.Version, mended,
		f.searches, seeds[len(seeds)/2], costs[len(costs)/2].Seconds(), reds), red, nil
}
