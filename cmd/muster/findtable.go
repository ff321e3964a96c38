package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/checker"
	"muster/findings"
	"muster/scenarios/simulated"
)

// findingsBegin is the line in a page after which the table stands.
const findingsBegin = "<!-- table: muster find --table docs/findings.md -->\n"

// tabulate measures some bugs, and writes the table of a page anew after each. The other bugs keep their rows.
func (f findFlags) tabulate(command *cobra.Command, page string, bugs ...findings.Finding) error {
	if _, err := placeIn(page, "--table", findingsBegin); err != nil {
		return err
	}
	for _, bug := range bugs {
		if bug.IsHunt() {
			return fmt.Errorf("--table: %s is a server, and has no row: want a bug, or none for all", bug.Name)
		}
		row, err := f.measure(command, bug)
		if err == nil {
			err = replaceFindingRow(page, row)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", bug.Name, err)
		}
	}
	return nil
}

// replaceFindingRow puts a bug's row into the table of a page.
func replaceFindingRow(page, row string) error {
	place, err := placeIn(page, "--table", findingsBegin)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(page)
	if err != nil {
		return err
	}
	table := "| bug | what users lost | has it | has it not | searches | seeds, CPU s | red where mended |\n" +
		"|---|---|---|---|---|---|---|\n"
	for _, bug := range findings.All() {
		for line := range strings.Lines(row + string(text)) {
			if strings.HasPrefix(line, "| ["+bug.Name+"](") {
				table += line
				break
			}
		}
	}
	return place.write(table)
}

// measure makes a bug's row. Each search begins where the last one ended; then all their seeds run on the mended build.
func (f findFlags) measure(command *cobra.Command, finding findings.Finding) (string, error) {
	f.built = map[findings.Build]*simulated.Programs{} // which know the finding that they are for
	var seeds []int
	var costs []time.Duration
	next := f
	for range f.searches {
		attempts, err := next.try(command, finding, finding.Has, true)
		if err != nil {
			return "", err
		}
		if last := attempts[len(attempts)-1]; !last.found {
			return "", fmt.Errorf("not found with %d seeds from %d on", len(attempts), next.seed)
		}
		seeds, costs = append(seeds, len(attempts)), append(costs, costOf(attempts))
		next.seed += uint64(len(attempts))
	}
	again := f
	again.seeds = int(next.seed - f.seed)
	attempts, err := again.try(command, finding, finding.Mended, false)
	if err != nil {
		return "", err
	}
	mended := fmt.Sprintf("%d of %d", countOf(attempts, checker.Violated), len(attempts))
	if undecided := countOf(attempts, checker.Undecided); undecided > 0 {
		mended += fmt.Sprintf(", %d undecided", undecided)
	}
	slices.Sort(seeds)
	slices.Sort(costs)
	return fmt.Sprintf("| [%s](%s) | %s | %s | %s | %d | %d, %.1f | %s |\n",
		finding.Name, finding.Source, finding.Lost, finding.Has, finding.Mended,
		f.searches, seeds[len(seeds)/2], costs[len(costs)/2].Seconds(), mended), nil
}
