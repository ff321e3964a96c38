package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/model/markdown"
	"muster/model/stats"
)

// comparison is the exit code of muster explore --against for a change.
type comparison struct {
	change
	code int
}

// against compares each change with its control. The comparison has its own statistics, and so needs no control runs.
func (d *detector) against(ctx context.Context, changes []change) error {
	fmt.Print(markdown.Header("change", "result", "CPU s, with builds:"))
	results := map[int]string{exit.OK: "no worse", exit.Unexpected: "worse", exit.Failed: "undecided"}
	var all []comparison
	for _, c := range changes {
		var ended *os.ProcessState
		if err := c.while(func() (err error) { ended, err = d.compare(ctx, c); return err }); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Print(markdown.Row("`"+c.name+"`", results[ended.ExitCode()], wholeSeconds(cpuTime(ended))))
		all = append(all, comparison{c, ended.ExitCode()})
	}
	return checkComparisons(all)
}

// compare runs a comparison, which does not profit from the runs of an earlier one.
func (d *detector) compare(ctx context.Context, c change) (*os.ProcessState, error) {
	if c.control.tree == "" {
		return nil, errors.New("against compares only changes of muster's node")
	}
	if err := os.RemoveAll(d.folder(c)); err != nil {
		return nil, err
	}
	ended, err := d.explore(ctx, c, d.seed, d.limit, "--against", c.control.tree, "--again")
	reports, _ := filepath.Glob(filepath.Join(d.folder(c), "*", "comparison.xml")) // the pattern is valid
	if err == nil && len(reports) == 0 {
		err = d.seeOutput(c, "the builds were not compared")
	}
	return ended, err
}

// checkComparisons returns an error if a known regression is not found worse, or if chance does not explain the results
// of the harmless changes: more false alarms than the comparison's rate allows, or more than one that is undecided.
func checkComparisons(all []comparison) error {
	var missed, alarms, undecided []string
	harmless := 0
	for _, c := range all {
		if c.exits != nil && *c.exits == exit.OK {
			harmless++
		}
		switch {
		case c.exits == nil || c.code == *c.exits:
		case *c.exits == exit.Unexpected:
			missed = append(missed, c.name)
		case c.code == exit.Unexpected:
			alarms = append(alarms, c.name)
		default:
			undecided = append(undecided, c.name)
		}
	}
	atMost := func(limit int, what string, names []string) error {
		if len(names) <= limit {
			return nil
		}
		return fmt.Errorf("%s, of which %d may occur: %s", what, limit, strings.Join(names, ", "))
	}
	return errors.Join(atMost(0, "missed or undecided regressions", missed),
		atMost(1, "undecided harmless changes", undecided),
		atMost(stats.MaxByChance(harmless, regression.FalseAlarm, 0.01), "false alarms", alarms))
}
