package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"muster/findings"
	"muster/scenarios/simulated"
)

// findingsBegin is the line in a page after which the table stands.
const findingsBegin = "<!-- table: muster find --table docs/findings.md -->\n"

// tabulate searches for each bug so many times, one search beginning where the last one ended, runs all those seeds on
// the mended builds, and writes the table anew into a page.
func (f findFlags) tabulate(command *cobra.Command, page string) error {
	place, err := placeIn(page, "--table", findingsBegin)
	if err != nil {
		return err
	}
	table := "| bug | what users lost | has it | has it not | searches | seeds, CPU s | found where mended |\n" +
		"|---|---|---|---|---|---|---|\n"
	for _, finding := range findings.All() {
		row, err := f.measure(command, finding)
		if err != nil {
			return fmt.Errorf("%s: %w", finding.Name, err)
		}
		table += row
	}
	return place.write(table)
}

// measure makes a bug's row.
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
		if last := attempts[len(attempts)-1]; !last.red() {
			return "", fmt.Errorf("not found with %d seeds from %d on", len(attempts), next.seed)
		}
		var cost time.Duration
		for _, a := range attempts {
			cost += a.cost
		}
		seeds, costs = append(seeds, len(attempts)), append(costs, cost)
		next.seed += uint64(len(attempts))
	}
	again := f
	again.seeds = int(next.seed - f.seed)
	attempts, err := again.try(command, finding, finding.Mended, false)
	if err != nil {
		return "", err
	}
	red := 0
	for _, a := range attempts {
		if a.red() {
			red++
		}
	}
	slices.Sort(seeds)
	slices.Sort(costs)
	return fmt.Sprintf("| [%s](%s) | %s | %s | %s | %d | %d, %.1f | %d of %d |\n",
		finding.Name, finding.Source, finding.Lost, finding.Has, finding.Mended,
		f.searches, seeds[len(seeds)/2], costs[len(costs)/2].Seconds(), red, len(attempts)), nil
}
